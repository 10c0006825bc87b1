/** Reads one table from a file, or joins the tables of several files. */

import { isAppError } from '../../base/app-error.ts';
import type { ReadingAnswers } from './answers.ts';
import { joinedRows, type NamedSource, named } from './joined-rows.ts';
import { type Reading, readTable } from './reading.ts';
import type { RowSource } from './rows.ts';
import type { WithScratch } from './scratch.ts';
import { oneTable, TableFinder, type TableLines, tablesIn } from './tables.ts';

/** Reads the files as one table. Passes on the errors of `readTable`, `oneTable` and `joinedRows`. */
export async function readFiles(
  files: readonly [NamedSource, ...NamedSource[]],
  answers: ReadingAnswers,
  withScratch: WithScratch,
): Promise<Reading> {
  if (files.length === 1) return readFile(files[0].source, answers, withScratch);
  const parts: NamedSource[] = [];
  for (const { name, source } of files)
    parts.push({ name, source: await named(name, async () => oneTable(source, await tablesIn(source), answers)) });
  // Drop the start time, because joined rows already have absolute times.
  const { start: _, ...others } = answers;
  return readTable(joinedRows(parts, answers), others, withScratch);
}

/**
 * Reads one file. The function first assumes that the file has a single table, which saves one pass over the file.
 * If the file turns out to have several tables, the function selects one table and reads the file again.
 */
async function readFile(source: RowSource, answers: ReadingAnswers, withScratch: WithScratch): Promise<Reading> {
  if (answers.table !== undefined || source.header !== undefined)
    return readTable(await oneTable(source, await tablesIn(source), answers), answers, withScratch);
  let tables: readonly TableLines[] | undefined;
  const rows: RowSource['rows'] = async (sink) => {
    if (tables !== undefined) return source.rows(sink);
    const finder = new TableFinder();
    await source.rows((cells, line) => {
      finder.add(cells, line);
      sink(cells, line);
    });
    tables = finder.tables;
  };
  try {
    const reading = await readTable({ ...source, rows }, answers, withScratch);
    if (tables === undefined || tables.length < 2) return reading;
  } catch (error) {
    if (!isAppError(error)) throw error;
    tables ??= await tablesIn(source);
    if (tables.length < 2) throw error;
  }
  return readTable(await oneTable(source, tables, answers), answers, withScratch);
}
