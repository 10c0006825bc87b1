/** The state and functions that are common to all parts of a vault, the process that holds one profile's keys. */

import { isAppError } from '../../core/base/app-error.ts';
import type { Hex } from '../../core/base/bytes.ts';
import type { Agenda, EntryName, EntryProgress } from '../../core/services/member/agenda/agenda.ts';
import type { Participant } from '../../core/services/member/home/participant.ts';
import type { Matcher } from '../../core/services/member/trade/matcher.ts';
import type { DatasetDocument } from '../../core/version-1/dataset-folder.ts';
import type { DatasetPlace } from '../../core/version-1/dataset-work.ts';
import type { EventOf } from '../ipc-contract.ts';
import type { CallContext } from '../link.ts';
import { viewOfError } from '../link.ts';
import { type ErrorView, type NetworkStatusView, secondsMax } from '../views.ts';
import type { ChainMemory } from './vault-memory.ts';

export type Topic = EventOf<'data.changed'>['topics'][number];

/** An open vault. */
export interface Vault {
  readonly participant: Participant;
  readonly agenda: Agenda;
  readonly matcher: Matcher;
  readonly chain: ChainMemory;
  /** Returns a dataset's `dataset.json`, which never changes. Returns undefined if the dataset's files are missing. */
  readonly description: (place: DatasetPlace) => Promise<DatasetDocument | undefined>;
  /** The latest warning about each company's authority. */
  readonly warnings: Map<string, NetworkStatusView['warnings'][number]>;
  /** Aborts when the vault stops. */
  readonly closing: AbortSignal;
  /** Tells the windows which kinds of data (topics) have changed, so that they reload that data. */
  readonly changed: (...topics: Topic[]) => void;
}

/** Whether an address is one of this profile's pseudonyms. */
export function isOwn({ participant }: Vault, address: Hex): boolean {
  return participant.pseudonyms.some((pseudonym) => pseudonym.address === address);
}

/** Returns the error that blocks an entry of the agenda (the vault's queue of background work), or null. */
export function obstacleOf({ agenda }: Vault, name: EntryName): ErrorView | null {
  const error = agenda.view(name)?.error ?? null;
  return error === null ? null : viewOfError(error);
}

/** Limits a time from the chain to the range that a `Date` can hold. Other members can publish any number as a time. */
export function secondsView(seconds: bigint): number {
  return Number(seconds < secondsMax ? seconds : secondsMax);
}

/** Returns the result of `ask`. If the chain is unreachable, returns the value `otherwise` instead. */
export async function whileOnline<Answer, Other>(ask: () => Promise<Answer>, otherwise: Other): Promise<Answer | Other> {
  try {
    return await ask();
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    return otherwise;
  }
}

/** Returns a call's abort signal and progress callback, in the form that the agenda expects. */
export function watchOf({ signal, onProgress }: CallContext): {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: EntryProgress) => void;
} {
  return { signal, onProgress };
}

/** Returns a callback that reports `done / total` as the progress of `step`. */
export function progressOf(step: string, onProgress: (progress: EntryProgress) => void): (done: number, total: number) => void {
  return (done, total) => onProgress({ step, fraction: total === 0 ? null : Math.min(1, done / total) });
}
