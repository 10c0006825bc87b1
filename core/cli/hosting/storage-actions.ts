/**
 * Implements `vouchsafe storage-node storage show|s3|disk`. A storage node, called a *proxy* in the code, keeps encrypted datasets on its
 * own disk or in an S3-compatible bucket. These commands show the location, or move the files to another one.
 */
import { join } from 'node:path';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import { type BucketChoice, bucketOf, moveStorage } from '../../trade/storage-node/storage.ts';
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
  return inProxyHome(options, async (documents) => {
    const location = await describeStorage(options.home, documents);
    addResult('storage-node storage show', location);
    printFields(location);
  });
}

export function toDisk(options: HomeOptions): Promise<void> {
  return inProxyHome(options, (documents) => move(options.home, documents, null));
}

export function toBucket(options: StorageOptions): Promise<void> {
  const { home, endpoint, bucket: name } = options;
  return inProxyHome(options, async (documents) => {
    const access = await readBucketAccess(endpoint, options);
    await move(home, documents, { ...access, name });
  });
}

async function move(home: string, documents: Documents, choice: BucketChoice | null): Promise<void> {
  const before = await bucketOf(documents);
  const { files, lost } = await moveStorage({ home, documents }, choice, (sha256) => printMessage(`copied: ${sha256}`));
  const location = await describeStorage(home, documents);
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
async function describeStorage(home: string, documents: Documents): Promise<Record<string, string>> {
  const bucket = await bucketOf(documents);
  if (bucket === null) return { storage: 'disk', folder: join(home, 'ciphertexts') };
  const { endpoint, region, name, prefix, awsProfile } = bucket;
  return { storage: 's3', endpoint, region, bucket: name, prefix, ...(awsProfile !== undefined && { awsProfile }) };
}

async function inProxyHome(options: HomeOptions, work: (documents: Documents) => Promise<void>): Promise<void> {
  const { service } = await readServiceDescription(options.home);
  if (service !== 'proxy') throw argumentInvalid(`the folder ${options.home} is the home of a ${service}, not of a proxy`);
  await using store = await HomeStore.open(options.home, await lockOf(options));
  await work(homeDocuments(store));
}
