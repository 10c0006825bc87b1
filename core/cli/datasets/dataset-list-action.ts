/** Implements `vouchsafe dataset list`. The command has its own file, so that it starts without loading the chain and proof modules. */

import { addEntries, print } from '../output.ts';
import { withStored } from '../stored-answers.ts';
import { command } from '../turns.ts';
import type { HomeOptions } from '../unlock.ts';
import { warnOfMisreadUnits } from './misread-words.ts';

const marker = (depth: number) => (depth === 0 ? '' : `${'  '.repeat(depth)}part: `);

/** Lists the datasets that are stored in this home, with each part under its source. */
export async function listDatasets(options: HomeOptions): Promise<void> {
  const all = await withStored(options, (answers) => answers['dataset.stored']());
  addEntries(
    all.map(({ misreadUnits, part, ...dataset }) => ({
      ...dataset,
      ...(part && { partOf: part.sourceId }),
      ...(misreadUnits.length > 0 ? { misreadUnits } : {}),
    })),
  );
  if (all.length === 0) print(`No dataset yet. Import one with: ${command('dataset import FILE', options.home)}`);
  for (const dataset of all) {
    print(`${dataset.datasetId}  ${dataset.state.padEnd(9)}  ${marker(dataset.part?.depth ?? 0)}${dataset.name}`);
    warnOfMisreadUnits(options.home, dataset);
  }
}
