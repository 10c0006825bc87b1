/** Puts a home's tables together from the platform's file operations and those of the features, for commands and the app's data process. */

import type { FieldHash } from '../../dataset/field.ts';
import { alarmTableMethods } from '../../features/alarms/table-methods.ts';
import { channelTableMethods } from '../../features/channels/table-methods.ts';
import { feedTableMethods } from '../../features/feeds/tables/table-methods.ts';
import { listingTableMethods } from '../../features/listings/table-methods.ts';
import type { FolderKeys } from '../../platform/tables/home-folders.ts';
import { HomeTables, type TableWorker } from '../../platform/tables/home-tables.ts';
import { firstFormatTableMethods } from '../migrations/first-format/table-methods.ts';
import { qualityTableMethods } from './quality-methods.ts';

export function openTables(home: string, hash: () => Promise<FieldHash>, keys: FolderKeys): TableWorker {
  const tables = new HomeTables(home, hash, keys);
  const ofFeatures = {
    ...listingTableMethods(tables),
    ...feedTableMethods(tables),
    ...channelTableMethods(tables),
    ...alarmTableMethods(tables),
    ...qualityTableMethods(tables),
    ...firstFormatTableMethods(tables),
  };
  return Object.assign(tables, ofFeatures);
}
