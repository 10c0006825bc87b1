/** Schemas that both file-work.ts and table-work.ts use. */
import { z } from 'zod';

export const bytes = (least: number, most: number) =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length >= least && value.length <= most, 'must be bytes');
export const label = z.object({ context: bytes(1, 4096), plaintextBytes: z.int().min(0), chunkBytes: z.int().positive() });
