/**
 * Late or corrected readings make a further version of a feed's period, a revision (docs/spec/fleets.md#revisions-and-corrections).
 * This file holds the limits and types on which the owner's feed, the channel and the buyer's table must agree.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { periodNumber } from '../../listings/rules/listing.ts';
import { type Cadence, periodAt } from '../../periods/rules/periods.ts';

export const ANCESTORS_MAX = 64;
export const REVISION_MAX = 999;
export const revisionNumber = z.int().min(0).max(REVISION_MAX);
/** The root of a revision without rows. */
export const EMPTY_ROOT: Hex = `0x${'00'.repeat(32)}`;

const REVISABLE_MS = 90 * DAY_MS;

/** Returns the oldest period that a revision may still replace. */
export const firstRevisable = (cadence: Cadence, nowMs: number): number => periodAt(cadence, Math.max(0, nowMs - REVISABLE_MS));

/** Consecutive periods with one revision: the first period, their number, and the revision. */
export const revisionRun = z.tuple([periodNumber, periodNumber.min(1), revisionNumber]);
export type RevisionRun = z.infer<typeof revisionRun>;

export interface HeldRevision {
  readonly revision: number;
  /** Undefined if neither the home nor the table records it. */
  readonly root: Hex | undefined;
  /** Set if only the table had the period, and has lost it. */
  readonly isLost?: boolean;
}
