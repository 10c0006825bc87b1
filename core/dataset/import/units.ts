/** Finds units in headers and converts them to the standard notation UCUM (Unified Code for Units of Measure). */

/** Maps common spellings of units to their UCUM codes. */
const spellings: Readonly<Record<string, string>> = {
  '°c': 'Cel',
  '℃': 'Cel',
  '*c': 'Cel',
  ºc: 'Cel',
  degc: 'Cel',
  'deg c': 'Cel',
  'degrees celsius': 'Cel',
  celsius: 'Cel',
  c: 'Cel',
  cel: 'Cel',
  '°f': '[degF]',
  '*f': '[degF]',
  ºf: '[degF]',
  degf: '[degF]',
  'deg f': '[degF]',
  fahrenheit: '[degF]',
  f: '[degF]',
  kelvin: 'K',
  '°': 'deg',
  degt: 'deg',
  degrees: 'deg',
  percent: '%',
  percents: '%',
  pct: '%',
  '%rh': '%',
  ppm: '[ppm]',
  ppb: '[ppb]',
  psi: '[psi]',
  mbar: 'mbar',
  sec: 's',
  secs: 's',
  second: 's',
  seconds: 's',
  hour: 'h',
  hours: 'h',
  hr: 'h',
  hrs: 'h',
  days: 'd',
  minutes: 'min',
  kn: '[kn_i]',
  knots: '[kn_i]',
  kts: '[kn_i]',
  nmi: '[nmi_i]',
  mi: '[mi_i]',
  miles: '[mi_i]',
  ft: '[ft_i]',
  feet: '[ft_i]',
  inch: '[in_i]',
  inches: '[in_i]',
  inhg: '[in_i]{Hg}',
  mph: '[mi_i]/h',
  kph: 'km/h',
  lb: '[lb_av]',
  lbs: '[lb_av]',
  gal: '[gal_us]',
  btu: '[Btu_IT]',
  hp: '[HP]',
  liter: 'L',
  litre: 'L',
  liters: 'L',
  litres: 'L',
  lux: 'lx',
  meter: 'm',
  metre: 'm',
  meters: 'm',
  metres: 'm',
  volt: 'V',
  volts: 'V',
  amp: 'A',
  amps: 'A',
  ampere: 'A',
  watt: 'W',
  watts: 'W',
  rpm: '/min',
  '1/min': '/min',
  'u/min': '/min',
  'ms-1': 'm/s',
  gpm: '[gal_us]/min',
  cfs: '[cft_i]/s',
  cfm: '[cft_i]/min',
  mmhg: 'mm[Hg]',
};

/** The symbols allowed in a compound unit such as `kg/h`. `T` and `G` are left out, because in a column name they are rarely units. */
const symbols = new Set(
  (
    'm mm cm dm km um nm ha g kg mg ug ng t s ms us min h d wk A mA uA kA V mV uV kV W mW kW MW GW Wh kWh MWh GWh mWh VA kVA MVA VAh kVAh var kvar ' +
    'varh kvarh J kJ MJ GJ cal kcal Pa hPa kPa MPa bar mbar dbar mPa atm K Hz kHz MHz GHz N kN mN Nm L l mL ml dL dl cL cl hL hl mol mmol umol kmol Ohm kOhm MOhm ' +
    'mOhm S mS uS F uF nF pF H mH % deg rad lx klx lm cd Bq kBq Gy Sv mSv uSv Ah mAh By kB MB GB dB dBm dBA pH NTU FNU PSU octants arb EUR USD GBP CHF € $ £'
  ).split(' '),
);
const inUcum: Readonly<Record<string, string>> = {
  Wh: 'W.h',
  kWh: 'kW.h',
  MWh: 'MW.h',
  GWh: 'GW.h',
  mWh: 'mW.h',
  Ah: 'A.h',
  mAh: 'mA.h',
  VA: 'V.A',
  kVA: 'kV.A',
  Nm: 'N.m',
  kB: 'kBy',
  MB: 'MBy',
  GB: 'GBy',
};
const byLowerCase = new Map([...symbols].toReversed().map((symbol) => [symbol.toLowerCase(), symbol]));
const superscripts: Readonly<Record<string, string>> = { '⁻': '-', '¹': '1', '²': '2', '³': '3', '^': '' };

/** Returns the UCUM code for a spelling such as `°C`, `m³/h` or `kwh`, or null if it is unknown. */
export function ucumOf(text: string): string | null {
  const unit = text
    .trim()
    .replaceAll(/[µμ]/g, 'u')
    .replaceAll(/ohms?|ω/giu, 'Ohm')
    .replaceAll(/[⁻¹²³^]/g, (sign) => superscripts[sign] as string);
  const spelled = entryOf(spellings, unit.toLowerCase());
  if (spelled !== undefined && !symbols.has(unit)) return spelled;
  const parts = unit.split(/([./·* ])/);
  const written = parts.map((part, index) => {
    if (index % 2 === 1) return part === '/' ? '/' : '.';
    const [, name = '', exponent = ''] = /^(.*?)(-?[1-9])?$/u.exec(part) ?? [];
    // `Nm3` means normal cubic metres, not newton metres cubed.
    if (part === 'Nm3') return part;
    const symbol = symbols.has(name) ? name : ((name.length > 1 ? byLowerCase.get(name.toLowerCase()) : undefined) ?? null);
    const code = entryOf(spellings, name.toLowerCase());
    if (symbol === null) return code === undefined ? null : code + exponent;
    // UCUM reads from left to right, so `g/kWh` must become `g/kW/h`. The form `g/kW.h` would mean (g/kW) * h.
    return (inUcum[symbol] ?? symbol).replace('.', exponent + (parts[index - 1] === '/' ? '/' : '.')) + exponent;
  });
  return written.includes(null) ? null : written.join('');
}

export function isUnit(text: string): boolean {
  return ucumOf(text) !== null;
}

/** These texts mean "no unit". Campbell loggers write `TS` for the timestamp and `RN` for the record number. */
const noUnit = new Set(['', '-', '--', 'none', 'n/a', 'ts', 'rn', 'unitless', '1']);

/** Reads the unit from a cell below or above a column name. Removes any brackets around the unit. */
export function unitInCell(cell: string): string | null {
  const unit = cell.trim().replace(/^[[(](.*)[\])]$/su, '$1');
  return noUnit.has(unit.toLowerCase()) ? null : unit;
}

/**
 * Units at the end of a column name, as in `power_kw`. One-letter units have their own list, `letters`.
 * A single letter is read as a unit only if the name also says what is measured, as in `temp_c`.
 */
const endings = /[_ ](kwh|wh|mwh|kw|kva|hpa|kpa|mbar|degc|degf|ppm|ppb|rpm|lux|pct|percent|celsius|mm|cm|km|kg|khz|hz|mah|m3)$/i;
const letters: readonly (readonly [RegExp, string])[] = [
  [/temp\w*([_ ]c|\(c\))$/i, '°C'],
  [/temp\w*([_ ]f|\(f\))$/i, '°F'],
  [/(rain|precip|snow).*[[(]in[\])]$/i, 'inch'],
  [/volt\w*[_ ]v$/i, 'V'],
  [/current\w*([_ ]a|\(a\))$/i, 'A'],
  [/power\w*[_ ]w$/i, 'W'],
];

/** Finds the unit in a name such as `Energy (Wh)`, `Flow [m³/h]`, `Temp, °F (LGR S/N: 1)` or `power_kw`. */
export function unitInName(name: string): string | null {
  const bracketed = [...name.matchAll(/(\s?)([[(（])([^\])）]{1,20})[\])）]/gu)].findLast(([, space, bracket, unit = '']) => {
    if (!isUnit(unit)) return false;
    // In `Energy Wh (A)`, the A is an electrical phase, not amperes.
    if (/^[AC]$/.test(unit) && /energy|power|volt|phase \(/i.test(name) && !/current|temp/i.test(name)) return false;
    // The brackets in `Sensor(s)` and `Temperature (min)` do not hold units.
    return unit === 'min'
      ? /time|dur|interval|period|zeit|dauer/i.test(name)
      : unit.length > 1 || bracket === '[' || space !== '' || /^[%°VWm]$/.test(unit);
  });
  if (bracketed !== undefined) return (bracketed[3] as string).trim();
  const afterComma = /^[^,]+, ?([^\s,]{1,12})(?: \(|$)/u.exec(name)?.[1];
  if (afterComma !== undefined && isUnit(afterComma)) return afterComma;
  // `Pressure in bar`, `T / K`, `Temp °C`, `Wind m/s`
  const last = /(?: in | \/ | (?=[°%]|\S+\/(?:s|h|min|m[23²³]|[lL])$))(\S{1,12})$/u.exec(name)?.[1];
  if (last !== undefined && isUnit(last)) return last;
  const ending = endings.exec(name)?.[1];
  if (ending === undefined) return letters.find(([pattern]) => pattern.test(name))?.[1] ?? null;
  return byLowerCase.get(ending.toLowerCase()) ?? ending;
}

/** Reads `F` as Fahrenheit unless the column name suggests a capacitance. Farads are rare in sensor data. */
export function unitMeant(unit: string | null, name: string): string | null {
  return unit === 'F' && !/capac|kapaz|^c[ps]?\b/i.test(name) ? '°F' : unit;
}

const longUnits: Readonly<Record<string, string>> = {
  'degrees celsius': '°C',
  percents: '%',
  percent: '%',
  hour: 'h',
  hours: 'h',
  minutes: 'min',
  seconds: 's',
};

/** Returns the unit at the end of a description such as `Temperature (in 0.1 degrees Celsius)`. */
export function unitInLegend(text: string): string | null {
  const unit = [...text.matchAll(/\(in ([^)]{1,30})\)/g)].at(-1)?.[1];
  if (unit === undefined) return null;
  const [, factor = '', name = ''] = /^(0\.0*1 )?(.*)$/.exec(unit) ?? [];
  return factor + (entryOf(longUnits, name.toLowerCase()) ?? name);
}

/** Looks up `key`, which comes from a user's file. A plain `table[key]` would also find inherited properties, such as `constructor`. */
function entryOf(table: Readonly<Record<string, string>>, key: string): string | undefined {
  return Object.hasOwn(table, key) ? table[key] : undefined;
}
