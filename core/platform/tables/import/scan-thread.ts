/** This worker thread scans pieces of a large text file for clean blocks (scanned-text.ts). It replies to each piece, in order. */
import { parentPort, workerData } from 'node:worker_threads';
import { blockScanner } from '../../../dataset/import/formats/block-scanner.ts';
import type { BlockMemory } from '../../../dataset/import/formats/clean-block.ts';
import type { BlockFormat } from '../../../dataset/import/plan.ts';

const { format, slots } = workerData as { readonly format: BlockFormat; readonly slots: readonly BlockMemory[] };
const scan = blockScanner(format);
parentPort?.on('message', ({ slot, length }: { slot: number; length: number }) => {
  const memory = slots[slot] as BlockMemory;
  parentPort?.postMessage(scan(Buffer.from(memory.bytes.buffer).toString('latin1', 0, length), memory));
});
