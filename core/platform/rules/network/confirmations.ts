/** The setting of a network's file that says when a transaction is final. A window may import it, because it needs no cryptography. */
import { z } from 'zod';

/**
 * When a transaction counts as final: after this number of later blocks, or only once the chain reports its block as `finalized`.
 * The number is 0 on a chain with instant finality.
 */
export const confirmationsSchema = z.union([z.int().min(0).max(1000), z.literal('finalized')]);
