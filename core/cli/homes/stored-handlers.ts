/**
 * Lets a command use the operations that need only the files in a member's home, such as listing its datasets.
 * Unlike `withMember`, this does not start the member's whole program, so the command starts quickly and never uses the network.
 */

import { otherDatasetDocuments } from '../../platform/member/home/period-names.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { recordReader } from '../../platform/rules/documents/documents.ts';
import { HomeFolders } from '../../platform/tables/home-folders.ts';
import { storedHandlers } from '../../program/handlers/stored-datasets.ts';
import { allDeletions, listDeletions, type MergedParts } from '../../trade/datasets/deletion-records.ts';
import { hasBacklog } from '../../trade/datasets/restore-backlog.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { lineageDocument } from '../../trade/rules/datasets/lineage.ts';
import { printError } from '../output/output.ts';
import { type HomeOptions, withDocuments } from './unlock.ts';

type Stored = ReturnType<typeof storedHandlers> & {
  'deletion.list'(asked: RequestOf<'deletion.list'>): Promise<ResponseOf<'deletion.list'>>;
  hasBacklog(): Promise<boolean>;
};

export function withStored<Result>(options: HomeOptions, work: (handlers: Stored) => Promise<Result>): Promise<Result> {
  return withDocuments(options, (documents, keys) => {
    const reader = recordReader(documents, printError);
    const datasets = async () => reader.records(datasetDocument, await otherDatasetDocuments(documents));
    return work({
      ...storedHandlers(new HomeFolders(options.home, keys), documents, datasets),
      async 'deletion.list'(asked) {
        const parts: MergedParts = new Map();
        for (const { datasetId } of await allDeletions(reader, asked.unfinished)) {
          const part = (await documents.load(lineageDocument(datasetId)))?.part;
          if (part) parts.set(datasetId, part);
        }
        return listDeletions(reader, asked, undefined, parts);
      },
      hasBacklog: () => hasBacklog(documents),
    });
  });
}
