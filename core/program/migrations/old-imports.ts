/**
 * The previews guessed units and zones, and versions up to 0.3.0 removed some readings because of a status beside them.
 * Later versions checked each such dataset against its original, and kept the result in a note. This step gives a dataset a lasting notice
 * if that check has found something, or has not run yet and could find something.
 */

import { markIn } from '../../dataset/import/columns/quality.ts';
import { zoneNote } from '../../dataset/import/time/doubtful-zone.ts';
import type { Column } from '../../dataset/table/table.ts';
import { isSameUnit, readUnit } from '../../dataset/units/spelling.ts';
import { unitInName } from '../../dataset/units/titles.ts';
import { hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { HomeFolders } from '../../platform/tables/home-folders.ts';
import { readNote } from '../../platform/tables/keyed-folder.ts';
import { lineageOfTable } from '../../trade/datasets/lineage.ts';
import { datasetDocument, isPeriodDataset, lineageDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { loadUnlessDamaged, type MigrationContext, readTableUnlessDamaged } from './step.ts';

export async function migrate(context: MigrationContext): Promise<void> {
  const { documents, store } = context;
  const folders = new HomeFolders(store.folder, (name) => store.folderKey(name));
  for (const id of await hexIdsIn(documents, datasetDocument)) {
    const work = await loadUnlessDamaged(context, datasetDocument(id));
    if (work === undefined || isPeriodDataset(work)) continue;
    const folder = folders.ownFiles(id);
    const table = await readTableUnlessDamaged(context, folder);
    if (table === undefined || table.isConverted) continue;
    const lineage = await loadUnlessDamaged(context, lineageDocument(id));
    // A backup has no notes.
    const isFlagged = (name: string, isPossible: boolean) => {
      const result = readNote(folder, name);
      return result === undefined ? isPossible && !table.areGapsChecked : result !== '[]';
    };
    const names = [...table.columns.map(({ title }) => title), ...(lineage?.beyond?.columns ?? [])];
    const mayLackReadings = table.original !== null && !lineage?.part && names.some((name) => markIn(name) !== null);
    if (isFlagged('misread-units.json', table.columns.some(mayBeGuessed)) || isFlagged('removed-readings.json', mayLackReadings))
      await documents.save(lineageDocument(id), { ...(lineage ?? lineageOfTable(id, table)), isOldImport: true });
  }
}

/** Whether a column has an ambiguous zone, or a unit that its title does not confirm. */
function mayBeGuessed({ kind, title, unit, zone }: Column): boolean {
  if (kind !== 'number' || unit === '' || unit === 's{since1970}') return zoneNote(zone) !== null;
  return !isSameUnit(unit, readUnit(unitInName(title) ?? '', title).recorded);
}
