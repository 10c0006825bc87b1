/**
 * Implements `vouchsafe storage-node storage show|s3|disk`. A storage node, called a *proxy* in the code, keeps encrypted datasets on its
 * own disk or in an S3-compatible bucket. These commands show the location, or move the files to another one.
 */

import { join } from 'node:path';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import { type NodeStorage, openNodeStorage } from '../../program/storage-node/node-home.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { readBucketAccess } from '../input/bucket-credentials.ts';
import type { BucketOptions } from '../input/bucket-options.ts';
import { addResult, printFields, printMessage } from '../output/output.ts';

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
