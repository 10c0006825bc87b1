/** Describes the parties that owners and buyers must trust: the judges, and the contributors to the proving keys. */

import type { Hex } from '../base/bytes.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { judgesOf } from '../sharing/authorities/judges.ts';
import { isEarlierMarket } from '../sharing/authorities/split.ts';
import { contributorsOf } from '../sharing/ceremony.ts';
import type { Network } from '../sharing/network-file.ts';
import { offerIdArgument } from './arguments.ts';
import { tell } from './output.ts';

/**
 * Returns part of a sentence that says who checks a sale on `market` if the buyer does not confirm it.
 * Returns null if the network has a single operator.
 */
export function judgesClause(network: Network, market?: Hex): string | null {
  const { names, needed, days } = judgesOf(network);
  if (names.length === 1) return null;
  if (market === undefined || !isEarlierMarket(network, market))
    return `${needed} of these companies check the data ${days} days after the sale: ${names.join(', ')}`;
  const pkg = network.authorities?.members.find(({ account }) => account === network.earlier?.enrolmentAddress);
  return pkg ? `${pkg.name} checks the data one day after the sale` : 'the sale times out, because its judge has left the network';
}

/** Like {@link judgesClause}, but never returns null. If the network has a single operator, the text names that operator as the judge. */
export function checkClause(network: Network, market?: Hex): string {
  return judgesClause(network, market) ?? 'the operator of this network checks the data and decides';
}

/**
 * Returns the address of an offer's market, which determines who judges the sale.
 * Markets have different judges only if the PKG's master secret was split among several authorities.
 * If there was no split, the function returns undefined and does not query the chain.
 */
export async function judgedMarket({ network, trade }: Pick<Participant, 'network' | 'trade'>, offerId: string): Promise<Hex | undefined> {
  return network.earlier && (await trade.offer(offerIdArgument(offerId)))?.market;
}

/**
 * Returns lines that describe the judges and the proving keys.
 * The list is empty if the network has only one authority and has held no ceremony.
 */
export function trustLines(network: Network): string[] {
  const { names, needed } = judgesOf(network);
  const contributors = contributorsOf(network.markets.at(-1)?.ceremony);
  if (names.length === 1 && contributors.length === 0) return [];
  const judges = [
    `If a buyer does not confirm, ${checkClause(network)}.`,
    names.length === 1
      ? 'The operator can read all traded data.'
      : `If any ${needed} of these companies worked together, they could read all traded data.`,
  ];
  if (contributors.length === 0) return [...judges, 'The network uses development keys. The party that made them could forge proofs.'];
  return [
    ...judges,
    'The network file lists these contributors to the proving keys. The contributors chose their own names.',
    ...contributors.map(({ phase, code, name }) => `  phase ${phase}  ${code}  "${name}"`),
    'Vouchsafe checks the contributions before you offer or buy. To check them now, run `vouchsafe ceremony check`.',
  ];
}

/** Prints {@link trustLines} unless the home already has an offer or a purchase. */
export async function tellBeforeFirstTrade({ network, documents }: Pick<Participant, 'network' | 'documents'>): Promise<void> {
  for (const prefix of ['sale-', 'bought-']) if ((await documents.list(prefix)).length > 0) return;
  for (const line of trustLines(network)) tell(line);
}
