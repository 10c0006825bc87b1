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
  const sales = await index.read((tables) => [...tables.endedSales(owner)]);
  const { paid = [], 'at-fault': atFault = [] } = Object.groupBy(sales, ({ state }) => state);
  const count = (group: typeof sales) => group.reduce((sum, { periods }) => sum + periods.length, 0);
  return { paid: count(paid), buyers: new Set(paid.map(({ request }) => request.buyer)).size, atFault: count(atFault) };
}
