/**
 * Lists the columns of a Parquet file that is being imported.
 * For each column that cannot be read, it gives a message that tells the user why.
 */

import { type ColumnChunk, type FileMetaData, parquetSchema, type SchemaTree } from 'hyparquet';
import { type Sentence, say } from '../../../../base/sentence.ts';
import { requireDepth, requireReadable } from '../../../../dataset/import/limits.ts';
import { canDecompress, type Leaf } from './pages.ts';
import { valueTypeOf } from './values.ts';
import { type Hints, hintsOf } from './writer-hints.ts';

export interface ParquetColumn {
  readonly name: string;
  readonly unit: string | null;
  readonly field: SchemaTree;
  /** Whether a cell holds a list, a map or several fields. Such a cell is read as JSON text. */
  readonly isNested: boolean;
  readonly leaves: readonly Leaf[];
}

export interface ParquetColumns {
  readonly columns: readonly ParquetColumn[];
  /** Says why each of the other columns cannot be read. */
  readonly causes: readonly Sentence[];
  readonly decisions: readonly Sentence[];
}

export function columnsOf(metadata: FileMetaData): ParquetColumns {
  requireSmallSchema(metadata);
  const root = parquetSchema(metadata);
  const hintsFor = hintsOf(metadata);
  const found = { columns: [] as ParquetColumn[], causes: [] as Sentence[], decisions: [] as Sentence[] };
  let chunks = 0;
  for (const [position, field] of root.children.entries()) {
    const { name, repetition_type } = field.element;
    const hints = hintsFor(name, position);
    const all = pathsBelow([root, field]).map((schemaPath) => {
      const { element } = schemaPath.at(-1) as SchemaTree;
      if (element.type === undefined) throw new Error(`the column "${name}" has no valid type`);
      return { schemaPath, chunk: chunks++, type: valueTypeOf(element, hints) };
    });
    const leaves = all.filter((leaf): leaf is Leaf => leaf.type !== null);
    const stored = metadata.row_groups.flatMap(({ columns }) => all.flatMap(({ chunk }) => columns[chunk] ?? []));
    const cause = storageCause(name, stored) ?? typeCause(name, leaves, all.length, hints);
    if (cause !== null) {
      found.causes.push(cause);
      found.decisions.push(say`${cause} It is left out.`);
      continue;
    }
    const isNested = field.children.length > 0 || repetition_type === 'REPEATED';
    const isDuration = !isNested && leaves[0]?.type.kind === 'duration';
    if (isNested) found.decisions.push(say`The column "${name}" has lists or fields within its cells. They are read as JSON text.`);
    if (isDuration) found.decisions.push(say`The durations in the column "${name}" are read in seconds.`);
    found.columns.push({ name, unit: isDuration ? 's' : hints.unit, field, isNested, leaves });
  }
  return found;
}

/** Checks the flat list of fields, because building its tree takes memory for each field times its depth. */
function requireSmallSchema({ schema }: FileMetaData): void {
  requireReadable(schema.filter(({ num_children }) => !num_children).length);
  // For each open group, the number of its fields that are still to come.
  const open: number[] = [];
  for (const { num_children } of schema) {
    while (open.at(-1) === 0) open.pop();
    requireDepth(open.length);
    if (open.length > 0) open.push((open.pop() as number) - 1);
    if (num_children) open.push(num_children);
  }
}

/** Returns the path to each leaf at or below the last field of `path`. */
function pathsBelow(path: SchemaTree[]): SchemaTree[][] {
  const { children, element } = path.at(-1) as SchemaTree;
  if (children.length > 0) return children.flatMap((child) => pathsBelow([...path, child]));
  return element.type === undefined && element.num_children === 0 ? [] : [path];
}

function storageCause(name: string, chunks: readonly ColumnChunk[]): Sentence | null {
  if (chunks.some(({ crypto_metadata }) => crypto_metadata !== undefined)) return say`The column "${name}" is encrypted.`;
  if (chunks.some(({ file_path }) => file_path)) return say`The values of the column "${name}" are stored in another file.`;
  const packed = chunks.find(({ meta_data }) => meta_data !== undefined && !canDecompress(meta_data))?.meta_data;
  if (packed === undefined) return null;
  return say`The column "${name}" is compressed with a method that Vouchsafe cannot read (${packed.codec ?? say`unknown`}).`;
}

function typeCause(name: string, readable: readonly Leaf[], leaves: number, { foreignType }: Hints): Sentence | null {
  // hyparquet rounds the decimals and times within a VARIANT.
  const isVariant = readable.some(({ schemaPath }) => schemaPath.some(({ element }) => element.logical_type?.type === 'VARIANT'));
  const type = isVariant ? 'VARIANT' : (foreignType ?? (leaves === 0 || readable.length < leaves ? say`unknown` : null));
  return type === null ? null : say`The column "${name}" has a type that Vouchsafe cannot read (${type}).`;
}
