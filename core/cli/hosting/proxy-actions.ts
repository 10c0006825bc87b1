/**
 * Implements `vouchsafe storage-node init` and `network upgrade --storage-node`, which create a storage node and add it to a network.
 * A storage node, called a *proxy* in the code, stores encrypted datasets and delivers them to buyers.
 * The *threshold* is the number of storage nodes that a delivery needs.
 */

import { join } from 'node:path';
import { tryParseJson } from '../../base/json.ts';
import { storageQuorum } from '../../base/quorums.ts';
import { say } from '../../base/sentence.ts';
import { retiredProxies } from '../../platform/rules/network/network-proxies.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { changeProxies } from '../../program/operator/changes/proxies.ts';
import { createProxy, type ProxyFile, proxyFileSchema } from '../../program/storage-node/node-home.ts';
import { type HomeOptions, lockOf, newLockOf } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { waitForServices } from '../network/network-file-actions.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printFields } from '../output/output.ts';
import { parseReach, type ReachOptions } from './reach-options.ts';

export async function init(options: HomeOptions & ReachOptions & { readonly network: string; readonly port: string }): Promise<void> {
  const { proxy, networkSigner } = await createProxy({
    home: options.home,
    port: wholeNumber(options.port, '--port'),
    reach: parseReach(options),
    networkFile: await textFile(options.network, say`the network file`),
    lock: await newLockOf(options, 'New passphrase for the home of the storage node: '),
  });
  const file = join(options.home, 'proxy.json');
  addResult('storage-node init', { url: proxy.url, signingKey: proxy.signingKey, networkSigner, file });
  printFields({ address: proxy.url, key: proxy.signingKey, 'network signer': networkSigner });
  print('', `Run it with: ${command('storage-node', options.home)}`);
  print(`Then give this file to the operator of the network: ${file}`);
}

export interface ChangeOptions extends HomeOptions {
  readonly storageNode?: readonly string[];
  readonly retire?: readonly string[];
  readonly threshold?: string;
}

/** Adds or retires storage nodes. This deploys a new market contract with the changed set of nodes. */
export async function change(options: ChangeOptions): Promise<void> {
  const wanted = {
    join: await Promise.all((options.storageNode ?? []).map(proxyFileAt)),
    retire: options.retire ?? [],
    threshold: options.threshold === undefined ? undefined : wholeNumber(options.threshold, '--threshold'),
  };
  const { network, isNew } = await changeProxies(options.home, await lockOf(options), wanted);
  const { contracts, proxies, threshold } = network;
  const retired = retiredProxies(network).map(({ url }) => url);
  addResult('network upgrade', { upgraded: isNew, market: contracts.tradeMarket, threshold, proxies, retired });
  if (isNew) print(`New requests go to the market ${contracts.tradeMarket}. Earlier requests stay on their original market.`);
  else print('The network has these storage nodes already.');
  for (const { index, url, signingKey } of proxies) print(`${index}  ${url}  ${signingKey}`);
  print(`An offer needs ${storageQuorum(threshold)} of these storage nodes, and a delivery needs ${threshold}.`);
  for (const url of retired) print(`This storage node is retired, but must keep running until its trades have ended: ${url}`);
  await waitForServices(network);
}

async function proxyFileAt(path: string): Promise<ProxyFile> {
  const { data } = proxyFileSchema.safeParse(tryParseJson(await textFile(path, say`the file of a storage node`)));
  if (data !== undefined) return data;
  throw argumentInvalid(`${path} is not a proxy.json that \`vouchsafe storage-node init\` wrote`);
}
