/**
 * Selects the rows from which the import decides whether a column identifies machines. The values of such a column are called labels.
 * The sample from the start of the file is not enough, because it may show only one machine.
 * One pass therefore records when each label occurs, and a second collects rows from the times at which several labels overlap.
 */

import { type CleanBlock, cellsIn } from '../formats/clean-block.ts';
import { ownText } from '../formats/records.ts';
import { SAMPLE_ROWS } from '../layout/layout.ts';
import { type Plan, timeColumnsOf } from '../plan.ts';
import type { TimeSummary } from '../time/summary.ts';
import { type Moment, secondsOf } from '../time/times.ts';
import type { TimedRow } from './interleaving.ts';
import { areStates, isMeasured, mayLabel } from './labels.ts';

type Cells = readonly string[];
type EachRow = (visit: (cells: Cells, line: number, time: Moment | null) => void) => Promise<unknown>;

/** The first and last time of one label, in seconds, and the number of its rows. */
interface Span {
  first: number;
  last: number;
  rows: number;
}

/**
 * A column that may identify machines. `sampled` holds its labels in the sample, and `firsts` the first row of each further label.
 * `cell` and `span` belong to the latest row, and `changes` counts how often the label has changed.
 */
interface CandidateColumn {
  readonly column: number;
  readonly sampled: ReadonlySet<string>;
  readonly spans: Map<string, Span>;
  readonly firsts: Cells[];
  cell: string | undefined;
  span: Span;
  changes: number;
}

const WATCHED_MAX = 40;
const LABELS_MAX = 2000;
/** A column with more distinct numbers than this is a measurement, unless its name suggests labels. */
const NUMBERS_MAX = 12;
const FIRSTS_MAX = 20;
const WINDOWS_MAX = 12;
/** In rows sorted by time, a label that lasts this many rows on average is a process phase, and not a machine. */
const PHASE_ROWS_MIN = 20;

export class LabelSurvey {
  #watched: readonly CandidateColumn[];
  readonly #plan: Plan;

  constructor(plan: Plan) {
    const { layout, time, labels } = plan;
    const others = [...layout.names.keys()].filter((column) => !timeColumnsOf(time).includes(column) && mayLabel(layout, column));
    const columns = time === null ? [] : [...new Set([...labels.map(({ column }) => column), ...others])];
    this.#plan = plan;
    this.#watched = columns.slice(0, WATCHED_MAX).map((column) => ({
      column,
      sampled: new Set(layout.sample.slice(0, SAMPLE_ROWS).map((cells) => cells[column] ?? '')),
      spans: new Map(),
      firsts: [],
      cell: undefined,
      span: { first: 0, last: 0, rows: 0 },
      changes: 0,
    }));
  }

  /** Adds a row, which is given as its cells, or as a block and the row's index in it. */
  add(cells: Cells | CleanBlock, time: Moment, row = 0): void {
    const seconds = secondsOf(time);
    for (const watched of this.#watched) {
      const cell = 'cell' in cells ? cells.cell(row, watched.column) : (cells[watched.column] ?? '');
      if (cell !== watched.cell && this.#change(watched, cell, seconds))
        watched.firsts.push(('cell' in cells ? cellsIn(cells, row) : cells).map((each) => ownText(each.trim())));
      const { span } = watched;
      span.rows++;
      if (seconds > span.last) span.last = seconds;
      else if (seconds < span.first) span.first = seconds;
    }
  }

  /** The first row of each label that the sample lacks. */
  get firsts(): Cells[] {
    return this.#watched.flatMap(({ firsts }) => firsts);
  }

  /**
   * Returns windows of rows in which labels overlap, each sorted by time.
   * Reads the file again only if labels may alternate beyond the sample.
   */
  async windows(eachRow: EachRow, times: TimeSummary): Promise<Cells[][]> {
    const { earliest, latest, count } = times;
    if (earliest === null || latest === null || count <= Math.min(SAMPLE_ROWS, this.#plan.layout.sample.length)) return [];
    const undecided = this.#watched.filter((watched) => this.#isOpen(watched, times));
    const starts = [...new Set(undecided.flatMap(({ spans }) => overlapWindowStarts(spans)))].slice(0, WINDOWS_MAX);
    if (starts.length === 0) return [];
    const size = Math.max(SAMPLE_ROWS, ...undecided.map(({ spans }) => 5 * spans.size));
    const length = (4 * size * (secondsOf(latest) - secondsOf(earliest))) / count;
    const windows = starts.map((from) => ({ from, to: from + length, rows: [] as TimedRow[] }));
    const earliestOf = (rows: TimedRow[]) => rows.sort((left, right) => left.time - right.time).slice(0, size);
    await eachRow((cells, _line, moment) => {
      const time = moment === null ? Number.NaN : secondsOf(moment);
      for (const window of windows) {
        if (!(time >= window.from && time <= window.to)) continue;
        if (window.rows.push({ cells: cells.map((cell) => ownText(cell.trim())), time }) < 2 * size) continue;
        window.rows = earliestOf(window.rows);
        window.to = (window.rows.at(-1) as TimedRow).time;
      }
    });
    return windows.map(({ rows }) => earliestOf(rows).map(({ cells }) => cells));
  }

  /** Returns whether the row belongs into `firsts`. */
  #change(watched: CandidateColumn, cell: string, seconds: number): boolean {
    const label = cell.trim();
    watched.cell = cell;
    watched.changes++;
    watched.span = watched.spans.get(label) ?? { first: seconds, last: seconds, rows: 0 };
    if (watched.span.rows > 0 || label === '') return false;
    watched.spans.set(ownText(label), watched.span);
    if (watched.spans.size > LABELS_MAX || isMeasured(label)) this.#watched = this.#watched.filter((other) => other !== watched);
    return !watched.sampled.has(label) && watched.firsts.length < FIRSTS_MAX;
  }

  #isOpen({ column, spans, changes }: CandidateColumn, { order, repeated, count }: TimeSummary): boolean {
    const { series, labels } = this.#plan;
    const isNamed = labels.some((label) => label.column === column && label.strength !== 'unnamed');
    const isMeasurement = !isNamed && spans.size > NUMBERS_MAX && [...spans.keys()].every((label) => /^\d+$/.test(label));
    if (series?.keys.includes(column) || isMeasurement || areStates([...spans.keys()])) return false;
    const minorityRows = count - Math.max(...[...spans.values()].map(({ rows }) => rows));
    return order === 'unsorted' || repeated > 0 || changes * PHASE_ROWS_MIN > minorityRows;
  }
}

/** Returns the start and the middle of the first and of the last time range in which a label overlaps earlier ones. */
function overlapWindowStarts(spans: ReadonlyMap<string, Span>): number[] {
  const shared: (readonly [start: number, middle: number])[] = [];
  let end = Number.NEGATIVE_INFINITY;
  for (const { first, last } of [...spans.values()].toSorted((left, right) => left.first - right.first)) {
    if (first < end) shared.push([first, (first + Math.min(last, end)) / 2]);
    end = Math.max(end, last);
  }
  return [...(shared[0] ?? []), ...(shared.at(-1) ?? [])];
}
