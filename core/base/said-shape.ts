/**
 * Validates translatable sentences that come from other processes.
 * This code needs zod, which is slow to import. It is kept out of sentence.ts, because every command loads that file at start-up.
 */
import { z } from 'zod';
import type { Said, Sentence, SentenceValue } from './sentence.ts';

/** Formatting a date beyond this limit throws. */
const DATE_MS_MAX = 8.64e15;

/** Returns the schema of a sentence. `text` validates each string, and `depth` limits how deeply sentences can nest. */
export function saidShape(text: z.ZodType<string>, depth: number): z.ZodType<Said> {
  return depth === 0 ? text : z.union([text, sentenceShape(text, depth)]);
}

function sentenceShape(text: z.ZodType<string>, depth: number): z.ZodType<Sentence> {
  const plain = z.union([text, z.number(), z.strictObject({ atMs: z.number().min(-DATE_MS_MAX).max(DATE_MS_MAX) })]);
  const value: z.ZodType<SentenceValue> = depth === 1 ? plain : z.union([plain, sentenceShape(text, depth - 1)]);
  return z.strictObject({ template: text.refine(usesEachValueOnce), values: z.array(value) });
}

/** Refuses a template that repeats a placeholder. With such templates, a few kilobytes of nested sentences could expand to gigabytes. */
function usesEachValueOnce(template: string): boolean {
  const indices = [...template.matchAll(/\{(\d+)\}/g)].map(([, index]) => Number(index));
  return new Set(indices).size === indices.length;
}
