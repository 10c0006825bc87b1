/**
 * Handles rows with too few cells in a text table. If a cell is missing in the middle of a row, the numbers after it land in the wrong
 * columns. Such rows are skipped until the owner says which cells they lack.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { type CellClass, classOf } from '../columns/cell-class.ts';
import { nameOf, optionName } from '../decisions.ts';
import { columnNamed } from '../layout/layout.ts';
import { ask, type Plan, type Question, type Row, type RowSource } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';

type Cells = readonly string[];
type RowPlan = Pick<Plan, 'layout' | 'mark' | 'time' | 'rivals' | 'shortRows'>;

const CELLS_SHOWN = 12;
const CHOICES_MAX = 20;

export class ShortRows {
  readonly #plan: RowPlan;
  readonly #reader: TimeReader | null;
  /** The number of cells in a full row, or 0 if cells have fixed places, as in a workbook. */
  readonly #width: number;
  #classes: readonly ReadonlySet<CellClass>[] | undefined;
  #unanswered: Row | undefined;
  skipped = 0;

  constructor({ header, sheets, width }: RowSource, plan: RowPlan) {
    const { sample, names } = plan.layout;
    this.#plan = plan;
    this.#reader = plan.time && new TimeReader(plan.time, plan.mark);
    // Columns that were added without a header have had their own check (added-columns.ts).
    const known = width === undefined ? names.length : names.findLastIndex(Boolean) + 1;
    const longest = sample.reduce((most, { length }) => Math.max(most, length), 0);
    this.#width = header === undefined && sheets === undefined && plan.shortRows !== 'last' ? Math.min(known, longest) : 0;
  }

  /** Whether a number of the row could belong to another column. */
  isDoubtful(cells: Cells): boolean {
    return cells.length < this.#width && !this.#gapsIn(cells).next().done;
  }

  /** Returns the row with its cells in their columns, or null if it is skipped. */
  arrange(cells: Cells, line: number): Cells | null {
    if (!this.isDoubtful(cells)) return cells;
    const { layout, shortRows } = this.#plan;
    if (typeof shortRows === 'object' && cells.length + shortRows.length === this.#width) {
      const missing = shortRows.map((name) => columnNamed(layout, name)).toSorted((left, right) => left - right);
      return missing.reduce((row, column) => row.toSpliced(column, 0, ''), cells);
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
    const topic = ['short-rows', String(count)] as const;
    const shown = cells.slice(0, CELLS_SHOWN).join(' | ');
    const about = say`Line ${line} has ${cells.length} cells instead of ${this.#width}: "${shown}". Which cells are missing in such rows?`;
    // The owner's answer is about rows of another length, and a second answer would replace it.
    if (shortRows !== undefined) return [ask(topic, about, [say`skip these rows`], [{}])];
    const starts = [...this.#gapsIn(cells).take(CHOICES_MAX)].toReversed();
    const gaps = starts.map((start) => Array.from({ length: count }, (_, step) => start + step));
    const choices = gaps.map((gap) => say`those of "${gap.map((column) => nameOf(layout, column)).join(', ')}"`);
    const answers = gaps.map((gap) => ({ shortRows: gap.map((column) => optionName(layout, column)) }));
    const general = [say`skip these rows`, say`the last ones`];
    return [ask(topic, about, [...general, ...choices], [{ shortRows: 'skip' }, { shortRows: 'last' }, ...answers])];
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
