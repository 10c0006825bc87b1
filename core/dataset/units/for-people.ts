/**
 * Formats units for display. Datasets store units as codes of the standard UCUM, such as `Cel` or `m3/h`, and this module turns them into
 * the usual spellings, such as `°C` or `m³/h`.
 */

/** Each code that people write differently, as a whole unit or as a part of one. Longer codes come before the codes that they contain. */
const spellings: readonly (readonly [code: string, spelling: string])[] = [
  ['[in_i].m[Hg]/m', 'inHg'],
  ['[in_i]{Hg}', 'inHg'],
  ['[in_i].m[H2O]/m', 'inH2O'],
  ['[mi_i]/h', 'mph'],
  ['Cel', '°C'],
  ['[degF]', '°F'],
  ['[degR]', 'Δ°F'],
  ['[ppth]', '‰'],
  ['[g]', 'g₀'],
  ['[gal_us]', 'US gal'],
  ['[gal_br]', 'imp gal'],
  ['[cft_i]', 'ft3'],
  ['[sft_i]', 'ft2'],
  ['[cin_i]', 'in3'],
  ['[sin_i]', 'in2'],
  ['[ston_av]', 'short ton'],
  ['[lton_av]', 'long ton'],
  ['[HP]', 'hp'],
  ['hp{metric}', 'metric hp'],
  ['Ohm', 'Ω'],
];
const raised: Readonly<Record<string, string>> = { '-': '⁻', 1: '¹', 2: '²', 3: '³' };
/** Matches the unit codes of Vouchsafe and UCUM. Any other text is already the owner's own spelling. */
const codeShape = /^(?:\/?(?:[A-Za-z%]|\[[\w']+\])+(?:\{(?:Hg|metric)\})?(?:-?\d)?[./]?)+$/;
const CODE_LENGTH_MAX = 40;

/** Returns the common spelling of a recorded unit, such as `m³/h` for `m3/h`. */
export function unitForPeople(code: string): string {
  if (code === 's{since1970}') return 's since 1970';
  // Remove surrounding braces. They only mark a unit that proofs must not convert.
  const unit = /^\{(.*)\}$/su.exec(code)?.[1] ?? code;
  if (unit.length > CODE_LENGTH_MAX || !codeShape.test(unit)) return unit;
  return spellings
    .reduce((text, [part, spelling]) => text.replaceAll(new RegExp(`${RegExp.escape(part)}(?![a-z])`, 'g'), spelling), unit)
    .replaceAll(/\[([A-Za-z\d]+)(?:_\w+)?\]/g, '$1')
    .replaceAll(/(?<=^|\.)([a-zMGT]?[WA])\.h(?=$|[./])/g, '$1h')
    .replaceAll(/\/([a-zMGT]?[WA])\/h$/g, '/$1h')
    .replace(/^([kM]?)V\.A$/, '$1VA')
    .replaceAll(/(?<=^|[./])u(?=(?:m|g|s|[Ll]|A|V|W|J|Pa|bar|mol|Ω|S|F|H|T|rad|Gy|Sv)(?![A-Za-z]))/g, 'µ')
    .replaceAll(/(?<=[kMGTi])By\b/g, 'B')
    .replace(/^deg(?=$|\/)/, '°')
    .replace(/^\//, '1/')
    .replaceAll(/(?<=[A-Za-z])(?:-[123]|[23])(?=$|[./])/g, (power) => [...power].map((sign) => raised[sign]).join(''))
    .replaceAll('.', '·');
}
