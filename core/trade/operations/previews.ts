/**
 * A preview is a coarse chart, and perhaps some sample rows, that a buyer sees before paying.
 * This file declares the calls that fetch an offer's preview, and that show an owner what a preview would reveal.
 * The judges mentioned here are the services that check a sale if the buyer complains. operation.ts explains the notation.
 */

import { z } from 'zod';
import { KINDS } from '../../dataset/table/constants.ts';
import { cutChoice } from '../../dataset/table/cut-choice.ts';
import { previewLevel } from '../../dataset/table/preview-shape.ts';
import { vault } from '../../platform/operations/operation.ts';
import { datasetRef, id32, line, offerRef } from '../../platform/operations/shapes.ts';

/** A number with a decimal point, or a time in ISO 8601. Null if it is missing. */
const figure = line(100).nullable();

export const previewView = z.strictObject({
  level: previewLevel,
  rows: z.int(),
  first: figure,
  last: figure,
  /** The number of the table's columns. A preview of a very wide table does not list them all. */
  width: z.int(),
  columns: z.array(
    z.strictObject({
      title: line(100),
      kind: z.literal(KINDS),
      unit: line(100),
      step: figure,
      /**
       * The chart's points, each of which summarises consecutive rows.
       * Null for a column that is not a number, or that the preview has no room for.
       * `least` and `mean` are rounded down to a multiple of `grid`, and `greatest` is rounded up.
       */
      runs: z
        .array(z.strictObject({ time: figure, count: z.int(), least: figure, mean: figure, greatest: figure, grid: line(100) }))
        .nullable(),
    }),
  ),
  /** Rows with a cell for each of the first `shown` columns. */
  sample: z.array(z.array(figure)),
  shown: z.int(),
});
export type PreviewView = z.infer<typeof previewView>;

export type PreviewRun = NonNullable<PreviewView['columns'][number]['runs']>[number];

/** Returns the cell of the grid in which a run's exact mean lies, or null if the run hides its values. */
export function meanCell({ mean, greatest, grid }: PreviewRun): readonly [from: number, to: number] | null {
  return mean === null ? null : [Number(mean), Math.min(Number(mean) + Number(grid), Number(greatest))];
}

/** Returns the grids of the runs, finest first. Only joined previews can have several. */
export function gridsOf(runs: readonly PreviewRun[]): number[] {
  return [...new Set(runs.map(({ grid }) => Number(grid)))].sort((left, right) => left - right);
}

export const previewOperations = {
  /**
   * Returns the preview of an offer to its buyer or its owner. Fails if the offer has changed since the buyer read it as `described`,
   * or in `purchase.read`.
   * `isChecked` says that a majority of the judges compares the delivery with the preview.
   */
  'offer.preview': vault.query(
    offerRef.extend({ described: id32.exactOptional() }),
    z.strictObject({
      preview: previewView,
      /** The hash of the offer's description. Null if the caller is the owner. */
      described: id32.nullable(),
      isChecked: z.boolean(),
      judges: z.strictObject({ silent: z.array(z.string()) }),
    }),
    ['offers'],
  ),
  /**
   * Returns the preview that a selection (`cut`) of a dataset would have.
   * `together` shows what it reveals in combination with the previews of the same readings that were sent earlier.
   * `leftOut` counts earlier previews that are not included, because their datasets are deleted or old.
   */
  'offer.planPreview': vault.query(
    datasetRef.extend({ cut: cutChoice, level: previewLevel }),
    z.strictObject({
      preview: previewView,
      together: z
        .strictObject({
          earlier: z.array(z.strictObject({ name: line(200), level: previewLevel })),
          leftOut: z.int(),
          preview: previewView,
        })
        .nullable(),
    }),
    ['offers'],
  ),
} as const;
