/**
 * Defines the *quality tests* that a buyer can demand of a number column, in the JSON form of a request (docs/spec/quality.md).
 * A test reads the column's values in row order, and skips empty cells. Its numbers are in the unit of the requested column.
 */
import { z } from 'zod';
import { ROWS_MAX } from '../../dataset/table/constants.ts';

/** The most tests in one request. */
export const TESTS_MAX = 16;

const value = z.string().regex(/^-?\d{1,30}(\.\d{1,30})?$/, 'must be a decimal number, such as "-3.5"');
const size = z.string().regex(/^\d{1,30}(\.\d{1,30})?$/, 'must be a decimal number that is not negative, such as "0.5"');
const amount = z
  .string()
  .regex(/^(\d{1,9}|(100(\.0{1,4})?|\d{1,2}(\.\d{1,4})?)%)$/, 'must be a count such as "50", or a share such as "99.5%"');

const countPresent = (...fields: readonly unknown[]) => fields.filter((field) => field !== undefined).length;

/** The objects are strict, because an ignored field would change what a test means. */
export const qualityTestShape = z.discriminatedUnion('test', [
  /** No more than `readings` readings in a row are flat. Neighbours are flat if they differ by at most `tolerance`, by default 0. */
  z.strictObject({ test: z.literal('flat'), readings: z.int().min(1).max(ROWS_MAX), tolerance: size.exactOptional() }),
  /** Neighbouring readings differ by more than `above` at most `atMost` times. */
  z.strictObject({ test: z.literal('jumps'), atMost: z.int().min(0).max(ROWS_MAX), above: size }),
  /** A count or a share of the readings lies in a range. `from` and `to` belong to the range, and `above` and `below` do not. */
  z
    .strictObject({
      test: z.literal('range'),
      from: value.exactOptional(),
      above: value.exactOptional(),
      to: value.exactOptional(),
      below: value.exactOptional(),
      atLeast: amount.exactOptional(),
      moreThan: amount.exactOptional(),
      atMost: amount.exactOptional(),
    })
    .refine(({ from, above, to, below }) => countPresent(from, above, to, below) > 0, 'needs from, above, to or below')
    .refine(({ from, above, to, below }) => countPresent(from, above) < 2 && countPresent(to, below) < 2, 'has two bounds on one side')
    .refine(({ atLeast, moreThan, atMost }) => countPresent(atLeast, moreThan, atMost) === 1, 'needs one of atLeast, moreThan and atMost'),
  /** The population standard deviation lies between the bounds. */
  z
    .strictObject({ test: z.literal('deviation'), atLeast: size.exactOptional(), atMost: size.exactOptional() })
    .refine(({ atLeast, atMost }) => countPresent(atLeast, atMost) > 0, 'needs atLeast or atMost'),
]);

export type QualityTest = z.infer<typeof qualityTestShape>;
export type RangeTest = Extract<QualityTest, { test: 'range' }>;
