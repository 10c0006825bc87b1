/**
 * Gets a released circuit's files with as few bytes from the network as possible (docs/spec/proving.md, "Downloads").
 * It copies the files that this copy of Vouchsafe has, and rebuilds the proving key from its compact form.
 * Invariant: a file gets its name in the cache only if it has the SHA-256 that the network file names.
 */
import { constants, copyFile, rm } from 'node:fs/promises';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { lockFolder } from '../../http/connection/resumable-download.ts';
import { notifySlowService } from '../../http/connection/slow-services.ts';
import { notifyTransfer } from '../../http/connection/transfer-notices.ts';
import { resultsOf } from '../../rules/messages/service-ports.ts';
import { replacing, writing } from '../../system/atomic-file.ts';
import {
  type ArtifactFile,
  type ArtifactOptions,
  type ArtifactSource,
  compactPathOf,
  isCached,
  isWholeDownloadBegun,
  type ProvingFiles,
  partialBytes,
  sha256OfFile,
} from '../artifact-files.ts';
import { rebuildKey } from '../ceremony/ceremony.ts';
import { ownProvingKey, withCircuitFile } from './own-files.ts';

interface Fetch extends ArtifactOptions {
  readonly circuit: string;
  readonly folder: string;
  /** The wanted files, with their paths in `folder`. */
  readonly files: ProvingFiles;
  readonly sources: readonly ArtifactSource[];
}

/** These errors may pass. With any other error, a storage node shows that it has no usable compact form. */
const interruptions: readonly ErrorCode[] = [
  'SERVICE_UNREACHABLE',
  'SERVICE_BUSY',
  'REQUEST_RATE_LIMITED',
  'PROGRAM_OUTDATED',
  'SERVICE_OUTDATED',
];
const diskFailures: readonly ErrorCode[] = ['DISK_FULL', 'DISK_NOT_WRITABLE'];
/** With these errors, this computer cannot supply or rebuild a file. */
const ownFailures: readonly ErrorCode[] = ['RESOURCES_MISSING', 'RESOURCES_CHANGED', 'CEREMONY_FAILED', 'CEREMONY_FILE_UNREADABLE'];

/**
 * Puts the files into the cache where it can. The caller must download a file whole if it is still missing.
 * @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`, and the error of an interrupted download, which the next call resumes
 */
export async function fetchCompactly(fetch: Fetch): Promise<void> {
  const { witnessCalculator, provingKey } = fetch.files;
  // Without this lock, a second process would rebuild the key too, and download the compact form again after the first has removed it.
  using _lock = await lockFolder(fetch.folder, fetch.signal, 'rebuild.lock');
  if (!(await isCached(witnessCalculator, fetch)))
    await withCircuitFile(fetch, 'witnessCalculator', (path) => copyIfSame(path, witnessCalculator, fetch)).catch(reportOwnFailure);
  if (!(await isCached(provingKey, fetch))) await fetchKey(fetch).catch(reportOwnFailure);
  const compact = compactPathOf(provingKey.path);
  for (const path of [compact, `${compact}.download`]) await writing(path, () => rm(path, { force: true }));
}

async function copyIfSame(source: string, file: ArtifactFile, { signal }: Fetch): Promise<boolean> {
  if ((await sha256OfFile(source, signal)) !== file.sha256) return false;
  await replacing(file.path, (partial) => writing(file.path, () => copyFile(source, partial, constants.COPYFILE_FICLONE)));
  return true;
}

async function fetchKey(fetch: Fetch): Promise<void> {
  const key = fetch.files.provingKey;
  const ownKey = await ownProvingKey(fetch.circuit);
  if (ownKey !== undefined && (await copyIfSame(ownKey, key, fetch))) return;
  if (isWholeDownloadBegun(key.path)) return;
  const sources = fetch.sources.filter((source) => source.compactKey !== undefined);
  const path = compactPathOf(key.path);
  const keptBytes = partialBytes(path);
  let interruption: AppError | undefined;
  let hasAnswer = false;
  for await (const response of resultsOf(sources, async (source, _, signal) => source.compactKey?.(key, signal))) {
    const source = sources[response.position];
    hasAnswer ||= 'value' in response || !interruptions.includes(response.failure.code);
    try {
      if ('failure' in response) throw response.failure;
      if (source === undefined || response.value === undefined) continue;
      const isRebuilt = await downloadAndRebuild(fetch, source, { ...response.value, path });
      if (!isRebuilt) reportWholeDownload(say`The rebuilt proving key differs from the network's key.`);
      return;
    } catch (error) {
      if (!(error instanceof AppError) || [...ownFailures, ...diskFailures].includes(error.code)) throw error;
      if (interruptions.includes(error.code)) interruption ??= error;
    }
  }
  fetch.signal?.throwIfAborted();
  // A later attempt resumes the download, unless the storage nodes answer and still send nothing of it.
  if (interruption !== undefined && (!hasAnswer || partialBytes(path) > keptBytes)) throw interruption;
}

/** Rebuilds the key while its compact form arrives. Returns false if the result differs. Both tasks have ended when this call ends. */
async function downloadAndRebuild(fetch: Fetch, source: ArtifactSource, compact: ArtifactFile): Promise<boolean> {
  // The rebuilding would wait for ever for the rest of a shorter file from an earlier attempt.
  if (!(await isCached(compact, {}))) await writing(compact.path, () => rm(compact.path, { force: true }));
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, ...(fetch.signal ? [fetch.signal] : [])]);
  const onProgress = (done: number, total: number) => fetch.onProgress?.(done, total);
  const download = source.downloadArtifact({ sha256: compact.sha256, bytes: compact.bytes, destination: compact.path, signal, onProgress });
  const tryRebuild = () =>
    withCircuitFile({ ...fetch, signal }, 'constraints', (constraints) =>
      rebuildKey({ constraints, compact, key: fetch.files.provingKey }, { signal }),
    );
  const rebuild = tryRebuild().catch(async (error: unknown) => {
    // A shutdown can kill the child process before it cancels this call. That must not throw away the download, so we try once more.
    if (!isAppError(error, 'CEREMONY_FAILED')) throw error;
    await download;
    return tryRebuild();
  });
  try {
    await Promise.race([rebuild, download]);
    notifyTransfer(say`The key for proofs has arrived. Unpacking it can take a minute.`, null);
    return await rebuild;
  } finally {
    stop.abort();
    await Promise.allSettled([download, rebuild]);
  }
}

function reportOwnFailure(error: unknown): void {
  if (!isAppError(error) || !ownFailures.includes(error.code)) throw error;
  reportWholeDownload(error.sentences.what);
}

function reportWholeDownload(reason: Sentence): void {
  notifySlowService(say`Vouchsafe downloads a whole file for proofs, which takes longer. ${reason}`);
}
