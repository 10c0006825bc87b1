/**
 * The stored form of what a home has verified about the chain.
 * It holds the newest verified block (`anchor`), hashes of earlier blocks (`marks`), the nodes that have sent false data (`liars`), and the
 * evidence of a fork. A checkpoint is a block that the network file names as the starting point for verification.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { ledgerEpochSchema } from '../validators/epoch-schema.ts';

const hash = hexOfLength(32);
const height = z.int().min(0);
const blockId = z.object({ height, hash });

const chainSchema = z.object({
  anchor: blockId.extend({ timestampSeconds: z.number(), epoch: ledgerEpochSchema }),
  marks: z.array(z.tuple([height, hash])),
  epochEnds: z.array(z.tuple([z.int(), blockId])),
});
const liarSchema = z.object({ url: z.string(), atMs: z.number(), reason: z.string() });
/** Two certified blocks that cannot be in one chain, with their nodes. `block` and `votes` are in hexadecimal. */
const forkSchema = z.object({ height, blocks: z.array(blockId.extend({ url: z.string(), block: z.string(), votes: z.string() })) });

export const trustRecordSchema = z.object({
  genesisHash: hash,
  savedAtMs: z.number(),
  chain: chainSchema.nullable(),
  /** The newest checkpoint of any network file. Null if the home has never seen one. */
  checkpoint: blockId.nullable(),
  /** The hashes of the checkpoints that the user has told us to ignore. */
  droppedCheckpoints: z.array(hash),
  liars: z.array(liarSchema),
  fork: forkSchema.nullable(),
});

export type TrustRecord = z.infer<typeof trustRecordSchema>;
export type ChainRecord = z.infer<typeof chainSchema>;
export type Liar = z.infer<typeof liarSchema>;
export type Fork = z.infer<typeof forkSchema>;

/** Stores the record encrypted and authenticated. All providers with the same store object share one anchor. */
export interface TrustStore {
  read(): TrustRecord | null | Promise<TrustRecord | null>;
  write(record: TrustRecord): void | Promise<void>;
}
