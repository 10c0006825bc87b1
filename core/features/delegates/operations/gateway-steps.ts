/** The steps that start a gateway from the folder that the app has saved. The window and the folder's README.txt both show them. */
import { type Sentence, say } from '../../../base/sentence.ts';

interface GatewayStep {
  readonly text: Sentence;
  readonly commands: readonly string[];
}

/** `supplyId` names the fleet's invitation, if the gateway's home has one. */
export function gatewaySteps(version: string, supplyId: string | undefined): GatewayStep[] {
  const addMachines = {
    text: say`Once readings arrive, add the machines to the fleet. If the app already sends a machine, first end it in the app, and then use the same name here:`,
    commands: [`vouchsafe fleet supply ${supplyId} --source hall --home .`],
  };
  return [
    {
      text: say`Move the folder to the gateway, and keep no copy. The gateway needs Node 26, and the release's .tgz file beside the folder. Inside the folder, install Vouchsafe and its service, which starts with the computer:`,
      commands: [`npm install --global ../vouchsafe-${version}.tgz`, 'vouchsafe service install --home .'],
    },
    {
      text: say`Connect your machines. This example receives their readings from Telegraf:`,
      commands: ['vouchsafe source add hall influx://127.0.0.1:8086 --home .'],
    },
    supplyId !== undefined ? addMachines : { text: say`Then add feeds. "On a gateway" in the manual shows how.`, commands: [] },
    { text: say`Open and unlock the app at least every two months, so it can renew the gateway's membership.`, commands: [] },
  ];
}
