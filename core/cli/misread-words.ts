/** Warns an owner about columns whose recorded unit disagrees with the imported file. */
import { datasetPaths } from '../adapters/datasets/home-folders.ts';
import { misreadUnitsIn } from '../adapters/datasets/unit-check.ts';
import type { Hex } from '../base/bytes.ts';
import { english } from '../base/sentence.ts';
import { type MisreadUnit, misreadWords } from '../dataset/units/misread.ts';
import { warn } from './output.ts';
import { command } from './turns.ts';

export async function warnOfMisreadUnits(home: string, datasetId: Hex, name: string): Promise<readonly MisreadUnit[]> {
  const found = await misreadUnitsIn(datasetPaths.own(home, datasetId));
  for (const column of found) warn(`Dataset "${name}": ${english(misreadWords(column))}`);
  if (found.length > 0)
    warn(
      `Proofs use the recorded units. Import the file again, and take back any open offers. If the units are right, run: ${command(`dataset confirm-units ${datasetId}`, home)}`,
    );
  return found;
}
