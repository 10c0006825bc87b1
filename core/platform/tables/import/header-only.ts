/**
 * Recognizes a text with only a header, as a logger writes it on an idle day.
 * Such a text has no rows that show its delimiter, so a name such as `Probe 1` could otherwise count as a text and a number.
 */
import { classOf } from '../../../dataset/import/columns/cell-class.ts';
import { layoutOf } from '../../../dataset/import/layout/layout.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { NamedSource, RowSource } from '../../../dataset/import/plan.ts';

const HEADER_LENGTH_MAX = 100_000;

/** Whether the text is one line without any number or time between the usual delimiters. */
export function isLoneHeader({ header }: RowSource, text: string): boolean {
  const line = text.trim();
  if (header !== undefined || /[\r\n]|\d{4}|\d:\d/.test(line)) return false;
  return line.split(/[,;\t|]/).every((cell) => classOf(cell.replaceAll('"', '').trim()) !== 'number');
}

/** Drops the texts whose last line stands above the data in the longest file. */
export function withoutHeaderOnly(files: readonly NamedSource[], options: ImportOptions): readonly NamedSource[] {
  const [longest] = files.toSorted((left, right) => right.source.first.length - left.source.first.length);
  if (longest === undefined || longest.source.header !== undefined) return files;
  const lines = linesOf(longest.source);
  return files.filter(({ source }) => {
    const own = linesOf(source);
    if (own.length >= lines.length || !own.at(-1) || own.at(-1) !== lines[own.length - 1]?.trimEnd()) return true;
    return own.length >= layoutOf(longest.source, options).dataLine;
  });
}

function linesOf({ beginning = '' }: RowSource): readonly string[] {
  return beginning
    .slice(0, HEADER_LENGTH_MAX)
    .trimEnd()
    .split(/\r\n?|\n/);
}
