/**
 * Lets a command use the operations that need only the files in a member's home, such as listing its datasets.
 * Unlike `withMember`, this does not start the member's whole program, so the command starts quickly and never uses the network.
 */

import { HomeFolders } from '../../adapters/datasets/home-folders.ts';
import type { RequestOf, ResponseOf } from '../../operations/table.ts';
import { listDeletions } from '../../services/member/data/datasets/deletion-records.ts';
import { storedHandlers } from '../../services/member/data/datasets/offline-handlers.ts';
import { hasBacklog } from '../../services/member/data/datasets/restore-backlog.ts';
import { otherDatasetDocuments } from '../../services/member/home/period-names.ts';
import { datasetDocument } from '../../sharing/datasets/dataset-record.ts';
import { recordReader } from '../../sharing/documents/documents.ts';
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
      'deletion.list': (asked) => listDeletions(reader, asked),
      hasBacklog: () => hasBacklog(documents),
    });
  });
}
