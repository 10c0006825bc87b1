/**
 * Machines often send values as JSON strings. A string of digits such as `1198` may be a decimal number, or a code such as hexadecimal
 * process data. This module decides which it is, from the text, the field's name and the series' earlier values (docs/spec/messages.md).
 */

import { BoundedMap } from '../../fields/bounded-map.ts';
import type { ReadingSink, ReadingValue, SeriesName } from '../readings.ts';
import { SEPARATOR } from './sensors.ts';
import { valueOfText } from './values.ts';

/**
 * Where a text was found: `value` for a whole message or a field such as `value`, `hex` for a field whose name says hexadecimal, and
 * `field` for any other field.
 */
export type TextKind = 'value' | 'field' | 'hex';

const HEX_DIGITS = /^[\da-f]+$/i;
/** `E001` is more likely an error code than a hexadecimal number. */
const BYTES = /^(?!E\d+$)(?=\d*[a-f])(?:[\da-f]{2})+$/i;
const HEX_OR_EXPONENT = /^\d+E\d+$|^(?=(?:..)+$)\d+e\d+$/;
const DECIMAL = /^-?(?:0|[1-9]\d*)\.\d+$/;
const PADDED = /^[+-]?0\d+(?:\.\d+)?$/;
const PADDED_CODE = /^0\d{3,}$/;
const CODE_LENGTH_MAX = 10_000;
/**
 * Marks a series of codes. It is appended to the series' `origin`, an identifier that is stored with the readings, so `1198` is still read
 * as a code after a restart.
 */
const CODES = `${SEPARATOR}codes`;

interface Meaning {
  readonly series: SeriesName;
  readonly value: ReadingValue | null;
  readonly isUnclear: boolean;
}

export class Texts {
  /** The numeric series in which a hexadecimal code has occurred, with that code's length. Later digits of the same length are unclear. */
  readonly #suspects = new BoundedMap<number>(2);

  read(given: SeriesName, text: string, kind: TextKind, sink: ReadingSink): Meaning {
    const known = sink.known?.(given.name);
    if (known?.origin === given.origin && DECIMAL.test(text)) return { series: given, value: Number(text), isUnclear: false };
    const isDigits = text.length <= CODE_LENGTH_MAX && HEX_DIGITS.test(text);
    const isAmbiguous = isDigits && HEX_OR_EXPONENT.test(text);
    const isBytes = isDigits && !isAmbiguous && BYTES.test(text);
    const hasCodes = known === undefined ? isBytes || (kind === 'field' && PADDED_CODE.test(text)) : known.origin.endsWith(CODES);
    const series = hasCodes ? { ...given, origin: given.origin + (given.origin.includes(SEPARATOR) ? '' : SEPARATOR) + CODES } : given;
    if (known?.kind === 'number') {
      if (isBytes) this.#suspects.set(given.name, text.length);
      const isSuspect = isDigits && (kind === 'hex' || this.#suspects.get(given.name) === text.length);
      return { series, value: unpadded(text), isUnclear: isAmbiguous || isSuspect };
    }
    if (isDigits && (hasCodes || kind === 'hex')) return { series, value: text, isUnclear: false };
    if (!PADDED.test(text)) return { series, value: valueOfText(text), isUnclear: isAmbiguous };
    const isNumber = !isDigits || (kind === 'value' && text.length === 2);
    return { series, value: isNumber ? unpadded(text) : text, isUnclear: false };
  }
}

function unpadded(text: string): ReadingValue | null {
  return valueOfText(PADDED.test(text) ? text.replace(/0+(?=\d)/, '') : text);
}
