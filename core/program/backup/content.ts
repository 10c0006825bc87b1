/**
 * Selects the files for the backup of a home (the folder with the keys and data of one member or service), or of all homes of a network.
 * Files that can change during the backup are first pinned, that is, linked or copied into a staging area, so that the backup is
 * consistent. A home's documents are its small encrypted records, and a validator's ledger is its copy of the blockchain.
 */
import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate as breathe, setTimeout as wait } from 'node:timers/promises';
import { z } from 'zod';
import { AppError, fallBackTo, isAppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { openDocument } from '../../crypto/sealed-document.ts';
import { genesisHash } from '../../ledger/genesis.ts';
import { chainStateFile } from '../../network/company/duties.ts';
import { copyNodeLedger } from '../../network/node/ledger-copies.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import { systemSealing } from '../../platform/home/argon2id.ts';
import type { BackupInput, BackupOwner } from '../../platform/home/backup-file.ts';
import { delegateBackup, type HomeKind, isNetworkHome, isValidatorHome } from '../../platform/home/backup-manifest.ts';
import type { Staging } from '../../platform/home/backup-staging.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import { copyServiceDatabase } from '../../platform/home/service-database.ts';
import { readGenesisFile } from '../../platform/ledger/genesis-file.ts';
import { copyFirstIntact, openLedgerFolder } from '../../platform/ledger/ledger-folder.ts';
import { findLedgers } from '../../platform/ledger/spare-ledgers.ts';
import { requireKnownFormat } from '../../platform/member/home/home-format.ts';
import { artifactsOf, networkFolders } from '../../platform/network-file/folders.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { journalFiles } from './journals.ts';

export type HomeToBackUp = Pick<HomeStore, 'folder' | 'snapshot'>;

/** All homes of a network. */
export interface OpenNetwork {
  readonly folder: string;
  /** Keyed by folder name. */
  readonly homes: ReadonlyMap<string, HomeToBackUp>;
  readonly copyRunning: CopyRunning;
}

/**
 * Asks a running validator to copy its ledger to a new folder.
 * The validator must make the copy itself, because no other process can open its database while it runs.
 * Returns false if no validator is running.
 */
export type CopyRunning = (folder: string) => Promise<boolean>;

/** A file to save. `path` is its name in the backup, and `place` is its path on disk. */
export interface Source {
  readonly path: string;
  readonly diskPath: string;
}

/**
 * The kinds of home, including those that are saved only with their network.
 * `person` is a member, `pkg` the key service, and `proxy` a storage node. `front` holds a server's TLS certificates.
 */
type AnyHomeKind = Exclude<HomeKind, 'network'> | 'validator' | 'front';

interface Content {
  readonly owner: Omit<BackupOwner, 'kind'> & { readonly kind: HomeKind | 'validator' | 'front' };
  readonly documents: readonly BackupInput[];
  readonly sources: readonly Source[];
  /** Set for a member's home that has not joined a network, and so needs no network file. */
  readonly isStandalone?: boolean;
}

export const networkFile = 'network.json';
/** The files that an operator needs from the network's folder. */
export const networkFiles = [networkFile, 'genesis.json'];
const serviceFile = 'service.json';
/** The fields of `service.json` that a backup needs. */
const serviceShape = z.looseObject({
  service: z.enum(['validator', 'pkg', 'proxy']),
  artifactsFolder: z.string().optional(),
  card: z.unknown().optional(),
});
const standalone = z.object({ networkSigner: z.null() });
const withArchive = z.object({ hasArchive: z.literal(true) });
const sourceList = z.object({ sources: z.array(z.object({ id: z.string() })) });
/** The interval at which the backup checks whether a finished import has renamed the dataset's folder. */
const settleMs = 100;
const settleAttempts = 50;
/** Suffix of a dataset's folder during the import. */
const importSuffix = '.import';

/**
 * Lists the files to save. Later changes of the homes do not affect them.
 * @throws AppError `BACKUP_OF_RUNNING_NETWORK`, `BACKUP_NOT_A_PERSONS_HOME`, `SEALED_DAMAGED`
 */
export function contentOf(opened: HomeToBackUp | OpenNetwork, staging: Staging, withReadings: boolean): Promise<Content> {
  return 'homes' in opened ? contentOfNetwork(opened, staging) : contentOfHome(opened, staging, withReadings);
}

async function contentOfHome(home: HomeToBackUp, staging: Staging, withReadings: boolean): Promise<Content> {
  // Pin the files before reading the documents and the database, which may refer to a file that is deleted a moment later.
  const before = await pinFiles(await personsFiles(home.folder, new Map()), staging);
  const journalsBefore = withReadings ? await pinFiles(await journalFiles(home.folder), staging) : [];
  const { key, documents } = await home.snapshot();
  try {
    const kind = await kindOfHome(home.folder, documents);
    const inputs: BackupInput[] = [];
    let isStandalone = false;
    let journalIds: string[] = [];
    for (const [name, sealed] of documents) {
      // Check that each document can be decrypted. Otherwise the backup of a damaged home could overwrite a good backup.
      const content = await openDocument(systemSealing, name, { key }, sealed);
      if (name === 'identity') {
        // A newer format may have files that this program would leave out.
        requireKnownFormat(content);
        archiveOf(home.folder).setRequired(withArchive.safeParse(content).success);
        isStandalone = standalone.safeParse(content).success;
      }
      if (name === 'sources' && withReadings) journalIds = sourceList.parse(content).sources.map(({ id }) => id);
      inputs.push({
        path: `documents/${name}`,
        size: sealed.length,
        sha256: `0x${createHash('sha256').update(sealed).digest('hex')}`,
        bytes: () => [sealed],
      });
    }
    const listed = await (kind === 'person' ? personsFiles(home.folder, documents) : servicesFiles(home.folder, kind, staging));
    // Of the files pinned earlier, keep those whose dataset has a document.
    // For a storage node, keep all, because after a restore it removes the files that its database does not list.
    const stillNeeded = before.filter(({ path }) => kind === 'proxy' || documents.has(`dataset-${path.split('/')[1]}`));
    // A feed's document has a position in its journal, so list the segments again after reading the documents.
    // Keep the earlier notes of a source's progress, because newer ones could count readings that the backup lacks.
    const segments = withReadings ? (await journalFiles(home.folder)).filter(({ segment }) => segment !== Infinity) : [];
    const journals = [...journalsBefore, ...(await pinFiles(segments, staging))].filter(({ path }) =>
      journalIds.includes(path.split('/')[1] as string),
    );
    const sources = new Map([...stillNeeded, ...journals, ...(await pinFiles(listed, staging))].map((source) => [source.path, source]));
    // An interrupted attempt to join may have left a network file.
    if (isStandalone) sources.delete(networkFile);
    return { owner: { kind, homeKey: toHex(key) }, documents: inputs, sources: [...sources.values()], isStandalone };
  } finally {
    key.fill(0);
  }
}

/**
 * Pins each file in the staging area, so that deleting the original does not affect the backup.
 * Omits the files that were deleted since they were listed.
 */
export async function pinFiles(sources: readonly Source[], staging: Staging): Promise<Source[]> {
  const kept: Source[] = [];
  for (const [index, { path, diskPath }] of sources.entries()) {
    if (index % 1000 === 999) await breathe();
    // Put the link outside a dataset's folder, because that folder can be deleted as a whole.
    const link = await staging.pin(diskPath, path.split('/').length > 2 ? dirname(dirname(diskPath)) : dirname(diskPath));
    if (link !== null) kept.push({ path, diskPath: link });
  }
  return kept;
}

/**
 * Lists the files to save for a whole network. Each home gets its own folder in the backup.
 * Three things are saved only once, at the top level: the ledger, the proving keys, and the operator's copy of the network's files.
 */
async function contentOfNetwork({ folder, homes, copyRunning }: OpenNetwork, staging: Staging): Promise<Content> {
  const keys: Record<string, Hex> = {};
  const documents: BackupInput[] = [];
  const sources = new Map<string, Source>();
  for (const [name, home] of homes) {
    const content = await contentOfHome(home, staging, false);
    keys[name] = content.owner.homeKey;
    for (const input of content.documents) documents.push({ ...input, path: `${name}/${input.path}` });
    for (const { path, diskPath } of content.sources) {
      const isShared = content.owner.kind === 'operator' || path.startsWith('artifacts/');
      const shared = isShared ? path : `${name}/${path}`;
      sources.set(shared, { path: shared, diskPath });
    }
  }
  for (const source of await pinFiles(existingFiles(folder, ['node.json', chainStateFile]), staging)) sources.set(source.path, source);
  // Several validators can share one ledger. It may be in the home of a retired validator, which has no genesis document.
  // So search all validators' homes for that document.
  const validators = [...homes.keys()].filter(isValidatorHome);
  const [genesis] = validators.flatMap((name) => sources.get(`${name}/genesis.json`) ?? []);
  if (genesis !== undefined) {
    // Copy the ledger last, so that it contains every block that the saved services have seen.
    const ledgers = await Promise.all(validators.map((name) => filesIn(join(folder, name), 'ledger')));
    const ledger = await staging.placeFor(Math.max(...ledgers.map(bytesOf)));
    const isCopied = (await copyNodeLedger(folder, ledger)) || (await copyRunning(ledger));
    if (!isCopied) await copyStoppedLedger(folder, validators, genesis.diskPath, ledger);
    for (const name of await namesIn(ledger)) sources.set(`ledger/${name}`, { path: `ledger/${name}`, diskPath: join(ledger, name) });
  }
  return { owner: { kind: 'network', homeKey: keys.operator as Hex, homes: keys }, documents, sources: [...sources.values()] };
}

/** Copies the longest intact ledger of the chain in `genesisFile`. @throws AppError `BACKUP_OF_RUNNING_NETWORK` */
async function copyStoppedLedger(network: string, validators: readonly string[], genesisFile: string, target: string): Promise<void> {
  const chain = genesisHash(await readGenesisFile(genesisFile));
  const { found } = await findLedgers(
    validators.map((name) => join(network, name, 'ledger')),
    chain,
  ).catch((error: unknown) => {
    throw isAppError(error, 'LEDGER_FOLDER_LOCKED') ? networkRunningError(network) : error;
  });
  // Validators that have never run have an empty ledger.
  if (found.length === 0) return (await openLedgerFolder(target)).close();
  const folders = found.map(({ folder }) => folder);
  await copyFirstIntact(folders, target);
}

/**
 * Determines from a home's content whether it belongs to a member, an operator or a service.
 * @throws AppError `BACKUP_NOT_A_PERSONS_HOME`
 */
async function kindOfHome(home: string, documents: ReadonlyMap<string, unknown>): Promise<AnyHomeKind> {
  if (documents.has('identity')) return 'person';
  if (documents.has('operator')) return 'operator';
  if (documents.has('node-certificates')) return 'front';
  const service = existsSync(join(home, serviceFile)) ? (await descriptionIn(home)).service : undefined;
  if (service === undefined) throw incompleteHomeError();
  return service;
}

async function descriptionIn(home: string): Promise<z.infer<typeof serviceShape>> {
  try {
    return serviceShape.parse(JSON.parse(await textFile(join(home, serviceFile), say`the description of a service`)));
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    throw new AppError(
      'HOME_NOT_A_SERVICE',
      {
        what: say`${home} is not the home of a service: its service.json is missing or malformed.`,
        consequence: 'No backup was made.',
        remedy:
          'Specify a folder created by `vouchsafe network create` or `vouchsafe validator init`. If that was interrupted, repeat it first.',
      },
      { data: { home }, cause },
    );
  }
}

/** Waits for imports that are just finishing. An import first saves the dataset's document and then renames the dataset's folder. */
async function waitForImports(home: string, documents: readonly string[]): Promise<void> {
  const datasets = documents
    .filter((name) => name.startsWith('dataset-'))
    .map((name) => join(home, 'datasets', name.slice('dataset-'.length)));
  for (let attempt = 0; attempt < settleAttempts && datasets.some((folder) => existsSync(folder + importSuffix)); attempt++)
    await wait(settleMs);
}

/** Lists the files of a member's home, excluding the encrypted documents. */
async function personsFiles(home: string, documents: ReadonlyMap<string, unknown>): Promise<Source[]> {
  await waitForImports(home, [...documents.keys()]);
  const found: Source[] = [{ path: networkFile, diskPath: join(home, networkFile) }, ...(await filesIn(home, 'ciphertexts'))];
  if (existsSync(join(home, delegateBackup))) found.push({ path: delegateBackup, diskPath: join(home, delegateBackup) });
  for (const kind of ['datasets', 'received'])
    for (const folder of await namesIn(join(home, kind))) {
      // An interrupted import counts as complete if the dataset's document was saved.
      // The folder of such an import would be renamed at the next use of the home, so save the folder under its final name.
      const name = folder.endsWith(importSuffix) ? folder.slice(0, -importSuffix.length) : folder;
      if (name !== folder && !documents.has(`dataset-${name}`)) continue;
      for (const file of await namesIn(join(home, kind, folder)))
        found.push({ path: `${kind}/${name}/${file}`, diskPath: join(home, kind, folder, file) });
    }
  return found;
}

/** Lists the files of an operator's or service's home, excluding the encrypted documents. A service's database is copied first. */
async function servicesFiles(home: string, kind: Exclude<AnyHomeKind, 'person'>, staging: Staging): Promise<Source[]> {
  if (kind === 'front') return [];
  // The operator's home has only encrypted documents. The network's files are normally in the home's parent folder.
  if (kind === 'operator')
    return networkFiles.flatMap((path) => {
      const diskPath = [dirname(resolve(home)), home].map((folder) => join(folder, path)).find((candidate) => existsSync(candidate));
      return diskPath === undefined ? [] : [{ path, diskPath }];
    });
  if (kind === 'validator') return existingFiles(home, [serviceFile, 'genesis.json']);
  const found = existingFiles(home, [networkFile]);
  const database = `${kind}.sqlite`;
  if (existsSync(join(home, database))) {
    const diskPath = await staging.placeFor(bytesOf(existingFiles(home, [database])));
    await copyServiceDatabase(join(home, database), diskPath);
    found.push({ path: database, diskPath });
  }
  const description = await descriptionIn(home);
  const { artifactsFolder, card } = description;
  if (card !== undefined && !existsSync(join(home, networkFile))) throw notJoined();
  if (artifactsFolder !== undefined) {
    const folder = artifactsOf(home, artifactsFolder);
    found.push(
      ...(await filesIn(dirname(folder), basename(folder))).map(({ path, diskPath }) => ({
        path: `artifacts/${basename(path)}`,
        diskPath,
      })),
    );
  }
  // A restored proxy keeps the proving keys inside its own home, so the saved `service.json` must point to that folder.
  const restored = artifactsFolder === undefined ? description : { ...description, artifactsFolder: 'artifacts' };
  const diskPath = await staging.placeFor(0);
  await writing(diskPath, () => writeFile(diskPath, `${JSON.stringify(restored, null, 2)}\n`));
  return [...found, { path: serviceFile, diskPath }, ...(await filesIn(home, 'ciphertexts'))];
}

/**
 * Returns those of `paths` that exist in `folder`.
 * For example, a node's spare validators and storage nodes have no genesis document or network file.
 */
function existingFiles(folder: string, paths: readonly string[]): Source[] {
  return paths.map((path) => ({ path, diskPath: join(folder, path) })).filter(({ diskPath }) => existsSync(diskPath));
}

function bytesOf(sources: readonly Source[]): number {
  return sources.reduce((sum, { diskPath }) => sum + (statSync(diskPath, { throwIfNoEntry: false })?.size ?? 0), 0);
}

/** Lists the homes in the folder of a network or a node. */
export async function homesIn(folder: string): Promise<string[]> {
  const validators = (await namesIn(join(folder, 'validators'))).map((name) => `validators/${name}`);
  return [...(await namesIn(folder)), ...validators].filter(isNetworkHome);
}

async function filesIn(home: string, folder: string): Promise<Source[]> {
  return (await namesIn(join(home, folder))).map((name) => ({ path: `${folder}/${name}`, diskPath: join(home, folder, name) }));
}

/** Returns an empty list if the folder does not exist. */
async function namesIn(folder: string): Promise<string[]> {
  const isMissing = (error: unknown) => ['ENOENT', 'ENOTDIR'].includes(String((error as NodeJS.ErrnoException).code));
  return (await readdir(folder).catch(fallBackTo<string[]>([], isMissing))).sort();
}

function networkRunningError(folder: string): AppError {
  const { operator, pkg } = networkFolders(folder, { proxies: 0, groups: [] });
  return new AppError('BACKUP_OF_RUNNING_NETWORK', {
    what: say`The network in ${folder} is running. Its chain can be saved only when the validators are stopped.`,
    consequence: 'No backup was made.',
    remedy: say`Stop the network and repeat the backup. If the network must keep running, you can still make separate backups of ${operator}, ${pkg} and each storage node, but not of the chain.`,
  });
}

function notJoined(): AppError {
  return new AppError('BACKUP_BEFORE_JOINING', {
    what: 'This authority service has not joined a network yet.',
    consequence: 'No backup was made.',
    remedy: 'Save the backup after the authority service has joined and holds its key share.',
  });
}

export function incompleteHomeError(): AppError {
  return new AppError('BACKUP_NOT_A_PERSONS_HOME', {
    what: 'This home holds no keys yet, because its creation was interrupted.',
    consequence: 'No backup was made, because the home has nothing to save.',
    remedy: 'Repeat the command that created this folder. The command resumes where it stopped. Then make the backup.',
  });
}
