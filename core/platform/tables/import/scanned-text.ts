/** Lets a worker thread (scan-thread.ts) parse the next pieces of a large text file, while the caller works on the current piece. */
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { type BlockMemory, blockMemory, type TextBlock, textBlock } from '../../../dataset/import/formats/clean-block.ts';
import type { BlockFormat } from '../../../dataset/import/plan.ts';
import { findScript } from '../../system/own-process.ts';

/** The greatest length of a piece. V8 asks the system for new memory for each string of 128 KiB or more, which is slow. */
export const SCANNED_LENGTH = 86 * 1024;
const SLOTS = 16;
const BEYOND_LATIN1 = /[\u0100-\uffff]/;

/** Yields each piece as a clean block if it is one, and otherwise as it is. A block's memory is reused when the next piece is requested. */
export async function* scannedText(pieces: AsyncIterable<string>, format: BlockFormat): AsyncGenerator<TextBlock | string> {
  // The longest piece also has the rest of a character from the piece before.
  const slots = Array.from({ length: SLOTS }, () => blockMemory(SCANNED_LENGTH + 4));
  await using worker = new Worker(findScript('scan-thread'), { workerData: { format, slots } });
  const replies = on(worker, 'message');
  const waiting: string[] = [];
  let done = 0;
  const next = async () => {
    const [rows] = (await replies.next()).value as [number];
    const text = waiting.shift() as string;
    const memory = slots[done++ % SLOTS] as BlockMemory;
    return rows === 0 ? text : textBlock(text, memory, rows, format.marks.length);
  };
  for await (const text of pieces) {
    const slot = (done + waiting.length) % SLOTS;
    const length = BEYOND_LATIN1.test(text) ? 0 : Buffer.from((slots[slot] as BlockMemory).bytes.buffer).write(text, 'latin1');
    worker.postMessage({ slot, length });
    if (waiting.push(text) === SLOTS) yield await next();
  }
  while (waiting.length > 0) yield await next();
}
