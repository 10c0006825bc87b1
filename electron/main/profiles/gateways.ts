/**
 * Prepares a gateway, an unattended computer that runs sources and feeds for a profile. The gateway gets a delegate's home: a folder with
 * one of the profile's pseudonyms, but without the recovery phrase. The user moves that folder to the other computer. Its passphrase goes
 * from the secret window to the profile's vault process, which creates the folder.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { app } from 'electron';
import { utf8 } from '../../../core/base/bytes.ts';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import { gatewaySteps } from '../../../core/features/delegates/operations/gateway-steps.ts';
import { writeFileAtomically } from '../../../core/platform/system/atomic-file.ts';
import type { RequestOf, ResponseOf } from '../../ipc-contract.ts';
import type { Lock } from '../lock/lock.ts';
import { askUntilValid, passphraseProblem } from '../lock/phrase-checks.ts';
import { viewOfNetworkFile } from '../networks/network-files.ts';
import type { Services } from '../services/supervisor.ts';
import type { Dialogs } from '../windows/dialogs.ts';
import type { SecretWindow } from '../windows/secret-window.ts';
import type { Profiles } from './profiles.ts';

export interface GatewayPorts {
  readonly services: Pick<Services, 'call'>;
  readonly profiles: Pick<Profiles, 'vault'>;
  readonly dialogs: Pick<Dialogs, 'askWhereToSave'>;
  readonly lock: Pick<Lock, 'isPassphrase'>;
  readonly askSecret: SecretWindow['ask'];
  translate(message: LocalizedText): string;
}

/**
 * Asks for a folder and a passphrase, and creates the gateway's home there, with a README. For a fleet, the home gets the invitation.
 * Returns null if the user cancels. Safe to repeat with the same folder and passphrase.
 */
export async function addGateway(ports: GatewayPorts, request: RequestOf<'profile.addGateway'>): Promise<ResponseOf<'profile.addGateway'>> {
  const { services, profiles, dialogs, translate } = ports;
  const vault = await profiles.vault();
  const home = await dialogs.askWhereToSave(request.name.replaceAll(/[^\p{L}\p{N}_-]/gu, '-'));
  if (home === null) return null;
  const passphrase = await newPassphrase(ports);
  if (passphrase === null) return null;
  await services.call(vault, 'addGateway', { ...request, home, passphrase });
  const steps = gatewaySteps(app.getVersion(), request.supply);
  const paragraphs = steps.map(({ text, commands }) => [translate(text), ...commands].join('\n    '));
  await writeFileAtomically(join(home, 'README.txt'), utf8(`${paragraphs.join('\n\n')}\n`));
  const { reach } = await viewOfNetworkFile(await readFile(join(home, 'network.json'), 'utf8'));
  return { path: home, isLocalNetwork: reach === null };
}

/**
 * Asks for the gateway's passphrase, and returns null if the user cancels.
 * The app's own passphrase is refused, because an unattended computer keeps its passphrase in a file.
 */
function newPassphrase({ askSecret, lock }: GatewayPorts): Promise<string | null> {
  return askUntilValid(askSecret, { kind: 'gateway-passphrase' }, async (text) => {
    const problem = await passphraseProblem(text);
    if (problem !== null || !(await lock.isPassphrase(text))) return problem;
    return say`This passphrase unlocks Vouchsafe on this computer. Choose a different one for the gateway, because somebody who steals the gateway may find its passphrase.`;
  });
}
