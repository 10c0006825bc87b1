/**
 * Parses a unit as people spell it, such as `°C` or `kwh`, into the code that a dataset stores (docs/spec/import.md, "Units").
 * Codes follow the standard UCUM. Proofs convert known codes to SI in order to compare readings with a buyer's conditions.
 * Invariant: a spelling gets a convertible code only if it has exactly one plausible meaning.
 */
import { unitInSi } from '../table/units.ts';
import { differenceIn } from './differences.ts';
import { unitForPeople } from './for-people.ts';
import { type Ambiguity, doubtfulFactors, doubtfulUnits, inchesOfWater, nameOfCode, names, symbols } from './vocabulary.ts';

export interface UnitReading {
  /**
   * The unit that the dataset stores. If the spelling has exactly one meaning, this is the code of that meaning.
   * Otherwise it is the spelling itself, in a form that proofs do not convert.
   */
  readonly recorded: string;
  /** The codes that the spelling can stand for. The list is empty if the spelling is unknown. */
  readonly meanings: readonly string[];
}

const SPELLING_LENGTH_MAX = 100;
const FACTORS_MAX = 5;
const superscripts: Readonly<Record<string, string>> = { '⁻': '-', '−': '-', '¹': '1', '²': '2', '³': '3', '^': '', '**': '' };
/** The owner adds these words to say that a column holds temperatures, although its title suggests differences. */
const NO_DIFFERENCE = ' (no difference)';
/** Maps each temperature unit to the unit of its differences. For example, a difference in °C is stored as kelvin. */
const differenceOf: ReadonlyMap<string, string> = new Map(Object.entries({ Cel: 'K', '[degF]': '[degR]' }));
const codesInBrackets = new Set([...names.values(), '[degF]', '[cft_i]'].filter((code) => /[[{]/.test(code)));
/** The results of {@link isUnit}, which the importer calls for every cell that has a unit. */
const unitsSeen = new Map<string, boolean>();
const SEEN_MAX = 1000;
const USUAL_WORD = /^([TGM]|[Ii]n|IN|MT|N[Aa]|na|[Yy]ears?|YEAR|[Dd]ay|DAY|yr|\{.*\})?$/su;
const byLowerCase = Map.groupBy(symbols.keys(), (symbol) => symbol.toLowerCase());

/**
 * Parses a spelling such as `°C`, `m³/h` or `kwh`.
 * The column's `title` resolves some ambiguous spellings, such as `g` under `Acceleration`.
 */
export function readUnit(spelling: string, title = ''): UnitReading {
  const text = spelling.trim();
  const meanings = text.length > SPELLING_LENGTH_MAX ? [] : [...new Set(meaningsOf(text, title))];
  return { recorded: meanings.length === 1 ? (meanings[0] as string) : unconverted(text), meanings };
}

/**
 * Returns `text` in a form that is never converted to SI, and so matches only the same text.
 * A convertible code is wrapped in braces, because units with braces are not converted.
 */
export function unconverted(text: string): string {
  return isConverted(text) ? `{${text}}` : text;
}

/**
 * Returns whether proofs convert a recorded unit to SI.
 * The test appends `.s/s`, because `unitInSi` simplifies a known product and returns an unknown one unchanged.
 */
export function isConverted(code: string): boolean {
  const product = `${code}.s/s`;
  return differenceOf.has(code) || unitInSi(product).si !== product;
}

/** Returns whether two recorded units give every number the same meaning, like `L` and `dm3`. */
export function isSameUnit(left: string, right: string): boolean {
  return [left, right].map((code) => Object.values(unitInSi(code)).join()).every((each, _, [first]) => each === first);
}

/** Returns a spelling for people that {@link readUnit} reads as `code`, such as `gram` for `g`. */
export function unambiguousSpelling(code: string, title = ''): string {
  const displayed = unitForPeople(code);
  const named = code.replaceAll(/[^./]+/g, (part) => (readUnit(part, title).recorded === part ? part : (nameOfCode(part) ?? part)));
  const spellings = [displayed, nameOfCode(code) ?? displayed, named, named.replace(/\/m$/, '/metre'), displayed + NO_DIFFERENCE];
  return spellings.find((spelling) => isSameUnit(readUnit(spelling, title).recorded, code)) ?? code;
}

/** Returns whether a text in a file looks like a unit. Some spellings are more often the name of a column or an ordinary word. */
export function isUnit(text: string): boolean {
  if (unitsSeen.size >= SEEN_MAX) unitsSeen.clear();
  const isKnown = () => !USUAL_WORD.test(text.trim()) && readUnit(text).meanings.length > 0;
  // Copy the key, because `text` may be a slice that would keep a whole chunk of the file in memory.
  return unitsSeen.get(text) ?? unitsSeen.getOrInsert([...text].join(''), isKnown());
}

/** Returns every code that a spelling can stand for in a column with this title. */
function meaningsOf(spelling: string, title: string): readonly string[] {
  if (spelling === '' || /^\{.*\}$/su.test(spelling) || spelling === 's{since1970}') return [spelling];
  if (spelling.endsWith(NO_DIFFERENCE)) return meaningsOf(spelling.slice(0, -NO_DIFFERENCE.length), '');
  const text = normalized(spelling);
  if (text === 'ΔCel') return ['K'];
  if (text === 'Δ[degF]') return ['[degR]'];
  const doubt = doubtfulUnits.get(text) ?? doubtfulUnits.get(text.toLowerCase());
  const name = codesInBrackets.has(text) ? text : names.get(text.toLowerCase());
  const meanings = doubt !== undefined ? resolveByTitle(doubt, title) : name !== undefined ? [name] : productMeanings(text, title);
  const difference = differenceIn(title);
  return meanings.flatMap((code) => {
    const asDifference = differenceOf.get(code);
    if (asDifference === undefined || difference === 'no') return [code];
    return difference === 'yes' ? [asDifference] : [code, asDifference];
  });
}

/** Replaces the variants of each sign with one standard form, for example `µ` with `u`, and `°C` or `deg C` with `Cel`. */
function normalized(spelling: string): string {
  return spelling
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[µμ]/g, 'u')
    .replaceAll(/ohms?|[ΩΩ]/giu, (ohm, at: number, whole: string) => (/^(mohm|MOHM)/.test(whole.slice(at - 1)) ? ohm.slice(0, 3) : 'Ohm'))
    .replaceAll(/[⁻−¹²³^]|\*\*/g, (sign) => superscripts[sign] as string)
    .replaceAll(/[\u3380-\u33df\uff01-\uff5e]/g, (sign) => sign.normalize('NFKC').replace('μ', 'u').replace('∕', '/'))
    .replaceAll(/[⋅∙•]/g, '·')
    .replaceAll(/ ?([/·]) ?/g, '$1')
    .replace(inchesOfWater, 'inH2O')
    .replace(/^(∆|delta ?)/i, 'Δ')
    .replace(/^(?:o([CF])|([CF])°)$/, '°$1$2')
    .replace(/(?:(?:[°º˚]|^\*|(?<![a-z[])(?:deg(?:rees?)?|grad)[._]?) ?(?:c|celsius|centigrade)|℃|celsius|centigrade)(?![a-z])/i, 'Cel')
    .replace(/(?:(?:[°º˚]|^\*|(?<![a-z[])(?:deg(?:rees?)?|grad)[._]?) ?(?:f|fahrenheit)|℉|fahrenheit)(?![a-z])/i, '[degF]')
    .replace(/(?:[°º˚]|(?<![a-z[])deg(?:rees?)?[._]?) ?(?:k|kelvin)(?![a-z])/i, 'K');
}

function resolveByTitle({ usual, hints }: Ambiguity, title: string): readonly string[] {
  const [, ...meanings] = hints.find(([pattern]) => pattern.test(title)) ?? [null, ...usual];
  return meanings;
}

/** One factor of a product, such as the `m2` of `W/m2`. `sign` stands before it, and is empty for the first factor. */
type Factor = { readonly text: string; readonly sign: string; readonly divides: boolean };

/** Products that people write with a space or a hyphen. Other words with a space between them are not a product. */
const spacedProducts = /(?<![a-z])([mkM]?N(?=[ -]m)|[mkMG]?W(?=[ -]h)|m?A(?=[ -]h)|m?Pa(?=[ -]s)|[kM]?Ohm(?=[ -]c?m))[ -]/g;

/** Returns the possible codes of a unit that consists of factors, such as `W/m2`. Returns an empty list if any factor is unknown. */
function productMeanings(text: string, title: string): readonly string[] {
  const plain = text
    .replace(spacedProducts, '$1·')
    .replace(/ per /i, '/')
    .replace(/(?<=\b(?:us|imp|short|long|million)) /i, '_')
    .replace(/^1\//, '/')
    .replace(/\/\(([^()/]+)\)$/, (_, group: string) => `/${group.replaceAll(/[.·* ]/g, '/')}`);
  const parts = plain.split(/([./·* ])/);
  const factors: Factor[] = [];
  for (let at = plain.startsWith('/') ? 2 : 0; at < parts.length; at += 2) {
    const sign = parts[at - 1] ?? '';
    const part = parts[at] ?? '';
    const divides = sign === '/' || factors.at(-1)?.divides === true;
    if (sign === ' ' && !/-\d$/.test(part) && !(divides && part === 'K')) return [];
    factors.push({ text: part, sign, divides });
  }
  // Letters with points between them, such as `m.s.l`, are an abbreviation.
  if (factors.length > FACTORS_MAX || /^(\p{L}\.){2}/u.test(plain)) return [];
  // If one symbol has the wrong letter case, the writer does not care about case. The case of the other symbols then proves nothing.
  const ignoresCase = !/[a-z]/.test(plain) && factors.some(({ text: part }) => hasWrongCase(part));
  const read = factors.map((factor) => ({ ...factor, meanings: factorMeanings(factor, title, ignoresCase) }));
  // People read `J/kg.K` as J/(kg.K), but UCUM reads it from left to right, as (J/kg).K. Such a spelling therefore gets both meanings.
  if (!factors.some(({ sign, divides }) => divides && sign === '.')) return combineFactors(read);
  const literal = read.map((factor) => ({ ...factor, divides: factor.sign === '/' }));
  return [read, literal.toSorted((left, right) => Number(left.divides) - Number(right.divides))].flatMap(combineFactors);
}

/** Joins the factors into one code for each combination of their possible meanings. */
function combineFactors(factors: readonly (Factor & Pick<UnitReading, 'meanings'>)[]): readonly string[] {
  let codes = [''];
  for (const [index, { divides, meanings }] of factors.entries()) {
    const sign = divides ? '/' : index === 0 ? '' : '.';
    // UCUM reads from left to right, so `g/kWh` must become `g/kW/h`.
    const written = (code: string) => (divides ? code.replaceAll(/[./]/g, (each) => (each === '.' ? '/' : '.')) : code);
    codes = codes.flatMap((before) => meanings.map((code) => before + sign + written(code)));
  }
  return codes;
}

function withoutExponent(text: string): readonly [name: string, exponent: string] {
  const [, name = '', exponent = ''] = /^(.*?)(-?[1-9])?$/su.exec(text) ?? [];
  return [name, exponent];
}

function hasWrongCase(text: string): boolean {
  const [name] = withoutExponent(text);
  return name === 'H' || name === 'S' || (!symbols.has(name) && byLowerCase.has(name.toLowerCase()));
}

function factorMeanings({ text, divides }: Factor, title: string, ignoresCase: boolean): readonly string[] {
  // `Nm3` means normal cubic metres, and `Mm3` often means a million cubic metres. Neither is a symbol with an exponent.
  if (/^[NS]m3$/i.test(text)) return text === 'nm3' || text === 'sm3' ? [] : [`${text[0]}m3`];
  const [name, exponent] = doubtfulFactors.has(text) || text === 'million_m3' ? [text, ''] : withoutExponent(text);
  if (divides && text === 'm' && /flow|speed|veloc|rate/i.test(title)) return ['min', 'm'];
  // In `W/mK` and `J/mK`, the letters stand for metre and kelvin.
  if (divides && text.toLowerCase() === 'mk') return ['m.K'];
  const meanings = nameMeanings(name, title, divides || exponent.startsWith('-'), ignoresCase);
  if (exponent === '') return meanings;
  // Only lengths and times have positive exponents. `H2` and `A1` are names.
  const allowsExponent = (code: string) => exponent.startsWith('-') || (exponent !== '1' && ['m', 's'].includes(unitInSi(code).si));
  return meanings.filter((code) => !/[./\d]/.test(code) && allowsExponent(code)).map((code) => code + exponent);
}

function nameMeanings(name: string, title: string, isDivisor: boolean, ignoresCase: boolean): readonly string[] {
  if (isDivisor && /^[HSDa]$/.test(name)) return [name.toLowerCase()];
  const doubt = doubtfulFactors.get(name);
  if (doubt !== undefined) return resolveByTitle(doubt, title);
  // Only the UCUM codes have brackets, so nobody can mean something else by them.
  if (codesInBrackets.has(name) || (name.includes('[') && isConverted(name))) return [name];
  const code = symbols.get(name) ?? names.get(name.toLowerCase().replace('_', ' '));
  if (code !== undefined && (!ignoresCase || name.length === 1 || !symbols.has(name))) return [name === 'G' ? 'g' : code];
  if (name.length === 1 && !/[Mvw]/.test(name)) return [];
  // In a mixed-case spelling such as `Mwh`, we trust the case of the prefix (mega or milli). In `mwh` and `MWH`, we do not.
  const keepsPrefix = /[a-z]/.test(name) && /[A-Z]/.test(name) && /^m/i.test(name);
  const alike = (byLowerCase.get(name.toLowerCase()) ?? []).filter((symbol) => !keepsPrefix || symbol[0] === name[0]);
  // Milli and mega differ by 10^9, so we never correct the case of this prefix automatically. The spelling counts as unknown instead.
  if (alike.every((symbol) => /^m/i.test(symbol) && symbols.has(symbol.slice(1)) && symbol[0] !== name[0])) return [];
  const codes = alike.map((symbol) => symbols.get(symbol) as string);
  return codes.filter((each, index) => codes.findIndex((other) => isSameUnit(each, other)) === index);
}
