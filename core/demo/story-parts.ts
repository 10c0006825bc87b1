/**
 * Types and helpers that all variants of `vouchsafe demo` share.
 * A *story* is one scripted run of the demo, which reports its stages and checks to a listener.
 */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Hex } from '../base/bytes.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import { csvOf } from '../dataset/table/csv.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { sha256OfFile } from '../platform/proving/artifact-files.ts';
import { poll } from '../platform/system/polling.ts';
import { withTable } from '../platform/tables/table-folder.ts';
import type { QualityTest } from '../proofs/quality/tests.ts';

export interface StoryPlan {
  /** The working folder. It contains the `network` folder, and the demo adds both homes, and the sent and the received file. */
  readonly folder: string;
  readonly lock: DocumentLock;
  readonly data: string;
  /** The column that the buyer's requirement asks for. Defaults to the first number column. */
  readonly column?: string;
  /** The lowest and the highest value that the requirement allows in the column, as decimal numbers. */
  readonly between: readonly [string, string];
  readonly keywords: readonly string[];
  /** The latest time that the requirement allows, in ISO 8601. The owner sells only the rows up to it. */
  readonly latest?: string;
  /** The quality tests that the buyer demands of the column. */
  readonly tests?: readonly QualityTest[];
  /** The real names of the owner and the buyer. Only the key service (PKG), which admits members, sees them. */
  readonly names?: { readonly owner: string; readonly consumer: string };
}

export interface StoryListener {
  /** Called when a stage of the demo begins. A stage with the number 0 is shown without a number. */
  stage(number: number, title: string): void;
  /** Called for each finished step, even if an earlier run finished it. */
  done(what: string): void;
  /** Reports a check. A failed check stops the demo. */
  check(what: string, holds: boolean): void;
  progress(what: string): void;
}

/** Saves the table that the owner has sold as CSV, and returns the SHA-256 of that file. */
export async function digestOfSent({ folder }: StoryPlan, owner: OpenHome, datasetId: Hex): Promise<string> {
  const path = join(folder, 'sent.csv');
  await withTable((await owner.tables).ownFiles(datasetId), (table) => writeFile(path, csvOf(table)));
  return digestOf(path);
}

/** Returns the SHA-256 of a file in hexadecimal. */
export async function digestOf(path: string): Promise<string> {
  return (await sha256OfFile(path)).slice(2);
}

export function isInBlockOrder(timeline: readonly { readonly blockNumber: number }[]): boolean {
  return timeline.every((entry, index) => index === 0 || entry.blockNumber >= (timeline[index - 1]?.blockNumber ?? 0));
}

export function abbreviateHex(value: bigint): string {
  return `0x${value.toString(16).slice(0, 12)}...`;
}

/** The demo's network is thrown away, so a user's own file needs no true zone. */
export const demoImport = { pseudonymIndex: 0, units: new Map<string, string>(), answers: { zone: 'UTC' } };

/**
 * Waits until another person's transaction is visible, because two people may use different validators, and one may lag behind.
 * Polls `read` until it returns a non-null value that satisfies `isCurrent`. After 30 seconds, returns the last value read.
 */
export async function whenVisible<Value>(read: () => Promise<Value | null>, isCurrent = (_: Value) => true): Promise<Value | null> {
  const attempt = async () => {
    const value = await read();
    return value !== null && isCurrent(value) ? value : undefined;
  };
  return (await poll(attempt, { everyMs: 200, forMs: 30_000 })) ?? read();
}
