/** Declares the calls of the quality report (docs/spec/datasets.md#the-quality-report). They need no network. */
import { z } from 'zod';
import { standalone } from '../../platform/operations/operation.ts';
import { datasetRef, id32, offerRef } from '../../platform/operations/shapes.ts';
import { qualityReportShape } from '../../proofs/quality-report/report.ts';

const LISTED_MAX = 200;

/**
 * `columns` is the number of columns with findings of their own. The state is `holes` if shared holes are the only findings.
 * A dataset is `waiting` until a call with `checks` reaches it, and `unchecked` if only `dataset.quality` checks it, as when it is large.
 */
export const listedFindingsShape = z.strictObject({ state: z.enum(['checked', 'holes', 'waiting', 'unchecked']), columns: z.int() });
export type ListedFindings = z.infer<typeof listedFindingsShape>;
const findingsView = listedFindingsShape.extend({ datasetId: id32 });
export type FindingsView = z.infer<typeof findingsView>;

export const qualityOperations = {
  /** Returns the report of a dataset or a purchase. Only the first call reads the table. */
  'dataset.quality': standalone.task(z.union([datasetRef, offerRef]), qualityReportShape),
  /** Returns what is known about each dataset. With `checks`, it first checks waiting ones for about a second. */
  'dataset.findings': standalone.query(
    z.strictObject({ datasetIds: z.array(id32).max(LISTED_MAX), checks: z.boolean() }),
    z.array(findingsView),
    ['datasets'],
  ),
} as const;
