/**
 * Checks whether the times of an imported file step backwards in a regular pattern. Sorting such rows would hide that their times are wrong.
 * The size of the steps suggests a correction (clock-repair.ts), and another pass over the file shows whether it puts the rows in order.
 * The owner is asked unless the corrected times are steady. A file without such steps needs no further pass.
 */
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question, type RowSource } from '../plan.ts';
import type { Checked, Job, Pass } from '../recipe.ts';
import type { JoinedSource } from '../rows/joined-rows.ts';
import type { Topic } from '../topics.ts';
import { type ClockRepair, fractionIn } from './clock-repair.ts';
import type { TimeStep, TimeSummary } from './summary.ts';
import { isoTime } from './times.ts';

type Kind = ClockRepair['kind'];

const HOUR = 3600;
const isNearlyADay = (hours: number) => hours >= 16 && hours < 24;
/** The corrections, the most likely first. `explains` tests the size of a step back. If it accepts none, the correction is only offered. */
const repairs: Readonly<Record<Kind, { readonly explains: (hours: number) => boolean; readonly description: LocalizedText }>> = {
  'midnight-ends-day': { explains: isNearlyADay, description: say`00:00 is the end of the day` },
  'late-date': { explains: isNearlyADay, description: say`the date changes some time after midnight` },
  'early-date': { explains: isNearlyADay, description: say`the date changes some time before midnight` },
  'twelve-hour': { explains: (hours) => hours >= 9 && hours < 12, description: say`a.m. and p.m. are missing from a 12-hour clock` },
  'unpadded-milliseconds': { explains: () => false, description: say`milliseconds lack leading zeros, so .5 is 5 ms` },
  'swapped-date': { explains: (hours) => hours >= 15 * 24 && hours < 350 * 24, description: say`day and month are swapped up to the 12th` },
};

/** Returns the times of each sensor, because a file may list one sensor after another. */
export function timelines({ series, times }: Pass): readonly TimeSummary[] {
  return series.size > 0 ? [...series.values()].map((sensor) => sensor.times) : [times];
}

const countReversals = (pass: Pass) => timelines(pass).reduce((sum, { reversals }) => sum + reversals.count, 0);
const longestGap = (pass: Pass) => timelines(pass).reduce((longest, { gap }) => Math.max(longest, gap), 0);
const hoursOf = ({ from, to }: TimeStep) => Math.abs(from - to) / HOUR;

/** Returns the first steps against the order of the rows. Returns none if the rows have no clear order. */
function suspectSteps({ reversals, count, repeated }: TimeSummary): readonly TimeStep[] {
  return reversals.count * 3 <= count - repeated ? reversals.first : [];
}

/** Applies the owner's correction, or looks for one that removes most of the steps back. */
export async function withClockRepair(checked: Checked, job: Job): Promise<Checked> {
  const { clock } = job.options;
  const { plan, pass } = checked;
  if (plan.time === null || clock === 'as-written') return checked;
  if (clock !== undefined && clock !== 'changing-order') return readRepaired(plan, clock, job.read);
  if (plan.time.parts.some(({ part }) => part === 'epoch' || part === 'seconds since the start')) return checked;
  const steps = await clockSteps(checked, job);
  let best = checked;
  for (const kind of Object.keys(repairs) as Kind[]) {
    const explained = steps.filter((step) => repairs[kind].explains(hoursOf(step)));
    if (explained[0] === undefined || explained.length * 2 < steps.length || countReversals(best.pass) === 0) continue;
    const repaired = await readRepaired({ ...plan, repairedStep: explained[0] }, kind, job.read);
    // Swapping can put any two blocks of rows in order by chance. It is right only if it also closes the gaps between the days.
    const isPlausible = kind !== 'swapped-date' || longestGap(repaired.pass) * 4 < longestGap(pass);
    if (isPlausible && countReversals(repaired.pass) * 2 < countReversals(best.pass)) best = repaired;
  }
  return best;
}

/** Returns the steps that may show a fault of the clock. A step between two files does not, so joined files are read one by one. */
async function clockSteps({ plan, pass }: Checked, { source, read }: Job): Promise<readonly TimeStep[]> {
  const steps = timelines(pass).flatMap(suspectSteps);
  const { files } = source as Partial<JoinedSource>;
  const isExplained = steps.some((step) => Object.values(repairs).some(({ explains }) => explains(hoursOf(step))));
  if (files === undefined || !isExplained) return steps;
  const own: TimeStep[] = [];
  for (const { rows, sample } of files) {
    const file = await read({ ...plan, layout: { ...plan.layout, sample } }, { ...source, rows });
    own.push(...timelines(file.pass).flatMap(suspectSteps));
  }
  return own;
}

/** A 12-hour clock is taken to start after noon if that keeps the rows in order and brings them closer together. */
async function readRepaired(plan: Plan, kind: Kind, read: Job['read']): Promise<Checked> {
  const early = await read({ ...plan, repair: { kind, startsAfterNoon: false } });
  if (kind !== 'twelve-hour') return early;
  const late = await read({ ...plan, repair: { kind, startsAfterNoon: true } });
  const duration = ({ pass: { times } }: Checked) => (times.latest?.seconds ?? 0) - (times.earliest?.seconds ?? 0);
  return countReversals(late.pass) <= countReversals(early.pass) && duration(late) < duration(early) ? late : early;
}

/** Whether at least three steps have the same size and follow each other evenly, more often than the end of summer time. */
function isRegular(steps: readonly TimeStep[]): boolean {
  const [first, second, third] = steps;
  if (first === undefined || second === undefined || third === undefined) return false;
  const period = second.from - first.from;
  const alike = steps.filter((step) => hoursOf(step) === hoursOf(first) && (step.from - first.from) % period === 0);
  // If a step is longer than the period, whole blocks of rows are just listed in reverse order.
  const isWithinPeriod = hoursOf(first) * HOUR <= Math.abs(period);
  return isWithinPeriod && Math.abs(period) <= 7 * 24 * HOUR && alike.length >= 0.9 * steps.length;
}

/** Whether the times cover at least this many days, in order and without a hole. */
function isSteady({ earliest, latest, count, gap, repeated, reversals }: TimeSummary, days: number): boolean {
  const span = (latest?.seconds ?? 0) - (earliest?.seconds ?? 0);
  return reversals.count + repeated === 0 && span >= days * 24 * HOUR && gap * (count - 1) <= 1.5 * span;
}

export function repairDecisions({ repair }: Plan): LocalizedText[] {
  return repair === undefined ? [] : [say`The times are corrected for this reason: ${repairs[repair.kind].description}.`];
}

export function backwardStepQuestions(source: RowSource, plan: Plan, pass: Pass, { clock }: ImportOptions): Question[] {
  // Joined files step back wherever they overlap, and overlaps.ts asks about that.
  const regular = 'files' in source ? undefined : timelines(pass).map(suspectSteps).find(isRegular)?.[0];
  const lengths = new Set(plan.layout.sample.map((cells) => fractionIn(cells, plan.time?.parts)?.length ?? 0).filter(Boolean));
  const inOneSecond = timelines(pass).flatMap(({ reversals }) => reversals.first.filter(({ from, to }) => from === to));
  const unpadded = lengths.size > 1 ? inOneSecond[0] : undefined;
  const step = plan.repairedStep ?? regular ?? unpadded;
  if ((clock !== undefined && clock !== 'changing-order') || step === undefined) return [];
  const [from = '', to = ''] = [step.from, step.to].map((seconds) => isoTime({ seconds, nanos: 0 }, pass.offset));
  const where = from === to ? say`within the second ${from}` : say`from ${from} to ${to}`;
  const about = say`The times jump against the order of the rows, for example ${where}. How should they be read?`;
  const isUnpadded = unpadded !== undefined && from === to && Math.max(...lengths) === 3;
  const kinds: Kind[] = plan.repair ? [plan.repair.kind] : isUnpadded ? ['unpadded-milliseconds'] : [];
  const choices = [...kinds.map((kind) => repairs[kind].description), say`as they are written`];
  const answers = [...kinds, 'as-written' as const].map((kind) => ({ clock: kind }));
  const topic: Topic = [hoursOf(step) >= 0.5 ? 'backward-steps' : 'small-steps', ...kinds];
  // If no correction fits, the only other way is to distrust the times.
  if (kinds.length === 0)
    return [ask(topic, about, [...choices, say`without times, in the order of the file`], [...answers, { time: [] }])];
  if (plan.repair === undefined) return [ask(topic, about, choices, answers, -1)];
  // The other corrections can also turn two recordings of the same day into one.
  const days = plan.repair.kind === 'midnight-ends-day' ? 0 : 2;
  return [(timelines(pass).every((times) => isSteady(times, days)) ? assume : ask)(topic, about, choices, answers)];
}
