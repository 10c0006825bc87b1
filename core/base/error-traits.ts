/** Declares what an error is blamed on, where the program's reaction depends on that. The codes are explained in the folder error-codes. */
import type { AppError } from './app-error.ts';
import type { ErrorCode } from './error-codes/index.ts';

/** `offer`: the error concerns one offer, so another offer may succeed. `disk`: all other work on this disk would fail too. */
type Culprit = 'offer' | 'disk';

/** A new code with one of these prefixes does not compile until it is listed here. Use null if it has no culprit. */
const culprits: Partial<Record<ErrorCode, Culprit | null>> = {
  DISK_FULL: 'disk',
  DISK_NOT_WRITABLE: 'disk',
  DOWNLOAD_HASH_MISMATCH: 'offer',
  DOWNLOAD_TOO_SLOW: 'offer',
  HEADER_MISLEADING: 'offer',
  HEADER_NOT_RECORDED: 'offer',
  OFFER_CHANGED: 'offer',
  OFFER_DATA_GONE: 'offer',
  OFFER_EXCLUSIVE: 'offer',
  OFFER_FOR_SHARE: 'offer',
  OFFER_HAS_OTHER_PREVIEW: 'offer',
  OFFER_MARKET_CLOSED: 'offer',
  OFFER_NOT_MET: 'offer',
  OFFER_NOT_SEALED: 'offer',
  OFFER_NOT_YOURS: 'offer',
  OFFER_ON_FIRST_MARKET: 'offer',
  OFFER_OTHER_DATA: 'offer',
  OFFER_OTHER_PRICE: 'offer',
  OFFER_OVERLAP_UNKNOWN: 'offer',
  OFFER_RECEIPTS_MISSING: 'offer',
  OFFER_REQUEST_CHANGED: 'offer',
  OFFER_TESTS_NOT_PROMISED: 'offer',
  OFFER_TESTS_NOT_PROVED: 'offer',
  OFFER_TESTS_UNKNOWN: 'offer',
  OFFER_TOO_EARLY: 'offer',
  OFFER_TOO_LARGE: 'offer',
  OFFER_UNKNOWN: 'offer',
  OFFER_WORDS_TOO_LONG: 'offer',
  OFFER_WORDS_WRONG: 'offer',
  OFFER_WRONG_STATE: 'offer',
} satisfies Record<Extract<ErrorCode, `${'DISK' | 'DOWNLOAD' | 'HEADER' | 'OFFER'}_${string}`>, Culprit | null>;

export const isBlamedOn = ({ code }: AppError, culprit: Culprit): boolean => culprits[code] === culprit;
