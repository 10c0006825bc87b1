/**
 * Implements `vouchsafe storage-node init|storage` and `network upgrade --storage-node`, which create a storage node, move its files, and add
 * it to a network. A storage node, called a *proxy* in the code, keeps encrypted datasets on its disk or in an S3-compatible bucket, and
 * delivers them to buyers. The *threshold* is the number of storage nodes that a delivery needs.
 */

import { join } from 'node:path';
import { tryParseJson } from '../../base/json.ts';
import { storageQuorum } from '../../base/quorums.ts';
import { say } from '../../base/sentence.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import { retiredProxies } from '../../platform/rules/network/network-proxies.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { changeProxies } from '../../program/operator/changes/proxies.ts';
import { createProxy, type NodeStorage, openNodeStorage, type ProxyFile, proxyFileSchema } from '../../program/storage-node/node-home.ts';
import { type HomeOptions, lockOf, newLockOf } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { readBucketAccess } from '../input/bucket-credentials.ts';
import type { BucketOptions } from '../input/bucket-options.ts';
import { waitForServices } from '../network/network-file-actions.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printFields, printMessage } from '../output/output.ts';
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

interface StorageOptions extends HomeOptions, BucketOptions {
  readonly endpoint: string;
  readonly bucket: string;
}

export function show(options: HomeOptions): Promise<void> {
  return inProxyHome(options, async (storage) => {
    const location = await describeStorage(options.home, storage);
    addResult('storage-node storage show', location);
    printFields(location);
  });
}

export function toDisk(options: HomeOptions): Promise<void> {
  return inProxyHome(options, (storage) => move(options.home, storage, null));
}

export function toBucket(options: StorageOptions): Promise<void> {
  const { home, endpoint, bucket: name } = options;
  return inProxyHome(options, async (storage) => {
    const access = await readBucketAccess(endpoint, options);
    await move(home, storage, { ...access, name });
  });
}

async function move(home: string, storage: NodeStorage, choice: Parameters<NodeStorage['move']>[0]): Promise<void> {
  const before = await storage.bucket();
  const { files, lost } = await storage.move(choice, (sha256) => printMessage(`copied: ${sha256}`));
  const location = await describeStorage(home, storage);
  addResult('storage-node storage s3', { ...location, files, lost });
  printFields({ ...location, files });
  for (const sha256 of lost) printMessage(`Missing or damaged before the move, and not copied: ${sha256}`);
  if (before !== null && (before.name !== choice?.name || before.endpoint !== choice.endpoint))
    printMessage(`Nothing was deleted from the bucket ${before.name} at ${before.endpoint}.`);
  const saved = choice?.awsProfile === undefined ? 'the credentials' : 'the name of the AWS profile';
  printMessage(
    `Save a new backup of this node.${choice === null ? '' : ` The backup contains ${saved}, but not the files in the bucket.`}`,
  );
}

/** Describes where the proxy stores its files. The result contains no credentials. */
async function describeStorage(home: string, storage: NodeStorage): Promise<Record<string, string>> {
  const bucket = await storage.bucket();
  if (bucket === null) return { storage: 'disk', folder: join(home, 'ciphertexts') };
  const { endpoint, region, name, prefix, awsProfile } = bucket;
  return { storage: 's3', endpoint, region, bucket: name, prefix, ...(awsProfile !== undefined && { awsProfile }) };
}

async function inProxyHome(options: HomeOptions, work: (storage: NodeStorage) => Promise<void>): Promise<void> {
  const { service } = await readServiceDescription(options.home);
  if (service !== 'proxy') throw argumentInvalid(`the folder ${options.home} is the home of a ${service}, not of a proxy`);
  await using storage = await openNodeStorage(options.home, await lockOf(options));
  await work(storage);
}
