/** Schemas that both file-work.ts and table-work.ts use. */
import { z } from 'zod';

export const path = z.string().min(1).max(4096);
/** The additional files of an import. They are joined with the first file into one table. */
export const morePaths = z.array(path).max(499).exactOptional();
export const bytes = (least: number, most: number) =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length >= least && value.length <= most, 'must be bytes');
export const label = z.object({ context: bytes(1, 4096), plaintextBytes: z.int().min(0), chunkBytes: z.int().positive() });
