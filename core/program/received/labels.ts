/** A buyer's own names and tags for received data. They follow the rules for datasets, and never leave the home. Works offline. */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { sortedSet, tagsAfter } from '../../platform/operations/tags.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { readName } from '../../trade/rules/datasets/dataset-record.ts';

export const labelDocument = documentFamily(
  'label-',
  z.strictObject({ version: z.literal(1), offerId: z.string(), title: z.string().optional(), tags: z.array(z.string()) }),
);

const mutexOf = createKeyedQueue<LocalHome>();

export async function purchaseTags(openHome: LocalHome): Promise<string[]> {
  return sortedSet((await openHome.records(labelDocument)).flatMap(({ tags }) => tags));
}

/** @throws AppError `PURCHASE_NOT_RECEIVED`, `DATASET_NAME_INVALID`, `DATASET_TAG_INVALID` */
export function changeLabel(openHome: LocalHome, request: RequestOf<'received.label'>): Promise<ResponseOf<'received.label'>> {
  const { offerId } = request;
  return mutexOf(openHome, async () => {
    if (!hasReceived(openHome, offerId)) throw nothingReceived(say`Nothing was changed.`);
    const before = await openHome.record(labelDocument(offerId));
    const title = request.title === undefined ? before?.title : readName(request.title);
    const tags = tagsAfter(title ?? offerId, before?.tags ?? [], request, await purchaseTags(openHome));
    await openHome.documents.save(labelDocument(offerId), { version: 1, offerId, title, tags });
    return { title, tags };
  });
}

export function nothingReceived(consequence: Sentence): AppError {
  return new AppError('PURCHASE_NOT_RECEIVED', {
    what: 'This computer has received no data for this offer.',
    consequence,
    remedy: 'Look up the id in the list, and try again.',
  });
}
