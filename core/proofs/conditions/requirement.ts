/**
 * Defines the readable JSON form of a *requirement*, the conditions that a buyer sets for the data (docs/spec/proofs.md, "The
 * requirement"). It has one *slot* for each requested column. A slot holds *claims*, each a lower or upper bound on a *fact*, a statistic
 * such as the mean. The buyer publishes the JSON, which the market contract calls `words`, together with the requirement's hash. Code that
 * reads the JSON must check it against that hash.
 */
import { z } from 'zod';
import { utf8 } from '../../base/bytes.ts';
import { factNames } from '../../dataset/table/facts.ts';
import type { ColumnKind } from '../../dataset/table/table.ts';
import { type QualityTest, qualityTestShape, TESTS_MAX } from '../quality/tests.ts';

export const SLOTS_MAX = 8;
export const CLAIMS_MAX = 8;
export const PUBLISHED_JSON_BYTES_MAX = 4096;
export const KEYWORDS_MAX = 16;
export const KEYWORD_LENGTH_MAX = 64;
export const TITLE_LENGTH_MAX = 120;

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
  // Unknown fields are ignored, so later versions can add fields.
  return z.object({
    version: z.literal(2),
    /** The title of the request, as users see it. Neither the title nor the keywords are part of the requirement's hash. */
    title: text(TITLE_LENGTH_MAX).exactOptional(),
    slots: z
      .array(
        z.discriminatedUnion('kind', [
          z.object({ ...slotOf('number'), unit: text(100), tests: z.array(qualityTestShape).max(TESTS_MAX).exactOptional() }),
          z.object(slotOf('time')),
          z.object(slotOf('text')).refine(asksForOneText, 'mostFrequent must have the same text in atLeast and atMost'),
        ]),
      )
      .min(1)
      .max(SLOTS_MAX),
    keywords: z.array(text(KEYWORD_LENGTH_MAX).min(1)).max(KEYWORDS_MAX),
    /** Whether the buyer buys only from owners with a confirmed name. The hash does not cover it. */
    named: z.boolean().exactOptional(),
    /** The address of the contract in which the quality tests must be recorded as proved. Without it, they are checked on delivery. */
    testRecords: z
      .string()
      .regex(/^0x[0-9a-f]{40}$/)
      .exactOptional(),
  });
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

/** Returns the unformatted bound of a claim. */
export function boundOf(claim: Claim): string {
  return 'atMost' in claim ? claim.atMost : claim.atLeast;
}

/** Returns the unit in which the buyer wrote the bounds of a slot. */
export function unitAsked(slot: RequirementSlot): string {
  return slot.kind === 'number' ? slot.unit : 's';
}

/** Validates a requirement. Returns the requirement, or a description of the first problem. */
export function parseRequirement(value: unknown): { readonly requirement: Requirement } | { readonly problem: string } {
  const read = shape.safeParse(value);
  if (read.success) return { requirement: read.data };
  const issue = read.error.issues[0];
  return { problem: `${issue?.path.join('.') || 'it'}: ${issue?.message ?? 'is malformed'}` };
}

/** Serializes a value as JSON for publishing. Returns null if the JSON is too long for the contract. */
export function serializeForPublishing(value: object): string | null {
  const json = JSON.stringify(value);
  return utf8(json).length <= PUBLISHED_JSON_BYTES_MAX ? json : null;
}
