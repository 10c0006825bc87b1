/** Warns an owner about columns whose recorded unit disagrees with the imported file. */
import { english } from '../../base/sentence.ts';
import { describeMisreadUnit } from '../../dataset/units/misread.ts';
import type { StoredDataset } from '../../trade/operations/datasets.ts';
import { command } from '../output/command-hints.ts';
import { warn } from '../output/output.ts';

export function warnOfMisreadUnits(
  home: string,
  { datasetId, name, misreadUnits }: Pick<StoredDataset, 'datasetId' | 'name' | 'misreadUnits'>,
): void {
  for (const column of misreadUnits) warn(`Dataset "${name}": ${english(describeMisreadUnit(column))}`);
  if (misreadUnits.length > 0)
    warn(
      `Proofs use the recorded units. Import the file again, and take back any open offers. If the units are right, run: ${command(`dataset confirm-units ${datasetId}`, home)}`,
    );
}
