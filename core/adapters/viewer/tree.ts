/** Groups chunks by their numbers into a tree. A new or deleted chunk changes only the groups that hold it. */
import { hash } from 'node:crypto';
import type { Chunk } from './subject.ts';

export const FAN_OUT = 16;
/** Chunks of a journal have fractions as numbers. */
const SIZE_MIN = FAN_OUT ** -4;

/** Has the chunks from `number` to just before `endNumber`. */
export interface Group extends Omit<Chunk, 'blocks'> {
  readonly endNumber: number;
  readonly children: readonly TreeNode[];
  /** Its chunks have different folders for summaries. It gets no summary, because deleting a chunk clears only one folder. */
  readonly isMixed?: boolean;
}

export type TreeNode = Chunk | Group;

export const isMixed = (node: TreeNode): boolean => 'children' in node && node.isMixed === true;

/** `chunks` must not be empty. */
export function treeOf(chunks: readonly Chunk[]): TreeNode {
  const first = chunks[0] as Chunk;
  const last = chunks.at(-1) as Chunk;
  if (first === last) return first;
  let size = SIZE_MIN;
  while (Math.floor(first.number / size) !== Math.floor(last.number / size)) size *= FAN_OUT;
  const children = [...Map.groupBy(chunks, (chunk) => Math.floor((FAN_OUT * chunk.number) / size)).values()].map(treeOf);
  const number = Math.floor(first.number / size) * size;
  return {
    number,
    endNumber: number + size,
    children,
    from: first.from,
    to: last.to,
    stamp: hash('sha256', children.map(({ stamp }) => stamp).join()),
    isJournal: children.some(({ isJournal }) => isJournal),
    hasUntimedRows: last.hasUntimedRows === true,
    isTransient: children.some(({ isTransient }) => isTransient),
    summaries: first.summaries,
    isMixed: children.some((child) => isMixed(child) || child.summaries?.path !== first.summaries?.path),
  };
}
