/** Implements `vouchsafe dataset list`. The command has its own file, so that it starts without loading the chain and proof modules. */

import { recordsIn } from '../services/member/home/person-home.ts';
import { datasetDocument, datasetWorkSchema } from '../sharing/dataset-record.ts';
import { warnOfMisreadUnits } from './misread-words.ts';
import { addEntries, print, printError } from './output.ts';
import { command } from './turns.ts';
import { type HomeOptions, withDocuments } from './unlock.ts';

/** Lists the datasets that are stored in this home. */
export async function listDatasets(options: HomeOptions): Promise<void> {
  await withDocuments(options, async (documents) => {
    const all = await recordsIn(documents, datasetDocument('0x'), datasetWorkSchema, printError);
    addEntries([]);
    if (all.length === 0) print(`No dataset yet. Import one with: ${command('dataset import FILE', options.home)}`);
    for (const { datasetId, state, name } of all) {
      print(`${datasetId}  ${state.padEnd(9)}  ${name}`);
      const misreadUnits = await warnOfMisreadUnits(options.home, datasetId, name);
      addEntries([{ datasetId, state, name, ...(misreadUnits.length > 0 ? { misreadUnits } : {}) }]);
    }
  });
}
