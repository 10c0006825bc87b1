/**
 * Defines the *quality tests* that a buyer can demand of a number column, in the JSON form of a request (docs/spec/quality.md).
 * A test reads the column's values in row order, and skips empty cells. Its numbers are in the unit of the requested column.
 * All objects are strict, because an ignored field would change what a test means.
 */
import { z } from 'zod';
import { COLUMNS_MAX, ROWS_MAX } from '../../dataset/table/constants.ts';

/** The most tests in a request of version 2, and the most proved tests in any request. */
export const TESTS_MAX = 16;
/** The share of the rows that `while` must leave on, unless it names another. */
export const DEFAULT_ON_SHARE = '10%';

const optionalParts = ['gone', 'frozen', 'stuck', 'dropout', 'straight', 'spikes'] as const;
export const healthyParts = ['short', 'dead', ...optionalParts] as const;
export type HealthyPart = (typeof healthyParts)[number];

const PERCENTAGE = /(100(\.0{1,4})?|\d{1,2}(\.\d{1,4})?)%/.source;
const value = z.string().regex(/^-?\d{1,30}(\.\d{1,30})?$/, 'must be a decimal number, such as "-3.5"');
const size = z.string().regex(/^\d{1,30}(\.\d{1,30})?$/, 'must be a decimal number that is not negative, such as "0.5"');
const amount = z.string().regex(new RegExp(`^(\\d{1,9}|${PERCENTAGE})$`), 'must be a count such as "50", or a share such as "99.5%"');
const share = z.string().regex(new RegExp(`^${PERCENTAGE}$`), 'must be a share, such as "10%"');
const count = z.int().min(0).max(ROWS_MAX);
const positiveCount = z.int().min(1).max(ROWS_MAX);
const seconds = z.int().min(0).max(9_999_999_999);

const countPresent = (...fields: readonly unknown[]) => fields.filter((field) => field !== undefined).length;

/** `from` and `to` belong to the range, and `above` and `below` do not. */
const bounds = z.strictObject({
  from: value.exactOptional(),
  above: value.exactOptional(),
  to: value.exactOptional(),
  below: value.exactOptional(),
});
const boundChecks = [
  z.refine<Bounds>(({ from, above, to, below }) => countPresent(from, above, to, below) > 0, 'needs from, above, to or below'),
  z.refine<Bounds>(
    ({ from, above, to, below }) => countPresent(from, above) < 2 && countPresent(to, below) < 2,
    'has two bounds on one side',
  ),
];

/** No more than `readings` readings in a row are flat. Neighbours are flat if they differ by at most `tolerance`, by default 0. */
const flat = z.strictObject({ test: z.literal('flat'), readings: positiveCount, tolerance: size.exactOptional() });
/** Neighbouring readings differ by more than `above` at most `atMost` times. */
const jumps = z.strictObject({ test: z.literal('jumps'), atMost: count, above: size });
/** A count or a share of the readings lies in a range. */
const range = z
  .strictObject({
    test: z.literal('range'),
    ...bounds.shape,
    atLeast: amount.exactOptional(),
    moreThan: amount.exactOptional(),
    atMost: amount.exactOptional(),
  })
  .check(...boundChecks)
  .refine(({ atLeast, moreThan, atMost }) => countPresent(atLeast, moreThan, atMost) === 1, 'needs one of atLeast, moreThan and atMost');
/** The population standard deviation lies between the bounds. */
const deviation = z
  .strictObject({ test: z.literal('deviation'), atLeast: size.exactOptional(), atMost: size.exactOptional() })
  .refine(({ atLeast, atMost }) => countPresent(atLeast, atMost) > 0, 'needs atLeast or atMost');

/** The tests of a request of version 2. Published requests depend on this schema, so it never changes. */
export const version2TestShape = z.discriminatedUnion('test', [flat, jumps, range, deviation]);

const options = {
  /** The test reads only the rows in which the latest reading of that slot lies in the range. They must be `share` of all rows. */
  while: bounds
    .extend({ slot: z.int().min(0).max(COLUMNS_MAX), share: share.exactOptional() })
    .check(...boundChecks)
    .exactOptional(),
  /** The test needs a proof before payment. Without this field, it is checked on delivery. */
  proved: z.literal(true).exactOptional(),
};

const anyTest = z.discriminatedUnion('test', [
  flat.extend(options),
  /** Steps that take more than `within` seconds are ignored. A spike lies more than `above` beyond both of its neighbours. */
  jumps.extend({ only: z.enum(['up', 'down', 'spikes']).exactOptional(), within: seconds.exactOptional(), ...options }),
  range.safeExtend(options),
  deviation.safeExtend(options),
  /** No stretch of more than `readings` readings and more than `seconds` stays within `band`, by default 0. */
  z.strictObject({
    test: z.literal('stuck'),
    readings: positiveCount,
    band: size.exactOptional(),
    seconds: seconds.exactOptional(),
    ...options,
  }),
  /** No more than `readings` readings lie on a straight line whose steps exceed `above`, by default ten stored integers. */
  z.strictObject({ test: z.literal('straight'), readings: z.int().min(2).max(ROWS_MAX), above: size.exactOptional(), ...options }),
  /** The column never lacks a reading for more than `seconds`. */
  z.strictObject({ test: z.literal('hole'), seconds, ...options }),
  /** At least `atLeast` visits to a range last `seconds` or more. Two visits are at least `apart` seconds apart. */
  z
    .strictObject({
      test: z.literal('episodes'),
      ...bounds.shape,
      atLeast: positiveCount,
      seconds: seconds.exactOptional(),
      apart: seconds.exactOptional(),
      ...options,
    })
    .check(...boundChecks),
  /** The column passes all `healthyParts`, except those in `without`. Thresholds that are missing come from the column itself. */
  z.strictObject({
    test: z.literal('healthy'),
    /** Without this field, the test has its first edition, whose verdicts published requests, listings and evidence keep. */
    edition: z.literal(2).exactOptional(),
    band: size.exactOptional(),
    spike: size.exactOptional(),
    rests: z.boolean().exactOptional(),
    without: z.array(z.enum(optionalParts)).max(optionalParts.length).exactOptional(),
    ...options,
  }),
]);

/** The tests of a request of version 3, which include those of version 2. */
export const qualityTestShape = anyTest.refine((test) => !test.proved || isProvable(test), 'can only be checked on delivery, not proved');

export type QualityTest = z.infer<typeof anyTest>;
export type TestOf<Name extends QualityTest['test']> = Extract<QualityTest, { test: Name }>;
export type RangeTest = TestOf<'range'>;
export type Bounds = z.infer<typeof bounds>;

/** The test `healthy` in the edition that every new request and listing gets. */
export const HEALTHY = { test: 'healthy', edition: 2 } as const satisfies QualityTest;

/** Whether the circuit `quality` can prove the test. */
export function isProvable(test: QualityTest): boolean {
  if (test.while !== undefined) return false;
  if (test.test === 'jumps') return test.only !== 'spikes' && test.within === undefined;
  return test.test === 'flat' || test.test === 'range' || test.test === 'deviation';
}

/** Whether the test has a duration. Such a test fails unless every row has a time. */
export function needsTimes(test: QualityTest): boolean {
  return 'seconds' in test || 'within' in test || 'apart' in test;
}
