/** Types and functions that the stages of the demo share. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { AppError } from '../base/app-error.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';

/** The inputs of a demo run. */
export interface StoryPlan {
  /** The folder that contains `network`. The two homes and the received file are created in it. */
  readonly folder: string;
  readonly lock: DocumentLock;
  readonly data: string;
  /** The column that the requirement asks for. Defaults to the first number column. */
  readonly column?: string;
  /** Inclusive bounds, as decimals. */
  readonly between: readonly [string, string];
  readonly keywords: readonly string[];
  /** Real names that the two give to the PKG, and to nobody else. */
  readonly names?: { readonly owner: string; readonly consumer: string };
}

/** Receives the demo's progress. */
export interface StoryListener {
  /** A stage of the paper begins. */
  stage(number: number, title: string): void;
  /** A step has finished, in this run or an earlier one. */
  done(what: string): void;
  /** Reports a check. A failed check stops the demo. */
  check(what: string, holds: boolean): void;
  progress(what: string): void;
}

/** SHA-256 of a file, as hexadecimal digits. */
export async function digestOf(path: string): Promise<string> {
  if (!existsSync(path))
    throw new AppError('FILE_NOT_READABLE', {
      what: `${path} is not there.`,
      consequence: 'Nothing was compared.',
      remedy: 'Check the path.',
    });
  return createHash('sha256')
    .update(await readFile(path))
    .digest('hex');
}

export function inOrder(timeline: readonly { readonly blockNumber: number }[]): boolean {
  return timeline.every((entry, index) => index === 0 || entry.blockNumber >= (timeline[index - 1]?.blockNumber ?? 0));
}

export function short(value: bigint): string {
  return `0x${value.toString(16).slice(0, 12)}...`;
}
