/**
 * Tells the owner what the quality columns of an imported file have caused. A value with a bad quality code counts as missing, and is
 * called a *gap*. From the counts for each code (`CodeTally`), this file builds a sentence that reports the gaps, and questions about codes
 * whose meaning is unclear.
 */

import { type Sentence, say } from '../../../base/sentence.ts';
import { restsAtZero } from '../../fields/placeholders.ts';
import { titleList } from '../../table/cut-plan.ts';
import { type CodeCounts, codeIn } from '../columns/quality.ts';
import { aboutColumns } from '../columns/renaming.ts';
import { nameOf, optionName } from '../decisions.ts';
import { ask, type CodeTally, type Plan, type Question } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';

const QUESTIONS_MAX = 12;
/** A table with such a column has a row for each part that a machine has made. */
const perPartName = /cycle.?time|zykluszeit|(?:shot|part|schuss|teile?).?(?:no|nr|number|nummer|id)\b/i;

const columnsOf = (tallies: readonly CodeTally[]) => new Set(tallies.map(({ column }) => column));

export function codesByColumn(tallies: readonly CodeTally[]): ReadonlyMap<number, CodeCounts> {
  const groups = Map.groupBy(tallies, ({ column }) => column);
  return new Map([...groups].map(([column, some]) => [column, new Map(some.map(({ code, rows }) => [code, rows]))]));
}

export function gapCount(tallies: readonly CodeTally[]): number {
  return tallies.reduce((sum, { gaps }) => sum + gaps, 0);
}

function namesOf({ layout }: Plan, tallies: readonly CodeTally[]) {
  return titleList([...new Set(tallies.map(({ column }) => nameOf(layout, column)))]);
}

export function gapDecisions(plan: Plan, tallies: readonly CodeTally[]): Sentence[] {
  const some = tallies.filter(({ gaps }) => gaps > 0);
  if (some.length === 0) return [];
  const codes = titleList([...new Set(some.map(({ code }) => code))]);
  return [say`Number of values that count as missing because of their quality: ${gapCount(some)} (${namesOf(plan, some)}: ${codes}).`];
}

/** Finds the status columns that are only on/off switches: 0 while the machine stands still, and 1 while it runs. They need no question. */
function switchesIn({ qualities, layout }: Plan, tallies: readonly CodeTally[]): ReadonlySet<number> {
  const byColumn = Map.groupBy(tallies, ({ column }) => column);
  const isSwitch = ({ code, rows, zeros }: CodeTally) => code === '1' || code === '' || (code === '0' && zeros === rows);
  const switches = qualities.filter(({ column, role, targets: [target = 0] }) => {
    const own = byColumn.get(column) ?? [];
    return role === 'status' && own.every(isSwitch) && restsAtZero(nameOf(layout, target), layout.units[target] ?? null);
  });
  return new Set(switches.map(({ column }) => column));
}

/** Whether a code judges the part that was made. A failed sensor would repeat its last value, but here all values are new. */
function judgesPart({ qualities, layout: { names, sample } }: Plan, { column, code, gaps }: CodeTally): boolean {
  const mark = qualities.find((quality) => quality.column === column && quality.role === 'quality' && !quality.isBesideValue);
  if (mark === undefined || gaps > 0 || !/^(bad|nok)$/i.test(code) || !names.some((name) => perPartName.test(name))) return false;
  const isNew = (cells: readonly string[], row: number) => row > 0 && mark.targets.every((each) => cells[each] !== sample[row - 1]?.[each]);
  return sample.some((cells, row) => codeIn(cells[column]) === code && isNew(cells, row));
}

/** Returns one question for each unclear code, up to a limit. The remaining codes are asked about once the first ones are answered. */
export function codeQuestions(plan: Plan, tallies: readonly CodeTally[], recipes: readonly ColumnRecipe[]): Question[] {
  const switches = switchesIn(plan, tallies);
  const isOpen = ({ verdict, values, gaps }: CodeTally) => (verdict === 'unclear' && values > 0) || (verdict === 'fault' && values > gaps);
  const marksOf = ({ column }: CodeTally) => plan.qualities.filter((quality) => quality.column === column);
  const isAnswered = (tally: CodeTally) => marksOf(tally).some(({ answers }) => answers[tally.code.toLowerCase()] === 'placeholder');
  const open = tallies.filter((tally) => isOpen(tally) && !switches.has(tally.column) && !isAnswered(tally));
  // No value that may be bad is stored if all are placeholders, or if the code is the one that the ordinary readings have.
  const isHarmless = (tally: CodeTally) => tally.values === tally.gaps || marksOf(tally).some(({ usual }) => usual === tally.code);
  const marks = [...columnsOf(tallies.filter(({ verdict }) => verdict !== null))];
  const good = say`good, so the values are kept`;
  const partly = say`bad only if the value is a placeholder such as 0`;
  return [...Map.groupBy(open, ({ code }) => code)].slice(0, QUESTIONS_MAX).map(([code, some]) => {
    const hasGaps = gapCount(some) > 0;
    const own = columnsOf(some);
    const about = say`What does "${code}" in ${namesOf(plan, some)} say about the quality of a value?`;
    const choices = [say`bad, so the values count as missing`, good, say`nothing, the column is ordinary data`];
    const quality = marks.filter((column) => !own.has(column)).map((column) => optionName(plan.layout, column));
    const answers: Question['answers'] = [{ codes: { [code]: 'bad' } }, { codes: { [code]: 'good' } }, { quality }];
    const question = hasGaps
      ? ask(['quality-code', code, 'placeholders'], about, [...choices, partly], [...answers, { codes: { [code]: 'placeholder' } }], -1)
      : ask(['quality-code', code, 'good'], about, choices, answers, 1);
    const targets = new Set(some.flatMap(marksOf).flatMap(({ targets }) => targets));
    const described = recipes.filter(({ position }) => targets.has(position));
    return aboutColumns({ ...question, needsAnswer: !some.every((tally) => isHarmless(tally) || judgesPart(plan, tally)) }, described);
  });
}
