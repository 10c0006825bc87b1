/** Gives a command the operations that need only the files of a home. Such a command starts quickly and never uses the network. */

import { HomeFolders } from '../adapters/datasets/home-folders.ts';
import { storedAnswers } from '../services/member/answers/stored.ts';
import { recordsIn } from '../services/member/home/person-home.ts';
import { datasetDocument, datasetWorkSchema } from '../sharing/dataset-record.ts';
import { printError } from './output.ts';
import { type HomeOptions, withDocuments } from './unlock.ts';

export function withStored<Result>(
  options: HomeOptions,
  work: (answers: ReturnType<typeof storedAnswers>) => Promise<Result>,
): Promise<Result> {
  return withDocuments(options, (documents, keys) =>
    work(
      storedAnswers(new HomeFolders(options.home, keys), documents, () =>
        recordsIn(documents, datasetDocument('0x'), datasetWorkSchema, printError),
      ),
    ),
  );
}
