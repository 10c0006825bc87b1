/**
 * Finds the columns of an imported file that say whether readings are good or bad, such as `Temp.Quality` (docs/spec/import.md, "Quality").
 * Such a column is called a *mark*, and the value columns that it describes are its *targets*. The same code means different things in
 * different systems, so we also detect each mark's *scheme*, such as OPC Classic or OPC UA. `verdictOf` then interprets a code.
 */

import { type Key, keyOf, type QualityRole, splitKeyWords } from '../../fields/keys.ts';
import {
  ALARM,
  CLASSIC_BAD,
  CLASSIC_GOOD,
  CODE,
  isUaFailure,
  isUaGood,
  STATE,
  type Verdict,
  verdictOfFlag,
  verdictOfText,
} from '../../fields/quality.ts';
import { titleWithoutUnit } from '../../units/titles.ts';
import { columnNamed } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { type Layout, type Plan, type QualityColumn, timeColumnsOf } from '../plan.ts';
import { classOf, isMissingMark } from './cell-class.ts';
import { sum } from './numbers.ts';
import { isValueName } from './series.ts';

/** How often each code occurs in a column. */
export type CodeCounts = ReadonlyMap<string, number>;
export type CodesByColumn = ReadonlyMap<number, CodeCounts>;
type Table = Pick<Plan, 'layout' | 'time'>;
/** A possible quality column. `isBesideValue` means that it describes particular values, and not the row as a whole. */
type Mark = Pick<QualityColumn, 'column' | 'role' | 'targets' | 'isBesideValue'> & {
  /** The name may also be that of a measurement, such as `Q` or `Air quality`. */
  readonly isVague: boolean;
};

/** A column of more distinct codes is a measurement or a remark, unless the codes belong to OPC. */
const PLAIN_CODES_MAX = 12;
/**
 * The quality flags of NEM12 meter files.
 * Only `N` means that there is no value, because estimates and substitutes are billed like readings.
 */
const NEM12_FLAG = /^([AEFNSV]\d*)?$/;
/** A column such as `air quality` holds a measured result, and is not a mark. */
const MEASURED_QUALITY =
  /air|luft|water|wasser|oil|gas|power|signal|link|wifi|part|teil|produ[ck]t|batch|weld|surface|print|material|sleep|road/;
const OPC_TITLE = /(opcquality|qualitydetail)$/;
const CODE_LENGTH_MAX = 100;
const WINCC_GOOD = 128;
/** The quality codes of the Wonderware historian. The code 133 only marks the first value of a query, so it is good. */
const wonderware: Readonly<Record<number, Verdict>> = { 0: 'good', 1: 'bad', 16: 'bad', 133: 'good' };
/** Siemens Industrial Edge writes these codes under `qc`. */
const industrialEdgeCodes: Readonly<Record<number, Verdict>> = { 0: 'bad', 1: 'bad', 2: 'good', 3: 'good' };
const FRACTION = /^[-+−]? ?\d*[.,](?:\d*[1-9]\d*|\d+e[-+]?\d+) ?%?$/i;
/** Column names from process historians, in addition to those that `keyOf` knows. */
const historianRoles: readonly (readonly [QualityRole, RegExp])[] = [
  ['quality', /^(dataintegrity|quality(detail|name)|qstatus|qlevel|qcode|qa(qc)?(flags?|code)?)$/],
  ['quality', /^(g(ü|ue)te|(daten)?qualit(ä|ae|a)t(scode|skennung)?)$/],
  ['status', /^((data|value)?flag|(mess)?wertstatus)$/],
  ['valid', /^g(ü|ue)ltigkeit$/],
  ['invalid', /^((is)?questionable|ung(ü|ue)ltig)$/],
];

function roleOf(words: readonly string[]): QualityRole | null {
  const word = words.join('');
  const role = keyOf(word).quality ?? historianRoles.find(([, pattern]) => pattern.test(word))?.[0] ?? null;
  return role === 'code' || word === 's' ? null : role;
}

/** Splits a name such as `Temp.Quality`, `QC_Temp` or `Status 2` into the role and the rest. */
export function markIn(name: string): { readonly role: QualityRole; readonly word: string; readonly stem: string } | null {
  const words = splitKeyWords(name);
  for (let length = Math.min(3, words.length); length > 0; length--) {
    const last = words.length - length;
    for (const at of [last, 0, ...(last > 0 && /\d$/.test(name) ? [last - 1] : [])]) {
      const own = words.slice(at, at + length);
      const role = roleOf(own);
      if (role !== null) return { role, word: own.join(''), stem: words.toSpliced(at, length).join('') };
    }
  }
  // German joins the words, as in `Druckstatus`.
  const [, stem, word = ''] = /^(.+?)s?(quality|qualit(?:ä|ae)t|status)$/.exec(words.join('')) ?? [];
  return stem === undefined ? null : { role: word === 'status' ? 'status' : 'quality', word, stem };
}

/**
 * Returns the table's quality columns.
 * @param values the columns that may hold values @param seen the codes in the whole file, by column. Without them, the sample decides.
 * @throws AppError `DATASET_NO_COLUMN`
 */
export function qualitiesOf(table: Table, values: readonly number[], options: ImportOptions, seen?: CodesByColumn): QualityColumn[] {
  const { layout, time } = table;
  const chosen = options.quality?.map((name) => columnNamed(layout, name));
  if (time === null && chosen === undefined) return [];
  const answers = answersIn(options);
  const hints = hintsOf(layout);
  return marksOf(table, values, chosen).map((mark) => {
    const counts = seen?.get(mark.column) ?? sampleCodes(layout, mark.column);
    const isState = chosen === undefined && mark.role !== 'quality' && holdsStates(counts);
    const saysGood = mark.role === 'status' && !mark.isVague && rowsWith(counts, (code) => /^(good|gut$)/.test(keyOf(code).word)) > 0;
    const isBesideValue = !isState && (mark.isBesideValue || saysGood);
    const found = schemeOf(hints, { ...mark, isBesideValue }, counts);
    const scheme: QualityColumn['scheme'] = found ?? (chosen === undefined ? 'data' : 'plain');
    const quality = { column: mark.column, role: mark.role, targets: mark.targets, isBesideValue, scheme, answers, usual: null };
    return { ...quality, usual: presumedGoodCode(quality, counts) };
  });
}

/** Returns the owner's answers about which codes are good or bad. */
export function answersIn({ codes = {} }: ImportOptions): QualityColumn['answers'] {
  return Object.fromEntries(Object.entries(codes).map(([code, verdict]) => [code.toLowerCase(), verdict]));
}

function rowsWith(counts: CodeCounts, test: (code: string) => boolean): number {
  return sum([...counts].map(([code, rows]) => (test(code) ? rows : 0)));
}

/** Whether the codes that pass `test` occur in more than one stray row. A single row must not change what the whole column means. */
function isCommon(counts: CodeCounts, test: (code: string) => boolean): boolean {
  const rows = rowsWith(counts, test);
  return rows > 1 || (rows > 0 && rowsWith(counts, () => true) <= 3);
}

/** Whether the column holds states such as `running` more often than numbers or words for a good value. Alarms count as neither. */
function holdsStates(counts: CodeCounts): boolean {
  const isState = (code: string) => STATE.test(keyOf(code).word) && !ALARM.test(keyOf(code).word);
  const isGood = (code: string) => numberIn(code) !== null || verdictOfText({ role: 'quality', isBesideValue: true }, code) === 'good';
  return isCommon(counts, isState) && rowsWith(counts, isState) > rowsWith(counts, isGood);
}

const holdsFractions = (counts: CodeCounts) => isCommon(counts, (code) => FRACTION.test(code));

function sampleCodes({ sample }: Layout, column: number): CodeCounts {
  return new Map([...Map.groupBy(sample, (cells) => codeIn(cells[column]))].map(([code, rows]) => [code, rows.length]));
}

function byFrequency(counts: CodeCounts): readonly string[] {
  return [...counts].toSorted((left, right) => right[1] - left[1]).map(([code]) => code);
}

/** Returns the most frequent unknown code if no code is known to be good, because that code probably means good. */
function presumedGoodCode(quality: QualityColumn, counts: CodeCounts): string | null {
  const codes = byFrequency(counts);
  if (quality.scheme !== 'plain' || codes.some((code) => verdictOf(quality, code) === 'good')) return null;
  return codes.find((code) => verdictOf(quality, code) === 'unclear' || code === '') || null;
}

/** Pairs each column that is named like a mark with the values that it describes. */
function marksOf({ layout, time }: Table, values: readonly number[], chosen: readonly number[] | undefined): Mark[] {
  const { names, sample, units } = layout;
  const wholeNames = names.map((name) => splitKeyWords(name).join(''));
  const titles = new Set(wholeNames);
  const found = names.map((name, column) => markIn(name) ?? (units[column] !== '°F' ? affixIn(name, titles) : null));
  const mayMark = (column: number) =>
    found[column] !== null &&
    (units[column] === null || found[column]?.stem !== '') &&
    !(values.length === 1 && values[0] === column) &&
    !timeColumnsOf(time).includes(column) &&
    !holdsFractions(sampleCodes(layout, column));
  const columns = new Set(chosen?.toSorted((left, right) => left - right) ?? [...names.keys()].filter(mayMark));
  if (columns.size === 0) return [];
  const isId = (column: number) => values.length > 1 && /^(id|row|record)$/.test(splitKeyWords(names[column] ?? '').at(-1) ?? '');
  const others = values.filter((column) => !columns.has(column));
  const has = (column: number, kind: string) => sample.some((cells) => classOf(cells[column] ?? '') === kind);
  const measured = others
    .filter((column) => !isId(column))
    .filter((column) => others.length === 1 || has(column, 'number') || !(has(column, 'text') || has(column, 'time')));
  const spelled = others.flatMap((column) => [...new Set(spellingsOf(names[column] ?? ''))].map((stem) => ({ stem, column })));
  const byStem = Map.groupBy(spelled, ({ stem }) => stem);
  const isOneValue = values.length === 1 || measured.some((column) => isValueName(names[column] ?? ''));
  const marks = [...Map.groupBy(columns, (column) => found[column]?.word)].flatMap(([, sameWordColumns]) => {
    const isAfter = (measured[0] ?? Number.POSITIVE_INFINITY) < (sameWordColumns[0] ?? 0);
    const alternates =
      sameWordColumns.length > 1 &&
      sameWordColumns.every((twin, index) => sameWordColumns[index + 1] !== twin + 1 && /^\d*$/.test(found[twin]?.stem ?? ''));
    let next = 0;
    return sameWordColumns.flatMap((column): Mark[] => {
      const { role = 'quality', word = '', stem = '' } = found[column] ?? {};
      while ((measured[next] ?? column) < column) next++;
      const neighbour = measured[isAfter ? next - 1 : next];
      const beside = neighbour === undefined ? [] : [neighbour];
      const named = stem === '' ? [] : [stem, `${stem}s`].flatMap((each) => byStem.get(each) ?? []).map((each) => each.column);
      let targets: readonly number[] = named.length === 0 && alternates ? beside : [...new Set(named)];
      if (targets.length === 0) targets = stem === '' ? measured : measured.filter((other) => wholeNames[other]?.startsWith(stem));
      if (targets.length === 0) targets = sameWordColumns.length > 1 ? beside : measured;
      if (targets.length === 0) return [];
      if (chosen !== undefined) return [{ column, role: role === 'state' ? 'status' : role, targets, isBesideValue: true, isVague: false }];
      const isBesideValue = named.length > 0 || alternates || (/^\d*$/.test(stem) && isOneValue);
      const isVague = !isBesideValue && (stem !== '' || /^q[cf]?$/.test(word));
      // A column such as `state` or `error` that describes no particular value is ordinary data, regardless of its codes.
      if (!isBesideValue && /^(state|ok|error)$/.test(role)) return [];
      return [{ column, role, targets, isBesideValue, isVague }];
    });
  });
  return marks.toSorted((left, right) => left.column - right.column);
}

/** Recognizes `F_Turb` or `Turb_cd` beside a column `Turb`. */
function affixIn(name: string, titles: ReadonlySet<string>): ReturnType<typeof markIn> {
  const words = splitKeyWords(name);
  for (const at of words.length > 1 ? [0, words.length - 1] : []) {
    const word = words[at] as string;
    const stem = words.toSpliced(at, 1).join('');
    if (/^(f|fl|flg|flags|cd|code|st|qu|qb|qn|dq|kz)$/.test(word) && titles.has(stem)) return { role: 'status', word, stem };
  }
  return null;
}

/** Returns the code in a cell. For a cell such as `<-3> [SDO]`, this is the number in angle brackets, without the remark after it. */
export function codeIn(cell = ''): string {
  const text = cell.trim().slice(0, CODE_LENGTH_MAX);
  return text.startsWith('<') ? (/^<(-?\d+)>/.exec(text)?.[1] ?? text) : text;
}

/** Returns the stems by which a mark may refer to a column such as `Temp.Value (°C)`. */
function spellingsOf(name: string): readonly string[] {
  const words = splitKeyWords(titleWithoutUnit(name));
  const specific = words.filter((word) => !keyOf(word).isValue && !/^(pv|cv|avg|mean|istwert)$/.test(word));
  return [splitKeyWords(name), words, specific].map((each) => each.join(''));
}

function numberIn(code: string): number | null {
  const found = CODE.exec(code.replace(/[.,]0+$/, '').replace(/^16#/, '0x'));
  return found === null ? null : Number(found[0]);
}

/** An OPC quality column, and a statistic such as `rssi`, both change what a column named `quality` means. */
function hintsOf({ names }: Layout) {
  const keys = names.map((name) => keyOf(name));
  return { keys, hasOpc: keys.some(({ word }) => OPC_TITLE.test(word)), hasStatistics: keys.some(({ isStatistic }) => isStatistic) };
}

/** Detects which system of codes a mark uses. Returns null if the codes show that the column is not a mark. */
function schemeOf({ keys, hasOpc, hasStatistics }: ReturnType<typeof hintsOf>, mark: Mark, counts: CodeCounts) {
  const { column, role, isBesideValue, isVague } = mark;
  const { word, text } = keys[column] as Key;
  const numbers = [...counts.keys()].flatMap((code) => numberIn(code) ?? []);
  const isOften = (test: (code: number) => boolean) =>
    isCommon(counts, (code) => numberIn(code) !== null && test(numberIn(code) as number));
  if (holdsFractions(counts)) return null;
  if (role !== 'quality' && role !== 'status') {
    // A column such as `Position Error` holds an amount, and not a code. Negative numbers or consecutive steps reveal that.
    const isAmount = role === 'error' && (isOften((code) => code < 0) || [1, 2].every((step) => isOften((code) => code === step)));
    return isVague || numbers.length > 4 || (isAmount && !/(code|flag)$/.test(word)) ? null : 'plain';
  }
  const isNem12 = keys.length === 4 && keys.map((key) => key.text).join() === 'channel,time,value,quality';
  if (isNem12 && !isCommon(counts, (code) => !NEM12_FLAG.test(code))) return 'nem12';
  const [mostFrequent = '', next = ''] = byFrequency(counts);
  const isMostlyGood = numberIn(mostFrequent) === 192 && (counts.get(mostFrequent) ?? 0) > (counts.get(next) ?? 0);
  const isSure = isBesideValue || isMostlyGood || word.endsWith('statuscode') || (role === 'quality' && !isVague);
  const fits = (test: (code: number) => boolean) =>
    isSure ? numbers.filter((code) => !test(code)).length <= PLAIN_CODES_MAX : !isOften((code) => !test(code));
  // A status of 200 or 201 among others is more likely that of a web server or a machine.
  const isGood = (code: number) => CLASSIC_GOOD.has(code) && (code < 200 || code > 203 || role === 'quality' || isBesideValue);
  const hasGood = numbers.some((code) => isGood(code) || (code === WINCC_GOOD && role === 'quality' && isSure));
  if (hasGood && fits((code) => CLASSIC_GOOD.has(code) || CLASSIC_BAD.has(code) || isUaFailure(code))) return 'classic';
  if (numbers.some(isUaFailure) && fits((code) => isUaFailure(code) || isUaGood(code)) && !isVague) return 'ua';
  if (OPC_TITLE.test(word)) return 'classic';
  if (word === 'quality' && hasOpc) return 'wonderware';
  if (markIn(text)?.word === 'qc' && mostFrequent === '3' && !isOften((code) => industrialEdgeCodes[code] === undefined)) return 'edge';
  const saysGood = role === 'quality' && !MEASURED_QUALITY.test(word) && [...counts.keys()].some((code) => /^good/i.test(code));
  if (isVague) return (saysGood || /^q[cf]?$/.test(word)) && !isOften(() => true) ? 'plain' : null;
  if (numbers.length > PLAIN_CODES_MAX) return null;
  // Where 0 is the usual status of a value, it means that nothing is wrong. A rare 0 may mean the opposite.
  if (role === 'status' && isBesideValue && isUaGood(numberIn(mostFrequent) ?? -1)) return 'ua';
  const isPercentage = isOften((code) => code > 32 && code < 100 && !CLASSIC_BAD.has(code));
  return !isBesideValue && (isPercentage || hasStatistics) ? null : 'plain';
}

/** Returns what a code, or the owner's answer about it, says about its readings. Null means that it says nothing about their quality. */
export function verdictOf(quality: QualityColumn, code: string): Verdict {
  const { scheme, answers, suspects, role, isBesideValue } = quality;
  if (scheme === 'data' || code === '' || suspects?.includes(code) === false) return null;
  const number = numberIn(code);
  const known = number === null ? verdictOfWord(quality, code) : verdictOfNumber(quality, number);
  const verdict = suspects === undefined || known === 'fault' || known === 'bad' ? known : 'unclear';
  // The owner's answers apply to a code in all columns.
  // Skip them for a column of machine states, because an answer about the code 1, for example, was meant for another column.
  if (verdict === null && !isBesideValue && role === 'status') return null;
  const answer = answers[code.toLowerCase()];
  return answer === 'good' || answer === 'bad' ? answer : verdict;
}

function verdictOfWord(quality: QualityColumn, code: string): Verdict {
  if (quality.scheme === 'nem12') return !NEM12_FLAG.test(code) ? 'unclear' : code.startsWith('N') ? 'bad' : 'good';
  if (isMissingMark(code) && !/^(missing|un)/i.test(code)) return null;
  const word = code.replace(/^(wahr|ja)$/i, 'true').replace(/^(falsch|nein)$/i, 'false');
  return verdictOfText(quality, word);
}

function verdictOfNumber(quality: QualityColumn, code: number): Verdict {
  const { scheme, role, isBesideValue } = quality;
  if (role === 'state' || (scheme === 'plain' && role === 'status' && !isBesideValue)) return null;
  if (role === 'error') return code === 0 ? 'good' : 'fault';
  if (role !== 'quality' && role !== 'status') return code === 0 || code === 1 ? verdictOfFlag(quality, code === 1) : 'unclear';
  if (isUaFailure(code)) return 'bad';
  if (scheme === 'ua') return isUaGood(code) ? 'good' : 'unclear';
  if (scheme === 'wonderware' || scheme === 'edge') return (scheme === 'edge' ? industrialEdgeCodes : wonderware)[code] ?? 'unclear';
  if (scheme === 'plain') return 'unclear';
  if (CLASSIC_GOOD.has(code) || code === WINCC_GOOD) return 'good';
  return CLASSIC_BAD.has(code) ? 'bad' : 'unclear';
}
