/**
 * Divides a storage node's room among pseudonyms (members' accounts): the last quarter is only for pseudonyms that hold at most 1 % of the
 * room. A node does not know which pseudonyms belong together, but a member with 16 of them still leaves at least 9 % to the others.
 */
import { AppError } from '../../base/app-error.ts';

/** Returns how much a pseudonym that holds `own` may add, if `free` is left of `capacity`. */
export function fairRoom(capacity: number, free: number, own: number): number {
  const allowed = Math.max(free - capacity / 4, capacity / 100 - own);
  return Math.max(0, Math.floor(Math.min(free, allowed)));
}

export function fairShareExceeded(): AppError {
  return new AppError('PROXY_QUOTA_EXCEEDED', {
    what: 'The storage node keeps its remaining room for accounts that store little.',
    consequence: 'Nothing was uploaded. Your stored files are kept.',
    remedy: 'Delete datasets, keep the periods of your feeds for fewer days, or ask the operator of this storage node for more room.',
  });
}
