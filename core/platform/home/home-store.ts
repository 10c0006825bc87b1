/**
 * Stores the documents of a home, the folder with the keys and data of a person or a service.
 * A document is a named value in its own "sealed" (encrypted and authenticated) file. A random home key seals the documents.
 * The passphrase or keychain encrypts only the home key, so saving a document does not run the slow passphrase hash Argon2id.
 * Documents of finished purchases may move into the home's archive, one SQLite file (archive.ts).
 * "Lock" has two meanings here: a `DocumentLock` is the passphrase or key that decrypts the home key, and a `HomeLock` is the file lock
 * that keeps other processes out.
 * Invariants: documents are replaced atomically. Only one process at a time uses a home (home-lock.ts).
 * The folder has mode 0700, and its files have mode 0600.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { chmod, mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { fileAdvice } from '../../base/file-failure.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import {
  type DocumentLock,
  openDocument,
  requireAcceptablePassphrase,
  type SealingPorts,
  sealDocument,
} from '../../crypto/sealed-document.ts';
import { decisionsFor, kindOf } from '../rules/documents/document-kinds.ts';
import {
  clearPartialFiles,
  flushFolder,
  ifWritable,
  partialSuffix,
  renameDurably,
  writeFileAtomically,
  writing,
} from '../system/atomic-file.ts';
import { subkey } from '../system/keyed-file.ts';
import { archiveOf } from './archive.ts';
import { systemSealing } from './argon2id.ts';
import { clearStaging } from './backup-staging.ts';
import { DocumentMemory } from './document-memory.ts';
import { type HomeLock, lockFileName, lockHome } from './home-lock.ts';

const homeKeyName = 'home-key';
/** During a change of passphrase, this file holds the home key under the new passphrase. No document can have this name. */
const nextKeyName = 'home-key.next';
const suffix = '.sealed';
/** The maximum number of attempts to read a consistent snapshot while another process writes to the home. */
const snapshotAttemptsMax = 1000;
const documentNamePattern = /^[a-z0-9][a-z0-9-]{0,99}$/;

const homeKeyDocument = z.object({ version: z.literal(1), key: hexOfLength(32) });

/** All sealed documents of a home at one moment. */
interface HomeSnapshot {
  /** The home key, which decrypts the documents. */
  readonly key: Uint8Array;
  /** Sealed documents by name. */
  readonly documents: ReadonlyMap<string, Uint8Array>;
}

/** With these values, a child process can use a home that its parent has opened. */
export interface HomeAccess {
  readonly folder: string;
  readonly key: Uint8Array;
}

const noLock: HomeLock = { release: () => undefined, [Symbol.dispose]: () => undefined };
/** The homes whose lock this process holds, by their absolute paths. */
const heldHomes = new Map<string, HomeStore>();

/** An open home. Close it when done. Nothing is buffered, so exiting without closing loses no data. */
export class HomeStore {
  readonly folder: string;
  readonly #ports: SealingPorts;
  readonly #lock: HomeLock;
  readonly #key: Uint8Array;
  /** Writes run one after another, so the last write to a document wins. */
  #mutex = createQueue();
  #memory: DocumentMemory | undefined;
  #closed = false;

  private constructor(folder: string, ports: SealingPorts, lock: HomeLock, key: Uint8Array) {
    this.folder = folder;
    this.#ports = ports;
    this.#lock = lock;
    this.#key = key;
  }

  static async exists(folder: string): Promise<boolean> {
    return readOrNull(folder, homeKeyName) !== null;
  }

  /** Returns the home in `folder` if this process has opened it and holds its lock. The caller must not close it. */
  static held(folder: string): HomeStore | undefined {
    return heldHomes.get(resolve(folder));
  }

  /** Opens the home in `folder`, or creates the home. Throws the same errors as {@link HomeStore.open} and {@link HomeStore.create}. */
  static async openOrCreate(folder: string, lock: DocumentLock): Promise<HomeStore> {
    return (await HomeStore.exists(folder)) ? HomeStore.open(folder, lock) : HomeStore.create(folder, lock);
  }

  /**
   * Creates a home and opens it. `folder` must be empty or not exist.
   * @throws AppError `HOME_EXISTS`, `HOME_FOLDER_OCCUPIED`, `HOME_IN_USE`, `PASSPHRASE_TOO_SHORT`, `PASSPHRASE_TOO_LONG`, `DISK_FULL`,
   * `DISK_NOT_WRITABLE`
   */
  static async create(folder: string, lock: DocumentLock, ports = systemSealing): Promise<HomeStore> {
    if ('passphrase' in lock) requireAcceptablePassphrase(lock.passphrase);
    await requireOwnFolder(folder);
    await writing(folder, async () => {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await chmod(folder, 0o700); // an existing folder may have other permissions
    });
    return HomeStore.#locked(folder, async (homeLock) => {
      if (await HomeStore.exists(folder)) throw homeExists(folder);
      const key = ports.random.bytes(32);
      await writeHomeKey(folder, ports, lock, key);
      return new HomeStore(folder, ports, homeLock, key);
    });
  }

  /**
   * Opens the home in `folder`.
   * @throws AppError `HOME_MISSING`, `HOME_IN_USE`, and the errors of `openDocument`, such as `SEALED_WRONG_PASSPHRASE`
   */
  static async open(folder: string, lock: DocumentLock, ports = systemSealing): Promise<HomeStore> {
    await requireHome(folder);
    return HomeStore.#locked(folder, async (homeLock) => {
      const key = await readHomeKey(folder, ports, lock);
      await ifWritable(() => clearPartialFiles(folder));
      await clearStaging(folder);
      return new HomeStore(folder, ports, homeLock, key);
    });
  }

  /** Opens and locks a home whose key another process has unlocked. @throws AppError `HOME_MISSING`, `HOME_IN_USE` */
  static async openWithKey({ folder, key }: HomeAccess): Promise<HomeStore> {
    await requireHome(folder);
    return HomeStore.#locked(folder, async (homeLock) => {
      await ifWritable(() => clearPartialFiles(folder));
      await clearStaging(folder);
      return new HomeStore(folder, systemSealing, homeLock, key.slice());
    });
  }

  /**
   * Opens a home read-only for a backup. This method takes no lock, so it works while another process uses the home.
   * The returned `snapshot` function may throw `HOME_BUSY`.
   * @throws AppError `HOME_MISSING`, and the errors of `openDocument`
   */
  static async openForBackup(folder: string, lock: DocumentLock, ports = systemSealing): Promise<Pick<HomeStore, 'folder' | 'snapshot'>> {
    await requireHome(folder);
    const key = await readHomeKey(folder, ports, lock);
    return { folder, snapshot: async () => ({ key: key.slice(), documents: await readConsistentDocuments(folder) }) };
  }

  /** Opens a home that another process holds. The caller must not write to it. @throws the errors of {@link HomeStore.openForBackup} */
  static async openToRead(folder: string, lock: DocumentLock): Promise<HomeStore> {
    await requireHome(folder);
    return new HomeStore(folder, systemSealing, noLock, await readHomeKey(folder, systemSealing, lock));
  }

  /**
   * Opens the home of a service that may be running, to replace its certificate. Services cache no documents, so they see the change.
   * The caller must write no other document.
   */
  static openBesideService(folder: string, lock: DocumentLock): Promise<HomeStore> {
    return HomeStore.openToRead(folder, lock);
  }

  /**
   * Turns a folder of restored documents into a home. `key` is the home key of those documents.
   * This method seals the home key with `lock`, which is a passphrase or another key.
   * Each document's file must have the name that {@link documentFile} returns.
   * @throws AppError `PASSPHRASE_TOO_SHORT`, `PASSPHRASE_TOO_LONG`, `DISK_FULL`, `DISK_NOT_WRITABLE`
   */
  static async adopt(folder: string, lock: DocumentLock, key: Uint8Array, ports = systemSealing): Promise<void> {
    if ('passphrase' in lock) requireAcceptablePassphrase(lock.passphrase);
    await writeHomeKey(folder, ports, lock, key);
  }

  /**
   * Opens a home in a child process while the parent holds the home's lock. The parent must not use the documents that the child writes.
   */
  static openInChild({ folder, key }: HomeAccess, childLock: HomeLock): HomeStore {
    return new HomeStore(folder, systemSealing, childLock, key);
  }

  static async #locked(folder: string, open: (lock: HomeLock) => Promise<HomeStore>): Promise<HomeStore> {
    const homeLock = lockHome(folder);
    try {
      const store = await open(homeLock);
      heldHomes.set(resolve(folder), store);
      return store;
    } catch (error) {
      homeLock.release();
      throw error;
    }
  }

  /**
   * Reads a document and validates it with `schema`. Returns null if the document does not exist.
   * @throws AppError `SEALED_DAMAGED`, `SEALED_NEWER_VERSION`, `HOME_DOCUMENT_INVALID`
   */
  async read<T>(name: string, schema: z.ZodType<T>): Promise<T | null> {
    this.#requireOpen(name);
    await this.#mutex.idle();
    const unseal = async (sealed?: Uint8Array | null) => (sealed ? openDocument(this.#ports, name, { key: this.#key }, sealed) : undefined);
    const open = async () => unseal(readOrNull(this.folder, name));
    const parse = (value: unknown) => (value === undefined ? null : parseDocument(name, schema, value));
    const found = await (this.#memory?.read(name, schema, open, parse) ?? open().then(parse));
    if (found !== null || !decisionsFor(name)?.inArchive) return found;
    return parse(await unseal(archiveOf(this.folder).read(documentFile(name))));
  }

  /**
   * Turns on caching, so each document and the list of names are read from disk only once.
   * No other process may write to the home afterwards.
   */
  keepInMemory(): void {
    this.#memory ??= new DocumentMemory(() => documentNames(this.folder));
  }

  /** Returns a second handle for this store. Closing that handle leaves this store open and locked. */
  lend(): HomeStore {
    this.keepInMemory();
    const lent = new HomeStore(this.folder, this.#ports, noLock, this.#key.slice());
    lent.#mutex = this.#mutex;
    lent.#memory = this.#memory;
    return lent;
  }

  /** Saves a document durably. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`, `SEALED_TOO_LARGE` */
  async write(name: string, value: unknown): Promise<void> {
    this.#requireOpen(name);
    // Seal immediately, because the caller may change the value while earlier writes are pending.
    const sealing = sealDocument(this.#ports, name, { key: this.#key }, value);
    sealing.catch(() => undefined); // Avoids an unhandled rejection. The next line still awaits `sealing`.
    await this.#change(name, async () => writeFileAtomically(pathOf(this.folder, name), await sealing));
  }

  /** Removes a document durably, if it exists. */
  async remove(name: string): Promise<void> {
    this.#requireOpen(name);
    await this.#change(name, async () => {
      if (decisionsFor(name)?.inArchive) archiveOf(this.folder).remove(documentFile(name));
      await rm(pathOf(this.folder, name), { force: true });
      await flushFolder(this.folder);
    });
  }

  /** Runs `move`, which moves these documents into the home's archive, while no write is in progress. Then updates the cache. */
  moveOut(names: readonly string[], move: () => void): Promise<void> {
    return this.#mutex(async () => {
      assert(!this.#closed, 'the home must be open');
      try {
        move();
      } finally {
        this.#memory?.removed(names.filter((name) => !existsSync(pathOf(this.folder, name))));
      }
    });
  }

  /** Returns the names that begin with `prefix`, in alphabetical order. It leaves out {@link archivedDocuments}. */
  async list(prefix = ''): Promise<string[]> {
    await this.#mutex.idle();
    return this.#memory?.list(prefix) ?? documentNames(this.folder).filter((name) => name.startsWith(prefix));
  }

  /** Reads all documents for a backup. No write can start until the reading is done, so the snapshot is consistent. */
  async snapshot(): Promise<HomeSnapshot> {
    return this.#mutex(async () => {
      assert(!this.#closed, 'the home must be open');
      const documents = new Map<string, Uint8Array>();
      await readDocuments(this.folder, documents);
      return { key: this.#key.slice(), documents };
    });
  }

  /** Derives the encryption key of a data folder from the home key. `name` is the folder's path inside the home. */
  readonly folderKey = (name: string): Hex => {
    assert(!this.#closed, 'the home must be open');
    return toHex(subkey(this.#key, `folder:${name}`));
  };

  /** Returns the argument for {@link HomeStore.openInChild}. */
  accessForChild(): HomeAccess {
    assert(!this.#closed, 'the home must be open');
    return { folder: this.folder, key: this.#key };
  }

  /** Returns the time at which a document was last saved, in Unix milliseconds. */
  async savedAtMs(name: string): Promise<number> {
    this.#requireOpen(name);
    await this.#mutex.idle();
    return Math.floor((await stat(pathOf(this.folder, name))).mtimeMs);
  }

  /** Waits for pending writes, erases the key from memory and releases the lock. */
  async close(): Promise<void> {
    for (const [path, store] of heldHomes) if (store === this) heldHomes.delete(path);
    await this.#mutex.idle();
    this.#closed = true;
    this.#memory = undefined;
    this.#key.fill(0);
    archiveOf(this.folder).close();
    this.#lock.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #requireOpen(name: string): void {
    assert(!this.#closed, 'the home must be open');
    assert(
      documentNamePattern.test(name) && name !== homeKeyName,
      'a document name must have only lower-case letters, digits and hyphens, and must not be reserved',
    );
  }

  #change(name: string, step: () => Promise<void>): Promise<void> {
    return this.#mutex(async () => {
      if (decisionsFor(name)?.inArchive === 'record') archiveOf(this.folder).reopen([name.slice(kindOf(name)?.length)]);
      // Even a failed step may have changed the file, so we check on disk whether the document exists before we update the cache.
      await step().finally(() => this.#memory?.changed(name, existsSync(pathOf(this.folder, name))));
    });
  }
}

export function homeExists(folder: string): AppError<'HOME_EXISTS'> {
  return new AppError(
    'HOME_EXISTS',
    {
      what: say`There is a Vouchsafe home in ${folder} already.`,
      consequence: 'It was not changed.',
      remedy: 'Use the existing home, or choose another folder.',
    },
    { data: { folder } },
  );
}

/** Returns a home's key as it is stored. @throws AppError `HOME_MISSING` */
export async function sealedHomeKey(folder: string): Promise<Uint8Array> {
  await requireHome(folder);
  return readOrNull(folder, homeKeyName) as Uint8Array;
}

/** Makes `folder` a home with the key and passphrase of the home `source`, unless it is a home already. */
export async function shareHomeKey(source: string, folder: string): Promise<void> {
  if (await HomeStore.exists(folder)) return;
  await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
  await writeFileAtomically(pathOf(folder, homeKeyName), await sealedHomeKey(source));
}

/**
 * Changes the passphrase or key of these homes from `current` to `next`.
 * The caller must hold their locks, and `current` must open them all.
 * Invariant: at every moment, either `current` or `next` opens all homes. No old key file is replaced until every home has its new one.
 */
export async function resealHomeKeys(folders: readonly string[], current: DocumentLock, next: DocumentLock): Promise<void> {
  const homes: { readonly folder: string; readonly key: Hex; readonly name: string }[] = [];
  for (const folder of folders) homes.push({ folder, ...(await openHomeKey(folder, systemSealing, current)) });
  const finish = (folder: string) => writing(folder, () => renameDurably(pathOf(folder, nextKeyName), pathOf(folder, homeKeyName)));
  // First finish an interrupted change, because `current` may open only the temporary key files that we are about to overwrite.
  for (const { folder, name } of homes) if (name === nextKeyName) await finish(folder);
  // Homes that share a key get the same sealed file, so it needs to be decrypted only once for all of them.
  for (const [key, sharing] of Map.groupBy(homes, (home) => home.key)) {
    const sealed = await sealDocument(systemSealing, homeKeyName, next, { version: 1, key });
    for (const { folder } of sharing) await writeFileAtomically(pathOf(folder, nextKeyName), sealed);
  }
  for (const folder of folders) await finish(folder);
}

/** Returns the names in a home's archive that begin with `prefix`. There can be millions. */
export function archivedDocuments(folder: string, prefix: string): string[] {
  return archiveOf(folder)
    .paths(prefix)
    .map((path) => path.slice(0, -suffix.length));
}

export function documentFile(name: string): string {
  return name + suffix;
}

function pathOf(folder: string, name: string): string {
  return join(folder, documentFile(name));
}

/** A home needs a folder of its own. Otherwise the home could overwrite other files, such as a network's `network.json`. */
async function requireOwnFolder(folder: string): Promise<void> {
  // This function does not refuse an unreadable folder or an existing home. `HomeStore.create` reports those cases with other errors.
  const files = await readdir(folder).catch(() => []);
  const isLeftByInterruption = (file: string) => file.startsWith(lockFileName) || file.endsWith(partialSuffix);
  if (files.every(isLeftByInterruption) || (await HomeStore.exists(folder))) return;
  throw new AppError(
    'HOME_FOLDER_OCCUPIED',
    {
      what: say`The folder ${folder} holds other files already.`,
      consequence: 'Nothing was created or changed.',
      remedy: 'Choose a folder that is empty or does not exist yet.',
    },
    { data: { folder } },
  );
}

export async function requireHome(folder: string): Promise<void> {
  if (await HomeStore.exists(folder)) return;
  const isServer = await HomeStore.exists(join(folder, 'operator'));
  throw new AppError(
    'HOME_MISSING',
    {
      what: isServer
        ? say`The folder ${folder} holds a node or a network, not a member's home.`
        : say`There is no Vouchsafe home in ${folder}.`,
      consequence: 'Nothing was read or made.',
      remedy: isServer
        ? 'Give the folder of your home as a member. To see the state of the node, run "vouchsafe node status" on this folder.'
        : 'Check the path. If it is right, first create a home (a Vouchsafe folder for keys and data) there.',
    },
    { data: { folder } },
  );
}

function documentNames(folder: string): string[] {
  const names = readdirSync(folder)
    .filter((file) => file.endsWith(suffix))
    .map((file) => file.slice(0, -suffix.length));
  return names.filter((name) => name !== homeKeyName && documentNamePattern.test(name)).sort();
}

/** Brings `documents` up to date with the disk. Returns whether anything differed. */
async function readDocuments(folder: string, documents: Map<string, Uint8Array>): Promise<boolean> {
  const gone = new Set(documents.keys());
  let hasChanged = false;
  for (const [index, name] of documentNames(folder).entries()) {
    if (index % 1000 === 999) await breathe();
    const sealed = readOrNull(folder, name);
    const known = documents.get(name);
    if (sealed !== null) gone.delete(name);
    if (sealed === null || (known !== undefined && Buffer.compare(known, sealed) === 0)) continue;
    documents.set(name, sealed);
    hasChanged = true;
  }
  for (const name of gone) documents.delete(name);
  return hasChanged || gone.size > 0;
}

/**
 * Reads all documents repeatedly until two consecutive reads return the same bytes. Sealing is randomized, so every save changes a file's
 * bytes. Two equal reads therefore prove that nothing was saved between them.
 */
async function readConsistentDocuments(folder: string): Promise<Map<string, Uint8Array>> {
  const documents = new Map<string, Uint8Array>();
  for (let attempt = 0; attempt < snapshotAttemptsMax; attempt++) if (!(await readDocuments(folder, documents))) return documents;
  throw new AppError(
    'HOME_BUSY',
    {
      what: say`The Vouchsafe data folder ${folder} cannot be read, because another process keeps changing its files.`,
      consequence: 'Nothing was read or changed.',
      remedy: 'Try again in a moment, or first stop the process that uses this folder.',
    },
    { data: { folder } },
  );
}

/**
 * Reads a document's file, or returns null if it is missing.
 * The read is synchronous, because for such small files that takes a tenth of the time.
 */
function readOrNull(folder: string, name: string): Uint8Array | null {
  try {
    return readFileSync(pathOf(folder, name));
  } catch (cause) {
    const reason = (cause as NodeJS.ErrnoException).code ?? 'unknown';
    if (reason === 'ENOENT') return null;
    throw new AppError(
      'HOME_UNREADABLE',
      {
        what: say`The internal file ${name} in the Vouchsafe data folder ${folder} cannot be read (${reason}).`,
        consequence: 'Nothing was changed.',
        remedy: fileAdvice(cause),
      },
      { data: { folder, name, reason }, cause },
    );
  }
}

async function writeHomeKey(folder: string, ports: SealingPorts, lock: DocumentLock, key: Uint8Array): Promise<void> {
  await writeFileAtomically(pathOf(folder, homeKeyName), await sealDocument(ports, homeKeyName, lock, { version: 1, key: toHex(key) }));
}

async function readHomeKey(folder: string, ports: SealingPorts, lock: DocumentLock): Promise<Uint8Array> {
  return fromHex((await openHomeKey(folder, ports, lock)).key);
}

/**
 * Decrypts the home key. If the passphrase is wrong, tries the key file of an interrupted change too.
 * Also returns the name of the file that `lock` has opened.
 */
async function openHomeKey(
  folder: string,
  ports: SealingPorts,
  lock: DocumentLock,
  name = homeKeyName,
): Promise<{ key: Hex; name: string }> {
  const sealed = readOrNull(folder, name);
  assert(sealed !== null, 'the home key must still exist');
  try {
    return { key: parseDocument(homeKeyName, homeKeyDocument, await openDocument(ports, homeKeyName, lock, sealed)).key, name };
  } catch (error) {
    if (name === nextKeyName || !isAppError(error, 'SEALED_WRONG_PASSPHRASE') || !existsSync(pathOf(folder, nextKeyName))) throw error;
    return openHomeKey(folder, ports, lock, nextKeyName);
  }
}

/** Returns the paths of the invalid fields. Zod's own message is not used, because it may quote a secret value. */
export function invalidFieldsOf(error: z.ZodError): string {
  return error.issues.map((issue) => issue.path.join('.') || 'the whole document').join(', ');
}

function parseDocument<T>(name: string, schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const places = invalidFieldsOf(parsed.error);
  throw new AppError(
    'HOME_DOCUMENT_INVALID',
    {
      what: say`The internal file ${name} was decrypted, but does not have the expected form (${places}).`,
      consequence: 'It was not used and not changed.',
      remedy: 'Open this data folder (home) with the version of Vouchsafe that wrote it, or restore a backup.',
    },
    { data: { name, places } },
  );
}
