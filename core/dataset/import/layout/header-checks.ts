/**
 * Checks that the header of an imported file fits its data, and that no skipped row changes the meaning of the numbers.
 * Each finding becomes a question. The suggested answer never changes a unit or a number.
 */
import { say, verbatim } from '../../../base/sentence.ts';
import { type Decimal, parseDecimal } from '../../decimal.ts';
import { type CellClass, classOf, timeName } from '../columns/cell-class.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Layout, type Question, type Row } from '../plan.ts';
import type { Topic } from '../topics.ts';
import { propertyLabel, unitsLabel } from './property-rows.ts';

const CELLS_SHOWN = 6;
/** The minimum number of data rows needed to estimate the usual range of a column. */
const ROWS_MIN = 4;
const factorLabel =
  /divis|divid|teiler|del(?:er|are)|dzielnik|jakaja|multipl|moltipl|mnożnik|fa[ck]tor|facteur|fattore|scal(?:e|ing|a)|skal|[ée]chelle|\bgain|verstärkung|slope|coeff|koeff|\bratio\b|wandler|делитель|множитель|коэфф|倍率|[系係]数|배율/i;
const offsetLabel = /^\W*(?:(?:zero|cal\w*)\W*)?(?:offset|bias|intercept|nullpunkt|versatz|décalage)/i;
const placesLabel = /^\W*(?:d[eé][cz]imal|nachkomma|kommastellen|exponent)/i;

export const numberIn = (cell = '') => (cell.trim() === '' ? Number.NaN : Number(cell.replace(',', '.')));

export function factorIn(cell = ''): Decimal | null {
  const text = cell
    .trim()
    .replace(/^[x×*/÷] ?/, '')
    .replace(/^1\/1(0*)0$/, (_, zeros) => `0.${zeros}1`)
    .replace(/^10\^/, '1e');
  const factor = parseDecimal(text, '.') ?? parseDecimal(text, ',');
  return factor === null || factor.digits === 0n || Math.abs(factor.exponent) > 30 ? null : factor;
}

function sizeOf(cell: string | undefined): number {
  const factor = factorIn(cell);
  return factor === null ? 1 : Number(`${factor.digits}e${factor.exponent}`);
}

export function labelOf(cells: readonly string[]): string {
  return cells.find((cell) => classOf(cell.trim()) === 'text' && factorIn(cell) === null)?.trim() ?? '';
}

export function numberColumns(classes: readonly CellClass[]): number[] {
  return [...classes.keys()].filter((column) => classes[column] === 'number');
}

/** Finds the row with a factor for each column. Under an unknown label, the factors must be several powers of ten. */
export function findFactorRow(skipped: readonly Row[], classes: readonly CellClass[]): Row | undefined {
  const columns = numberColumns(classes);
  const rows = skipped.filter(({ cells }) => {
    const label = labelOf(cells);
    const filled = columns.map((column) => cells[column] ?? '').filter((cell) => cell !== label && classOf(cell) !== 'empty');
    const factors = filled.filter((cell) => factorIn(cell) !== null);
    if (factors.length === 0 || cells.length <= (columns.at(-1) ?? 0) || cells.findLastIndex(Boolean) >= classes.length) return false;
    if (factorLabel.test(label)) return !/full.?scale|power.?factor|min|max/i.test(label) && factors.length * 2 >= filled.length;
    const arePowers = factors.length === filled.length && factors.every((cell) => Number.isInteger(Math.log10(sizeOf(cell))));
    return arePowers && factors.length >= Math.max(2, columns.length - 1) && (!propertyLabel.test(label) || /resolution/i.test(label));
  });
  return rows.find(changesNumbers) ?? rows[0];
}

function changesNumbers({ cells }: Row): boolean {
  return cells.some((cell) => sizeOf(cell) !== 1);
}

export function factorQuestions(row: Row | undefined, { factors }: ImportOptions): Question[] {
  if (row === undefined || factors !== undefined || !changesNumbers(row)) return [];
  const shown = row.cells.filter(Boolean).slice(0, CELLS_SHOWN).join(' ');
  const about = say`Line ${row.line} ("${shown}") seems to give a factor for each column. How do the factors apply to the numbers?`;
  const choices = [say`divide by the factors`, say`multiply by the factors`, say`leave the numbers as they are`];
  const answers = [{ factors: 'divide' }, { factors: 'multiply' }, { factors: 'ignore' }] as const;
  return [ask(['factors', labelOf(row.cells)], about, choices, answers, -1)];
}

/** Asks about rows such as `Offset,-40,0`, and such as `Decimals,1,2` above whole numbers. The import cannot apply them. */
export function offsetQuestions(properties: readonly Row[], { sample }: Layout, { factors }: ImportOptions): Question[] {
  const cellsIn = (column: number) => sample.map((cells) => cells[column] ?? '').filter((cell) => classOf(cell) === 'number');
  const changes = (label: string, below: string[]) =>
    below.length > 0 && (offsetLabel.test(label) || (placesLabel.test(label) && !below.some((cell) => /[.,]/.test(cell))));
  return properties.flatMap(({ cells, line }) => {
    if (factors === 'ignore' || !cells.some((cell, column) => factorIn(cell) && changes(labelOf(cells), cellsIn(column)))) return [];
    const shown = cells.filter(Boolean).slice(0, CELLS_SHOWN).join(' ');
    const about = say`Line ${line} ("${shown}") seems to give offsets or decimal places, which Vouchsafe cannot apply. If the numbers still need them, correct the file. Are the numbers right as they are?`;
    return ask(['offsets', shown], about, [say`leave the numbers as they are`], [factors === undefined ? { factors: 'ignore' } : {}]);
  });
}

/** Moves the unit of a title such as `Unit: kW` above the only column of numbers. Returns any other row unchanged. */
export function alignUnit(row: Row, classes: readonly CellClass[]): Row {
  const [only, second] = numberColumns(classes);
  const [label = '', unit, more] = row.cells.flatMap((cell) => cell.split(/ ?[:=] ?/)).filter(Boolean);
  if (only === undefined || second !== undefined || row.cells[only] || !unitsLabel.test(label) || !unit || more) return row;
  return { ...row, cells: classes.map((_, column) => (column === only ? `[${unit}]` : '')) };
}

/** Asks if the columns have no names, although lines above them have a text for most columns. */
export function unusedHeaderQuestions({ unusedRows, width }: Layout): Question[] {
  const isNames = ({ cells }: Row) => cells.filter((cell) => classOf(cell) === 'text').length > Math.max(1, width / 2);
  const rows = unusedRows.filter(isNames).slice(-CELLS_SHOWN);
  if (rows.length === 0) return [];
  const choices = rows.map(({ line, cells }) => say`line ${line} ("${cells.slice(0, CELLS_SHOWN).join(' ')}")`);
  const answers = rows.map(({ line }) => ({ headerLine: line }));
  const about = say`The columns have no names. Does a line above them give the names?`;
  return [assume(['unused-header'], about, [say`number the columns`, ...choices], [{ headerLine: 0 }, ...answers])];
}

/**
 * Asks if it is not plain which cells the names belong to, and offers each way to line them up.
 * `written` is the header as the file has it, and `assumed` has a name for each column.
 */
export function widthQuestions({ sample, hasNames }: Layout, written: readonly string[], assumed: readonly string[]): Question[] {
  const [first = []] = sample;
  const names = assumed.findLastIndex(Boolean) + 1;
  const cells = Math.max(...sample.map(({ length }) => length));
  const filled = Math.max(...sample.map((row) => row.findLastIndex(Boolean) + 1));
  const guess = Number(assumed[0] === '' && assumed.length === written.length + 1);
  const own = names - guess;
  const mayBeTime = (cell: string) => classOf(cell) === 'time' || /^\d{9}|^\d{5}[.,]\d{3}/.test(cell);
  const namesTimes = (shift: number) => written.some((name, column) => timeName.test(name) && mayBeTime(first[column + shift] ?? ''));
  const differs = names > cells || sample.every((row) => row.findLastIndex(Boolean) >= assumed.length);
  // A delimiter at the end of each line can hide that the header has one name more or less.
  const fitsShifted = own === filled + 1 ? written[0] !== '' : own !== filled && namesTimes(filled - own);
  const hasLabel = own === filled && /^[#$%*!]|:$/.test(written[0] ?? '') && mayBeTime(first[0] ?? '') && namesTimes(-1);
  if (!hasNames || !(differs || (!namesTimes(guess) && (guess > 0 || fitsShifted || hasLabel)))) return [];
  const isPossible = (shift: number) => shift !== guess && Math.abs(shift) < 10 && (namesTimes(shift) || !namesTimes(guess));
  const shifts = [...new Set([0, filled - own, ...[-1, 1].filter(namesTimes)])].filter(isPossible);
  const describe = (header: readonly string[], shift: number) => {
    const pairs = header.flatMap((name, column) => (name && column + shift >= 0 ? `${name} = ${first[column + shift] || '–'}` : []));
    return verbatim(pairs.slice(0, CELLS_SHOWN).join(', '));
  };
  const topic: Topic = differs ? ['header-width', names > cells ? 'wider' : 'narrower', String(names), String(cells)] : ['shifted-names'];
  const about = say`The header has ${own - Number(hasLabel)} names, but the rows have ${filled} values. Which name belongs to which value?`;
  const choices = [describe(assumed, 0), ...shifts.map((shift) => describe(written, shift)), say`number the columns`];
  const isShift = assumed.slice(guess).join() === written.join();
  const answers = [isShift ? { shiftNames: guess } : {}, ...shifts.map((shiftNames) => ({ shiftNames })), { headerLine: 0 }];
  return [ask(topic, about, choices, answers)];
}

/** Whether the first row is probably a header of numbers, such as depths or channel ids, because they do not fit the columns below. */
export function isNumericHeader([first = [], ...rest]: readonly (readonly string[])[]): boolean {
  // If all numbers in the first row are equal, the row is treated as data. Some loggers write such a row of placeholders at startup.
  if (rest.length < ROWS_MIN || new Set(first.filter((cell) => classOf(cell) === 'number')).size < 2) return false;
  if (first.some((cell) => classOf(cell) === 'time')) return false;
  const [corner, below] = [first, rest[0] ?? []].map((cells) => classOf(cells[0] ?? ''));
  const hasOtherCorner = corner !== below && rest.every((cells) => classOf(cells[0] ?? '') === below);
  if (hasOtherCorner && (corner === 'text' || below === 'time')) return true;
  const values = first.map(numberIn);
  const rises = values.filter(Number.isFinite).every((value, index, all) => index === 0 || value > (all[index - 1] as number));
  const misfits = values.map((value, column) => {
    const others = rest.map((cells) => numberIn(cells[column])).filter(Number.isFinite);
    if (others.length < ROWS_MIN) return false;
    const least = Math.min(...others);
    const greatest = Math.max(...others);
    const isFar = Math.max(least - value, value - greatest) > greatest - least;
    return isFar || (rises && /^\d+$/.test(first[column] ?? '') && rest.every((cells) => /[.,]/.test(cells[column] ?? '')));
  });
  return (hasOtherCorner || misfits[0] === true) && misfits.filter(Boolean).length >= Math.max(2, first.length / 3);
}
