/**
 * Finds readings that are in a dataset's original file, but that an earlier import removed from its table.
 * The owner is shown these gaps, and can either confirm them, or save the original file in order to import it again.
 */

import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import type { Sentence } from '../../base/sentence.ts';
import { type ImportOptions, importOptionsSchema } from '../../dataset/import/options.ts';
import { describeRemovedReadings } from '../../dataset/table/removed-readings.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { Lineage } from '../rules/datasets/lineage.ts';
import { requireDataset } from './datasets.ts';
import { importPresets } from './import-presets.ts';
import { lineageOf } from './lineage.ts';

/**
 * Returns one sentence for each column that has lost readings. Parts (datasets cut from another one) are not checked.
 * @throws AppError `DATASET_UNKNOWN`
 */
export async function removedReadings(openHome: LocalHome, datasetId: Hex, options: TransferOptions = {}): Promise<Sentence[]> {
  if ((await requireDataset(openHome, datasetId)).version !== 2) return [];
  const lineage = await lineageOf(openHome, datasetId);
  if (lineage.part !== null) return [];
  const earlier = {
    answers: importOptionsIn(lineage),
    presets: await importPresets(openHome.documents),
    outliers: lineage.outliers ?? [],
    leftOut: lineage.beyond?.columns ?? null,
  };
  const found = await (await openHome.tables).removedReadings(datasetId, earlier, options);
  return found.map(describeRemovedReadings);
}

/** Recovers the import options that `readingKey` has encoded in a dataset's lineage. */
function importOptionsIn({ reading }: Lineage): ImportOptions {
  const entries = tryParseJson(reading ?? undefined);
  return (Array.isArray(entries) && importOptionsSchema.safeParse(Object.fromEntries(entries)).data) || {};
}

/** Stores that the owner accepts the removed readings as gaps. @throws AppError `DATASET_UNKNOWN` */
export async function confirmGaps(openHome: LocalHome, datasetId: Hex, options: TransferOptions): Promise<void> {
  if ((await removedReadings(openHome, datasetId, options)).length > 0) await (await openHome.tables).confirmGaps(datasetId);
}
