/**
 * Tables of the unit spellings that Vouchsafe recognises when it imports a file, and of the code that it stores for each. spelling.ts looks
 * units up here. Codes follow UCUM (Unified Code for Units of Measure).
 * A unit that UCUM cannot distinguish from another, such as kVA, keeps its usual spelling.
 */

const splitAtSpaces = (text: string) => text.split(' ');

/** Symbols with the prefixes that occur in measurements. `-` stands for the symbol without a prefix. */
const prefixesBySymbol: Readonly<Record<string, string>> = {
  m: '- n u m c d h k',
  g: '- p n u m k M',
  s: '- n u m',
  L: '- n u m c d h k M G',
  l: '- n u m c d h k M',
  A: '- p n u m k M',
  V: '- n u m k M',
  W: '- n u m k M G T',
  Wh: '- m k M G T',
  Ah: '- m k',
  VA: '- m k M',
  VAh: '- k M',
  var: '- m k M',
  varh: '- k M',
  J: '- u m k M G T',
  cal: '- k M G',
  Pa: '- u m h k M G',
  bar: '- u m c d k M',
  Hz: '- m k M G',
  N: '- m da k M',
  Nm: '- m k M',
  mol: '- n u m k',
  K: '- m',
  Ohm: '- u m k M G',
  S: '- u m d',
  F: '- p n u m',
  H: '- u m',
  T: '- n u m',
  G: '-',
  rad: '- u m',
  lx: '- k',
  Bq: '- m k M G',
  Gy: '- u m',
  Sv: '- n u m',
  P: 'c',
  St: 'c',
  B: 'k M G T Ki Mi Gi Ti',
  By: '- k M G T Ki Mi Gi Ti',
  bit: '- k M G',
};
const codesOfSymbols: Readonly<Record<string, string>> = { Wh: 'W.h', Ah: 'A.h', Nm: 'N.m', B: 'By' };

/** Maps each symbol to its code. The letter case of a symbol matters. */
export const symbols: ReadonlyMap<string, string> = new Map([
  ...Object.entries(prefixesBySymbol).flatMap(([symbol, prefixes]) =>
    splitAtSpaces(prefixes)
      .map((prefix) => prefix.replace('-', ''))
      .map((prefix) => [prefix + symbol, prefix + (codesOfSymbols[symbol] ?? symbol)] as const),
  ),
  ...splitAtSpaces('t ha har min h d wk atm % deg lm cd Cel dB dBm dBA dBC NTU FNU PSU octants arb EUR USD GBP CHF € $ £').map(
    (symbol) => [symbol, symbol] as const,
  ),
  ...splitAtSpaces('Wp kWp MWp barg mbarg psig kPag MPag Nm3 Sm3').map((symbol) => [symbol, symbol] as const),
]);

/**
 * Maps each code to its names, separated by spaces. Letter case does not matter in a name, and `_` stands for a space.
 * If a symbol has several meanings, the import asks the user to choose, and shows each code by its first name.
 */
const namesByCode: Readonly<Record<string, string>> = {
  K: 'kelvin kelvins',
  deg: 'degree_of_angle degt',
  '%': 'percent percents pct prozent %rh %_rh rh% %r.h. %rf %_rf',
  '[ppth]': '‰ permille ppth',
  '[ppm]': 'ppm',
  '[ppb]': 'ppb',
  '[pptr]': 'pptr',
  '[pH]': 'ph',
  '[g]': 'g₀ standard_gravity',
  'm[g]': 'mg₀',
  '[degR]': 'δ°f',
  s: 'second seconds sec secs sek',
  ms: 'millisecond milliseconds msec',
  min: 'minute minutes mins',
  h: 'hour hours hr hrs',
  d: 'day days',
  a: 'year years yr',
  m: 'metre metres meter meters',
  mm: 'millimetre millimetres millimeter millimeters',
  nm: 'nanometre',
  Mm: 'megametre',
  hm3: 'million_m3',
  '[in_i]': 'inch inches',
  '[ft_i]': 'ft foot feet',
  '[mi_i]': 'mi mile miles',
  '[nmi_i]': 'nmi',
  '[kn_i]': 'knot knots kts',
  '[mi_i]/h': 'mph',
  'km/h': 'kph kmh',
  'm/s': 'ms-1',
  'm/s2': 'ms-2',
  '/min': 'rpm 1/min u/min',
  g: 'gram grams',
  mg: 'milligram milligrams',
  Mg: 'megagram',
  t: 'tonne tonnes',
  Gg: 'kilotonne',
  '[lb_av]': 'pound lb lbs',
  '[lbf_av]': 'lbf',
  '[ft_i].[lbf_av]': 'ft·lbf ft·lb lb·ft ft.lb lb.ft ft-lb lb-ft ft-lbf lbf-ft',
  '[in_i].[lbf_av]': 'in·lbf in·lb lb·in in.lb lb.in in-lb lb-in',
  '[ston_av]': 'short_ton',
  '[lton_av]': 'long_ton',
  L: 'litre litres liter liters',
  mL: 'millilitre millilitres milliliter milliliters',
  ML: 'megalitre megalitres megaliter megaliters',
  'L/min': 'lpm',
  '[gal_us]': 'us_gal',
  '[gal_br]': 'imp_gal',
  '[bbl_us]': 'bbl',
  '[cft_i]/s': 'cfs',
  '[cft_i]/min': 'cfm',
  bar: 'bara bar_a bar(a) bar_(a) bar_abs',
  barg: 'bar_g bar(g) bar_(g) barü bar_ü bar_gauge',
  mbar: 'millibar millibars',
  Mbar: 'megabar',
  mbarg: 'mbar_g mbar(g) mbar_(g)',
  kPa: 'kpa(a) kpa_(a) kpa_a kpaa',
  kPag: 'kpa_g kpa(g) kpa_(g)',
  MPag: 'mpa_g mpa(g) mpa_(g)',
  '[psi]': 'psi psia lb/in2 lbs/in2 psi_a psi(a) psi_(a)',
  psig: 'psi_g psi(g) psi_(g)',
  'mm[Hg]': 'mmhg mm_hg',
  // This is how UCUM defines inches of mercury and of water.
  // We store these products, because Vouchsafe can convert them to SI, but cannot convert UCUM's short codes for the same units.
  '[in_i].m[Hg]/m': 'inhg in_hg in._hg',
  '[in_i].m[H2O]/m': 'inh2o in_h2o inwc in_wc',
  'm[H2O]': 'mh2o m_h2o',
  'cm[H2O]': 'cmh2o cm_h2o',
  'mm[H2O]': 'mmh2o mm_h2o mmws mmwc',
  N: 'newton newtons',
  V: 'volt volts',
  MV: 'megavolt',
  A: 'ampere amperes amp amps',
  MA: 'megaampere',
  W: 'watt watts',
  kW: 'kilowatt kilowatts',
  MW: 'megawatt megawatts',
  'W.h': 'watt-hours watt-hour watt_hours',
  'kW.h': 'kilowatt-hours kilowatt-hour kilowatt_hours',
  'MW.h': 'megawatt-hours megawatt-hour megawatt_hours',
  'W/m2': 'wm-2',
  'W/m/K': 'w/mk',
  'W/m2/K': 'w/m2k',
  'kW/h': 'kw_per_hour',
  'L/m': 'litre_per_metre',
  '[HP]': 'mechanical_hp',
  'hp{metric}': 'metric_hp',
  '[Btu_IT]': 'btu',
  cal: 'calorie',
  C: 'coulomb',
  F: 'farad',
  H: 'henry',
  S: 'siemens',
  T: 'tesla',
  G: 'gauss',
  mG: 'milligauss',
  'uS/cm': 'us/cm',
  'mS/cm': 'ms/cm',
  'mol/L': 'molar',
  lx: 'lux',
  dBA: 'db(a) db_(a) db_a',
  dBC: 'db(c) db_(c) db_c',
  MBy: 'megabyte megabytes',
  'bit/s': 'bps',
};
const spaced = (name: string) => name.replaceAll('_', ' ');

/** Maps each name, in lower case, to its code. */
export const names: ReadonlyMap<string, string> = new Map(
  Object.entries(namesByCode).flatMap(([code, spellings]) => splitAtSpaces(spellings).map((name) => [spaced(name), code] as const)),
);

/** Returns the first name of a code, or undefined if the code has no name. */
export function nameOfCode(code: string): string | undefined {
  return Object.hasOwn(namesByCode, code) ? spaced(splitAtSpaces(namesByCode[code] as string)[0] as string) : undefined;
}

/** The possible meanings of an ambiguous spelling. */
export interface Ambiguity {
  /** The meanings if no hint applies. */
  readonly usual: readonly string[];
  /** The first pattern that matches the column's title gives the meanings. A pattern without meanings makes the spelling unknown. */
  readonly hints: readonly (readonly [title: RegExp, ...meanings: string[]])[];
}

const acceleration = /acc(el|\b|_)|vib|shock|beschl|schwing|g.?force/i;
const mass = /mass|weigh|gewicht|dose|dosage|yield/i;
const pressure = /press|baro|druck|vacuum|\b(slp|qnh|qff)\b/i;
const speed = /speed|wind|gust|veloc|geschw/i;
const duration = /time|dur|interval|period|elapsed|zeit|dauer/i;
const length = /length|dist|depth|height|level|rain|precip|snow|width|displac|länge|höhe|tiefe/i;
const temperature = /temp|dew.?p|taupunkt/i;
const meaning = (usual: Ambiguity['usual'], ...hints: Ambiguity['hints']): Ambiguity => ({ usual, hints });
const spelled = (spellings: string, same: Ambiguity) => splitAtSpaces(spellings).map((spelling) => [spelling, same] as const);

/**
 * Ambiguous spellings of a whole unit. These entries take precedence over all other rules.
 * A key in lower case also stands for the other letter cases.
 */
export const doubtfulUnits: ReadonlyMap<string, Ambiguity> = new Map<string, Ambiguity>([
  ['g', meaning(['g', '[g]'], [acceleration, '[g]'], [mass, 'g'])],
  ['G', meaning(['[g]', 'G', 'g'], [acceleration, '[g]'], [/magn/i, 'G'])],
  ['mg', meaning(['mg', 'm[g]'], [acceleration, 'm[g]'], [mass, 'mg'])],
  ['mG', meaning(['m[g]', 'mG'], [acceleration, 'm[g]'], [/magn/i, 'mG'])],
  ...spelled('Mg MG', meaning(['mg', 'Mg'])),
  ['mb', meaning(['mbar', 'MBy', 'Mbit'], [pressure, 'mbar'])],
  ['MB', meaning(['MBy'], [pressure, 'mbar'])],
  ['c', meaning(['Cel'], [temperature, 'Cel'], [/rate/i], [/charge|ladung/i, 'C', 'Cel'])],
  ['f', meaning(['[degF]'], [/capac|kapaz|^c[ps]?\b/i, 'F'])],
  ['m', meaning(['m'], [length, 'm'], [duration, 'min', 'm'])],
  ['M', meaning(['m', 'mol/L'], [length, 'm'])],
  ['ms', meaning(['ms'], [speed, 'm/s', 'ms'], [/conduct|leitf/i, 'mS'])],
  ['mS', meaning(['mS'], [duration, 'ms'])],
  ['Ms', meaning(['ms', 'mS'])],
  ['MS', meaning(['ms', 'mS'], [duration, 'ms'])],
  ['uS', meaning(['uS'], [duration, 'us'])],
  ['S', meaning(['s', 'S'], [duration, 's'], [/conduct|leitw/i, 'S'])],
  ['H', meaning(['h', 'H'], [duration, 'h'], [/induct|indukt/i, 'H'])],
  ['nm', meaning(['nm'], [/torque|moment/i, 'N.m'], [/dist|visib|range/i, '[nmi_i]', 'nm'])],
  ['Nm', meaning(['N.m'])],
  ['nM', meaning(['nmol/L'])],
  ['NM', meaning(['N.m', '[nmi_i]', 'nm'], [/torque|moment/i, 'N.m'])],
  ['kn', meaning(['[kn_i]', 'kN'], [speed, '[kn_i]'], [/force|load|kraft/i, 'kN'])],
  ['kN', meaning(['kN'])],
  ['kt', meaning(['[kn_i]', 'Gg'], [speed, '[kn_i]'])],
  ...spelled('lb lbs', meaning(['[lb_av]'], [/force|thrust|tension/i, '[lbf_av]'])),
  ['in', meaning(['[in_i]'])],
  ...spelled('° deg degree degrees', meaning(['deg'], [temperature, 'Cel', '[degF]'])),
  ['grad', meaning([])],
  ...spelled('ML/d ML/day Ml/d', meaning(['ML/d'])),
  ['mL/d', meaning(['mL/d'])],
  ['ml/d', meaning(['mL/d', 'ML/d'])],
  ['l/m', meaning(['L/min', 'L/m'])],
  ['kw/h', meaning(['kW.h', 'kW/h'])],
  ['gpm', meaning(['[gal_us]/min', '[gal_br]/min'])],
  ['hp', meaning(['[HP]', 'hp{metric}'])],
  ['ppt', meaning(['[ppth]', '[pptr]'])],
  ...spelled('kbps Kbps', meaning(['kbit/s'])),
  ...spelled('kBps KBps', meaning(['kBy/s'])),
  ['Mbps', meaning(['Mbit/s'])],
  ['mbps', meaning(['Mbit/s', 'MBy/s'])],
  ['Gbps', meaning(['Gbit/s'])],
]);

/** Ambiguous spellings of one factor of a unit, such as the `gal` of `gal/h`. Letter case matters. */
export const doubtfulFactors: ReadonlyMap<string, Ambiguity> = new Map<string, Ambiguity>([
  ...spelled('ML Ml', meaning(['ML', 'mL'])),
  ['Mg', meaning(['mg', 'Mg'])],
  ['Mm', meaning(['mm', 'Mm'])],
  ...spelled('Mm3 MM3', meaning(['hm3', 'mm3'])),
  ['MM', meaning(['mm', 'mmol/L'], [length, 'mm'])],
  ['MA', meaning(['mA', 'MA'])],
  ['MV', meaning(['mV', 'MV'])],
  ['Mbar', meaning(['mbar', 'Mbar'])],
  ['MBAR', meaning(['mbar'])],
  ...spelled('MT mt', meaning(['t', 'mT'])),
  ['T', meaning(['t', 'T'], [/magn|field/i, 'T'])],
  // `Nl` is a normal litre of gas, and a dose in `rad` is no angle.
  ...spelled('Nl NL', meaning(['NL'])),
  ['nl', meaning(['nL', 'NL'])],
  ['rad', meaning(['rad'], [/dos[ei]/i])],
  ['mrad', meaning(['mrad'], [/dos[ei]/i])],
  ['Cal', meaning(['kcal', 'cal'])],
  ['mM', meaning(['mmol/L'])],
  ['uM', meaning(['umol/L'])],
  ['UM', meaning(['um', 'umol/L'])],
  ...spelled('Kb kb', meaning(['kbit', 'kBy'])),
  ['Mb', meaning(['Mbit'])],
  ['mb', meaning(['mbar', 'MBy', 'Mbit'], [pressure, 'mbar'])],
  ['Gb', meaning(['Gbit'])],
  ['gb', meaning(['GBy', 'Gbit'])],
  ['C', meaning(['Cel'])],
  ['F', meaning(['[degF]', 'F'])],
  ['in', meaning(['[in_i]'])],
  ['°', meaning(['deg'])],
  ...spelled('gal Gal GAL gallon gallons Gallons', meaning(['[gal_us]', '[gal_br]'], [acceleration, 'cm/s2'])),
  ...spelled('ton tons Ton Tons TON TONS', meaning(['t', '[ston_av]', '[lton_av]'])),
]);

/** Inches of water have too many spellings to list: `in. w.c.`, `"WG`, `iwc`, `inAq`, `inches of water column`. */
export const inchesOfWater =
  /^(?:(?:in(?:s|ch|ches)?|["”″]|'')[ ._-]{0,2}(?:of[ _])?(?:h[2₂][o0]|w\.? ?[cg]\.?|aq|water(?:[ _](?:column|col\.?|gau?ge))?)|i\.?w\.?[cg]\.?)$/i;

/** Whether Vouchsafe 0.4.0 did not know a spelling, and recorded it as text. */
export function isLaterSpelling(spelling: string): boolean {
  return inchesOfWater.test(spelling) && !names.has(spelling.toLowerCase());
}

/** Names of lengths, under which `MM` and `UM` are no concentrations. */
export const machineLengths =
  /stroke|(?<![a-z])pos|position|travel|cushion|thick|diam|radius|gap|clearance|offset|wear|deflect|elong|extens|runout|size|opening|lift|axis|vib|amplit|rough|screw|hub|weg|dicke|breite|durchmesser|abstand|polster|spalt|llstand|course|corsa|carrera|paisseur|(?<![a-z])(?:[xyz]|dia|od|len)(?![a-z])/i;

const byLowerCase = (units: string): ReadonlyMap<string, string> => new Map(splitAtSpaces(units).map((unit) => [unit.toLowerCase(), unit]));

/** Units that mean nothing else as the last word of a name, by their spelling in lower case. */
export const plainEndings: ReadonlyMap<string, string> = new Map([
  ...byLowerCase('kWh Wh GWh kW kVA kVAh VAh kvar kvarh varh kWp kV kJ GJ kcal Btu hPa kPa mbar barg psi psig psia mmHg inHg mmH2O'),
  ...byLowerCase('degC degF Celsius Fahrenheit Kelvin dBm dBA Hz kHz rpm ppm ppb lux pct percent kg mph kph kmh lpm cfm NTU Ohm kOhm Nm3'),
  ...byLowerCase('volts amps watts litres liters'),
  ['m3h', 'm3/h'],
  ['ugm3', 'ug/m3'],
  ['wm2', 'W/m2'],
]);

/** Last words that are units only if the name says what is measured. For example, `temp_db` is a dry-bulb temperature. */
export const endingsAfterQuantity: readonly (readonly [about: RegExp, units: ReadonlyMap<string, string>])[] = [
  [/noise|sound|acoust|loud|spl|l[ac]?eq|level|gain|snr|signal|atten|loss|l(?:ä|ae)rm|schall|pegel|bruit|ruido/i, byLowerCase('dB dBC')],
  [/reactive|blind/i, byLowerCase('var')],
  [/apparent|schein/i, byLowerCase('VA')],
  [/charge|capac|batt|kapaz/i, byLowerCase('Ah')],
  [/torque|moment/i, byLowerCase('Nm')],
  [/illum|light/i, byLowerCase('lx')],
  [pressure, byLowerCase('bar Pa')],
  [length, byLowerCase('mm cm km')],
  [machineLengths, byLowerCase('mm')],
];

/** Ratios that names write without their slash, as in `density_kg_m3`. */
export const ratioEndings = byLowerCase(
  'm3/h m3/s Nm3/h l/min l/h l/s kg/h kg/s m/s m/s2 mm/s mm/h km/h kg/m3 g/m3 mg/m3 ug/m3 µg/m3 mg/l W/m2 uS/cm µS/cm mS/cm g/kg mg/kg kJ/kg g/kWh g/km',
);
