/**
 * Finds a column's unit when a file is imported. The unit may be part of the column's title, as in `Energy (Wh)`, or stand in a separate
 * header row, or in a legend that describes the column. This module only extracts the unit's text; spelling.ts interprets it.
 */
import { splitAtSlash } from './quantities.ts';
import { isUnit, readUnit, unambiguousSpelling } from './spelling.ts';

/** These texts mean "no unit". Campbell loggers write `TS` for the timestamp and `RN` for the record number. */
const noUnit = new Set(['', '-', '--', 'none', 'n/a', 'ts', 'rn', 'unitless', '1']);

/** Reads the unit from a cell below or above a column name. Removes any brackets around the unit. */
export function unitInCell(cell: string): string | null {
  const text = cell.trim();
  const inner = text.replace(/^[[(](.*)[\])]$/su, '$1');
  // The brackets of a UCUM code such as `[in_i]` are part of the code.
  const unit = inner !== text && !isUnit(inner) && isUnit(text) ? text : inner;
  return noUnit.has(unit.toLowerCase()) ? null : unit;
}

/** Splits a spelling such as `0.1 °C` into its fraction, the decimal places of that fraction, and the unit. */
export function withoutFraction(spelling: string): { readonly fraction: string; readonly places: number; readonly unit: string } {
  const [, zeros, unit = spelling] = /^0[.,](0{0,8})1 ?([^\d\s].*)$/su.exec(spelling) ?? [];
  return zeros === undefined ? { fraction: '', places: 0, unit } : { fraction: `0.${zeros}1 `, places: zeros.length + 1, unit };
}

/** Units at the end of a column name, as in `power_kw`. */
const endings =
  /[_ ]([kmg]?wh|[km]w|kva|kvar|[hkm]pa|mbar|barg|psig|degc|degf|ppm|ppb|rpm|lux|pct|percent|celsius|mm|cm|km|kg|khz|hz|mah|m3|db ?\([ac]\)|(?:m?bar|psi|kpa) ?\([ag]\))$/i;
/** A single letter or a common word is read as a unit only if the name also says what is measured, as in `temp_c`. */
const ambiguousEndings: readonly (readonly [measured: RegExp, ending: RegExp, unit: string])[] = [
  [/temp\w*$/i, /([_ ]c|\(c\))$/i, '°C'],
  [/temp\w*$/i, /([_ ]f|\(f\))$/i, '°F'],
  [/rain|precip|snow|depth|length|height|width|level/i, /[[(]in[\])]$/i, 'inch'],
  [/volt\w*$/i, /[_ ]v$/i, 'V'],
  [/current\w*$/i, /([_ ]a|\(a\))$/i, 'A'],
  [/power\w*$/i, /[_ ]w$/i, 'W'],
  [/press\w*$/i, /[_ ]bar$/i, 'bar'],
  [/press\w*$/i, /[_ ]psi$/i, 'psi'],
  [/acc|vib/i, /[[(]G[\])]$/, 'G'],
];

/** A factor beside the unit, as in `Energy x1000 (kWh)`. Nobody can tell whether it is already applied to the numbers. */
const factor =
  /(?:(?<![\p{L}\d])x|[×*/÷]|\bin) ?(?:10+[²³⁶]?(?:\^-?\d)?|0[.,]0*1|1e-?\d)(?![\d\p{L}]| ?(?:min|s|h|m|km)\b)|\b(?:thousands?|millions?|tausend|mio)\b/iu;

/** Finds the unit in a name such as `Energy (Wh)`, `Flow [m³/h]`, `Temp, °F (LGR S/N: 1)`, `P/kW` or `power_kw`. */
export function unitInName(name: string): string | null {
  const found = findUnit(name);
  // Append a factor such as `x1000` to the unit. The result is an unknown unit, which is never converted.
  return found && [found.unit, factorIn(found.rest) ?? []].flat().join(' ');
}

export function factorIn(name: string): string | undefined {
  return factor.exec(name)?.[0].trim();
}

/** Returns a title without the unit that {@link unitInName} finds in it. */
export function titleWithoutUnit(title: string): string {
  return findUnit(title)?.rest.replaceAll(/ {2,}/g, ' ').trim() || title;
}

/** Splits a column's name into its unit and the rest, using the first notation that matches. Returns null if the name has no unit. */
function findUnit(name: string): ReturnType<typeof splitAtSlash> {
  const cut = (match: RegExpExecArray, unit = match[1] as string) => ({
    unit: unit.trim(),
    rest: name.slice(0, match.index) + name.slice(match.index + match[0].length),
  });
  const ending = endings.exec(name);
  // In `Noise dB (A)` and `Line bar (g)`, the brackets belong to the unit before them.
  if (ending?.[0].endsWith(')')) return cut(ending);
  const brackets = [...name.matchAll(/[[(（]((?:[^[\]()（）]|\([^()]{1,12}\)|\[[^[\]]{1,12}\]){1,24})[\])）]/gu)];
  const bracketed = brackets.findLast((match, position) => isUnitInBrackets(name, match, brackets[position - 1]?.[1] ?? ''));
  if (bracketed !== undefined) return cut(bracketed);
  // The brackets may hold a description that ends in the unit, as in `Usage (Real energy in kilowatt-hours)`.
  const described = /\((?:[^()]{1,40} )?in ([^()]{1,20})\)$/u.exec(name);
  const [meaning, other] = described !== null && isUnit(described[1] as string) ? readUnit(described[1] as string).meanings : [];
  if (described !== null && meaning !== undefined) return cut(described, other === undefined ? unambiguousSpelling(meaning) : described[1]);
  const afterComma = /(?<=^[^,]+), ?([^\s,]{1,12})(?= \(|$)/u.exec(name);
  if (afterComma !== null && isUnit(afterComma[1] as string)) return cut(afterComma);
  // The unit may be the last word, as in `Pressure in bar`, `T / K`, `Temp °C` or `Wind m/s`.
  const last = /(?: in | \/ | (?=[°%]|\S+\/(?:s|h|min|m[23²³]|[lL])$))(\S{1,12})$/u.exec(name);
  if (last !== null && isUnit(last[1] as string)) return cut(last);
  if (ending !== null) return cut(ending);
  for (const [measured, pattern, unit] of ambiguousEndings) {
    const match = pattern.exec(name);
    if (match !== null && measured.test(name.slice(0, match.index))) return cut(match, unit);
  }
  return splitAtSlash(name);
}

/**
 * Returns whether a pair of brackets in a column's name holds a unit, rather than a label or a remark.
 * @param before the text of the previous pair of brackets in the name
 */
function isUnitInBrackets(name: string, { 0: whole, 1: inner = '', index }: RegExpExecArray, before: string): boolean {
  const { unit } = withoutFraction(inner.trim());
  if (!isUnit(unit)) return false;
  // The brackets in `Sensor(s)` and `Temperature (min)` do not hold units.
  if (unit === 'min') return /time|dur|interval|period|zeit|dauer/i.test(name);
  if (unit.length > 1) return true;
  // A single letter can name a phase, a pump or a direction: `Energy Wh (A)`, `Flow (l/s) (C)`, `Latitude (N)`.
  if (/^[A-Z]$/.test(unit) && before.length > 1 && isUnit(before)) return false;
  if (/^[NSW]$/.test(unit) && /\b(lat|lon)|itude/i.test(name)) return false;
  const matchingQuantity = unit === 'A' ? /current|amp|strom/i : /temp|dew|capac|kapaz/i;
  const namesOtherQuantity = /energy|power|volt|phase \(|temp|current|press|flow|level|speed|noise/i.test(name);
  if (/^[ACF]$/.test(unit) && !matchingQuantity.test(name) && namesOtherQuantity) return false;
  const standsApart = whole.startsWith('[') || /\s/.test(name[index - 1] ?? '');
  return standsApart || /^[%°VWm]$/.test(unit) || (unit === 'g' && /acc|vib|mass|weigh/i.test(name));
}

const longUnits = { '°C': /^degrees celsius$/i, '%': /^percents?$/i, h: /^hours?$/i, min: /^minutes$/i, s: /^seconds$/i };

/** Returns the unit at the end of a description such as `Temperature (in 0.1 degrees Celsius)`. */
export function unitInLegend(text: string): string | null {
  const unit = [...text.matchAll(/\(in ([^)]{1,30})\)/g)].at(-1)?.[1];
  if (unit === undefined) return null;
  const [, factor = '', name = ''] = /^(0\.0*1 )?(.*)$/.exec(unit) ?? [];
  return factor + (Object.entries(longUnits).find(([, pattern]) => pattern.test(name))?.[0] ?? name);
}
