/** Reads one column of a Parquet row group as text cells, for an import. Nested values, such as lists, become JSON. */
import type { ColumnMetaData, RowGroup } from 'hyparquet';
import { assembleColumn } from 'hyparquet/src/assemble.js';
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js';
import { getMaxDefinitionLevel } from 'hyparquet/src/schema.js';
import type { InputBytes } from '../input-bytes.ts';
import type { ParquetColumn } from './columns.ts';
import { chunkBytes, type Leaf, type Page, pagesOf } from './pages.ts';
import type { ValueType } from './values.ts';

/** Returns a function that gives the next cell on each call. Both functions throw the errors of {@link pagesOf}. */
export async function cellsOf(file: InputBytes, group: RowGroup, { name, field, isNested, leaves }: ParquetColumn): Promise<() => string> {
  const rows = Number(group.num_rows);
  const otherLength = () => new Error(`the column "${name}" has a wrong number of rows`);
  const stored = new Map<string, ReturnType<typeof entriesOf>>();
  for (const leaf of leaves) {
    const chunk = group.columns[leaf.chunk]?.meta_data as ColumnMetaData;
    if (chunk === undefined || (!isNested && Number(chunk.num_values) !== rows)) throw otherLength();
    const pages = pagesOf(await chunkBytes(file, chunk), chunk, leaf);
    if (!isNested) return flatCells(pages);
    const entries = entriesOf(pages, leaf);
    if (entries.repetitionLevels[0]) throw new Error('a column begins in the middle of a list');
    if (entries.repetitionLevels.filter((level) => level === 0).length !== rows) throw otherLength();
    stored.set(chunk.path_in_schema.join('.'), entries);
  }
  const values: readonly unknown[] = assembleColumn(field, stored, DEFAULT_PARSERS, 0, rows);
  let row = 0;
  return () => {
    const value = values[row++];
    return value === null || value === undefined ? '' : JSON.stringify(value, (_, part: unknown) => part ?? null);
  };
}

function flatCells(pages: Iterator<Page, undefined>): () => string {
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
    return entry++ < definitionLevels.length && definitionLevels[entry - 1] === 0 ? '' : page.text(value++);
  };
}

/** Returns all values of one leaf, and the two levels that place each entry in its row. */
function entriesOf(pages: Iterable<Page>, { schemaPath, type }: Leaf) {
  const defined = getMaxDefinitionLevel(schemaPath);
  const definitions: number[] = [];
  const repetitions: number[] = [];
  const data: unknown[][] = [];
  for (const { count, definitionLevels, repetitionLevels, values, text } of pages) {
    for (let entry = 0; entry < count; entry++) {
      definitions.push(definitionLevels[entry] ?? defined);
      repetitions.push(repetitionLevels[entry] ?? 0);
    }
    data.push(Array.from({ length: values }, (_, value) => jsonValue(text(value), type)));
  }
  return { skipped: 0, data, definitionLevels: Uint32Array.from(definitions), repetitionLevels: Uint32Array.from(repetitions) };
}

/** Converts a cell's text to a JSON value. A number stays text if converting it to a JavaScript number would change it. */
function jsonValue(text: string, { kind }: ValueType): unknown {
  if (kind === 'boolean') return text === 'true';
  return kind !== 'text' && JSON.stringify(Number(text)) === text ? Number(text) : text;
}
