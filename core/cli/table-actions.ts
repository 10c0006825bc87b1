/** Helps the commands that offer a dataset. */

import type { Hex } from '../base/bytes.ts';
import { tableOfDataset } from '../services/member/datasets/tables.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { id32 } from './arguments.ts';
import { warnOfMisreadUnits } from './misread-words.ts';
import { tell } from './output.ts';

/** Returns the dataset's id for version 2 trades. A version 1 dataset must first be imported again, which gives it a new id. */
export async function currentId(participant: Participant, text: string): Promise<Hex> {
  const asked = id32(text, 'dataset');
  const { datasetId, name } = await tableOfDataset(participant, asked);
  warnOfMisreadUnits(participant.home, { datasetId, name, misreadUnits: await (await participant.tables).misreadUnits(datasetId) });
  if (datasetId !== asked) tell(`dataset ${datasetId}`, 'This is the same data, imported again for version 2.');
  return datasetId;
}

export function printProgress({ step, done, total }: { readonly step: string; readonly done: number; readonly total: number }): void {
  if (total > 0) tell(`  ${step} ${done} of ${total}`);
}
