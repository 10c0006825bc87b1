/**
 * Prefills and parses the optional fields of the dialog that shares data with a partner: start time, end time and price.
 * An empty field leaves the operation's default.
 */
import type { Zone } from '../../../core/dataset/import/time/zones.ts';
import type { ShareChoice } from '../../../core/features/shares/operations/shares.ts';
import { endOf, readBeginning, weiOf } from '../listings/typed.ts';
import { typedTime } from '../parts/part-draft.ts';
import type { Range } from '../viewer/ranges.ts';

interface ShareDraft {
  readonly from: string;
  readonly to: string;
  readonly price: string;
}

export function shareDraftOf(range: Range | undefined, zone: Zone | null, language: string): ShareDraft {
  if (range === undefined || zone === null) return { from: '', to: '', price: '' };
  return { from: typedTime(range.from, zone, language), to: typedTime(range.to, zone, language), price: '' };
}

/** Parses the fields. Returns null if any field is invalid, because ignoring it would share more than the owner intends. */
export function parseShareLimits(
  draft: ShareDraft,
  zone: Zone | null,
  language: string,
): Pick<ShareChoice, 'fromMs' | 'untilMs' | 'price'> | null {
  const price = draft.price.trim() === '' ? undefined : weiOf(draft.price, language);
  const start = zone === null || draft.from.trim() === '' ? undefined : readBeginning(draft.from, zone);
  const untilMs = zone === null || draft.to.trim() === '' ? undefined : endOf(draft.to, zone);
  if (price === null || start?.ok === false || untilMs === null) return null;
  const fromMs = start?.value.atMs;
  if (fromMs !== undefined && untilMs !== undefined && fromMs >= untilMs) return null;
  return { fromMs, untilMs, price };
}
