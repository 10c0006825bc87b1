/**
 * A home is the folder with the keys and data of one member or service. This file saves a home, or all homes of a network, to one encrypted
 * file. It also verifies and restores such backups. Among the kinds of home, `pkg` belongs to the key service (also called authority),
 * `proxy` to a storage node, and `front` holds a server's TLS certificates.
 * A backup never includes a validator's vote log. With an outdated log, a restored validator could cast two conflicting votes.
 * A restored validator fetches its earlier votes from its peers instead.
 * Invariant: a restore writes to a temporary folder, and gives that folder its final name only after verifying all of the content.
 */

import { existsSync, statSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, rmdir, statfs } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { AppError, fallBackTo, ignoreAppError, isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import { type DocumentLock, openDocument, type PassphraseCost, requireAcceptablePassphrase } from '../../crypto/sealed-document.ts';
import { markFeedsRestored } from '../../features/feeds/selling/records.ts';
import { listingDocument, noteRestoredListings } from '../../features/listings/listing-records.ts';
import { cancelOpenAdmissions } from '../../network/authority/pkg/admission-store.ts';
import { type KnownBackup, noteBackup } from '../../network/authority/pkg/backups.ts';
import { removeAuditors } from '../../network/authority/pkg/reader-store.ts';
import { contentToNote, noteLastBackup } from '../../network/company/backup-notes.ts';
import { isNode } from '../../network/company/node-folder.ts';
import { canReplaceValidators, renewValidators } from '../../network/node/restore.ts';
import { resetVoteLog } from '../../network/validator/state.ts';
import { archiveFile, archiveOf } from '../../platform/home/archive.ts';
import { copyArchive } from '../../platform/home/archive-copy.ts';
import { systemSealing } from '../../platform/home/argon2id.ts';
import { type BackupOptions, type BackupSink, readBackup, writeBackup } from '../../platform/home/backup-file.ts';
import {
  type ArchivedCounts,
  type BackupEntry,
  type BackupManifest,
  delegateBackup,
  documentAt,
  type HomeKind,
  isBackupPath,
  isValidatorHome,
  keyOfDocuments,
  kindOfBackup,
  linksOf,
  scheduleName,
} from '../../platform/home/backup-manifest.ts';
import { Staging } from '../../platform/home/backup-staging.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { documentFile, HomeStore, shareHomeKey } from '../../platform/home/home-store.ts';
import { restoringSuffix } from '../../platform/home/interrupted-restores.ts';
import { closing, withDocuments } from '../../platform/hosting/open-home.ts';
import { requireKnownFormat } from '../../platform/member/home/home-format.ts';
import { networkFolders } from '../../platform/network-file/folders.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { behindLinks, flushFolder, renameDurably, writeFileAtomically, writing } from '../../platform/system/atomic-file.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { linkOrCopy } from '../../platform/tables/segments.ts';
import { backlogDocument } from '../../trade/datasets/restore-backlog.ts';
import { ensureCurrentFormat } from '../home/current-format.ts';
import {
  type CopyRunning,
  contentOf,
  type HomeToBackUp,
  homesIn,
  incompleteHomeError,
  networkFile,
  networkFiles,
  type OpenNetwork,
  pinFiles,
} from './content.ts';
import { isJournalPath, markRestoredJournals } from './journals.ts';
import { FileWriter, flushesAtOnce, hashSources, separateLinks } from './many-files.ts';
import { homesWithCopy, linkLedgers } from './restored-ledgers.ts';

/** Progress, measured in bytes. To save a backup, this module reads each file twice: once to hash it, and once to write it. */
interface BackupProgress {
  readonly step: 'read' | 'write' | 'verify';
  readonly done: number;
  readonly total: number;
}

interface BackupWatch {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
}

export interface BackupSummary {
  readonly kind: HomeKind;
  readonly createdAtMs: number;
  readonly files: number;
  /** The total size of the files. */
  readonly bytes: number;
  readonly documents: number;
  readonly datasets: number;
  readonly received: number;
  readonly ciphertexts: number;
  /** The size of the sources' readings. */
  readonly readingBytes: number;
}

/** A restore needs this much free disk space beyond the size of the files, for the file system's overhead. */
const spareBytes = 64 << 20;

/**
 * Opens a home, or all homes in a network's folder, with the passphrase or key in `lock`.
 * This works even while other processes use the homes.
 * @throws the errors of {@link HomeStore.openForBackup}
 */
export async function openForBackup(
  folder: string,
  lock: DocumentLock,
  copyRunning: CopyRunning = async () => false,
): Promise<HomeToBackUp | OpenNetwork> {
  const { operator } = networkFolders(folder, { proxies: 0, groups: [] });
  if ((await HomeStore.exists(folder)) || !(await HomeStore.exists(operator))) return HomeStore.openForBackup(folder, lock);
  const homes = new Map<string, HomeToBackUp>();
  for (const name of await homesIn(folder)) homes.set(name, await HomeStore.openForBackup(join(folder, name), lock));
  return { folder, homes, copyRunning };
}

/**
 * Saves a home or a network to `path`. Set `ciphertexts` to false to leave out the encrypted data files and the proving keys.
 * The proxies also have copies of these files. Set `readings` to false to leave out the readings of a member's sources.
 * @throws AppError `BACKUP_OF_VALIDATOR`, `BACKUP_OF_RUNNING_NETWORK`, `BACKUP_NOT_A_PERSONS_HOME`, `SEALED_DAMAGED`,
 * `FILE_NOT_READABLE`, and the errors of {@link writeBackup}
 */
export async function saveBackup(
  opened: HomeToBackUp | OpenNetwork,
  path: string,
  passphrase: string,
  options: BackupWatch & {
    readonly ciphertexts?: boolean;
    readonly readings?: boolean | undefined;
    /** The backup of the home's delegate, which becomes a part of this backup. */
    readonly delegateFile?: string | undefined;
    readonly cost?: PassphraseCost;
    /** Whether the user agreed to overwrite any file at `path`. */
    readonly replaces?: boolean;
    /** Set for a scheduled backup: the folder in which it will be kept, because `path` is temporary. */
    readonly scheduleFolder?: string;
  } = {},
  attemptsLeft = 2,
): Promise<{ bytes: number; summary: BackupSummary }> {
  requireAcceptablePassphrase(passphrase);
  const { signal, ciphertexts = true, readings = true, delegateFile, cost, scheduleFolder } = options;
  const createdAtMs = systemClock.nowMs();
  // Read this first, so that a change during the backup, such as a new key share, does not count as saved.
  const content = await contentToNote(opened.folder);
  const staging = new Staging(opened.folder, dirname(await behindLinks(resolve(path))));
  try {
    const { owner, documents, sources: found, isStandalone } = await contentOf(opened, staging, readings);
    const { kind } = owner;
    if (kind === 'validator') throw validatorBackupError();
    if (kind === 'front') throw frontBackupError();
    if (!options.replaces) await requireReplaceable(path, passphrase, owner.homeKey);
    // Skip files that `isBackupPath` rejects. Such files are incomplete or do not belong to Vouchsafe.
    const isLeftOut = (name: string) =>
      (!ciphertexts && /(^|\/)(ciphertexts|artifacts)\//.test(name)) || (delegateFile !== undefined && name === delegateBackup);
    const { sources, links } = separateLinks(found.filter((source) => isBackupPath(kind, source.path) && !isLeftOut(source.path)));
    if (delegateFile !== undefined) sources.push({ path: delegateBackup, diskPath: delegateFile });
    const schedule = { path: scheduleName, diskPath: join(opened.folder, scheduleName) };
    if (scheduleFolder !== undefined) sources.push(...(await pinFiles([schedule], staging)));
    if (!isStandalone) await requireNetworkFile(sources.find((source) => source.path === networkFile)?.diskPath);
    // A running program moves the files of finished deliveries into the home's archive.
    // Copy that archive last, so that it includes every file that has moved there since the backup began.
    const archive = await stageArchive(opened.folder, staging, [...documents, ...sources], signal);
    if (archive !== undefined) sources.push({ path: archiveFile, diskPath: archive.diskPath });
    const metadata = { createdAtMs, ...(archive && { archived: archive.counts }), ...(Object.keys(links).length > 0 && { links }) };
    const inputs = [...documents, ...(await hashSources(sources, signal, progressReporter('read', options)))];
    const { bytes } = await writeBackup(path, passphrase, { ...owner, kind, ...metadata }, inputs, {
      signal,
      ...(cost ? { cost } : {}),
      onProgress: progressReporter('write', options),
    });
    await notePkgBackup(kind, opened.folder, { path: scheduleFolder ?? path, savedAtMs: createdAtMs });
    if (scheduleFolder === undefined && (kind === 'pkg' || kind === 'network'))
      await noteLastBackup(opened.folder, 'manual', { savedAtMs: createdAtMs, ...content });
    return { bytes, summary: summaryOf(kind, { ...metadata, files: inputs }) };
  } catch (error) {
    const hasChanged = isAppError(error) && (error.code === 'BACKUP_SOURCE_CHANGED' || error.code === 'FILE_NOT_READABLE');
    if (!hasChanged || !staging.hasLooseFiles || attemptsLeft === 0) throw error;
  } finally {
    await staging.remove();
  }
  return saveBackup(opened, path, passphrase, options, attemptsLeft - 1);
}

async function requireNetworkFile(path: string | undefined): Promise<void> {
  if (path === undefined || !existsSync(path)) throw incompleteHomeError();
  readNetworkFile(await textFile(path, say`the file of the network`));
}

async function stageArchive(
  home: string,
  staging: Staging,
  listed: readonly { readonly path: string }[],
  signal?: AbortSignal,
): Promise<{ diskPath: string; counts: ArchivedCounts } | undefined> {
  const archive = archiveOf(home);
  if (!archive.exists) return undefined;
  const diskPath = await staging.placeFor(statSync(archive.path).size);
  const loose = new Set(listed.map(({ path }) => (documentAt(path) === null ? path : documentFile(basename(path)))));
  return { diskPath, counts: await copyArchive(archive.path, diskPath, { signal, loose }) };
}

/** Reads only the manifest of a backup. @throws the errors of {@link readBackup} */
export async function readBackupManifest(file: string, passphrase: string): Promise<BackupManifest> {
  const stopReading = new Error('reading stopped after the manifest');
  let manifest: BackupManifest | undefined;
  const sink: BackupSink = {
    begin: async (read) => {
      manifest = read;
      throw stopReading;
    },
    file: async () => undefined,
  };
  await readBackup(file, passphrase, sink).catch(fallBackTo(undefined, (error) => error === stopReading));
  return manifest as BackupManifest;
}

/** Throws if a file exists at `path`, unless that file is an earlier backup of the same home. */
async function requireReplaceable(path: string, passphrase: string, homeKey: Hex): Promise<void> {
  if (!existsSync(path)) return;
  // Reading fails if the file is not a backup, or has another passphrase.
  const known = await readBackupManifest(path, passphrase).catch(ignoreAppError);
  if (known?.homeKey === homeKey) return;
  throw new AppError(
    'BACKUP_PLACE_OCCUPIED',
    {
      what: say`${path} already exists. Vouchsafe overwrites a file only if it is a backup of the same folder (home) with the same passphrase.`,
      consequence: 'The existing file was not changed, and no backup was made.',
      remedy: 'Choose another name, or move the file away first.',
    },
    { data: { path } },
  );
}

/** Verifies a whole backup without writing anything. @throws AppError `BACKUP_CONTENT_INVALID`, and the errors of {@link readBackup} */
export async function rehearseBackup(file: string, passphrase: string, options: BackupWatch = {}): Promise<BackupSummary> {
  const sink: BackupSink = {
    begin: async () => undefined,
    file: async (entry, bytes, manifest) => {
      for await (const _ of verified(entry, bytes, manifest));
    },
  };
  const manifest = await readBackup(file, passphrase, sink, verifyOptions(options));
  return summaryOf(kindOfBackup(manifest), manifest);
}

/**
 * Restores a backup into the folder `targetHome`, which must be empty or absent. `lock` is the passphrase or key for the restored home.
 * @throws AppError `HOME_FOLDER_OCCUPIED`, `DISK_FULL`, `DISK_NOT_WRITABLE`, and the errors of {@link readBackup}
 */
export async function restoreBackup(
  file: string,
  passphrase: string,
  targetHome: string,
  lock: DocumentLock,
  options: BackupWatch & {
    /** Keeps a node's validator keys even if the other companies could replace them. */
    readonly sameValidators?: boolean | undefined;
  } = {},
): Promise<BackupSummary & { readonly cancelledInvitations: number }> {
  if ('passphrase' in lock) requireAcceptablePassphrase(lock.passphrase);
  const target = await behindLinks(resolve(targetHome));
  await requireEmpty(target);
  const parent = dirname(target);
  const partial = join(parent, `.${basename(target)}${restoringSuffix}`);
  const writer = new FileWriter();
  const sink: BackupSink = {
    begin: async (manifest) => {
      await writing(parent, () => mkdir(parent, { recursive: true, mode: 0o700 }));
      const bytes = manifest.files.reduce((sum, entry) => sum + entry.size * restorePathsOf(entry, manifest).length, 0);
      await requireRoom(parent, bytes + spareBytes);
      await rm(partial, { recursive: true, force: true });
      await writing(partial, () => mkdir(partial, { mode: 0o700 }));
    },
    file: (entry, bytes, manifest) =>
      writer.write(
        restorePathsOf(entry, manifest).map((relativePath) => join(partial, relativePath)),
        isImmutable(entry) ? 0o400 : 0o600,
        verified(entry, bytes, manifest),
      ),
  };
  try {
    const manifest = await readBackup(file, passphrase, sink, verifyOptions(options));
    await linkLedgers(partial, manifest);
    await writer.flushed();
    for (const [path, target] of linksOf(manifest)) await linkOrCopy(join(partial, target), join(partial, path));
    await markRestoredJournals(partial);
    await adoptHomes(partial, manifest, lock);
    const kind = kindOfBackup(manifest);
    await notePkgBackup(kind, partial, { path: file, savedAtMs: manifest.createdAtMs });
    const cancelledInvitations = await cancelAdmissions(kind, partial, manifest);
    await mapConcurrently(foldersOf(manifest), flushesAtOnce, (folder) => flushFolder(join(partial, folder)));
    // This can migrate the home, which may remove some of the folders above.
    if (kind === 'person') await noteBackupInListings(partial, manifest);
    if (isNode(partial)) await writing(partial, () => mkdir(join(partial, 'artifacts'), { recursive: true, mode: 0o700 }));
    if (!options.sameValidators && (await canReplaceValidators(partial))) await renewValidators(partial, lock);
    else await resetVoteLogs(partial, manifest);
    await requireEmpty(target);
    await writing(target, async () => {
      if (existsSync(target)) await rmdir(target);
      await renameDurably(partial, target);
    });
    if (kind === 'operator' && target === networkFolders(parent, { proxies: 0, groups: [] }).operator)
      await copyNetworkFilesToParent(target);
    return { ...summaryOf(kind, manifest), cancelledInvitations };
  } finally {
    await writer.idle();
    await rm(partial, { recursive: true, force: true });
  }
}

/** If the backup of `folder` contains a PKG, adds the backup to that PKG's list of known backups. */
async function notePkgBackup(kind: BackupSummary['kind'], folder: string, backup: KnownBackup): Promise<void> {
  if (kind === 'pkg' || kind === 'network') await noteBackup(kind === 'pkg' ? folder : join(folder, 'pkg'), backup);
}

/**
 * Cancels a restored authority's unused admissions (approvals in advance) and removes its auditors, because both may be outdated.
 * Returns the number of cancelled admissions.
 */
async function cancelAdmissions(kind: BackupSummary['kind'], folder: string, manifest: BackupManifest): Promise<number> {
  const found = homesOf(manifest).find(([name]) => kind === 'pkg' || name === 'pkg');
  if (found === undefined) return 0;
  const [name, key] = found;
  const opening = HomeStore.openWithKey({ folder: join(folder, name), key: fromHex(key) });
  return withDocuments(opening, async (documents) => {
    await removeAuditors(documents);
    return cancelOpenAdmissions(documents, manifest.createdAtMs);
  });
}

async function noteBackupInListings(folder: string, { files, homeKey, createdAtMs }: BackupManifest): Promise<void> {
  if (!files.some(({ path }) => documentAt(path)?.name.startsWith(listingDocument.prefix))) return;
  await closing(await HomeStore.openWithKey({ folder, key: fromHex(homeKey) }), async (store) => {
    await ensureCurrentFormat(store);
    await noteRestoredListings(homeDocuments(store), createdAtMs);
    await markFeedsRestored(homeDocuments(store));
  });
}

function homesOf(manifest: BackupManifest): [name: string, key: Hex][] {
  return manifest.version === 3 ? Object.entries(manifest.homes) : [['', manifest.homeKey]];
}

/**
 * Encrypts the key of each home with `lock`.
 * Homes with the same key also share its encrypted form, so it needs to be decrypted only once for all of them.
 */
async function adoptHomes(folder: string, manifest: BackupManifest, lock: DocumentLock): Promise<void> {
  const adopted = new Map<Hex, string>();
  for (const [name, key] of homesOf(manifest)) {
    const home = join(folder, name);
    const sibling = adopted.get(key);
    await (sibling === undefined ? HomeStore.adopt(home, lock, fromHex(key)) : shareHomeKey(sibling, home));
    adopted.set(key, home);
  }
}

async function resetVoteLogs(folder: string, manifest: BackupManifest): Promise<void> {
  for (const [name, key] of homesOf(manifest)) {
    if (!isValidatorHome(name)) continue;
    const store = await HomeStore.openWithKey({ folder: join(folder, name), key: fromHex(key) });
    await closing(store, () => resetVoteLog(homeDocuments(store), store.folder, systemRandom));
  }
}

/**
 * Copies the network file and the genesis document from a restored operator's home to its parent folder.
 * The operator's commands look for both files there.
 * Does not overwrite existing files.
 */
async function copyNetworkFilesToParent(home: string): Promise<void> {
  for (const name of networkFiles) {
    const destination = join(dirname(home), name);
    if (existsSync(join(home, name)) && !existsSync(destination)) await writeFileAtomically(destination, await readFile(join(home, name)));
  }
}

function verifyOptions(watch: BackupWatch): BackupOptions {
  return { signal: watch.signal, onProgress: progressReporter('verify', watch) };
}

/** Returns a progress callback for one step. It reports at most about a thousand times, however many files there are. */
function progressReporter(step: BackupProgress['step'], { onProgress }: BackupWatch): (done: number, total: number) => void {
  let next = 0;
  return (done, total) => {
    if (done < next && done < total) return;
    next = done + total / 1000;
    onProgress?.({ step, done, total });
  };
}

type Contents = Pick<BackupManifest, 'createdAtMs'> & { files: readonly BackupEntry[]; archived?: ArchivedCounts | undefined };

function summaryOf(kind: HomeKind, { createdAtMs, files, archived }: Contents): BackupSummary {
  /** Counts the different names in all folders called `folder`. Copies count once, because all proxies store the same ciphertexts. */
  const distinct = (folder: string): number => {
    const pattern = new RegExp(`(?:^|/)${folder}/([^/]+)`);
    return new Set(files.flatMap(({ path }) => pattern.exec(path)?.[1] ?? [])).size;
  };
  return {
    kind,
    createdAtMs,
    files: files.length,
    bytes: files.reduce((sum, { size }) => sum + size, 0),
    documents: distinct('documents') + (archived?.documents ?? 0),
    datasets: distinct('datasets'),
    received: distinct('received') + (archived?.received ?? 0),
    ciphertexts: distinct('ciphertexts'),
    readingBytes: files.reduce((sum, { path, size }) => sum + (isJournalPath(path) ? size : 0), 0),
  };
}

/**
 * Yields the bytes of a file. If the file is an encrypted document or the network file, also validates its content after the last byte.
 * If the content is invalid, the generator throws, and the backup is refused.
 */
async function* verified({ path }: BackupEntry, bytes: AsyncIterable<Uint8Array>, manifest: BackupManifest): AsyncGenerator<Uint8Array> {
  const document = documentAt(path);
  if (document === null && basename(path) !== networkFile) {
    yield* bytes;
    return;
  }
  const pieces: Uint8Array[] = [];
  for await (const piece of bytes) {
    pieces.push(piece);
    yield piece;
  }
  const whole = Buffer.concat(pieces);
  if (document === null) {
    readNetworkFile(new TextDecoder().decode(whole));
    return;
  }
  const content = await openDocument(systemSealing, document.name, { key: fromHex(keyOfDocuments(manifest, path) as Hex) }, whole);
  if (document.name === 'identity') requireKnownFormat(content);
}

function isImmutable({ path }: BackupEntry): boolean {
  return path.startsWith('datasets/') || path.startsWith('received/');
}

/** Returns the paths to which a file is restored. */
function restorePathsOf({ path }: BackupEntry, manifest: BackupManifest): string[] {
  const document = documentAt(path);
  if (document !== null) return [join(document.home, documentFile(document.name))];
  if (manifest.version !== 3 || !path.startsWith('ledger/')) return [path];
  return homesWithCopy(manifest, path).map((home) => join(home, path));
}

/** Lists the folders of the restored home. */
function foldersOf(manifest: BackupManifest): string[] {
  const folders = new Set(['.']);
  for (const entry of manifest.files)
    for (const relativePath of restorePathsOf(entry, manifest))
      for (let folder = dirname(relativePath); folder !== '.'; folder = dirname(folder)) folders.add(folder);
  return [...folders];
}

async function requireEmpty(folder: string): Promise<void> {
  let names: string[];
  try {
    names = await readdir(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    names = [folder];
  }
  if (names.length === 0) return;
  throw new AppError(
    'HOME_FOLDER_OCCUPIED',
    {
      what: say`${folder} holds other files already, or is not a folder.`,
      consequence: 'Nothing was restored and nothing was changed.',
      remedy: 'Choose a folder that is empty or does not exist yet.',
    },
    { data: { folder } },
  );
}

async function requireRoom(folder: string, bytes: number): Promise<void> {
  const disk = await statfs(folder);
  if (disk.bavail * disk.bsize >= bytes) return;
  throw new AppError(
    'DISK_FULL',
    {
      what: say`The restore needs ${bytes} bytes, but the disk of ${folder} has less free space.`,
      consequence: 'Nothing was restored, and the backup was not changed.',
      remedy: 'Free space or choose another folder, then restore it again.',
    },
    { data: { path: folder, bytes } },
  );
}

function frontBackupError(): AppError {
  return new AppError('BACKUP_OF_FRONT', {
    what: "This folder holds only a node's certificates.",
    consequence: 'No backup was made.',
    remedy: 'Back up the whole folder of the node instead.',
  });
}

function validatorBackupError(): AppError {
  return new AppError('BACKUP_OF_VALIDATOR', {
    what: 'A validator cannot be backed up. A validator restored from an old copy could vote twice, which counts as fraud.',
    consequence: 'No backup was made. The other validators have all of its blocks.',
    remedy: 'If a validator is lost, create a new one with `vouchsafe validator init`. Then run `vouchsafe network validators replace`.',
  });
}

/** Whether a member's home still lacks older datasets after a restore, so that its backup would lack them too. */
export function lacksOlderDatasets(home: string): boolean {
  return existsSync(join(home, documentFile(backlogDocument.name)));
}
