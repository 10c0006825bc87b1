/**
 * Reads the whole unit in a column's name, where titles.ts finds none or only a part: `importKWh` is in kWh, and `density_kg_m3` is not in m³.
 * Only the import uses these rules. Those of titles.ts also decide the names of stored series, and how published requests are read.
 */
import { fitsQuantity, mayBeLabel, suitsName } from './quantities.ts';
import { isUnit, readUnit } from './spelling.ts';
import { factorIn, unitInName } from './titles.ts';
import { endingsAfterQuantity, inchesOfWater, plainEndings, ratioEndings } from './vocabulary.ts';

/** A unit, or a `text` of which only `part` is a known unit. */
export type WholeUnit = { readonly unit: string } | { readonly text: string; readonly part: string };

const NAME_LENGTH_MAX = 300;
const ENDING_LENGTH_MAX = 16;
/** A word begins after a separator, or with a capital after a small letter or digit. */
const wordStart = /(?<=[_ .-])[^_ .-]|(?<=[\p{Ll}\d])\p{Lu}|(?<=[\p{L}\d])k(?=[WV])/gu;
/** In `peakWh` and `tankW`, the `k` may belong to either word. */
const wordWithK = /(?:pea|brea|[bt]an|wee|[aeiou]c|wor|par|bul|[ls]in|trun|tas|d[ie]s|[^o]wer)k$/i;
/** Words before a unit that make it another unit. */
const modifier = /^(?:per|pro|par|je|sq|square|cu|cubic|kilo|mega|milli|micro|ct|cents?|eur|usd|gbp|chf)$/i;

/** The statistics that keep a quantity's unit. A deviation does not, because that of a temperature is a difference. */
const statistic =
  /^(.+?)[_ .(-]+(avg|ave|average|mean|median|m(?:in|ax)(?:imum)?|peak|rms|tot|total|sum|smp|sample|inst|last|mittel(?:wert)?|summe)\)?(?:\(\d+\))?$/i;

/** Returns null if the name says no more than `unitInName` finds. */
export function wholeUnitIn(name: string): WholeUnit | null {
  if (name.length > NAME_LENGTH_MAX || factorIn(name) !== undefined) return null;
  const found = unitInName(name);
  if (found !== null && !name.endsWith(found)) return continuedAfterBrackets(name, found);
  // A name that is only a unit, such as `kWh`, is a title. Its last letters are no unit of their own.
  if (found === null && !/[_ .-]/.test(name) && isUnit(name)) return null;
  const unit = found ?? endingOf(name);
  const doubt = found === null && unit !== null ? doubtAboutPrefix(name, unit) : null;
  if (doubt !== null) return doubt;
  const longer = compoundEnding(name, unit);
  if (longer !== null || found !== null) return longer;
  return unit === null ? (beforeStatistic(name) ?? partInBrackets(name)) : { unit };
}

/** Reads `Temp_C_Avg` or `Rain_mm_Tot`. */
function beforeStatistic(name: string): WholeUnit | null {
  const [, rest, word = ''] = statistic.exec(name) ?? [];
  if (rest === undefined) return null;
  const inRest = unitInName(rest);
  const whole = wholeUnitIn(rest) ?? (inRest === null ? null : { unit: inRest });
  // In `Feed_mm_min`, the last word may be a minute.
  return whole !== null && 'unit' in whole && /^min$/i.test(word) && !suitsName(rest, whole.unit) ? null : whole;
}

/** Reads `Flow (m3)/h`, `Flow (l) per min` and `Pressure (mm) Hg`. */
function continuedAfterBrackets(name: string, part: string): WholeUnit | null {
  const after = name.slice(name.lastIndexOf(part) + part.length);
  const [, divisor, suffix] = /^[\])] ?(?:(?:\/|per |pro )[[(]?([\p{L}²³]+\d?)[\])]?|(hg|h2o|w[csg]|gauge))$/iu.exec(after) ?? [];
  if (divisor === undefined && suffix === undefined) return null;
  const text = divisor === undefined ? `${part} ${suffix}` : `${part}/${divisor}`;
  // `Energy (kWh) per day` may be a rate, or the energy of each row's day.
  return isUnit(text) && !/^(?:day|year)$/i.test(divisor ?? '') ? { unit: text } : { text, part };
}

/** Reads a unit of several words, as in `flow_m3_h` or `cost per kWh`. `part` is the unit that the last word alone would give. */
function compoundEnding(name: string, part: string | null): WholeUnit | null {
  const words = name.replaceAll(/(?<=\p{Ll})Per(?=\p{Lu})/gu, ' per ').split(/[_ ]+/);
  const last = words.pop() ?? '';
  const before = words.pop() ?? '';
  const isPer = /^(?:per|pro)$/i.test(before);
  const dividend = isPer ? (words.at(-1) ?? '') : before;
  const ratio = `${dividend}/${last}`;
  const usual = ratioEndings.get(ratio.toLowerCase());
  if (usual !== undefined) return { unit: usual };
  if (isPer && isPlainUnit(dividend) && isUnit(ratio)) return { unit: ratio };
  if (part?.toLowerCase() !== last.toLowerCase()) return null;
  // In `kWh_pct` or `RH %`, the first word says what is measured.
  const isProduct = words.length > 0 && isPlainUnit(before) && before !== before.toUpperCase() && !/^(?:[%°]|p[ce]|deg)/i.test(last);
  // In `Current_mA_A`, the last letter more likely names a phase.
  if (isProduct && /^[A-Z]$/.test(last)) return { text: `${before} ${last}`, part: before };
  return modifier.test(before) || isProduct ? { text: `${before} ${last}`, part } : null;
}

/** Whether a word is a unit, and not just as often a label or an abbreviation. */
function isPlainUnit(word: string): boolean {
  const isAbbreviation = /^(?:min|sec|met[er]{2}|h(?:ou)?r|day|ph|hp|cal|bar|var|rad|amp|volt|ft|bit|db)s?$/i.test(word);
  return word.length > 1 && isUnit(word) && !isAbbreviation;
}

/** Finds a unit that is the last word of a name, as in `Reactive_kVarh`, `importKWh` or `noise_db`. */
function endingOf(name: string): string | null {
  for (const { index } of name.matchAll(wordStart)) {
    const ending = name.slice(index);
    if (ending.length > ENDING_LENGTH_MAX) continue;
    const rest = name.slice(0, index);
    const lower = ending.toLowerCase();
    // The case of a leading `m` tells milli from mega, so it stays as written.
    if (/^m(?:wh?|varh?|vah?|j|pa)$/.test(lower) && isUnit(ending)) return ending;
    if (inchesOfWater.test(ending) && (!/^in.water$|^in.h2o$/.test(lower) || /press|draft|dp/i.test(rest))) return 'inH2O';
    const unit =
      plainEndings.get(lower) ?? endingsAfterQuantity.find(([about, units]) => units.has(lower) && about.test(rest))?.[1].get(lower);
    if (unit !== undefined) return unit;
    if (/^(?:m[AV]|ms|[uµ][Am]|kN|kA)$/.test(ending) && fitsQuantity(rest, ending) && readUnit(ending, rest).meanings.length === 1)
      return ending;
  }
  return null;
}

/** Finds a letter between a word and its unit that may or may not be a prefix, as in `systemWh`, `energy_uWh` or `peakWh`. */
function doubtAboutPrefix(name: string, unit: string): WholeUnit | null {
  const start = name.length - unit.length;
  if (wordWithK.test(name.slice(0, start + 1))) return { text: unit, part: unit.slice(1) };
  const [prefix] = /(?:kilo|mega|giga|milli|micro|da|[khmuµμ]|(?<!\p{L})\p{L})$/iu.exec(name.slice(0, start)) ?? [];
  if (prefix === undefined) return null;
  const isBareSymbol = /^[A-Z]\w{1,2}$/.test(unit);
  return prefix.length > 2 || isBareSymbol || isUnit(prefix + unit) ? { text: prefix + unit, part: unit } : null;
}

/** Finds brackets such as `(kW el)` or `(1000 m3)`, which hold a unit and something unknown. */
function partInBrackets(name: string): WholeUnit | null {
  const [, text = ''] = /[[(]([^[\]()]{3,24})[\])]$/u.exec(name) ?? [];
  const words = text.replace(/^10{3,} /, '').split(/[ ,_]+/);
  const [first = ''] = words;
  const part = [first, first.split('/')[0] ?? ''].find((word) => word !== text && (isPlainUnit(word) || word === 'bar'));
  return part === undefined || /^[A-Z]{2}$/.test(part) ? null : { text, part };
}

/** Texts that are no units if another name has their counterpart, as in `Temp (min)` beside `Temp (max)`. */
const counterparts = new Map(Object.entries({ min: /max/i, v: /(?<![a-z])U(?![a-z])/, w: /(?<![a-z])U(?![a-z])/ }));

/**
 * Returns any part of a name that may be a unit, the last and longest first. It is only good enough for a question.
 * @param others the names of the other columns
 */
export function possibleUnitIn(name: string, others: string): string | undefined {
  const words = name
    .slice(0, NAME_LENGTH_MAX)
    .normalize('NFKC')
    .replace(/(?<![a-z])mps(?![a-z])/i, 'm/s')
    .replace(/\/std\b/i, '/h')
    .split(/[\s_,;:=|[\](){}<>]+|\.(?!\d)|-(?!\d$)|(?<=\p{Ll}{3})(?=\p{Lu}|[°%])|(?<=\p{L}\d?)(?=pp[mb]\b)/u)
    .filter(Boolean);
  for (let end = words.length; end > 0; end--)
    for (const part of [3, 2, 1].map((count) => words.slice(Math.max(0, end - count), end))) {
      const unit = [part.join(' '), part.some(isPlainUnit) ? part.join('/') : ''].find(isUnit);
      if (unit === undefined || /^(?:db|var|BIT|bit|in water)$/.test(unit) || counterparts.get(unit.toLowerCase())?.test(others)) continue;
      const isClear = /[°%]/.test(unit) || (isPlainUnit(unit) && !mayBeLabel(unit) && !/^[TGM][a-z]$/.test(unit));
      const mayEndName = !/^(?:[A-Z][A-Za-z]|[^mshVW]|[Mm]et[er]{2}|[Dd]ays?|[Hh]our|p[hH])$/.test(unit) && !/\S\(s\)$/.test(name);
      if (isClear || (end === words.length && (mayEndName || (end > 1 && fitsQuantity(name, unit))))) return unit;
    }
  // Square brackets usually hold a unit, even an unknown one.
  return /.\[([^\d[\]][^[\]]{1,11})\]$/u.exec(name)?.[1];
}
