/**
 * Decides which problems of a source need the owner's attention. A source records a machine's readings in its journal (its store on disk),
 * as one series for each sensor, and notes problems there, such as a changed unit. A problem is an open *question* until the owner answers
 * or repairs it, or it stops occurring. This file also chooses the advice for each problem (docs/spec/sources.md).
 */

import { AppError } from '../../base/app-error.ts';
import { DAY_MS } from '../../base/durations.ts';
import { listed, say, sentenceOf } from '../../base/sentence.ts';
import { PATIENCE_MS } from '../../dataset/readings/messages/ids.ts';
import { listsAbove } from '../../dataset/readings/messages/lists.ts';
import { holdsFileBack, keepsMessage, mayBeWrong } from '../../dataset/readings/readings.ts';
import { reasons } from '../../dataset/readings/set-aside.ts';
import type { Journal, JournalContents } from './journal/journal-reader.ts';
import type { Problem } from './journal/problems.ts';
import type { ProblemView } from './operations/sources.ts';
import { type StoredSource, soldOf } from './stored-sources.ts';

/**
 * A question closes once its problem has not recurred for a day, or once its series has had ten minutes of readings without the problem.
 */
const QUESTION_MS = DAY_MS;
const HEALED_MS = 10 * 60_000;
/** Unreadable messages become a question after this long without any reading. */
const UNREAD_MS = 45_000;
const FEEDS_NAMED = 10;

/** Describes a source's problems, open questions first. Their order is stable, so a list does not jump while readings arrive. */
export function problemsOf(source: StoredSource, contents: JournalContents, nowMs: number): ProblemView[] {
  const newestMs = new Map(contents.series.map(({ name, lastMs }) => [name, lastMs]));
  const sold = new Set(soldOf(source).map(({ series }) => series));
  const views = contents.problems
    // A journal may hold problems for a reason that this release does not have.
    .filter(({ code, count }) => count > 0 && code in reasons)
    // Hide the problem of a file or message that was held back and has since been read, because nothing was lost.
    .filter(({ code, isResolved, isStored }) => !(holdsFileBack(code) || keepsMessage(code)) || isStored || !isResolved)
    .map((problem) => {
      const { isResolved, affects: _, firstMs: __, ...shown } = problem;
      const { why } = reasons[problem.code];

      const name = problem.series ?? '';
      const isHealed = !holdsFileBack(problem.code) && (newestMs.get(name) ?? 0) - problem.lastMs >= HEALED_MS;
      const isSold = (problem.affects ?? [name]).some((each) => sold.has(each));
      // Only the owner ends a question about stored readings that may be wrong. The same holds for a folder, whose files may arrive days
      // apart.
      const isLasting = problem.isStored && (source.kind === 'folder' || mayBeWrong(problem.code));
      const isStillKept = problem.code === 'unclear-id' && nowMs - problem.lastMs >= PATIENCE_MS;
      const isOver = isResolved || (!isLasting && !isStillKept && (isHealed || nowMs - problem.lastMs >= QUESTION_MS));
      const isOpen = (isStillKept || isQuestion(problem, contents)) && !isOver && answerTo(source, problem) === null;

      const { step, action } = remedyFor(source, problem, isSold, contents.origins.get(name));
      const feeds = affectedFeeds(source, problem);
      if (isLeftOut(source, problem)) {
        const step = say`Feeds and imports leave out the doubtful readings that arrived until ${new Date(problem.lastMs)}. If those readings are right, answer "keep" for this series.`;
        return { ...shown, why, isOpen, isLeftOut: true, feeds, step, action };
      }
      if (!isOpen || feeds.length === 0) return { ...shown, why, isOpen, feeds, step, action };
      const named = feeds.slice(0, FEEDS_NAMED).join(', ') + (feeds.length > FEEDS_NAMED ? ', …' : '');
      return { ...shown, why, isOpen, feeds, step: listed([sentenceOf(step), say`Affected feeds: ${named}.`], ' '), action };
    });

  const keyOf = ({ isOpen, series, code }: ProblemView) => `${isOpen ? 0 : 1} ${series} ${code}`;
  return views.sort((left, right) => (keyOf(left) < keyOf(right) ? -1 : 1));
}

/** Returns the names of the feeds that a problem affects. A feed sells or shares chosen series of a source. */
function affectedFeeds({ uses }: StoredSource, { code, series: subject, affects }: Problem): string[] {
  const isInTopic = (series: string) => code === 'long-list' && listsAbove(series).some((list) => `${list}.`.startsWith(`${subject}.`));
  const isAffected = (series: string) => series === subject || affects?.includes(series) || isInTopic(series);
  return uses.filter(({ sold }) => sold?.some(({ series }) => isAffected(series))).map(({ feed, name = feed }) => name);
}

/**
 * Whether a problem is worth asking the owner about.
 * A broker often carries pictures and other unrelated messages, so unreadable messages count only while no readings arrive.
 */
function isQuestion({ code, lastMs }: Problem, { lastArrivalMs }: JournalContents): boolean {
  if (!reasons[code].isQuiet) return true;
  return (code === 'bad-message' || code === 'unreadable') && lastMs - (lastArrivalMs ?? 0) >= UNREAD_MS;
}

/** Says whether the owner has accepted the problem, or has removed its cause since it last arose. */
function answerTo({ answers = [], repairs = [] }: StoredSource, { code, series, lastMs, isStored }: Problem): 'kept' | 'repaired' | null {
  const answerFor = (name: string | null) => answers.find((each) => each.code === code && each.series === name);
  if ((answerFor(series) ?? answerFor(null))?.answer === 'keep') return 'kept';
  if (code === 'same-stretch' && isStored && answerFor(series) !== undefined) return 'kept';
  // The step of the clock has removed the cause.
  if (code === 'wrong-date') return 'repaired';
  return repairs.some((repair) => (repair.series === null || repair.series === series) && repair.atMs >= lastMs) ? 'repaired' : null;
}

/** A repair confirms a doubt, and does not change the readings that were stored before it. */
function isLeftOut(source: StoredSource, problem: Problem): boolean {
  const isDoubt = mayBeWrong(problem.code) || problem.code === 'wrong-date';
  return problem.isStored && !problem.isResolved && isDoubt && answerTo(source, problem) === 'repaired';
}

type Remedy = Pick<ProblemView, 'step' | 'action'>;

/**
 * Returns the advice for a problem (`step`), and the action that the app can offer for it.
 * `isSold` says whether a feed uses an affected series.
 */
function remedyFor({ address, machine }: StoredSource, { code, isStored }: Problem, isSold: boolean, origin = ''): Remedy {
  const { step, action = null } = reasons[code];
  if (isStored && code === 'unclear-sensor') {
    const split = isSold
      ? say`If the values come from one sensor, keep the series. Otherwise split it into one series for each sensor, and then choose which sensor continues the series in your feed.`
      : say`Keep the series if it is one sensor. Otherwise split it.`;
    return { step: split, action: 'answer' };
  }
  if (code === 'unclear-quality' && machine !== undefined && origin.startsWith('spBv1.0/'))
    return {
      step: say`Ask the plant's administrator what the code means. If the readings are right, keep the series as it is.`,
      action: null,
    };
  if (action === 'reset' && isSold) {
    const check = isStored
      ? say`Keep the series if its feed has the right unit. Otherwise end the feed.`
      : say`A feed uses this series with its earlier type and unit. Undo the change at the machine, or end the feed and reset the series.`;
    return { step: check, action: null };
  }
  if (action === 'rebirth' && machine?.rebirth) {
    const ask = say`Ask the plant's administrator for a rebirth of the node, and whether this account may publish its NCMD topic.`;
    return { step: ask, action: null };
  }
  const takesRules = machine === undefined ? code === 'unclear-quality' : !address.includes('/spBv1.0/');
  return { step, action: action === 'rule' && !takesRules ? null : action };
}

export function questionError({ code, series, why, example, isStored, step }: ProblemView): AppError {
  let consequence = say`These readings are not stored. All others are.`;
  if (isStored) consequence = say`The readings are stored, but may be wrong or incomplete.`;
  else if (holdsFileBack(code)) consequence = say`This file is not read until you decide. All other files are read.`;
  else if (keepsMessage(code)) consequence = say`These messages are kept, and stored after your answer. All others are stored now.`;
  const what = series === null ? why : say`Check "${series}". ${sentenceOf(why)}`;
  return new AppError('SOURCE_QUESTION', { what, consequence, remedy: step }, { data: { problem: code, series, example } });
}

/** The journal from which feeds and datasets are built. */
export type SettledJournal = Pick<Journal, 'series' | 'arrivals' | 'read' | 'oldestArrivalMs'>;

/**
 * Returns a journal that gives no reading that may be wrong, because a period that was sent never changes. Its `read` leaves out the
 * readings that a repair has shown to be wrong. It throws `SOURCE_QUESTION` while a question about the wanted series is open, unless that
 * doubt last arose before the wanted time.
 */
export function settledJournal(source: StoredSource, journal: Journal, contents: JournalContents, nowMs: number): SettledJournal {
  const affected = ({ series, affects }: Problem) => affects ?? [series];
  const leftOut = contents.problems.filter((problem) => isLeftOut(source, problem));
  // A quality code marks each reading, and a wrong date begins with the boot. Other doubts are noticed only after the first wrong readings.
  const startOf = ({ code, firstMs = 0 }: Problem) => (code === 'unclear-quality' || code === 'wrong-date' ? firstMs : 0);
  const isWrong = (name: string, arrivalMs: number, ms: number) =>
    leftOut.some((problem) => {
      if (arrivalMs < startOf(problem) || arrivalMs > problem.lastMs) return false;
      // A machine with the right time is ahead of the wrong clock, so its readings stay.
      return problem.code === 'wrong-date' ? ms >= startOf(problem) && ms <= arrivalMs : affected(problem).includes(name);
    });
  return {
    series: (...query) => journal.series(...query),
    arrivals: (...query) => journal.arrivals(...query),
    oldestArrivalMs: () => journal.oldestArrivalMs(),
    async read(series, fromMs, toMs, until, since) {
      const problems = contents.problems.filter((each) => each.lastMs >= fromMs && series.some((name) => affected(each).includes(name)));
      const doubt = problemsOf(source, { ...contents, problems }, nowMs).find(isOpenDoubt);
      if (doubt === undefined) return journal.read(series, fromMs, toMs, until, since, isWrong);
      const { sentences, data } = questionError(doubt);
      const what = say`The source "${source.name}" needs your answer. ${sentenceOf(sentences.what)}`;
      const consequence = 'Until you answer, no feed sends these readings, and they cannot be imported.';
      throw new AppError('SOURCE_QUESTION', { what, consequence, remedy: doubt.step }, { data });
    },
  };
}

export const isOpenDoubt = ({ code, isOpen, isStored }: ProblemView) => isOpen && isStored && mayBeWrong(code);

/** Closes the open questions about these series. Null stands for all series. A problem that comes again is a new question. */
export function withRepairs(source: StoredSource, names: readonly (string | null)[], atMs: number): StoredSource {
  const others = (source.repairs ?? []).filter((repair) => !names.includes(repair.series));
  return { ...source, repairs: [...others, ...names.map((series) => ({ series, atMs }))] };
}
