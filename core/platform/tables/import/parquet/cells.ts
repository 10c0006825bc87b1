/** Reads the columns of a Parquet row group as cells, for an import. Nested values, such as lists, become JSON. */

import type { ColumnMetaData, RowGroup } from 'hyparquet';
import { assembleColumn } from 'hyparquet/src/assemble.js';
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js';
import { getMaxDefinitionLevel } from 'hyparquet/src/schema.js';
import { PARQUET_GROUP_BYTES_MAX, requireCellLength } from '../../../../dataset/import/limits.ts';
import { groupTooLarge } from '../../../../dataset/import/refusals.ts';
import type { InputBytes } from '../input-bytes.ts';
import type { ParquetColumn } from './columns.ts';
import { chunkBytes, decodedBytes, type Leaf, type Page, pagesOf } from './pages.ts';
import type { Cell, ValueType } from './values.ts';

interface Chunk {
  readonly leaf: Leaf;
  readonly chunk: ColumnMetaData;
  readonly bytes: Uint8Array;
}

/**
 * Returns one function for each column, which gives the next cell on each call. All of them throw the errors of {@link pagesOf}.
 * The size in the footer says little about memory, because a few bytes can encode millions of equal values.
 * So the headers of all pages are checked before a page is decoded.
 */
export async function cellReaders(file: InputBytes, group: RowGroup, columns: readonly ParquetColumn[]): Promise<(() => Cell)[]> {
  const rows = Number(group.num_rows);
  const chunks = new Map<ParquetColumn, Chunk[]>(columns.map((column) => [column, []]));
  let memory = 0;
  for (const [{ name, isNested, leaves }, ownChunks] of chunks)
    for (const leaf of leaves) {
      const chunk = group.columns[leaf.chunk]?.meta_data;
      if (chunk === undefined || (!isNested && Number(chunk.num_values) !== rows)) throw otherLength(name);
      const bytes = await chunkBytes(file, chunk);
      memory += Math.max(bytes.length, decodedBytes(bytes, chunk, isNested));
      if (memory > PARQUET_GROUP_BYTES_MAX) throw groupTooLarge(PARQUET_GROUP_BYTES_MAX);
      ownChunks.push({ leaf, chunk, bytes });
    }
  return [...chunks].map(([column, ownChunks]) => cellsOf(column, ownChunks, rows));
}

function otherLength(name: string): Error {
  return new Error(`the column "${name}" has a wrong number of rows`);
}

function cellsOf({ name, field, isNested }: ParquetColumn, chunks: readonly Chunk[], rows: number): () => Cell {
  const stored = new Map<string, ReturnType<typeof entriesOf>>();
  for (const { leaf, chunk, bytes } of chunks) {
    const pages = pagesOf(bytes, chunk, leaf);
    if (!isNested) return flatCells(pages);
    const entries = entriesOf(pages, leaf);
    if (entries.repetitionLevels[0]) throw new Error('a column begins in the middle of a list');
    if (entries.repetitionLevels.filter((level) => level === 0).length !== rows) throw otherLength(name);
    stored.set(chunk.path_in_schema.join('.'), entries);
  }
  const values: readonly unknown[] = assembleColumn(field, stored, DEFAULT_PARSERS, 0, rows);
  let row = 0;
  return () => {
    const value = values[row++];
    const text = value === null || value === undefined ? '' : JSON.stringify(value, (_, part: unknown) => part ?? null);
    requireCellLength(text.length);
    return text;
  };
}

function flatCells(pages: Iterator<Page, undefined>): () => Cell {
  let page: Page | undefined;
  let entry = 0;
  let value = 0;
  return () => {
    if (page === undefined || entry === page.count) {
      page = pages.next().value as Page;
      entry = 0;
      value = 0;
    }
    const { definitionLevels } = page;
    return entry++ < definitionLevels.length && definitionLevels[entry - 1] === 0 ? '' : page.cell(value++);
  };
}

/** Returns all values of one leaf, and the two levels that place each entry in its row. */
function entriesOf(pages: Iterable<Page>, { schemaPath, type }: Leaf) {
  const defined = getMaxDefinitionLevel(schemaPath);
  const definitions: number[] = [];
  const repetitions: number[] = [];
  const data: unknown[][] = [];
  for (const { count, definitionLevels, repetitionLevels, values, cell } of pages) {
    for (let entry = 0; entry < count; entry++) {
      definitions.push(definitionLevels[entry] ?? defined);
      repetitions.push(repetitionLevels[entry] ?? 0);
    }
    data.push(Array.from({ length: values }, (_, value) => jsonValue(String(cell(value)), type)));
  }
  return { skipped: 0, data, definitionLevels: Uint32Array.from(definitions), repetitionLevels: Uint32Array.from(repetitions) };
}

/** Converts a cell's text to a JSON value. A number stays text if converting it to a JavaScript number would change it. */
function jsonValue(text: string, { kind }: ValueType): unknown {
  if (kind === 'boolean') return text === 'true';
  return kind !== 'text' && JSON.stringify(Number(text)) === text ? Number(text) : text;
}
