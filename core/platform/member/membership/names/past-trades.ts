/**
 * Computes an owner's track record, which a buyer sees next to an offer: how many of its sales were paid, by how many buyers, and how many
 * were found faulty. The counts come from public data on the chain.
 */
import type { Hex } from '../../../../base/bytes.ts';
import type { TradingHome } from '../../home/ports.ts';
import { confirmedNames } from './directory.ts';

interface PastTrades {
  readonly paid: number;
  /** The number of distinct pseudonyms that paid. One person may have several pseudonyms. */
  readonly buyers: number;
  /** The number of sales in which the judge found that the data did not match the dataset's record on the chain. */
  readonly atFault: number;
}

/** Returns all pseudonyms with the confirmed name of `owner`, or only `owner` if it has no such name. */
export async function pseudonymsOfCompany(openHome: TradingHome, owner: Hex): Promise<Hex[]> {
  const names = await confirmedNames(openHome);
  const company = names.find(({ address }) => address === owner)?.name;
  return company === undefined ? [owner] : names.filter(({ name }) => name === company).map(({ address }) => address as Hex);
}

/** Counts the ended sales of a pseudonym. If it has a confirmed company name, all pseudonyms with that name are counted together. */
export async function pastTrades(openHome: TradingHome, owner: Hex): Promise<PastTrades> {
  const owners = await pseudonymsOfCompany(openHome, owner);
  const sales = await openHome.index.read((tables) => owners.flatMap((each) => [...tables.endedSales(each)]));
  const { paid = [], 'at-fault': atFault = [] } = Object.groupBy(sales, ({ state }) => state);
  const count = (group: typeof sales) => group.reduce((sum, { periods }) => sum + periods.length, 0);
  return { paid: count(paid), buyers: new Set(paid.map(({ request }) => request.buyer)).size, atFault: count(atFault) };
}
