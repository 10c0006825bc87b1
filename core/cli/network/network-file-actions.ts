/**
 * Implements `vouchsafe network chain-nodes`, which lists or changes the servers through which members read the blockchain.
 * They are listed in the signed *network file*.
 * Other commands that change that file also use `waitForServices`, which reports the services that lack the new version.
 */

import { english } from '../../base/sentence.ts';
import { describeFinality } from '../../platform/rules/authorities/call-text.ts';
import { confirmationsSchema } from '../../platform/rules/network/confirmations.ts';
import type { Confirmations, Network } from '../../platform/rules/network/network-file.ts';
import { changeNodes, listNodes } from '../../program/operator/changes/chain-node-change.ts';
import { waitForServiceUpdates } from '../../program/operator/changes/proxies.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { addResult, print, printMessage } from '../output/output.ts';

interface NodeOptions extends HomeOptions {
  readonly add?: readonly string[];
  readonly remove?: readonly string[];
  readonly agreement?: string;
  readonly confirmations?: string;
}

export function parseConfirmations(text: string | undefined): Confirmations | undefined {
  if (text === undefined) return undefined;
  const { data } = confirmationsSchema.safeParse(/^\d+$/.test(text) ? Number(text) : text);
  if (data === undefined) throw argumentInvalid('--confirmations takes a whole number from 0 to 1000, or `finalized`');
  return data;
}

export async function nodes(options: NodeOptions): Promise<void> {
  const { home, add = [], remove = [] } = options;
  const agreement = options.agreement === undefined ? undefined : wholeNumber(options.agreement, '--agreement');
  const confirmations = parseConfirmations(options.confirmations);
  if (add.length + remove.length === 0 && (agreement ?? confirmations) === undefined) return printNodes(await listNodes(home));
  const { network, isNew } = await changeNodes(home, await lockOf(options), { add, remove, agreement, confirmations });
  addResult('network chain-nodes', { changed: isNew });
  print(isNew ? 'The network file now lists these chain nodes:' : 'Nothing was changed. The network file lists these chain nodes:');
  printNodes(network);
  await waitForServices(network);
}

function printNodes({ chain, agreement = 1 }: Network): void {
  addResult('network chain-nodes', { nodes: chain.rpcUrls });
  print(...chain.rpcUrls);
  if (chain.genesisHash !== null) return;
  addResult('network chain-nodes', { agreement, confirmations: chain.confirmations });
  printMessage(english(describeFinality(chain.confirmations)));
  if (agreement > 1) printMessage(`An answer counts if ${agreement} of these nodes give it.`);
  else printMessage('Programs trust any one of these nodes. List three nodes of different providers, and set --agreement 2.');
}

export async function waitForServices(network: Network): Promise<void> {
  printMessage('Waiting until the services have the new network file.');
  const behind = await waitForServiceUpdates(network);
  addResult('network chain-nodes', { behind });
  for (const url of behind)
    printMessage(`${url} has not confirmed the new file. It will fetch the file once it is running and can reach the other services.`);
  if (behind.length === 0) print('All services have the new file. Members receive it automatically.');
}
