/** Declares the viewer's calls for the periods of a feed, a subscription or a fleet's machine (docs/spec/datasets.md#the-viewers-data). */
import { z } from 'zod';
import { axisPosition, rangeRef, subjectProcess, subjectRef } from '../../../platform/operations/viewer.ts';
import { feedPeriodView } from '../../feeds/operations/feeds.ts';
import { periodDetails, periodRun } from '../../listings/operations/listings.ts';
import { deliveryView, periodFinding } from './subscriptions.ts';

export const FINDINGS_MAX = 1000;

const state = z.enum([...feedPeriodView.shape.state.options, ...deliveryView.shape.state.options]);
export const viewerPeriods = periodRun.extend({ state });
export type ViewerPeriods = z.infer<typeof viewerPeriods>;
export const viewerPeriod = periodDetails.extend({ state });
export type ViewerPeriod = z.infer<typeof viewerPeriod>;

export const periodViewerOperations = {
  /**
   * Returns the states of the periods, oldest first. If there are many, neighbours are merged.
   * `isComplete` is false while a feed checks old periods against new conditions.
   * A fleet's machine and its subscriptions also have `findings`: the latest {@link FINDINGS_MAX} problems in the range, oldest first.
   */
  'viewer.periods': subjectProcess.query(
    rangeRef,
    z.strictObject({ items: z.array(viewerPeriods), isComplete: z.boolean(), findings: z.array(periodFinding).optional() }),
    [],
  ),
  'viewer.period': subjectProcess.query(subjectRef.extend({ atMs: axisPosition }), viewerPeriod.nullable(), []),
} as const;
