/**
 * Handles rows with too few cells in a table. If a cell is missing in the middle of a row, the numbers after it land in the wrong
 * columns. Such rows are skipped until the owner says which cells they lack. A later file's numbers must fit that answer.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { isFarFrom, isNear, type Level } from '../../fields/placeholders.ts';
import { isAlone } from '../../fields/plausibility.ts';
import { type CellClass, classOf } from '../columns/cell-class.ts';
import { nameOf, optionName } from '../decisions.ts';
import { numberIn } from '../layout/header-checks.ts';
import { columnNamed } from '../layout/layout.ts';
import { ask, type Plan, type Question, type Row, type RowSource } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';

type Cells = readonly string[];
type RowPlan = Pick<Plan, 'layout' | 'mark' | 'time' | 'rivals' | 'shortRows' | 'isByPreset'>;

const CELLS_SHOWN = 12;
const CHOICES_MAX = 20;
/** It takes this many values to tell columns of similar size apart by their ranges. */
const RANGE_VALUES_MIN = 5;

const unpadded = (cells: Cells) => cells.slice(0, cells.findLastIndex((cell) => cell.trim() !== '') + 1);

export class ShortRows {
  readonly #plan: RowPlan;
  readonly #reader: TimeReader | null;
  /** The number of cells in a full row, or 0 if cells have names, as in JSON. */
  readonly #width: number;
  #classes: readonly ReadonlySet<CellClass>[] | undefined;
  #levels: readonly (Level & { readonly count: number })[] | undefined;
  #unanswered: Row | undefined;
  /** Whether a spreadsheet has filled short rows up with empty cells. Their last number then mostly belongs to a later column. */
  readonly isPadded: boolean;
  skipped = 0;

  constructor({ header, width }: RowSource, plan: RowPlan) {
    const { sample, names } = plan.layout;
    this.#plan = plan;
    this.#reader = plan.time && new TimeReader(plan.time, plan.mark);
    // Columns that were added without a header have had their own check (read-files.ts).
    const known = width === undefined ? names.length : names.findLastIndex(Boolean) + 1;
    const longest = sample.reduce((most, { length }) => Math.max(most, length), 0);
    this.#width = header === undefined ? Math.min(known, longest) : 0;
    const padded = sample.flatMap((row) => (row.length === this.#width && row.at(-1) === '' ? [unpadded(row)] : []));
    const shifted = padded.filter((cells) => this.#strays(cells, cells.length - 1, cells.length - 1));
    this.isPadded = plan.shortRows !== 'last' && shifted.length * 2 > padded.length;
  }

  /** Whether a number of the row could belong to another column. */
  isDoubtful(row: Cells): boolean {
    const cells = this.isPadded ? unpadded(row) : row;
    const { shortRows, isByPreset } = this.#plan;
    if (shortRows === 'last' && !(isByPreset && cells.some((_, index) => this.#strays(cells, index, index)))) return false;
    return cells.length < this.#width && !this.#gapsIn(cells).next().done;
  }

  /** Returns the row with its cells in their columns, or null if it is skipped. */
  arrange(row: Cells, line: number): Cells | null {
    if (!this.isDoubtful(row)) return row;
    const cells = this.isPadded ? unpadded(row) : row;
    const { layout, shortRows, isByPreset } = this.#plan;
    if (typeof shortRows === 'object' && cells.length + shortRows.length === this.#width) {
      const missing = shortRows.map((name) => columnNamed(layout, name)).toSorted((left, right) => left - right);
      const places = [...layout.names.keys()].filter((column) => !missing.includes(column));
      const fits = !isByPreset || !places.some((column, index) => this.#strays(cells, index, column));
      if (fits) return missing.reduce((filled, column) => filled.toSpliced(column, 0, ''), cells);
    }
    if (shortRows !== 'skip') this.#unanswered ??= { cells, line };
    this.skipped++;
    return null;
  }

  get decisions(): Sentence[] {
    return this.skipped === 0 ? [] : [say`Number of rows with too few cells that are skipped: ${this.skipped}.`];
  }

  get questions(): Question[] {
    if (this.#unanswered === undefined) return [];
    const { cells, line } = this.#unanswered;
    const { layout, shortRows } = this.#plan;
    const count = this.#width - cells.length;
    const isMisfit = shortRows === 'last' || (typeof shortRows === 'object' && shortRows.length === count);
    const topic = isMisfit ? (['misfit', 'short-rows'] as const) : (['short-rows', String(count)] as const);
    const shown = cells.slice(0, CELLS_SHOWN).join(' | ');
    const about = isMisfit
      ? say`The numbers in line ${line} do not fit the answer about rows with too few cells: "${shown}". Which cells are missing here?`
      : say`Line ${line} has ${cells.length} cells instead of ${this.#width}: "${shown}". Which cells are missing in such rows?`;
    // The owner's answer is about rows of another length, and a second answer would replace it.
    if (shortRows !== undefined && !isMisfit) return [ask(topic, about, [say`skip these rows`], [{}])];
    const starts = [...this.#gapsIn(cells).take(CHOICES_MAX)].toReversed();
    const gaps = starts.map((start) => Array.from({ length: count }, (_, step) => start + step));
    const unfit = typeof shortRows === 'object' ? shortRows.map((name) => columnNamed(layout, name)) : [];
    const others = gaps.filter((gap) => !gap.every((column) => unfit.includes(column)));
    const choices = others.map((gap) => say`those of "${gap.map((column) => nameOf(layout, column)).join(', ')}"`);
    const general = (['skip', 'last'] as const).filter((answer) => answer !== shortRows);
    const generalChoices = general.map((answer) => (answer === 'skip' ? say`skip these rows` : say`the last ones`));
    const named = others.map((gap) => gap.map((column) => optionName(layout, column)));
    const answers = [...general, ...named].map((answer) => ({ shortRows: answer }));
    return [ask(topic, about, [...generalChoices, ...choices], answers)];
  }

  /** Whether the number at `index` of a short row lies apart from those of `column`, and fits another that it could be in. */
  #strays(cells: Cells, index: number, column: number): boolean {
    const value = numberIn(cells[index]);
    if (!value || cells.length >= this.#width) return false;
    const { names, sample } = this.#plan.layout;
    this.#levels ??= names.map((_, each) => {
      const full = sample.filter((row) => row.length >= this.#width && row.at(names.findLastIndex(Boolean)));
      const values = full.map((row) => numberIn(row[each])).filter(Number.isFinite);
      return { least: Math.min(...values), greatest: Math.max(...values), count: values.length };
    });
    const own = this.#levels[column];
    if (own === undefined || own.count === 0) return false;
    const rivals = this.#levels.slice(index, index + this.#width - cells.length + 1);
    const hasOtherSize = isAlone(value, Math.max(-own.least, own.greatest)) || Math.max(own.least, -own.greatest) > 2 * Math.abs(value);
    if (hasOtherSize) return rivals.some((level) => isNear(value, level));
    const isInOtherRange = (level: Level) =>
      !isFarFrom(value, level) && [value, level.least, level.greatest].every((each) => isFarFrom(each, own));
    return own.count >= RANGE_VALUES_MIN && rivals.some(isInOtherRange);
  }

  /** Yields, from the right, each column at which the missing cells could begin so that a number moves, and all later cells still fit. */
  *#gapsIn(cells: Cells): Generator<number> {
    const { layout, time, rivals } = this.#plan;
    // Tables side by side end in different lines.
    if (rivals.some(({ parts }) => parts.every(({ column }) => column >= cells.length && column < layout.width - 1))) return;
    const full = (column: number) => layout.sample.flatMap((row) => (row.length < this.#width ? [] : classOf(row[column] ?? '')));
    this.#classes ??= layout.names.map((_, column) => new Set(full(column)));
    const timeColumns = this.#reader?.read(cells) === 'time' ? (time?.parts.map(({ column }) => column) ?? []) : [];
    let movesNumber = false;
    for (let column = cells.length - 1; column >= 0 && !timeColumns.includes(column); column--) {
      const kind = classOf(cells[column]?.trim() ?? '');
      if ((kind === 'number' || kind === 'time') && !this.#classes[column + this.#width - cells.length]?.has(kind)) return;
      movesNumber ||= kind === 'number';
      if (movesNumber) yield column;
    }
  }
}
