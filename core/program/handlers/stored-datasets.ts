/** Lets a command read a home's datasets without opening the whole program, which takes ten times as long. */

import type { AppError } from '../../base/app-error.ts';
import { otherDatasetDocuments } from '../../platform/member/home/period-names.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { type Documents, recordReader } from '../../platform/rules/documents/documents.ts';
import type { HomeFolders } from '../../platform/tables/home-folders.ts';
import { allDeletions, listDeletions } from '../../trade/datasets/deletion-records.ts';
import { hasBacklog } from '../../trade/datasets/restore-backlog.ts';
import { partsAmong, storedHandlers } from '../../trade/datasets/stored-handlers.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';

/** Returns the handlers for a command that has opened only the documents of a home. */
export function withoutProgram(folders: HomeFolders, documents: Documents, onUnreadable: (error: AppError) => void) {
  const reader = recordReader(documents, onUnreadable);
  return {
    ...storedHandlers(folders, documents, async () => reader.records(datasetDocument, await otherDatasetDocuments(documents))),
    async 'deletion.list'(asked: RequestOf<'deletion.list'>): Promise<ResponseOf<'deletion.list'>> {
      const parts = await partsAmong(documents, await allDeletions(reader, asked.unfinished));
      return listDeletions(reader, asked, undefined, parts);
    },
    hasBacklog: () => hasBacklog(documents),
  };
}
