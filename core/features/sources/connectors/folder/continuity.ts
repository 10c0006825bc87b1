/**
 * Keeps a folder's series from changing in silence, because a series is sold by its name (docs/spec/sources.md).
 * Another release of Vouchsafe may read the same bytes differently. So after an update, the rows that are already stored are read again,
 * and compared with the journal. A new file is compared with the latest file of its kind.
 */

import { release } from '../../../../base/release.ts';
import { subjectOf } from '../../../../dataset/import/formats/file-names.ts';
import { type About, isSameValue, NS_PER_MS, type ReadingValue, textOfReading } from '../../../../dataset/readings/readings.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';
import { eachValue, msOf } from './columns.ts';
import { type Folder, fromStart, hasFixedKind } from './history.ts';
import type { FileMark, Stretch } from './marks.ts';
import { type Compared, overlaps } from './overlap.ts';

const NAMED_MAX = 3;

/** A table as it is read today. */
interface Table extends Compared {
  readonly name: string;
}

interface Value {
  readonly ms: number;
  readonly ns: bigint;
  readonly value: ReadingValue;
}

/** Returns a name that files such as `LOG1.csv`, `LOG2.csv` and `LOG_2026-03-04.csv` share. */
function stemOf(subject: string): string {
  return subject.replace(/[-_ .]*\d+/g, '');
}

/** Says how today's reading of the table's stored rows differs from what was stored, in its series, times or values. */
export async function differenceInStoredRows(folder: Folder, table: Table, mark: FileMark): Promise<About | undefined> {
  const register = folder.context.journal.series;
  const { name, stretch } = table;
  const { earliestMs, lastValues } = await storedRowsOf(table, mark);
  const earlier = mark.stretch;
  const added = [...lastValues.keys()].filter((series) => !(earlier?.series.includes(series) ?? hasFixedKind(register, series)));
  // Without a stretch, any series that no file has claimed may be the one that an added series replaces.
  const unclaimed = added.length === 0 ? [] : [...register.origins().keys()].filter((series) => register.isUnclaimed(series));
  const lost = (earlier?.series ?? unclaimed).filter((series) => !stretch.series.includes(series));
  if (lost.length + added.length > 0) return otherSeries(register, name, lost, added);

  // Another file for the same time may have replaced the stored values.
  const isRival = (other: Stretch) => overlaps(stretch, other) && other.series.some((series) => lastValues.has(series));
  const mayBeReplaced = folder.marks.filesWith(isRival).some((other) => other.name !== name);
  const describe = (series: string, stored: string, now: string) => ({ series, example: `${name}: ${stored} → ${now}` });
  const iso = (ms: number) => new Date(ms).toISOString();
  const read = new Map<number, Awaited<ReturnType<Folder['reader']['read']>>>();
  const targets = [...lastValues.keys()].map((series) => register.targetOf(series));
  for (const [index, [series, { ms, ns, value }]] of [...lastValues].entries()) {
    if (earlier !== undefined && earliestMs < earlier.fromMs) return describe(series, iso(earlier.fromMs), iso(earliestMs));
    if (earlier !== undefined && ms > earlier.toMs) return describe(series, iso(earlier.toMs), iso(ms));
    if (mayBeReplaced || register.isContinued(series)) continue;
    if (!read.has(ms)) read.set(ms, await folder.reader.read(targets, ms, ms + 1));
    const readings = read.get(ms)?.[index];
    const stored = readings?.values[readings.timesNs.indexOf(ns)];
    if (stored === undefined && earlier === undefined) return describe(series, '?', iso(ms));
    if (stored !== undefined && !isSameValue(stored, value)) return describe(series, textOfReading(stored), textOfReading(value));
  }
  return undefined;
}

/** Reads the stored rows again, and returns their earliest time, and the last value of each series. */
async function storedRowsOf({ recipe, columns }: Table, { line: lastLine, stretch }: FileMark) {
  const lastValues = new Map<string, Value>();
  let earliestMs = Infinity;
  let line = 0;
  await eachValue(recipe, fromStart(columns), {
    onLine: (reached) => {
      line = reached;
    },
    onValue({ name }, time, value) {
      if (time === null) return;
      const ms = msOf(time);
      // The lines of joined tables are not in the order of the file, so only its time shows that such a row is new.
      if (recipe.source.tables === undefined ? line > lastLine : ms > (stretch?.toMs ?? Infinity)) return;
      earliestMs = Math.min(earliestMs, ms);
      lastValues.set(name, { ms, ns: BigInt(ms) * NS_PER_MS + BigInt(time.nanos % 1e6), value });
    },
  });
  return { earliestMs, lastValues };
}

/** Says how a new table differs from the earlier files of its kind. With `isByFile`, a number in a file's name may name a machine. */
export function differenceFromEarlierFiles({ context, marks }: Folder, table: Table, isByFile: boolean): About | undefined {
  const register = context.journal.series;
  const { name, columns, stretch } = table;
  const kindOf = (subject: string) => (isByFile ? subject : stemOf(subject));
  const kin = marks.all.filter(([other, mark]) => kindOf(mark.stretch?.subject ?? subjectOf(other)) === kindOf(stretch.subject));
  const open = kin.find(([, { difference }]) => difference !== undefined && !register.isAccepted('changed-file', difference.series));
  if (open !== undefined) return open[1].difference;

  const read = kin.map(([, mark]) => mark).filter((mark) => mark.stretch !== undefined && mark.difference === undefined);
  const latest = read.findLast((mark) => mark.stretch?.subject === stretch.subject) ?? read.at(-1);
  const earlier = latest?.stretch?.series ?? [];
  const lost = earlier.filter((series) => !stretch.series.includes(series));
  // In a table with a row for each sensor, a sensor may have no row yet.
  if (lost.length === 0 || (lost.length < earlier.length && columns.some(({ sensor }) => sensor !== null))) return undefined;
  const added = stretch.series.filter((series) => !hasFixedKind(register, series));
  const isRenamed = added.length > 0 && lost.some((series) => register.isSold(register.targetOf(series)));
  const isUnconfirmed = latest?.release !== release && latest?.stretch?.subject === stretch.subject;
  return isRenamed || isUnconfirmed ? otherSeries(register, name, lost, added) : undefined;
}

function otherSeries(register: SeriesRegister, file: string, lost: readonly string[], added: readonly string[]): About {
  const list = (names: readonly string[]) => names.slice(0, NAMED_MAX).join(', ') + (names.length > NAMED_MAX ? ', …' : '') || '-';
  const series = lost.find((name) => register.isSold(name)) ?? lost[0] ?? added[0] ?? file;
  return { series, example: `${file}: ${list(lost)} → ${list(added)}` };
}
