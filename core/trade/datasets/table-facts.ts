/** Reads the number of rows and the period of a dataset for lists. Each table is read only once. */
import { ignoreAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { readTableDocument } from '../../platform/tables/table-folder.ts';
import type { DatasetView } from '../operations/datasets.ts';
import { lineageDocument } from '../rules/datasets/lineage.ts';

/** Returns null if the table cannot be read, because one damaged dataset must not stop a list. The dataset's own page reports the error. */
function cachedFact<Fact>(read: (openHome: LocalHome, datasetId: Hex) => Promise<Fact>) {
  const caches = new WeakMap<LocalHome, Map<Hex, Fact>>();
  return async (openHome: LocalHome, datasetId: Hex): Promise<Fact | null> => {
    const known = caches.getOrInsert(openHome, new Map());
    const fact = known.has(datasetId) ? known.get(datasetId) : await read(openHome, datasetId).catch(ignoreAppError);
    if (fact !== undefined) known.set(datasetId, fact);
    return fact ?? null;
  };
}

/** Reads in this process, because thousands of calls to the table worker cost more than the reading itself. */
export const rowCountOf = cachedFact(async ({ folders }, datasetId) => (await readTableDocument(folders.ownFiles(datasetId))).rows);

/** The lineage of a restored dataset, or of one from an earlier release, lacks the period. The table is then opened. */
export async function periodOf(openHome: LocalHome, datasetId: Hex): Promise<DatasetView['period']> {
  return (await openHome.record(lineageDocument(datasetId)).catch(ignoreAppError))?.period ?? periodOfTable(openHome, datasetId);
}

const periodOfTable = cachedFact(async ({ tables }, datasetId) => (await (await tables).cutPlan(datasetId, {}, {})).period);
