/** Gives a command the operations that need only the files of a home. Such a command starts quickly and never uses the network. */

import { HomeFolders } from '../adapters/datasets/home-folders.ts';
import type { RequestOf, ResponseOf } from '../operations/table.ts';
import { hasBacklog } from '../services/member/data/datasets/backlog.ts';
import { listDeletions } from '../services/member/data/datasets/deletion-records.ts';
import { storedHandlers } from '../services/member/data/datasets/offline-handlers.ts';
import { otherDatasetDocuments } from '../services/member/home/period-names.ts';
import { recordsIn } from '../services/member/home/person-home.ts';
import { datasetWorkSchema } from '../sharing/dataset-record.ts';
import { printError } from './output.ts';
import { type HomeOptions, withDocuments } from './unlock.ts';

type Stored = ReturnType<typeof storedHandlers> & {
  'deletion.list'(asked: RequestOf<'deletion.list'>): Promise<ResponseOf<'deletion.list'>>;
  hasBacklog(): Promise<boolean>;
};

export function withStored<Result>(options: HomeOptions, work: (handlers: Stored) => Promise<Result>): Promise<Result> {
  return withDocuments(options, (documents, keys) =>
    work({
      ...storedHandlers(new HomeFolders(options.home, keys), documents, async () =>
        recordsIn(documents, await otherDatasetDocuments(documents), datasetWorkSchema, printError),
      ),
      'deletion.list': (asked) => listDeletions({ records: (prefix, schema) => recordsIn(documents, prefix, schema, printError) }, asked),
      hasBacklog: () => hasBacklog(documents),
    }),
  );
}
