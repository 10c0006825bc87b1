/**
 * Builds `TradeTools`, the dependencies that the request, offer and purchase workflows need, from a member's open home.
 * A network can have several market contracts, each with its own storage nodes and proving keys.
 * The tools are bound to one of them, so the workflows need not know about the others.
 */

import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isFree } from '../../../base/coins.ts';
import type { ChainCall } from '../../rules/chain/chain.ts';
import type { TradeTools } from '../../rules/market/tools.ts';
import type { CeremonyWatch } from '../../rules/network/ceremony.ts';
import type { QualityKeys } from '../../rules/network/network-file.ts';
import { holdersOf } from '../../rules/network/network-proxies.ts';
import type { Guard } from '../../rules/workflows/outbox.ts';
import { transferOf, type Watch } from '../../rules/workflows/watch.ts';
import type { TradingHome } from './ports.ts';

/** These calls begin a trade or lock money, so the market's proving keys are checked first. Calls that pay money back need no check. */
const needCheckedKeys = ['publish', 'offer', 'buy'];

/** The offer that the tools will send. */
interface OwnOffer {
  readonly isSealed: boolean;
  readonly price: bigint;
}

/** Returns the workflow dependencies for the market at `address`. Defaults to the newest market. */
export function tradeTools(
  openHome: TradingHome,
  watch: Watch = {},
  address = openHome.network.contracts.tradeMarket,
  offer?: OwnOffer,
): TradeTools {
  const { documents, network, engine, parameters, chain, pkg, keysOf, random } = openHome;
  const market = network.markets.find((known) => known.address === address);
  assert(market !== undefined, 'the address must be a version 2 market of this network');
  const deployment = { chainId: BigInt(network.chain.chainId), ...network.contracts, market };
  const transfer = transferOf(openHome, watch);
  const trade = openHome.trade.at(market.address);
  const proxies: TradeTools['proxies'] = (keys) => openHome.proxies(keys, market.proxies);
  const holders: TradeTools['holders'] = (keys) => openHome.proxies(keys, holdersOf(network.markets, market.address));

  const atMarket = async (call: ChainCall): Promise<ChainCall> => {
    if ('to' in call || call.contract !== 'tradeMarket') return call;
    // A forged proof can cost the owner of a free share nothing, and the check needs a large download (docs/spec/proving.md, "Checks").
    const isFreeShare = call.method === 'offer' && offer?.isSealed && isFree(offer.price);
    if (needCheckedKeys.includes(call.method) && !isFreeShare) await openHome.checkKeys(keysWatch(watch), market);
    return { ...call, address: market.address };
  };
  const outbox: TradeTools['outbox'] = {
    perform: async (name, account, call, ...rest) => openHome.outbox.perform(name, account, await atMarket(call), ...rest),
    performAgain: async (name, account, call, ...rest) => openHome.outbox.performAgain(name, account, await atMarket(call), ...rest),
  };
  return { documents, deployment, engine, parameters, chain, trade, outbox, pkg, proxies, holders, keysOf, random, transfer };
}

/**
 * Checks a key for quality tests, and the keys of the market at `address`, against their ceremonies. A successful check is cached.
 * An owner calls this before it proves a test, and a buyer before it publishes or pays.
 * @throws AppError `CEREMONY_*`, also for a development key on a market that has had a ceremony
 */
export async function checkQualityKeys(
  openHome: Pick<TradingHome, 'network' | 'checkKeys'>,
  keys: QualityKeys,
  address: Hex,
  watch: Watch = {},
): Promise<void> {
  const market = openHome.network.markets.find((known) => known.address === address);
  assert(market !== undefined, 'the address must be a version 2 market of this network');
  await openHome.checkKeys(keysWatch(watch), market, keys);
}

function keysWatch({ signal, onState, onTransfer }: Watch): CeremonyWatch {
  let isAnnounced = false;
  return {
    signal,
    onProgress(_, fraction) {
      if (!isAnnounced) onState?.('check-proving-keys');
      isAnnounced = true;
      onTransfer?.(Math.floor(100 * fraction), 100);
    },
  };
}

/** Returns the SHA-256 of a market's proving key. Keys can differ between markets, because each ceremony makes new keys. */
export function provingKeyOf({ deployment }: TradeTools, circuit: 'requirement' | 'readings'): Hex {
  const entry = deployment.market.circuits[circuit];
  assert(entry !== undefined, 'a market must have keys for both circuits');
  return entry.provingKey.sha256;
}

/** Returns tools whose outbox asks `guard` before it signs a call of `method`. */
export function guarded(tools: TradeTools, method: 'publish' | 'buy', guard: Guard | undefined): TradeTools {
  const perform: TradeTools['outbox']['perform'] = (name, account, call, signal) =>
    tools.outbox.perform(name, account, call, signal, call.method === method ? guard : undefined);
  return { ...tools, outbox: { ...tools.outbox, perform } };
}
