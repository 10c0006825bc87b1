/** Counts the outcomes of earlier offers, from public data on the chain. */
import type { Hex } from '../../../base/bytes.ts';
import type { Participant } from '../home/participant.ts';

export interface PastTrades {
  readonly paid: number;
  /** The number of distinct pseudonyms that paid. One person may have several pseudonyms. */
  readonly buyers: number;
  /** The number of sales in which the judge found that the data did not match the dataset's record on the chain. */
  readonly atFault: number;
}

/** Counts the outcomes of the offers that one pseudonym has made. */
export async function pastTrades({ index }: Pick<Participant, 'index'>, owner: Hex): Promise<PastTrades> {
  const { items } = await index.offers({ owners: [owner], states: ['paid', 'at-fault'] });
  const paid = items.filter(({ state }) => state === 'paid');
  return { paid: paid.length, buyers: new Set(paid.map(({ buyer }) => buyer)).size, atFault: items.length - paid.length };
}
