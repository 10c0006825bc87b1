/**
 * The interface through which workflows store their state as named JSON documents.
 * A home, the folder with the keys and data of a member or service, implements it with encrypted files. {@link singleDocument} and
 * {@link documentFamily} bind a name from document-kinds.ts to its schema once, so that no caller can pair a name with the wrong schema.
 */
import type { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type KindName, kindOf, memberKindsWhere } from './document-kinds.ts';

type Prefix = Extract<KindName, `${string}-`>;

/** Names one document, and says how to validate it. */
export interface StoredDocument<Schema extends z.ZodType = z.ZodType> {
  readonly name: string;
  readonly schema: Schema;
}

/** The documents of one kind, which differ by their ids. A name holds a hexadecimal id without its `0x`. */
export interface DocumentFamily<Schema extends z.ZodType = z.ZodType> {
  (id: string): StoredDocument<Schema>;
  readonly prefix: Prefix;
  readonly schema: Schema;
}

export function singleDocument<Schema extends z.ZodType>(name: Exclude<KindName, Prefix>, schema: Schema): StoredDocument<Schema> {
  return { name, schema };
}

export function documentFamily<Schema extends z.ZodType>(prefix: Prefix, schema: Schema): DocumentFamily<Schema> {
  const documentWith = (id: string) => ({ name: prefix + (id.startsWith('0x') ? id.slice(2) : id), schema });
  return Object.assign(documentWith, { prefix, schema });
}

/** A store of JSON documents. `save` is atomic, and survives power loss once it has returned. */
export interface Documents {
  /** Returns the validated document, or undefined if it does not exist. Throws AppError if it is damaged. Do not change the result. */
  load<Schema extends z.ZodType>(document: StoredDocument<Schema>): Promise<z.output<Schema> | undefined>;
  /** @throws AppError `DOCUMENT_NOT_SAVED` if the value does not match the schema */
  save<Schema extends z.ZodType>(document: StoredDocument<Schema>, value: z.input<Schema>): Promise<void>;
  /** Removes a document durably, if it exists. Use {@link removeRecord} for a record to which other documents belong. */
  remove(document: Pick<StoredDocument, 'name'>): Promise<void>;
  /**
   * Returns the names of all documents whose names begin with `prefix`, in sorted order. Do not change the result.
   * A store may return the same array again only if none of these documents has changed since.
   */
  list(prefix: string): Promise<string[]>;
}

/**
 * Whether the document exists. Its content is not read, so a damaged document counts as existing.
 * A document that was moved to the archive of finished purchases does not count.
 */
export async function hasDocument(documents: Pick<Documents, 'list'>, { name }: Pick<StoredDocument, 'name'>): Promise<boolean> {
  return (await documents.list(name)).includes(name);
}

export async function idsIn(documents: Documents, { prefix }: Pick<DocumentFamily, 'prefix'>): Promise<string[]> {
  return (await documents.list(prefix)).map((name) => name.slice(prefix.length));
}

export async function hexIdsIn(documents: Documents, family: Pick<DocumentFamily, 'prefix'>): Promise<Hex[]> {
  return (await idsIn(documents, family)).map((id): Hex => `0x${id}`);
}

/** Loads a whole family. Unlike {@link RecordReader}, it throws if one document is damaged. */
export async function loadAll<Schema extends z.ZodType>(documents: Documents, family: DocumentFamily<Schema>): Promise<z.output<Schema>[]> {
  const all: z.output<Schema>[] = [];
  for (const id of await idsIn(documents, family)) {
    const value = await documents.load(family(id));
    if (value !== undefined) all.push(value);
  }
  return all;
}

/**
 * Removes a record and the documents that depend on it. `isUnused` also removes the dependents that document-kinds.ts marks as
 * `removed-if-unused`. The record is removed last, so after a crash the caller still finds the record, and repeats the whole removal.
 */
export async function removeRecord(documents: Documents, { name }: StoredDocument, { isUnused = false } = {}): Promise<void> {
  const family = kindOf(name) as Prefix;
  const dependents = memberKindsWhere(
    (kind) =>
      'whenDeleted' in kind &&
      kind.belongsTo === family &&
      (kind.whenDeleted === 'removed' || (kind.whenDeleted === 'removed-if-unused' && isUnused)),
  );
  for (const prefix of dependents) {
    const dependent = { name: prefix + name.slice(family.length) };
    // Check first, because even the removal of a missing document would discard the cached list of its family.
    if (await hasDocument(documents, dependent)) await documents.remove(dependent);
  }
  await documents.remove({ name });
}

/** Reads records for lists. An unreadable record is reported and skipped, so that one damaged file does not make the whole list fail. */
export interface RecordReader {
  record<Schema extends z.ZodType>(document: StoredDocument<Schema>): Promise<z.output<Schema> | undefined>;
  /** Loads a family, or only its documents with these `names`. The result is the same array until one of them changes. Do not change it. */
  records<Schema extends z.ZodType>(family: DocumentFamily<Schema>, names?: readonly string[]): Promise<z.output<Schema>[]>;
}

/**
 * Caches loaded records by the array of their names, and then by schema.
 * The store returns a new array after any change, so a stale entry is never found.
 */
const recordCache = new WeakMap<readonly string[], WeakMap<object, unknown[]>>();

export function recordReader(documents: Documents, onUnreadable: (error: AppError) => void): RecordReader {
  const record: RecordReader['record'] = (document) =>
    documents.load(document).catch((error: unknown) => {
      if (!(error instanceof AppError)) throw error;
      onUnreadable(error);
      return undefined;
    });

  async function records<Schema extends z.ZodType>({ prefix, schema }: DocumentFamily<Schema>, chosen?: readonly string[]) {
    const names = chosen ?? (await documents.list(prefix));
    const bySchema = recordCache.getOrInsertComputed(names, () => new WeakMap());
    if (bySchema.has(schema)) return bySchema.get(schema) as z.output<Schema>[];

    const found: z.output<Schema>[] = [];
    for (const name of names) {
      const value = await record({ name, schema });
      if (value !== undefined) found.push(value);
    }
    if (found.length === names.length) bySchema.set(schema, found);
    return found;
  }

  return { record, records };
}
