/**
 * Defines the readable JSON form of a *requirement*, the conditions that a buyer sets for the data (docs/spec/proofs.md, "The
 * requirement"). It has one *slot* for each requested column. A slot holds *claims*, each a lower or upper bound on a *fact*, a statistic
 * such as the mean. The buyer publishes the JSON, which the market contract calls `words`, together with the requirement's hash. Code that
 * reads the JSON must check it against that hash.
 *
 * Version 3 adds further slots, further quality tests, and the choice of which tests are proved (docs/spec/quality.md).
 */
import { z } from 'zod';
import { utf8 } from '../../base/bytes.ts';
import { firstIssue, tryParseJson } from '../../base/json.ts';
import { factNames } from '../../dataset/table/facts.ts';
import type { ColumnKind } from '../../dataset/table/table.ts';
import { HEALTHY, type QualityTest, qualityTestShape, TESTS_MAX, version2TestShape } from '../quality/tests.ts';

/** The slots that the requirement's hash and the proofs cover. Version 2 has no others. */
export const SLOTS_MAX = 8;
/** The limits of version 3. */
export const REQUEST_SLOTS_MAX = 32;
export const REQUEST_TESTS_MAX = 64;
const NEWEST_VERSION = 3;
export const CLAIMS_MAX = 8;
export const PUBLISHED_JSON_BYTES_MAX = 4096;
/** The room for a request's field `to`, which is added when the request is published. */
export const RECIPIENT_BYTES = 229;
export const KEYWORDS_MAX = 16;
export const KEYWORD_LENGTH_MAX = 64;
export const TITLE_LENGTH_MAX = 120;
/** Stored and published requests with quality tests can have this keyword, which their buyers did not choose. The reader hides it. */
const TESTS_KEYWORD = 'offers need Vouchsafe 0.6.0';

/** Returns the schema of a requirement. The function `text` creates the schema of a string with a maximum length. */
export function requirementSchemaFor(text: (lengthMax: number) => z.ZodString) {
  /** A number, a time or a text, depending on the fact. */
  const bound = text(1024).min(1);
  const claimOf = (kind: ColumnKind) => {
    const fact = z.literal(factNames(kind) as [string, ...string[]]);
    // Strict objects refuse a claim that has both `atLeast` and `atMost`. Otherwise parsing would silently drop one of the two bounds.
    return z.union([z.strictObject({ fact, atLeast: bound }), z.strictObject({ fact, atMost: bound })]);
  };
  const slotOf = <Kind extends ColumnKind>(kind: Kind) => ({
    /** The title of the column that the buyer wants. The title is not part of the requirement's hash. */
    asks: text(300),
    kind: z.literal(kind),
    claims: z.array(claimOf(kind)).max(CLAIMS_MAX),
  });
  const noTests = z.never('only a number column can have quality tests').exactOptional();
  // Unknown fields are ignored, so later versions can add fields.
  const fields = z.object({
    version: z.literal([2, NEWEST_VERSION]),
    /** The title of the request, as users see it. Neither the title nor the keywords are part of the requirement's hash. */
    title: text(TITLE_LENGTH_MAX).exactOptional(),
    slots: z
      .array(
        z.discriminatedUnion('kind', [
          z
            .object({ ...slotOf('number'), unit: text(100), tests: z.array(qualityTestShape).exactOptional() })
            // The promise of an offer hashes the unit as canonical JSON, which has no form for half of a surrogate pair.
            .refine(({ unit, tests = [] }) => tests.length === 0 || unit.isWellFormed(), 'a tested column needs a unit in valid Unicode'),
          z.object({ ...slotOf('time'), tests: noTests }),
          z
            .object({ ...slotOf('text'), tests: noTests })
            .refine(asksForOneText, 'mostFrequent must have the same text in atLeast and atMost'),
        ]),
      )
      .min(1)
      .max(REQUEST_SLOTS_MAX),
    keywords: z.array(text(KEYWORD_LENGTH_MAX).min(1)).max(KEYWORDS_MAX),
    /** Whether the buyer buys only from owners with a confirmed name. The hash does not cover it. */
    named: z.boolean().exactOptional(),
    /** The address of the contract that must record the tests as proved. Without it, all tests are checked on delivery. */
    testRecords: z
      .string()
      .regex(/^0x[0-9a-f]{40}$/)
      .exactOptional(),
    /** Set by `parsePublished` if the request has quality tests that this version cannot read. All its tests are then left out. */
    hasUnknownTests: z.literal(true).exactOptional(),
  });
  return fields.superRefine(({ version, slots }, context) => {
    const message = version === 2 ? version2Problem(slots) : version3Problem(slots);
    if (message !== null) context.addIssue({ code: 'custom', path: ['slots'], message });
  });
}

type TestedSlots = readonly { readonly kind: ColumnKind; readonly tests?: readonly QualityTest[] }[];

function version2Problem(slots: TestedSlots): string | null {
  const tests = slots.flatMap(({ tests = [] }) => tests);
  if (slots.length > SLOTS_MAX) return `must have at most ${SLOTS_MAX} columns in version 2`;
  if (tests.length > TESTS_MAX) return `must have at most ${TESTS_MAX} quality tests in all in version 2`;
  return tests.every((test) => version2TestShape.safeParse(test).success) ? null : 'have a quality test that needs version 3';
}

function version3Problem(slots: TestedSlots): string | null {
  const tests = slots.flatMap(({ tests = [] }) => tests);
  if (tests.length > REQUEST_TESTS_MAX) return `must have at most ${REQUEST_TESTS_MAX} quality tests in all`;
  if (tests.filter(({ proved }) => proved).length > TESTS_MAX) return `must have at most ${TESTS_MAX} proved quality tests`;
  if (slots.slice(SLOTS_MAX).some(({ tests = [] }) => tests.some(({ proved }) => proved)))
    return `can have proved quality tests only in the first ${SLOTS_MAX} columns`;
  if (slots.some(({ tests = [] }) => tests.filter(({ test }) => test === 'healthy').length > 1))
    return 'must have the test "healthy" at most once for each column';
  if (tests.some((test) => test.while !== undefined && slots[test.while.slot]?.kind !== 'number'))
    return 'must name a number column in each "while"';
  return null;
}

/**
 * The `requirement` circuit has no test for equality, only lower and upper bounds.
 * To ask for a specific text, a requirement therefore needs two claims with that text: one with `atLeast` and one with `atMost`.
 */
function asksForOneText({ claims }: { readonly claims: readonly Claim[] }): boolean {
  const textClaims = claims.filter(({ fact }) => fact === 'mostFrequent');
  const texts = new Set(textClaims.map((claim) => ('atMost' in claim ? claim.atMost : claim.atLeast)));
  const sides = new Set(textClaims.map((claim) => 'atMost' in claim));
  return texts.size === 0 || (texts.size === 1 && sides.size === 2);
}

const shape = requirementSchemaFor((lengthMax) => z.string().max(lengthMax));

export type Requirement = z.infer<typeof shape>;
/** The conditions for one column. */
export type RequirementSlot = Requirement['slots'][number];
/** One condition: a lower or upper bound on a statistic (fact) of the column. */
export type Claim = RequirementSlot['claims'][number];

/** A quality test, with the index and the unit of the slot that demands it. The requirement's hash does not cover tests. */
export interface AskedTest {
  readonly slot: number;
  readonly unit: string;
  readonly test: QualityTest;
}

export function testsAsked({ slots }: Pick<Requirement, 'slots'>): AskedTest[] {
  return slots.flatMap((each, slot) => (each.kind === 'number' ? (each.tests ?? []).map((test) => ({ slot, unit: each.unit, test })) : []));
}

/**
 * Whether an offer must make a promise that the judges check. That holds for a request with quality tests, even if this version cannot read
 * them, and for every request of version 3, because no proof covers its further slots.
 */
export function hasTests(requirement: Pick<Requirement, 'version' | 'slots' | 'hasUnknownTests'>): boolean {
  return requirement.version > 2 || requirement.hasUnknownTests === true || testsAsked(requirement).length > 0;
}

/**
 * Returns the tests that need a proof before payment, each with its index in `testsAsked`.
 * Version 2 proves all tests or none, and version 3 marks each proved test.
 */
export function provedTests(requirement: Requirement): (AskedTest & { readonly index: number })[] {
  if (requirement.testRecords === undefined) return [];
  const numbered = testsAsked(requirement).map((asked, index) => ({ ...asked, index }));
  return numbered.filter(({ test }) => requirement.version === 2 || test.proved);
}

export const testChecks = ['proved', 'on-delivery', 'mixed'] as const;
export type TestsCheck = (typeof testChecks)[number];

/** Returns whether a request's tests are proved before payment, checked on delivery, or some of each. Returns null if it has none. */
export function testCheckOf(requirement: Requirement, proved = provedTests(requirement).length): TestsCheck | null {
  const all = testsAsked(requirement).length;
  if (all === 0) return null;
  if (proved === 0) return 'on-delivery';
  return proved === all ? 'proved' : 'mixed';
}

/** Marks the tests for which `isProved` returns true, and removes every other mark. It is called for each test in order. */
export function withProofMarks(requirement: Requirement, isProved: (test: QualityTest, slot: number) => boolean): Requirement {
  return mapTests(requirement, ({ proved: _, ...test }, slot) => (isProved(test, slot) ? { ...test, proved: true } : test));
}

/** Gives `healthy` the edition of all new requests and listings. An order copies its listing's edition, and must not get this one. */
export function inNewestEdition(requirement: Requirement): Requirement {
  return mapTests(requirement, (test) => (test.test === 'healthy' ? { ...test, ...HEALTHY } : test));
}

export function mapTests(requirement: Requirement, change: (test: QualityTest, slot: number) => QualityTest): Requirement {
  const slots = requirement.slots.map((slot, index) =>
    slot.kind === 'number' && slot.tests ? { ...slot, tests: slot.tests.map((test) => change(test, index)) } : slot,
  );
  return { ...requirement, slots };
}

/** Converts a request to version 2 if that keeps its meaning, because version 3 needs a promise and its check even without tests. */
export function inLowestVersion(requirement: Requirement): Requirement {
  const lowered: Requirement = { ...withProofMarks(requirement, () => false), version: 2 };
  const isSame = testCheckOf(requirement) !== 'mixed' && version2Problem(lowered.slots) === null;
  return isSame && serializeRequest(lowered) !== null ? lowered : requirement;
}

/** Returns the unformatted bound of a claim. */
export function boundOf(claim: Claim): string {
  return 'atMost' in claim ? claim.atMost : claim.atLeast;
}

/** Returns the unit in which the buyer wrote the bounds of a slot. */
export function unitAsked(slot: RequirementSlot): string {
  return slot.kind === 'number' ? slot.unit : 's';
}

/** In version 3, a slot's `kind` defaults to `number`, and its `claims` to none, which leaves room for more columns. */
function withDefaults(value: unknown): unknown {
  const { version, slots } = Object(value);
  if (version !== NEWEST_VERSION || !Array.isArray(slots)) return value;
  return { ...Object(value), slots: slots.map((slot) => ({ kind: 'number', claims: [], ...slot })) };
}

/** Validates a requirement. Returns the requirement, or a description of the first problem. */
export function parseRequirement(value: unknown): { readonly requirement: Requirement } | { readonly problem: string } {
  const read = shape.safeParse(withDefaults(value));
  return read.success ? { requirement: read.data } : { problem: firstIssue(read.error) };
}

/**
 * Returns the path of each key that parsing has dropped from `given`, such as `slots.0.test`.
 * A published request may have keys of a later version, but in a user's own file such a key is most likely a misspelt condition.
 */
export function unknownKeys(given: unknown, parsed: object): string[] {
  if (typeof given !== 'object' || given === null) return [];
  return Object.entries(given).flatMap(([key, value]) =>
    Object.hasOwn(parsed, key) ? unknownKeys(value, Reflect.get(parsed, key)).map((path) => `${key}.${path}`) : [key],
  );
}

/**
 * Parses the JSON of a published request, and hides `TESTS_KEYWORD`. Returns null if the JSON is malformed.
 * Malformed or unknown tests only set `hasUnknownTests`, because a judge must still check the request's other conditions.
 */
export function parsePublished(json: string): Requirement | null {
  const { hasUnknownTests: _, ...published } = Object(withDefaults(tryParseJson(json))) as Record<string, unknown>;
  const requirement = shape.safeParse(published).data ?? parseWithoutTests(published);
  if (requirement === null || !hasTests(requirement)) return requirement;
  return { ...requirement, keywords: requirement.keywords.filter((keyword) => keyword !== TESTS_KEYWORD) };
}

function parseWithoutTests({ testRecords: _, slots, ...rest }: Record<string, unknown>): Requirement | null {
  if (!Array.isArray(slots)) return null;
  const plainSlots = slots.map((slot) => {
    const { tests: __, ...plain } = Object(slot);
    return plain;
  });
  return shape.safeParse({ ...rest, slots: plainSlots, hasUnknownTests: true }).data ?? null;
}

/** Whether a published request says that it has a version that this program cannot read. Anybody can publish such a text. */
export function needsNewerVersion(json: string): boolean {
  const { version } = Object(tryParseJson(json));
  return Number.isInteger(version) && version > NEWEST_VERSION;
}

/** Returns the JSON that `parsePublished` reads, or null if it is too long for the contract. */
export function serializeRequest(requirement: Requirement): string | null {
  if (requirement.version === 2) return serializeForPublishing(requirement, RECIPIENT_BYTES);
  const slots = requirement.slots.map(({ kind, claims, ...slot }) => ({
    ...slot,
    ...(kind !== 'number' && { kind }),
    ...(claims.length > 0 && { claims }),
  }));
  return serializeForPublishing({ ...requirement, slots }, RECIPIENT_BYTES);
}

/** Serializes a value as JSON for publishing. Returns null unless the contract has room for it and `reservedBytes` more. */
export function serializeForPublishing(value: object, reservedBytes = 0): string | null {
  const json = JSON.stringify(value);
  return utf8(json).length + reservedBytes <= PUBLISHED_JSON_BYTES_MAX ? json : null;
}
