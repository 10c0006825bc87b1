/**
 * A *column mapping* (`answer` in contracts and circuits) says which columns of the owner's dataset meet the buyer's requirement.
 * The buyer reads the mapping as JSON, and the offer's proof contains the hash of the mapping's first SLOTS_MAX columns.
 */
import { z } from 'zod';
import type { FieldHash } from '../../dataset/field.ts';
import { type Description, describe, descriptionHash } from '../../dataset/table/commitment.ts';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { type Column, checkColumns, MalformedTable } from '../../dataset/table/table.ts';
import { REQUEST_SLOTS_MAX, type Requirement, SLOTS_MAX } from './requirement.ts';

export const columnMappingShape = z.object({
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
    .max(REQUEST_SLOTS_MAX),
});

/**
 * A requirement has one *slot* for each column that the buyer requests. The mapping lists one offered column per slot, in the same order.
 */
export type ColumnMapping = z.infer<typeof columnMappingShape>;

/**
 * The `requirement` circuit always has SLOTS_MAX slots.
 * If a requirement has fewer, this placeholder describes the column of each unused slot.
 */
export const unusedDescription: Description = { kind: 0n, quantity: 0n, numerator: 1n, denominator: 1n, shift: 0n, heading: 0n };

export function columnMappingOf(columns: readonly Column[], positions: readonly number[]): ColumnMapping {
  return {
    version: 2,
    columns: positions.map((position) => {
      const { title, unit, decimals, rounded } = columns[position] as Column;
      return { position, title, unit, decimals, rounded };
    }),
  };
}

/** Returns the hash of a mapping for a requirement. @throws MalformedTable */
export function columnMappingHash({ slots }: Requirement, { columns }: ColumnMapping, hash: FieldHash): bigint {
  const described = columns.map((column, index): Column => ({ ...column, kind: slots[index]?.kind ?? 'text' }));
  checkColumns(described);
  const descriptions = described.map(describe);
  const ofSlot = (slot: number) => [BigInt(columns[slot]?.position ?? 0), descriptionHash(descriptions[slot] ?? unusedDescription, hash)];
  return hash.hash(Array.from({ length: SLOTS_MAX }, (_, slot) => ofSlot(slot)).flat());
}

/** Parses a published mapping. Returns null if it is malformed or does not match the hash in the offer's proof. */
export function readPublishedMapping(json: string, requirement: Requirement, proved: bigint, hash: FieldHash): ColumnMapping | null {
  try {
    const read = columnMappingShape.safeParse(JSON.parse(json));
    if (!read.success || read.data.columns.length !== requirement.slots.length) return null;
    const positions = new Set(read.data.columns.map(({ position }) => position));
    if (requirement.version > 2 && positions.size < requirement.slots.length) return null;
    return columnMappingHash(requirement, read.data, hash) === proved ? read.data : null;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof MalformedTable) return null;
    throw error;
  }
}
