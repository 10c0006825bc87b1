/** Spells recorded units as people write them. */

const readable: Readonly<Record<string, string>> = {
  Cel: '°C',
  '[degF]': '°F',
  deg: '°',
  Ohm: 'Ω',
  kOhm: 'kΩ',
  MOhm: 'MΩ',
  '[ppm]': 'ppm',
  '[ppb]': 'ppb',
  '[psi]': 'psi',
  '[kn_i]': 'kn',
  '[mi_i]': 'mi',
  '[ft_i]': 'ft',
  '[in_i]': 'in',
};

/** Returns the common spelling of a UCUM code. */
export function unitForPeople(code: string): string {
  return Object.hasOwn(readable, code) ? (readable[code] as string) : code;
}
