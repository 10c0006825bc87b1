/**
 * An *answer* is the part of an offer that says which columns of the owner's dataset meet the buyer's requirement.
 * The buyer reads the answer as JSON, and the offer's proof contains the answer's hash.
 */
import { z } from 'zod';
import type { FieldHash } from '../../dataset/field.ts';
import { type Description, describe, descriptionHash } from '../../dataset/table/commitment.ts';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { type Column, checkColumns, MalformedTable } from '../../dataset/table/table.ts';
import { type Requirement, SLOTS_MAX } from './words.ts';

const shape = z.object({
  version: z.literal(2),
  columns: z
    .array(
      z.object({
        position: z
          .int()
          .min(0)
          .max(COLUMNS_MAX - 1),
        title: z.string(),
        unit: z.string(),
        decimals: z.int(),
        rounded: z.boolean(),
      }),
    )
    .min(1)
    .max(SLOTS_MAX),
});

/**
 * A requirement has one *slot* for each column that the buyer requests. The answer lists one offered column per slot, in the same order.
 */
export type Answer = z.infer<typeof shape>;

/**
 * The `requirement` circuit always has SLOTS_MAX slots.
 * If a requirement has fewer, this placeholder describes the column of each unused slot.
 */
export const unusedDescription: Description = { kind: 0n, quantity: 0n, numerator: 1n, denominator: 1n, shift: 0n, heading: 0n };

/** Builds the answer that lists the columns at `positions`. */
export function answerOf(columns: readonly Column[], positions: readonly number[]): Answer {
  return {
    version: 2,
    columns: positions.map((position) => {
      const { title, unit, decimals, rounded } = columns[position] as Column;
      return { position, title, unit, decimals, rounded };
    }),
  };
}

/** Returns the hash of an answer to a requirement. @throws MalformedTable */
export function answerHash({ slots }: Requirement, { columns }: Answer, hash: FieldHash): bigint {
  const described = columns.map((column, index): Column => ({ ...column, kind: slots[index]?.kind ?? 'text' }));
  checkColumns(described);
  return hash.hash(
    Array.from({ length: SLOTS_MAX }, (_, slot) => {
      const column = described[slot];
      return [BigInt(columns[slot]?.position ?? 0), descriptionHash(column === undefined ? unusedDescription : describe(column), hash)];
    }).flat(),
  );
}

/** Parses a published answer. Returns null if it is malformed or does not match the hash in the offer's proof. */
export function readPublishedAnswer(json: string, requirement: Requirement, proved: bigint, hash: FieldHash): Answer | null {
  try {
    const read = shape.safeParse(JSON.parse(json));
    if (!read.success || read.data.columns.length !== requirement.slots.length) return null;
    return answerHash(requirement, read.data, hash) === proved ? read.data : null;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof MalformedTable) return null;
    throw error;
  }
}
