/**
 * Converts units from the standard notation UCUM to SI (docs/spec/proofs.md, "Units").
 * A unit is converted if it is a product of known symbols, such as `kW.h` or `m3/h`. Any other unit is left unchanged.
 * Do not add, rename or correct symbols within version 2 of the table format. A column's conversion is an input to the column's hash.
 * If the symbols changed, an existing dataset would fail to match its recorded root hash.
 */
import { greatestCommonDivisor, powerOfTen } from './integers.ts';

/** An exact fraction with a positive denominator. */
export type Fraction = readonly [numerator: bigint, denominator: bigint];

/** SI value = (value * factor) + offset, in the unit `si`. */
export interface UnitInSi {
  readonly si: string;
  readonly factor: Fraction;
  readonly offset: Fraction;
}

/** Exponents of the base units. */
type Dimension = Readonly<Record<string, number>>;

interface Symbol {
  readonly factor: Fraction;
  readonly dimension: Dimension;
}

const ONE: Fraction = [1n, 1n];
const ZERO: Fraction = [0n, 1n];

/**
 * The base units, in the order in which they appear in a product such as `kg.m.s-2`.
 * This list extends SI with base units for angles, light, radiation and information.
 * Without these extra base units, different quantities would have the same unit. For example, lumens would equal candelas.
 */
const bases = ['kg', 'm', 's', 'A', 'K', 'mol', 'cd', 'lm', 'deg', 'rad', 'Bq', 'Gy', 'Sv', 'bit'];

/**
 * Symbols that take no metric prefix, each with its conversion factor and its SI base units.
 * The tonne (`t`) is in this list, because `kt` usually means knots and `ft` means feet.
 */
const plainSymbols: Readonly<Record<string, readonly [factor: string, si: string]>> = {
  '%': ['0.01', ''],
  '[ppth]': ['0.001', ''],
  '[ppm]': ['0.000001', ''],
  '[ppb]': ['0.000000001', ''],
  min: ['60', 's'],
  h: ['3600', 's'],
  d: ['86400', 's'],
  wk: ['604800', 's'],
  a: ['31557600', 's'],
  deg: ['1', 'deg'],
  rad: ['1', 'rad'],
  har: ['10000', 'm2'],
  t: ['1000', 'kg'],
  atm: ['101325', 'kg.m-1.s-2'],
  '[psi]': ['8896443230521/1290320000', 'kg.m-1.s-2'],
  '[in_i]': ['0.0254', 'm'],
  '[ft_i]': ['0.3048', 'm'],
  '[yd_i]': ['0.9144', 'm'],
  '[mi_i]': ['1609.344', 'm'],
  '[nmi_i]': ['1852', 'm'],
  '[kn_i]': ['463/900', 'm.s-1'],
  '[sin_i]': ['0.00064516', 'm2'],
  '[sft_i]': ['0.09290304', 'm2'],
  '[cin_i]': ['0.000016387064', 'm3'],
  '[cft_i]': ['0.028316846592', 'm3'],
  '[gal_us]': ['0.003785411784', 'm3'],
  '[bbl_us]': ['0.158987294928', 'm3'],
  '[gal_br]': ['0.00454609', 'm3'],
  '[lb_av]': ['0.45359237', 'kg'],
  '[oz_av]': ['0.028349523125', 'kg'],
  '[lbf_av]': ['4.4482216152605', 'kg.m.s-2'],
  '[HP]': ['745.69987158227022', 'kg.m2.s-3'],
  '[Btu_IT]': ['1055.05585262', 'kg.m2.s-2'],
};

/** Symbols that take a metric prefix, such as the `k` of `kPa`. */
const metricSymbols: Readonly<Record<string, readonly [factor: string, si: string]>> = {
  m: ['1', 'm'],
  g: ['0.001', 'kg'],
  s: ['1', 's'],
  A: ['1', 'A'],
  K: ['1', 'K'],
  mol: ['1', 'mol'],
  cd: ['1', 'cd'],
  L: ['0.001', 'm3'],
  l: ['0.001', 'm3'],
  Hz: ['1', 's-1'],
  N: ['1', 'kg.m.s-2'],
  Pa: ['1', 'kg.m-1.s-2'],
  bar: ['100000', 'kg.m-1.s-2'],
  'm[H2O]': ['9806.65', 'kg.m-1.s-2'],
  'm[Hg]': ['133322', 'kg.m-1.s-2'],
  J: ['1', 'kg.m2.s-2'],
  cal: ['4.184', 'kg.m2.s-2'],
  W: ['1', 'kg.m2.s-3'],
  C: ['1', 'A.s'],
  V: ['1', 'kg.m2.s-3.A-1'],
  F: ['1', 'kg-1.m-2.s4.A2'],
  Ohm: ['1', 'kg.m2.s-3.A-2'],
  S: ['1', 'kg-1.m-2.s3.A2'],
  Wb: ['1', 'kg.m2.s-2.A-1'],
  T: ['1', 'kg.s-2.A-1'],
  G: ['0.0001', 'kg.s-2.A-1'],
  H: ['1', 'kg.m2.s-2.A-2'],
  P: ['0.1', 'kg.m-1.s-1'],
  St: ['0.0001', 'm2.s-1'],
  lm: ['1', 'lm'],
  lx: ['1', 'lm.m-2'],
  Bq: ['1', 'Bq'],
  Gy: ['1', 'Gy'],
  Sv: ['1', 'Sv'],
  kat: ['1', 'mol.s-1'],
  bit: ['1', 'bit'],
  By: ['8', 'bit'],
};
const prefixes: Readonly<Record<string, number>> = {
  p: -12,
  n: -9,
  u: -6,
  m: -3,
  c: -2,
  d: -1,
  da: 1,
  h: 2,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
};
const binaryPrefixes: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40 };

/**
 * The temperature scales whose conversion to kelvin needs an offset.
 * These units cannot be part of a product such as `Cel/s`, because there they would mean a temperature difference.
 */
const offsetUnits = new Map<string, UnitInSi>([
  ['Cel', { si: 'K', factor: ONE, offset: [5463n, 20n] }],
  ['[degF]', { si: 'K', factor: [5n, 9n], offset: [45967n, 180n] }],
]);

/** Maps a product of base units to the name of that SI unit, such as `s-1` to `Hz`. */
const names = new Map([
  ['s-1', 'Hz'],
  ['kg.m.s-2', 'N'],
  ['kg.m-1.s-2', 'Pa'],
  ['kg.m2.s-2', 'J'],
  ['kg.m2.s-3', 'W'],
  ['s.A', 'C'],
  ['kg.m2.s-3.A-1', 'V'],
  ['kg-1.m-2.s4.A2', 'F'],
  ['kg.m2.s-3.A-2', 'Ohm'],
  ['kg-1.m-2.s3.A2', 'S'],
  ['kg.m2.s-2.A-1', 'Wb'],
  ['kg.s-2.A-1', 'T'],
  ['kg.m2.s-2.A-2', 'H'],
]);

const symbols = allSymbols();

export function unitInSi(unit: string): UnitInSi {
  const product = offsetUnits.get(unit) ?? readProduct(unit);
  return product ?? { si: unit, factor: ONE, offset: ZERO };
}

/** Parses a product of symbols with exponents. Returns null for any other text. */
function readProduct(unit: string): UnitInSi | null {
  // In practice, parentheses occur only after a slash, as in `W/(m2.K)`.
  const parts = unit.match(/[./]|\(|\)|[^./()]+/g) ?? [];
  let factor = ONE;
  const dimension: Record<string, number> = {};
  let divides = false;
  /** Whether the current group in parentheses is a divisor. Null outside parentheses. */
  let group: boolean | null = null;
  let expectsSymbol = true;
  for (const [index, part] of parts.entries()) {
    if (part === '.' || part === '/') {
      if (expectsSymbol && !(part === '/' && index === 0)) return null;
      divides = part === '/';
      expectsSymbol = true;
    } else if (part === '(') {
      if (!expectsSymbol || group !== null) return null;
      group = divides;
      divides = false;
    } else if (part === ')') {
      if (expectsSymbol || group === null) return null;
      group = null;
    } else {
      const power = readPower(part);
      if (power === null || !expectsSymbol) return null;
      const exponent = power.exponent * (divides !== (group ?? false) ? -1 : 1);
      factor = multiplied(factor, raised(power.symbol.factor, exponent));
      for (const [base, count] of Object.entries(power.symbol.dimension)) dimension[base] = (dimension[base] ?? 0) + count * exponent;
      expectsSymbol = false;
    }
  }
  if (group !== null || (expectsSymbol && unit !== '')) return null;
  return { si: spelled(dimension), factor, offset: ZERO };
}

/** Parses a symbol with its exponent, such as `m3` or `s-1`. */
function readPower(text: string): { readonly symbol: Symbol; readonly exponent: number } | null {
  const [, name = '', exponent = '1'] = /^(.*?)(-?[1-9])?$/su.exec(text) ?? [];
  const symbol = symbols.get(name);
  return symbol === undefined ? null : { symbol, exponent: Number(exponent) };
}

function spelled(dimension: Dimension): string {
  const product = bases
    .filter((base) => (dimension[base] ?? 0) !== 0)
    .map((base) => (dimension[base] === 1 ? base : `${base}${dimension[base]}`))
    .join('.');
  return names.get(product) ?? product;
}

function allSymbols(): ReadonlyMap<string, Symbol> {
  const all = new Map<string, Symbol>();
  const add = (name: string, factor: Fraction, si: string): void => {
    all.set(name, { factor, dimension: dimensionOf(si) });
  };
  for (const [name, [factor, si]] of Object.entries(plainSymbols)) add(name, fractionOf(factor), si);
  for (const [name, [text, si]] of Object.entries(metricSymbols)) {
    const factor = fractionOf(text);
    for (const [prefix, exponent] of Object.entries(prefixes)) {
      // A prefix and a symbol may together spell a symbol that has its own entry in the lists. That entry takes precedence.
      if (!(`${prefix}${name}` in plainSymbols || `${prefix}${name}` in metricSymbols))
        add(`${prefix}${name}`, multiplied(factor, powerOfTenOf(exponent)), si);
    }
    add(name, factor, si);
  }
  for (const name of ['bit', 'By'])
    for (const [prefix, exponent] of Object.entries(binaryPrefixes))
      add(`${prefix}${name}`, [(name === 'By' ? 8n : 1n) << BigInt(exponent), 1n], 'bit');
  return all;
}

function dimensionOf(si: string): Dimension {
  const powers = si === '' ? [] : si.split('.').map((part) => /^([A-Za-z]+)(-?\d+)?$/.exec(part) ?? []);
  return Object.fromEntries(powers.map(([, base = '', exponent = '1']) => [base, Number(exponent)]));
}

function powerOfTenOf(exponent: number): Fraction {
  return exponent < 0 ? [1n, powerOfTen(-exponent)] : [powerOfTen(exponent), 1n];
}

/** Parses a decimal such as `0.01` or a ratio such as `463/900` into an exact fraction. */
function fractionOf(text: string): Fraction {
  const [numerator = '', denominator] = text.split('/');
  if (denominator !== undefined) return [BigInt(numerator), BigInt(denominator)];
  const [whole = '', decimals = ''] = text.split('.');
  return reduced(BigInt(`${whole}${decimals}`), powerOfTen(decimals.length));
}

function multiplied([a, b]: Fraction, [c, d]: Fraction): Fraction {
  return reduced(a * c, b * d);
}

function raised([a, b]: Fraction, exponent: number): Fraction {
  const size = BigInt(Math.abs(exponent));
  return exponent < 0 ? [b ** size, a ** size] : [a ** size, b ** size];
}

function reduced(numerator: bigint, denominator: bigint): Fraction {
  const divisor = greatestCommonDivisor(numerator, denominator);
  return [numerator / divisor, denominator / divisor];
}
