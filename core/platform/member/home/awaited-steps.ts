/**
 * Decides which finished transactions the outbox must keep remembering.
 * The outbox stores a member's signed transactions, each under the name of its step, and normally remembers only the recently finished
 * ones. After a crash, a request or a dataset can be on the chain while its document in the home says otherwise.
 * Only the outbox then knows that the user must not discard it, and in which block it was recorded.
 */

import { z } from 'zod';
import { fallBackTo } from '../../../base/app-error.ts';
import type { KindName } from '../../rules/documents/document-kinds.ts';
import type { Documents } from '../../rules/documents/documents.ts';
import { type IsAwaited, isDamage } from '../../rules/workflows/finished-steps.ts';

const DATASET_PREFIX: KindName = 'dataset-';
const REQUEST_PREFIX: KindName = 'request-';
const recordSchema = z.object({ state: z.string() });

/** Returns a function that says whether the document behind a step still waits for that step's result. */
export function awaitedSteps(documents: Documents): IsAwaited {
  // Keep the step if its document is damaged, because the document may come back from a backup.
  // The damage is reported where the document is listed.
  const isIn = (state: string, name: string) =>
    documents.load({ name, schema: recordSchema }).then((record) => record?.state === state, fallBackTo(true, isDamage));

  return async (name) => {
    const [, series, count] = /^(payments-.+)-(\d+)$/.exec(name) ?? [];
    // A numbered payment is awaited until its series has counted it, which happens only after it is final
    // (../../../features/delegates/payments.ts).
    if (series !== undefined) return isIn(`paying-${count}`, series);

    const [, step, id] = /^(publish|record)-([0-9a-f]{64})$/.exec(name) ?? [];
    if (step === undefined) return false;
    if (step === 'record') return isIn('uploaded', DATASET_PREFIX + id);
    return isIn('proved', REQUEST_PREFIX + id);
  };
}
