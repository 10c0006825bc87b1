/**
 * Converts a buyer's conditions (a *requirement*) from their readable form, such as "every Pressure (bar) between 0 and 3.5", to the
 * integer fields that the legacy (version 1) market contract stores.
 * Invariant: if a value has the column's number of decimal places, then it meets either both forms of the requirement or neither.
 */

import { z } from 'zod';
import { firstIssue } from '../../base/json.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { compareDecimals, DECIMAL_ZERO, decimalPlaces, parseDecimal, toFixedPoint } from '../../dataset/decimal.ts';
import { parseTimestamp } from '../../dataset/timestamp.ts';
import { categoryStored } from './cell.ts';
import { KEYWORDS_MAX, SLOTS_MAX, STORED_MIN } from './constants.ts';
import {
  encodeRequirementFields,
  invalidRequirement,
  type RequirementFields,
  type RequirementSlot,
  requirementProblems,
} from './requirement.ts';
import { columnAskedFor, type RequirementColumn, type RequirementDocument, requirementShape } from './requirement-shape.ts';
import { columnHash, keywordHash } from './schema.ts';
import { storedEnd, storedOffset } from './stored-integer.ts';

export type { RequirementColumn, RequirementDocument } from './requirement-shape.ts';

const shape = requirementShape((lengthMax) => z.string().max(lengthMax));

/** Validates a readable requirement. @throws AppError `REQUIREMENT_INVALID` */
export function parseRequirementDocument(value: unknown): RequirementDocument {
  const result = shape.safeParse(value);
  if (result.success) return result.data;
  throw invalidRequirement(verbatim(firstIssue(result.error)));
}

/**
 * Returns the stored form of a requirement. Bounds are clamped to the range that the column can store.
 * Lower bounds are rounded up to the column's decimal places, and upper bounds are rounded down.
 * @throws AppError `REQUIREMENT_INVALID` if a number or time is malformed, or no data can meet the requirement
 */
export function requirementFields(document: RequirementDocument): RequirementFields {
  const slots: RequirementSlot[] = [];
  const meanHi: bigint[] = [];
  for (const column of document.columns) {
    const { lo, hi, meanLow, meanHigh } = columnBounds(column, document.width);
    slots.push({ colHash: columnHash(columnAskedFor(column, document.width)), lo, hi, meanLo: meanLow });
    meanHi.push(meanHigh);
  }
  const fill = <Value>(list: readonly Value[], length: number, value: Value): Value[] =>
    Array.from({ length }, (_, index) => list[index] ?? value);
  const fields: RequirementFields = {
    slotCount: document.columns.length,
    minRows: BigInt(document.minRows),
    timeUsed: document.time !== undefined,
    timeFrom: document.time === undefined ? 0n : storedTime(document.time.from),
    timeTo: document.time === undefined ? 0n : storedTime(document.time.to),
    minSpan: BigInt(document.time?.minSpanMs ?? 0),
    width: document.width,
    keywords: fill(
      [...new Set(document.keywords.map(keywordHash))].sort((left, right) => (left < right ? -1 : 1)),
      KEYWORDS_MAX,
      0n,
    ),
    meanHi: fill(meanHi, SLOTS_MAX, 0n),
    slots: fill(slots, SLOTS_MAX, { colHash: 0n, lo: 0n, hi: 0n, meanLo: 0n }),
  };
  const [problem] = requirementProblems(fields);
  if (problem !== undefined) throw invalidRequirement(problem);
  return fields;
}

/**
 * Parses the JSON text of a published requirement, and checks it against the `fields` that the contract stores.
 * Returns null if the text is invalid, or if converting the text does not give exactly those fields.
 */
export function readRequirementJson(json: string, fields: RequirementFields): RequirementDocument | null {
  try {
    const document = parseRequirementDocument(JSON.parse(json));
    const stated = encodeRequirementFields(requirementFields(document));
    return JSON.stringify(stated) === JSON.stringify(encodeRequirementFields(fields)) ? document : null;
  } catch {
    return null; // The text is not JSON, or not a valid requirement.
  }
}

function columnBounds(
  column: RequirementColumn,
  width: RequirementDocument['width'],
): { lo: bigint; hi: bigint; meanLow: bigint; meanHigh: bigint } {
  if (column.type === 'category') {
    if (width !== 64) throw invalidRequirement(say`"${column.name}" is a category, so the width must be 64 bits`);
    const stored = categoryStored(column.equals);
    return { lo: stored, hi: stored, meanLow: stored, meanHigh: stored };
  }
  const stored = (text: string, side: 'low' | 'high'): bigint => storedBound(text, column.scale, width, side);
  const lo = stored(column.between[0], 'low');
  const hi = stored(column.between[1], 'high');
  if (lo > hi) throw invalidRequirement(say`no value of "${column.name}" lies between ${column.between[0]} and ${column.between[1]}`);
  if (column.mean === undefined) return { lo, hi, meanLow: lo, meanHigh: hi };
  // If a bound for the mean has more decimals than the column, refuse the bound instead of rounding it.
  // A mean can have more decimals than the cells, so rounding the bound would change the condition.
  const finer = column.mean.find((text) => decimalPlaces(parseDecimal(text, '.') ?? DECIMAL_ZERO) > column.scale);
  if (finer !== undefined)
    throw invalidRequirement(say`the bound ${finer} for the mean has too many decimals (at most ${column.scale} for "${column.name}")`);
  let meanLow = stored(column.mean[0], 'low');
  let meanHigh = stored(column.mean[1], 'high');
  // Clamp the mean's bounds to [lo, hi]. This does not change the condition, because the mean always lies in that range.
  if (meanLow < lo) meanLow = lo;
  if (meanHigh > hi) meanHigh = hi;
  return { lo, hi, meanLow, meanHigh };
}

function storedBound(text: string, scale: number, width: RequirementDocument['width'], side: 'low' | 'high'): bigint {
  const value = parseDecimal(text, '.');
  if (value === null) throw invalidRequirement(say`"${text}" is not a number`);
  const least = STORED_MIN;
  const most = storedEnd(width) - 1n;
  const fixed = toFixedPoint(value, scale);
  if (fixed === null) return value.digits < 0n ? least : most;
  const difference = compareDecimals({ digits: fixed.integer, exponent: -scale }, value);
  const inwards = side === 'low' ? (difference < 0 ? 1n : 0n) : difference > 0 ? -1n : 0n;
  const stored = fixed.integer + inwards + storedOffset(width);
  // If the column cannot store any value that meets the bound, return a value just outside the column's range.
  // The caller then finds that the lower bound exceeds the upper bound, and refuses the requirement.
  if (side === 'low') return stored < least ? least : stored > most ? most + 1n : stored;
  return stored > most ? most : stored < least ? least - 1n : stored;
}

function storedTime(text: string): bigint {
  const time = parseTimestamp(text, { format: 'calendar', zoneOffsetMinutes: 0 }, '.');
  if (time === null) throw invalidRequirement(say`"${text}" is not a time`);
  return time.integer + storedOffset(64);
}
