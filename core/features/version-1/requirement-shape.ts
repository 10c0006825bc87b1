/**
 * The JSON schema of a buyer's conditions (a *requirement*) in the legacy trade protocol (version 1). requirement-document.ts converts this
 * readable form to the fields that the contract stores.
 */

import { z } from 'zod';
import { KEYWORD_LENGTH_MAX } from '../../dataset/keywords.ts';
import { KEYWORDS_MAX, SCALE_MAX, SLOTS_MAX } from './constants.ts';
import { fixedByType, NAME_LENGTH_MAX } from './labels.ts';
import type { CommittedColumn } from './schema.ts';

/** Maximum characters of a requested category. */
export const CATEGORY_LENGTH_MAX = 1024;
/** The largest number of rows that a requirement can ask for. */
export const MIN_ROWS_MAX = 2 ** 32 - 1;

/** Builds the schema of a requirement. The requirement's text fields use `text(lengthMax)` as their schema. */
export function requirementShape(text: (lengthMax: number) => z.ZodString) {
  const label = text(NAME_LENGTH_MAX);
  /** Only one number format is allowed, so code that reads a requirement does not have to normalize numbers. */
  const decimal = z
    .string()
    .max(64)
    .regex(/^-?\d+(?:\.\d+)?$/, 'is not a number in digits, such as -12.5');
  const bounds = z.tuple([decimal, decimal]);
  const numberColumn = z.strictObject({
    type: z.literal('number'),
    name: label.min(1),
    unit: label,
    scale: z.int().min(0).max(SCALE_MAX),
    /** Inclusive bounds, written with a decimal point. */
    between: bounds,
    /** The bounds for the mean of all rows. They may have at most as many decimals as the column (`scale`). */
    mean: bounds.optional(),
  });
  const categoryColumn = z.strictObject({ type: z.literal('category'), name: label.min(1), equals: text(CATEGORY_LENGTH_MAX).min(1) });
  return z.strictObject({
    version: z.literal(1),
    width: z.literal([16, 32, 64]),
    columns: z
      .array(z.discriminatedUnion('type', [numberColumn, categoryColumn]))
      .min(1)
      .max(SLOTS_MAX),
    minRows: z.int().min(1).max(MIN_ROWS_MAX),
    /** `from` and `to` are ISO 8601 times. A time without a zone is read as UTC. */
    time: z.strictObject({ from: text(64), to: text(64), minSpanMs: z.int().min(0) }).optional(),
    keywords: z.array(text(KEYWORD_LENGTH_MAX).min(1)).max(KEYWORDS_MAX),
  });
}

/** A requirement in readable form. */
export type RequirementDocument = z.infer<ReturnType<typeof requirementShape>>;
export type RequirementColumn = RequirementDocument['columns'][number];

/** Returns the name, unit, type, scale and width that a dataset's column needs in order to match the requested column `asked`. */
export function columnAskedFor(asked: RequirementColumn, width: RequirementDocument['width']): Omit<CommittedColumn, 'source'> {
  return asked.type === 'number'
    ? { name: asked.name, unit: asked.unit, type: 'number', scale: asked.scale, width }
    : { name: asked.name, ...fixedByType.category, width };
}
