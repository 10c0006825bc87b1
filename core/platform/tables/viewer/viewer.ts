/**
 * The backend of the data viewer (docs/spec/datasets.md). A `Viewer` serves one *subject*, such as a dataset or a feed: it lists the series,
 * and returns chart data, pages of rows and exports. Charts are drawn from cached, downsampled readings, called summaries.
 */
import { AppError } from '../../../base/app-error.ts';
import { withNearestNames } from '../../../base/nearest-names.ts';
import { say } from '../../../base/sentence.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import type { RequestOf, ResponseOf } from '../../operations/table.ts';
import { BUCKETS_MAX, CELL_LENGTH_MAX, type RowFilter, SERIES_READ_MAX, type ViewerOutline } from '../../operations/viewer.ts';
import type { TransferOptions } from '../../rules/messages/service-ports.ts';
import { requirePossible } from '../export/export-table.ts';
import { exportPieces } from '../export/pieces.ts';
import { Bins, binWidth } from './bins.ts';
import { distributionOf } from './distribution.ts';
import { type Filter, passes, Query, type QueryOptions, type RowChoice, Unfinished } from './query.ts';
import { overlaps, type Range, type Series, type Subject } from './subject.ts';
import { type TreeNode, treeOf } from './tree.ts';

export const viewerMethods = ['describe', 'read', 'distribution', 'rows', 'extreme', 'export'] as const;
export type ViewerMethod = (typeof viewerMethods)[number];
type ViewerRequest<Method extends ViewerMethod> = Omit<RequestOf<`viewer.${Method}`>, 'subject'>;

/** If a chart's summaries take longer than this, `read` returns its progress, so that the window can show it. */
export const PATIENCE_MS = 1000;

export function rangeOf({ from, to }: { readonly from: number | null; readonly to: number | null }): Range {
  return { from: from ?? -Infinity, to: to ?? Infinity };
}

export class Viewer {
  readonly #subject: Subject;
  readonly #root: TreeNode;

  constructor(subject: Subject) {
    this.#subject = subject;
    this.#root = subject.chunks.length > 0 ? treeOf(subject.chunks) : { number: 0, endNumber: 0, from: 0, to: 0, stamp: '', children: [] };
  }

  describe(): ViewerOutline {
    const { axis, zone, series } = this.#subject;
    const { from, to } = this.#root;
    return {
      axis,
      zone,
      extent: from < to ? { from, to } : null,
      series: series.map(({ id, title, unit, kind, promised, countsRows }) => ({
        id,
        title,
        unit,
        kind,
        promised,
        ...(countsRows && { countsRows }),
      })),
    };
  }

  /**
   * Returns the chart data of the chosen series, or only the progress if `options.patienceMs` runs out.
   * @throws AppError `SERIES_UNKNOWN`, `TABLE_COLUMN_NOT_NUMBERS`
   */
  async read(request: ViewerRequest<'read'>, options: QueryOptions = {}): Promise<ResponseOf<'viewer.read'>> {
    const root = this.#root;
    const range = rangeOf(request);
    const step = binWidth({ from: request.from ?? root.from, to: request.to ?? root.to }, request.buckets);
    const chosen = this.#chosen(request.series);
    if (chosen.some(({ kind }) => kind !== 'number')) throw notNumbers();
    const targets = new Map(chosen.map((one) => [one, new Bins(step)]));
    const query = new Query(this.#subject.summaries, options);
    try {
      await query.collect(root, targets, step, range);
    } catch (error) {
      if (!(error instanceof Unfinished)) throw error;
      const chunks = this.#subject.chunks.filter((chunk) => overlaps(chunk, range));
      return { step, series: [], progress: chunks.filter(({ to }) => to <= error.at).length / (chunks.length + 1), warnings: [] };
    }
    const series = [...targets].map(([{ id }, bins]) => ({ id, ...bins.trace(range, root) }));
    return { step, series, progress: null, warnings: query.warnings };
  }

  /** @throws AppError `SERIES_UNKNOWN`, `TABLE_COLUMN_NOT_NUMBERS` */
  async distribution(request: ViewerRequest<'distribution'>, options: QueryOptions = {}): Promise<ResponseOf<'viewer.distribution'>> {
    // The range has limits, because rows without a time do not count in the statistics either.
    const range = { from: request.from ?? this.#root.from, to: request.to ?? this.#root.to };
    const read = await this.read({ ...range, series: [request.series], buckets: BUCKETS_MAX }, { ...options, patienceMs: Infinity });
    const { least = null, mean = null, greatest = null } = read.series[0]?.statistics ?? {};
    if (least === null || mean === null || greatest === null) return { distribution: null, warnings: read.warnings };
    const series = this.#chosen([request.series]);
    const query = new Query(this.#subject.summaries, options);
    const rows = await query.countRows(this.#root, { series, range });
    const distribution = await distributionOf(query.values(this.#root, series[0] as Series, range), { least, mean, greatest, rows });
    return { distribution, warnings: query.warnings };
  }

  async rows(request: ViewerRequest<'rows'>, options: QueryOptions = {}): Promise<ResponseOf<'viewer.rows'>> {
    const choice = this.#rowChoice(request);
    const query = new Query(this.#subject.summaries, options);
    const totalRows = await query.countRows(this.#root, choice);
    const rows = await query.rows(this.#root, choice, request.offset, request.count);
    const shortened = (cell: string) => (cell.length <= CELL_LENGTH_MAX ? cell : `${cell.slice(0, CELL_LENGTH_MAX - 1)}…`);
    const numbered = choice.filter && this.#subject.axis === 'row' && { rowNumbers: rows.map(({ at }) => at) };
    return { totalRows, rows: rows.map(({ cells }) => cells.map(shortened)), ...numbered, warnings: query.warnings };
  }

  async extreme(request: ViewerRequest<'extreme'>, options: QueryOptions = {}): Promise<ResponseOf<'viewer.extreme'>> {
    const choice = this.#rowChoice(request);
    const filter = filterOf(request.filter, choice.series);
    const query = new Query(this.#subject.summaries, options);
    const [pick, none] = request.extreme === 'least' ? [Math.min, Infinity] : [Math.max, -Infinity];
    let extreme = none;
    for await (const values of query.values(this.#root, filter.series, choice.range))
      for (const value of values) if (passes(filter, value)) extreme = pick(extreme, value);
    return { offset: extreme === none ? null : await query.offsetOf(this.#root, choice, { ...filter, low: extreme, high: extreme }) };
  }

  /** @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE` */
  async export(request: ViewerRequest<'export'>, options: TransferOptions = {}): Promise<ResponseOf<'viewer.export'>> {
    const { path, format, replaces = true } = request;
    const file = { path, format, replaces };
    const choice = this.#rowChoice(request);
    const query = new Query(this.#subject.summaries, options);
    const pieces = () => query.pieces(this.#subject.chunks, choice);
    const totalRows = await query.countRows(this.#root, choice);
    requirePossible(file, totalRows);
    const probe = pieces();
    const { done: isEmpty } = await probe.next();
    await probe.return(undefined);
    if (isEmpty || choice.series.length === 0)
      throw new AppError('EXPORT_NOT_POSSIBLE', {
        what: query.warnings[0] ?? (choice.filter ? say`No row of this view passes the filter.` : say`This view has no readings.`),
        consequence: 'No file was written.',
        remedy: choice.filter ? 'Choose other limits.' : 'Choose another time or other series.',
      });
    const limits = `between ${request.filter?.low ?? '-∞'} and ${request.filter?.high ?? '∞'}`;
    const filtered = choice.filter ? `, filtered to the rows with "${choice.filter.series.title}" ${limits} (rows: ${totalRows})` : '';
    const target = { ...file, forPeople: true, uniformRows: this.#subject.isUniform ? totalRows : undefined };
    const { rows, notes, description } = await exportPieces(pieces, target, `A view, exported with Vouchsafe${filtered}`, options);
    return { path, rows, description, warnings: [...query.warnings, ...notes] };
  }

  /** Computes and stores the summaries of the first numeric series in advance, for all zoom levels. */
  async prepare(signal: AbortSignal): Promise<void> {
    const options = { signal, isBackground: true };
    const numbers = this.#subject.series.filter(({ kind }) => kind === 'number').slice(0, SERIES_READ_MAX);
    await this.read({ series: numbers.map(({ id }) => id), from: null, to: null, buckets: 1 }, options);
    await new Query(this.#subject.summaries, options).countRows(this.#root, { series: [], range: this.#root });
  }

  #rowChoice({ filter, ...request }: Omit<ViewerRequest<'rows'>, 'offset' | 'count'>): RowChoice {
    const series = this.#chosen(request.series);
    const hasBound = filter !== undefined && (filter.low ?? filter.high) !== null;
    return { series, range: rangeOf(request), filter: hasBound ? filterOf(filter, series) : undefined };
  }

  #chosen(ids: readonly string[] | undefined): readonly Series[] {
    const { series } = this.#subject;
    if (ids === undefined && series.length > COLUMNS_MAX)
      throw new AppError('SERIES_TOO_MANY', {
        what: say`A table can show at most ${COLUMNS_MAX} series.`,
        consequence: 'Nothing was read.',
        remedy: 'Choose fewer series.',
      });
    const byId = new Map(series.map((one) => [one.id, one]));
    return ids === undefined ? series : [...new Set(ids)].map((id) => byId.get(id) ?? unknownSeries(id, [...byId.keys()]));
  }
}

function filterOf({ series: id, low, high }: RowFilter, chosen: readonly Series[]): Filter {
  const ids = chosen.map((one) => one.id);
  const series = chosen[ids.indexOf(id)] ?? unknownSeries(id, ids);
  if (series.kind !== 'number') throw notNumbers();
  return { series, low: low ?? -Number.MAX_VALUE, high: high ?? Number.MAX_VALUE };
}

function unknownSeries(id: string, ids: readonly string[]): never {
  throw new AppError('SERIES_UNKNOWN', {
    what: withNearestNames(say`This data has no series "${id}".`, id, ids),
    consequence: 'Nothing was read.',
    remedy: 'Choose another series.',
  });
}

function notNumbers(): AppError {
  return new AppError('TABLE_COLUMN_NOT_NUMBERS', {
    what: 'This column holds no numbers.',
    consequence: 'No chart can be drawn. The table shows the cells of this column.',
    remedy: 'Choose a column of numbers for the chart.',
  });
}
