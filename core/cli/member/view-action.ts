/**
 * Implements `vouchsafe view`, which prints statistics and rows for a time range of a member's data, or exports them.
 * The *subject* to view is a dataset, a purchase, or continuously arriving data, such as a *fleet* of machines.
 * Continuous data is traded in *periods*, such as hours, whose states are shown too.
 */

import { nearestNames } from '../../base/nearest-names.ts';
import { english } from '../../base/sentence.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import { nameForPeople, UNKNOWN_ZONE } from '../../dataset/table/exported.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { ROWS_READ_MAX, SERIES_READ_MAX, type ViewerOutline, type ViewerSeries, viewerSubject } from '../../platform/operations/viewer.ts';
import { requireWrittenTimes } from '../datasets/dataset-zone.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, endArgument, id32, numberArgument, offerIdArgument, timeArgument, wholeNumber } from '../input/arguments.ts';
import { counted, iso, isoAsWritten } from '../output/formats.ts';
import { addResult, alignedRows, print, printFields, warn } from '../output/output.ts';
import { periodState } from '../output/price-text.ts';
import { parseOutputFile } from '../subscriptions/period-export.ts';

interface ViewOptions extends HomeOptions {
  readonly series?: readonly string[];
  readonly machines?: readonly string[];
  readonly from?: string;
  readonly until?: string;
  readonly period?: string;
  readonly filter?: string;
  readonly rows?: string;
  readonly out?: string;
  readonly decimalComma?: boolean;
}

type View = RequestOf<'viewer.periods'>;

const MEAN_DIGITS = 10;
const FINDINGS_SHOWN = 5;
/**
 * The number of time buckets to request. With fewer, the first view of a short range would have to summarise much of the data around it.
 */
const BUCKETS = 1024;

export async function view(kind: string, id: string, options: ViewOptions): Promise<void> {
  const whole = parseSubject(kind, id);
  checkFleetOptions(kind, options);
  const count = options.rows === undefined ? null : wholeNumber(options.rows, '--rows', 1, ROWS_READ_MAX);
  const file = options.out === undefined ? null : await parseOutputFile(options.out, options.decimalComma === true);
  if (options.period !== undefined && (options.from ?? options.until) !== undefined)
    throw argumentInvalid('--period cannot be used with --from or --until');
  if (options.filter !== undefined && (count ?? file) === null) throw argumentInvalid('--filter needs --rows or --out');

  await withMember(options, async (call) => {
    const subjects = whole.kind === 'fleet' ? await findMachines(call, whole.id, options.machines) : [whole];
    const [subject = whole] = subjects;
    const outline = await describeAll(call, subject, subjects.slice(1));
    const chosen =
      options.series === undefined ? outline.series : [...new Set(options.series.flatMap((title) => findSeries(outline, title)))];
    const range = options.period === undefined ? parseRange(outline, options) : await showPeriod(call, subject, outline, options.period);
    const shown = { subject, ...range };
    const filter = options.filter === undefined ? undefined : parseFilter({ ...outline, series: chosen }, options.filter);
    const table = { ...shown, filter, ...(options.series && { series: chosen.map((series) => series.id) }) };

    showRange(outline, shown);
    await showPeriods(call, shown);
    await showFindings(call, subjects, range);
    const warnings = await showStatistics(call, subjects, range, chosen);

    if (count !== null) {
      const page = await call('viewer.rows', { ...table, offset: 0, count });
      const titles = [...(outline.axis === 'time' ? ['time'] : []), ...chosen.map((series) => nameForPeople(series))];
      addResult('view', { titles, rows: page.rows, totalRows: page.totalRows });
      print('', ...alignedRows([titles, ...page.rows]), `${page.rows.length} of ${counted(page.totalRows, 'row')}`);
      warnings.push(...page.warnings.map(english));
    }

    if (file !== null) {
      const written = await call('viewer.export', { ...table, ...file, replaces: false });
      addResult('view', { file: file.path, totalRows: written.rows });
      print('');
      printFields({ file: file.path, rows: written.rows });
      if (written.description) print(`Its columns are described in ${written.description}`);
      warnings.push(...written.warnings.map(english));
    }

    const texts = [...new Set(warnings)];
    addResult('view', { warnings: texts });
    warn(...texts);
  });
}

function parseSubject(kind: string, id: string): View['subject'] {
  if (kind === 'dataset') return { kind, id: id32(id, 'dataset') };
  if (kind === 'purchase') return { kind, id: String(offerIdArgument(id)) };
  const subject = viewerSubject.safeParse({ kind, id }).data;
  if (subject === undefined) throw argumentInvalid(`"${id}" does not name a ${kind}`);
  return subject;
}

function checkFleetOptions(kind: string, { machines, rows, out, period }: ViewOptions): void {
  if (kind !== 'fleet') {
    if (machines !== undefined) throw argumentInvalid('--machines needs a fleet');
    return;
  }
  if (period !== undefined) throw argumentInvalid("--period cannot be used with a fleet. View the machine's subscription instead");
  if ((rows ?? out) !== undefined && machines?.length !== 1)
    throw argumentInvalid('--rows and --out need --machines with one name. "vouchsafe fleet export" writes several machines to one file');
}

async function findMachines(call: Call, fleet: string, chosen: readonly string[] | undefined): Promise<View['subject'][]> {
  const byName = new Intl.Collator('en', { numeric: true }).compare;
  const names = chosen ?? (await call('fleet.get', { name: fleet })).machines.map(({ name }) => name).sort(byName);
  return [...new Set(names)].map((machine) => {
    const subject = viewerSubject.safeParse({ kind: 'fleet', id: fleet, machine }).data;
    if (subject === undefined) throw argumentInvalid(`"${machine}" does not name a machine`);
    return subject;
  });
}

/** Describes `subject`, and widens its time range to cover the `others`, which are machines of the same fleet. */
async function describeAll(call: Call, subject: View['subject'], others: readonly View['subject'][]): Promise<ViewerOutline> {
  const outline = await call('viewer.describe', { subject });
  let { extent } = outline;
  for (const other of others) {
    const next = (await call('viewer.describe', { subject: other })).extent;
    extent = extent && next ? { from: Math.min(extent.from, next.from), to: Math.max(extent.to, next.to) } : (extent ?? next);
  }
  return { ...outline, extent };
}

function findSeries({ series }: ViewerOutline, title: string): ViewerSeries[] {
  const found = series.filter((each) => each.title === title || nameForPeople(each) === title);
  if (found.length > 0) return found;
  const titles = [...new Set(series.map((each) => each.title))];
  throw argumentInvalid(`there is no series "${title}". Nearest names: ${nearestNames(title, titles) || 'none'}`);
}

function parseFilter(outline: ViewerOutline, text: string) {
  const [, title, ...limits] = /^(.+)=([^=]*?)\.\.([^=]*)$/.exec(text) ?? [];
  if (title === undefined) throw argumentInvalid('--filter needs a series and its limits, such as "heat=80..95" or "heat=80.."');
  const [low = null, high = null] = limits.map((limit) => (limit === '' ? null : Number(numberArgument(limit, '--filter'))));
  return { series: (findSeries(outline, title)[0] as ViewerSeries).id, low, high };
}

function parseRange({ axis, zone }: ViewerOutline, options: ViewOptions): Omit<View, 'subject'> {
  if (axis === 'time' && zone === UNKNOWN_ZONE) requireWrittenTimes({ '--from': options.from, '--until': options.until });
  const start = (text: string) => (axis === 'time' ? timeArgument(text, '--from', 'start').atMs : wholeNumber(text, '--from', 1));
  const end = (text: string) => (axis === 'time' ? endArgument(text, '--until') : wholeNumber(text, '--until', 1) + 1);
  const from = options.from === undefined ? null : start(options.from);
  const to = options.until === undefined ? null : end(options.until);
  if (from !== null && to !== null && to <= from) throw argumentInvalid('--until must lie after --from');
  return { from, to };
}

function showRange({ axis, extent, zone }: ViewerOutline, shown: View): void {
  const textOf = (at: number | undefined, rowsBack: number) => {
    if (at === undefined) return null;
    if (axis !== 'time') return String(at - rowsBack);
    return zone === UNKNOWN_ZONE ? isoAsWritten(at) : iso(at);
  };
  const from = textOf(shown.from ?? extent?.from, 0);
  const until = textOf(shown.to ?? extent?.to, 1);
  addResult('view', { axis, from, until });
  print(extent === null ? 'There are no readings yet.' : `${axis === 'time' ? 'From' : 'Rows'} ${from} to ${until}`);
}

/** Finds the period that contains `time`, prints any reason why it was not sold, and returns its time range. */
async function showPeriod(call: Call, subject: View['subject'], outline: ViewerOutline, time: string): Promise<Omit<View, 'subject'>> {
  const period = await call('viewer.period', { subject, atMs: timeArgument(time, '--period', 'start').atMs });
  if (period === null) throw argumentInvalid(`this ${subject.kind} has no period at ${time}`);
  const reason = period.reason && english(period.reason);
  const { cause } = period;
  const series = outline.series.find(({ id }) => id === cause?.series)?.title ?? null;
  addResult('view', { reason, cause: cause && { ...cause, series, from: iso(cause.from), to: iso(cause.to) } });
  if (reason !== null) print(reason);
  return { from: period.startMs, to: period.endMs };
}

async function showPeriods(call: Call, shown: View): Promise<void> {
  const { items } = await call('viewer.periods', shown);
  addResult('view', { periods: items });
  const byState = [...Map.groupBy(items, ({ state }) => state)];
  const counts = byState.map(([state, runs]) => `${runs.reduce((sum, { count }) => sum + count, 0)} ${periodState(state)}`);
  if (counts.length > 0) print(`Periods: ${counts.join(', ')}`);
}

/** Prints the latest periods of each machine that did not meet the expected ranges or completeness, or were skipped. */
async function showFindings(call: Call, subjects: readonly View['subject'][], range: Omit<View, 'subject'>): Promise<void> {
  const all = [];
  for (const subject of subjects.filter(({ kind }) => kind === 'fleet' || kind === 'subscription')) {
    const machine = subject.kind === 'fleet' ? subject.machine : undefined;
    const { findings = [] } = await call('viewer.periods', { subject, ...range });
    all.push(...findings.map((finding) => ({ ...finding, ...(machine && { machine }) })));
    const latest = findings.slice(-FINDINGS_SHOWN).map(({ startMs, kind, why }) => `${iso(startMs)}  ${kind}  ${english(why)}`);
    const earlier = findings.length > FINDINGS_SHOWN ? [`--json lists ${findings.length - FINDINGS_SHOWN} earlier such periods.`] : [];
    for (const line of [...earlier, ...latest]) print(ofMachine(machine, line));
  }
  addResult('view', { findings: all });
}

async function readStatistics(call: Call, shown: View, chosen: readonly ViewerSeries[]) {
  const machine = shown.subject.kind === 'fleet' ? shown.subject.machine : undefined;
  const numbers = chosen.filter(({ kind }) => kind === 'number');
  const warnings: string[] = [];
  const series = [];
  for (let first = 0; first < numbers.length; first += SERIES_READ_MAX) {
    const some = numbers.slice(first, first + SERIES_READ_MAX);
    const read = await call('viewer.read', { ...shown, series: some.map(({ id }) => id), buckets: BUCKETS });
    warnings.push(...read.warnings.map((warning) => ofMachine(machine, english(warning))));
    for (const [index, { statistics }] of read.series.entries()) {
      const { title, unit } = some[index] as ViewerSeries;
      series.push({ ...(machine && { machine }), title, unit, ...statistics });
    }
  }
  return { series, warnings };
}

const ofMachine = (machine: string | undefined, text: string) => (machine === undefined ? text : `${machine}: ${text}`);

/** Prints the statistics of each chosen number series, and returns the warnings from reading them. */
async function showStatistics(
  call: Call,
  subjects: readonly View['subject'][],
  range: Omit<View, 'subject'>,
  chosen: readonly ViewerSeries[],
): Promise<string[]> {
  const all = await mapConcurrently(subjects, 1, (subject) => readStatistics(call, { subject, ...range }, chosen));
  const series = all.flatMap((read) => read.series);
  addResult('view', { series });
  const lines = series.map(({ machine, count, least, mean, greatest, coverage, ...column }) => {
    const figures = [count, least, mean && Number(mean.toPrecision(MEAN_DIGITS)), greatest, coverage === null ? null : `${coverage} %`];
    return [ofMachine(machine, nameForPeople(column)), ...figures.map((figure) => String(figure ?? '-'))];
  });
  if (lines.length > 0) print('', ...alignedRows([['series', 'readings', 'least', 'mean', 'greatest', 'coverage'], ...lines]));
  return all.flatMap(({ warnings }) => warnings);
}
