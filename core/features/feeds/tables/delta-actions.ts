/**
 * Encodes and decodes the entries ("actions") of a Delta Lake table's log, such as adding or removing a file.
 * Commits store them as JSON lines, and checkpoints as Parquet (https://github.com/delta-io/delta/blob/master/PROTOCOL.md).
 */
import { parquetReadObjects } from 'hyparquet';
import { parquetWriteBuffer, type SchemaElement } from 'hyparquet-writer';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { compressors } from '../../../platform/tables/import/parquet/pages.ts';
import { jsonLines } from './files.ts';

/** A 64-bit integer, which is read as a number from a commit's JSON, and as a bigint from a checkpoint's Parquet. */
const long = z.union([z.number(), z.bigint().transform(Number)]);
const textMap = z
  .record(z.string(), z.string().nullish())
  .nullish()
  .transform((map) => map ?? {});

const addShape = z.object({
  path: z.string(),
  partitionValues: textMap,
  size: long,
  modificationTime: long,
  dataChange: z.boolean(),
  stats: z.string().nullish(),
  tags: textMap,
});
const metaDataShape = z.object({
  id: z.string(),
  name: z.string().nullish(),
  description: z.string().nullish(),
  format: z.object({ provider: z.string(), options: textMap }),
  schemaString: z.string(),
  partitionColumns: z
    .array(z.string())
    .nullish()
    .transform((names) => names ?? []),
  configuration: textMap,
  createdTime: long.nullish(),
});
const actionShape = z.object({
  commitInfo: z.unknown().optional(),
  protocol: z.object({ minReaderVersion: z.int(), minWriterVersion: z.int() }).nullish(),
  metaData: metaDataShape.nullish(),
  txn: z.object({ appId: z.string(), version: z.coerce.bigint() }).nullish(),
  add: addShape.nullish(),
  remove: z.object({ path: z.string(), deletionTimestamp: long.nullish(), dataChange: z.boolean() }).nullish(),
});
const actionList = z.array(actionShape).min(1);
export type Action = z.infer<typeof actionShape>;
export type Add = z.infer<typeof addShape>;
export type Remove = NonNullable<Action['remove']>;
export type MetaData = z.infer<typeof metaDataShape>;

export function encodeCommit(actions: readonly Action[]): Uint8Array {
  const plain = (action: Action) => (action.txn ? { txn: { ...action.txn, version: Number(action.txn.version) } } : action);
  return utf8(actions.map((action) => `${JSON.stringify(plain(action))}\n`).join(''));
}

/** Returns null for a damaged commit. */
export function decodeCommit(bytes: Uint8Array): Action[] | null {
  return actionList.safeParse(jsonLines(bytes)).data ?? null;
}

/** Returns null for a damaged checkpoint. */
export function decodeCheckpoint(bytes: Uint8Array): Promise<Action[] | null> {
  return parquetReadObjects({ file: new Uint8Array(bytes).buffer, compressors }).then(
    (rows) => actionList.safeParse(rows).data ?? null,
    () => null,
  );
}

export function encodeCheckpoint(actions: readonly Action[]): Uint8Array {
  const rows = actions.map(({ protocol, metaData, txn, add, remove }) => ({
    protocol,
    txn,
    metaData: metaData && { ...metaData, createdTime: BigInt(metaData.createdTime ?? 0) },
    add: add && { ...add, size: BigInt(add.size), modificationTime: BigInt(add.modificationTime), dataChange: false },
    remove: remove && { ...remove, deletionTimestamp: BigInt(remove.deletionTimestamp ?? 0), dataChange: false },
  }));
  const names = ['protocol', 'metaData', 'txn', 'add', 'remove'] as const;
  const columnData = names.map((name) => ({ name, data: rows.map((row) => row[name] ?? null) }));
  return new Uint8Array(parquetWriteBuffer({ schema: checkpointSchema, columnData, statistics: false, rowGroupSize: rows.length }));
}

type Elements = readonly SchemaElement[];

function group(name: string, children: readonly Elements[], more: Partial<SchemaElement> = {}): SchemaElement[] {
  return [{ name, repetition_type: 'OPTIONAL', num_children: children.length, ...more }, ...children.flat()];
}

function leaf(name: string, type: 'INT32' | 'INT64' | 'BOOLEAN'): Elements {
  return [{ name, type, repetition_type: 'REQUIRED' }];
}

function text(name: string, repetition: 'REQUIRED' | 'OPTIONAL' = 'REQUIRED'): Elements {
  return [{ name, type: 'BYTE_ARRAY', converted_type: 'UTF8', repetition_type: repetition }];
}

const required = { repetition_type: 'REQUIRED' } as const;
const repeated = { repetition_type: 'REPEATED' } as const;
const map = (name: string) =>
  group(name, [group('key_value', [text('key'), text('value', 'OPTIONAL')], repeated)], { ...required, converted_type: 'MAP' });
const list = (name: string) => group(name, [group('list', [text('element')], repeated)], { ...required, converted_type: 'LIST' });

const checkpointSchema: SchemaElement[] = [
  { name: 'checkpoint', num_children: 5 },
  ...group('protocol', [leaf('minReaderVersion', 'INT32'), leaf('minWriterVersion', 'INT32')]),
  ...group('metaData', [
    text('id'),
    text('name', 'OPTIONAL'),
    text('description', 'OPTIONAL'),
    group('format', [text('provider'), map('options')], required),
    text('schemaString'),
    list('partitionColumns'),
    map('configuration'),
    leaf('createdTime', 'INT64'),
  ]),
  ...group('txn', [text('appId'), leaf('version', 'INT64')]),
  ...group('add', [
    text('path'),
    map('partitionValues'),
    leaf('size', 'INT64'),
    leaf('modificationTime', 'INT64'),
    leaf('dataChange', 'BOOLEAN'),
    text('stats', 'OPTIONAL'),
    map('tags'),
  ]),
  ...group('remove', [text('path'), leaf('deletionTimestamp', 'INT64'), leaf('dataChange', 'BOOLEAN')]),
];
