/** What the parts of a restoration share (core/services/restore.ts). */
import { AppError } from '../base/app-error.ts';
import type { Sentence } from '../base/sentence.ts';
import type { PseudonymKeys } from '../crypto/key-derivation.ts';

/** Something that the pseudonym with these keys did. */
export type Keyed<Item> = { readonly keys: PseudonymKeys; readonly item: Item };

/** How far something has come that was restored, and whether it was there before. */
export type Restored = Promise<{ readonly state: string; readonly known: boolean }>;

/** Notes what does not come back. */
export type Miss = (kind: 'dataset' | 'offer' | 'purchase', id: string, what: string, why: string) => void;

/** Why something of the history does not come back. */
export function notRestorable(reason: Sentence): AppError {
  return new AppError('RESTORE_NOT_POSSIBLE', {
    what: reason,
    consequence: 'It was left out; everything else is restored.',
    remedy: 'Repeat the restoration when all proxies answer; what is nowhere any more only a backup brings back.',
  });
}
