/** The file operations on data of version 1. They parse an owner's file, so the app runs them in its data process. */

import type { Hex } from '../../../base/bytes.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import type { HomeTables, TableWorker } from '../../../platform/tables/home-tables.ts';
import type { TableKey } from '../../../platform/tables/payload-file.ts';
import { isUnconverted } from '../../../platform/tables/table-folder.ts';

const load = () => import('./folder.ts');

export function firstFormatTableMethods(tables: HomeTables) {
  return {
    convertOwn: async (datasetId: Hex) => (await load()).convertFolder(tables.ownFiles(datasetId)),
    convertReceived: async (offerId: string) => (await load()).convertFolder(tables.receivedFiles(offerId)),
    saveUnconvertedOwn: async (datasetId: Hex, path: string, options: TransferOptions) =>
      (await load()).saveUnconverted(tables.ownFiles(datasetId), path, options),
    saveUnconvertedReceived: async (offerId: string, path: string, options: TransferOptions) =>
      (await load()).saveUnconverted(tables.receivedFiles(offerId), path, options),
    /** Works like `bringBack`, for a payload of version 1. Returns false for any other payload. */
    async bringBackFirst(datasetId: Hex, { key, label }: TableKey, { signal }: TransferOptions): Promise<boolean> {
      const encrypted = { inputPath: tables.ciphertextPath(datasetId), encapsulatedKey: key, label, ...(signal && { signal }) };
      return (await load()).unpackPayload(encrypted, tables.ownFiles(datasetId));
    },
  };
}

type Methods = ReturnType<typeof firstFormatTableMethods>;
declare module '../../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}

/** Saves the file from which a dataset was imported, also if that dataset could not be converted. */
export function saveOfAnyVersion(tables: TableWorker, datasetId: Hex, path: string, options: TransferOptions) {
  return tables[isUnconverted(tables.ownFolder(datasetId)) ? 'saveUnconvertedOwn' : 'saveOwn'](datasetId, path, options);
}
