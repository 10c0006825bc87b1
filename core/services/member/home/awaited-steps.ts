/**
 * Tells the outbox which finished steps it must not forget. After a crash, a request or a dataset can be on the chain while its record
 * says otherwise. Only the outbox then knows that the user must not discard it, and in which block it was recorded.
 */
import { z } from 'zod';
import { datasetDocument } from '../../../sharing/dataset-record.ts';
import type { Documents } from '../../../sharing/documents.ts';
import { type IsAwaited, isDamage } from '../../../sharing/finished-steps.ts';
import { requestDocument } from '../../../sharing/trade/request-workflow.ts';

const recordSchema = z.object({ state: z.string() });

export function awaitedSteps(documents: Documents): IsAwaited {
  const isIn = async (state: string, name: string): Promise<boolean> => {
    try {
      return (await documents.load({ name, schema: recordSchema }))?.state === state;
    } catch (error) {
      // The record may come back from a backup. Its damage is reported where the record is listed.
      if (isDamage(error)) return true;
      throw error;
    }
  };
  return async (name) => {
    const [, series, count] = /^(payments-.+)-(\d+)$/.exec(name) ?? [];
    // A series of payments counts a payment only after it is final (../membership/delegates/payments.ts).
    if (series !== undefined) return isIn(`paying-${count}`, series);
    const [, step, id] = /^(publish|record)-([0-9a-f]{64})$/.exec(name) ?? [];
    if (step === undefined) return false;
    if (step === 'record') return isIn('uploaded', datasetDocument(`0x${id}`).name);
    // The second document is that of a version 1 request.
    return (await isIn('proved', requestDocument(`0x${id}`).name)) || isIn('proved', `requirement-${id}`);
  };
}
