/** What the workflows of version 2 get from an open home. */
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import type { ContractCall } from '../sharing/chain.ts';
import type { TradeTools } from '../sharing/trade/tools.ts';
import { transferOf, type Watch } from '../sharing/watch.ts';
import type { Participant } from './participant.ts';

/** The tools for the market with this address; for the newest unless given. */
export function tradeTools(participant: Participant, watch: Watch = {}, address = participant.network.contracts.tradeMarket): TradeTools {
  const { documents, network, engine, parameters, chain, pkg, keysOf, random } = participant;
  const market = network.markets.find((known) => known.address === address);
  assert(market !== undefined, 'the network has this market of version 2');
  const place = { chainId: BigInt(network.chain.chainId), dataRecords: network.contracts.dataRecords, market };
  const transfer = transferOf(participant, watch);
  const trade = participant.trade.at(market.address);
  const proxies: TradeTools['proxies'] = (keys) => participant.proxies(keys, market.proxies);
  const here = (call: ContractCall) => (call.contract === 'tradeMarket' ? { ...call, address: market.address } : call);
  const outbox: TradeTools['outbox'] = {
    perform: (name, account, call, ...rest) => participant.outbox.perform(name, account, here(call), ...rest),
    performAgain: (name, account, call, ...rest) => participant.outbox.performAgain(name, account, here(call), ...rest),
  };
  return { documents, place, engine, parameters, chain, trade, outbox, pkg, proxies, keysOf, random, transfer };
}

/** Whether this home trades by version 2. */
export function tradesByVersion2({ network }: Pick<Participant, 'network'>): boolean {
  return network.markets.length > 0;
}

/** What is new is made by version 2 alone. @throws AppError `NETWORK_NOT_UPGRADED` */
export function requireUpgraded(participant: Pick<Participant, 'network'>): void {
  if (tradesByVersion2(participant)) return;
  throw new AppError('NETWORK_NOT_UPGRADED', {
    what: 'This network has no market for new requests and offers yet.',
    consequence: 'Nothing was sent. Trades that have begun go on.',
    remedy: 'Ask its operator to upgrade the network. Your program notices it by itself.',
  });
}
