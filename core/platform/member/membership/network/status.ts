/**
 * Builds the network status that the app and the command line show.
 * It reports which services answer, whether the chain makes blocks, and how far this computer's clock differs from the chain's.
 * It also reports whether the index, the member's local copy of the chain's data, is up to date.
 */

import { hasReleasedPrograms } from '../../../../proofs/released-programs.ts';
import { nodeSeconds } from '../../../chain/connection/node-time.ts';
import { withChainErrors } from '../../../chain/contracts/contract-events.ts';
import { trustOf } from '../../../network-file/trust-view.ts';
import { networkMakesBlocks } from '../../../network-file/validator-survey.ts';
import type { FreshnessView } from '../../../operations/network.ts';
import { noContract } from '../../../rules/chain/chain.ts';
import type { IndexStatus } from '../../../rules/chain/chain-index.ts';
import { hasAnswered, VALID_MS } from '../../home/connection-rules.ts';
import type { ReadingHome } from '../../home/ports.ts';
import { type Handlers, type MemberContext, whileOnline } from '../../work/member-context.ts';
import type { Caller } from '../../work/progress.ts';

/** How long the chain's time is estimated from the local clock before it is read again. */
const CLOCK_MS = 10 * 60_000;
/** A block of at most this age shows that the chain makes blocks. */
const BLOCK_SECONDS = 3;

/**
 * Whether the chain has answered recently.
 * For a command, an answer of any age counts, because the command has just read the chain for its own output.
 */
export function hasChainAnswered({ index, clock }: ReadingHome, { readsFresh }: Caller): boolean {
  return hasAnswered(index.status(), clock.nowMs(), readsFresh ? Number.POSITIVE_INFINITY : VALID_MS.chain);
}

export function freshnessOf({ isCurrent, trouble, reading, checkedAtMs }: IndexStatus, isAnswering: boolean): FreshnessView {
  const fraction = reading === null ? null : Math.min(1, reading.done / Math.max(1, reading.total));
  if (!isAnswering) return { state: trouble ?? 'unknown', checkedAtMs, fraction: null };
  if (reading !== null) return { state: 'reading', checkedAtMs, fraction };
  // Without a failure, the index is either catching up or waiting for a slow blockchain server.
  return { state: isCurrent ? 'current' : (trouble ?? (checkedAtMs === null ? 'reading' : 'busy')), checkedAtMs, fraction };
}

/** Returns the handler of `network.status`. The app calls it often, so new blocks must cause no further calls to the chain. */
export function networkStatusHandler({ openHome, warnings }: MemberContext): Handlers<'network.status'>['network.status'] {
  const { network, clock, index, connection } = openHome;
  let chainClock: { readonly seconds: number; readonly atMs: number; readonly aheadSeconds: number } | undefined;
  let reportedBlock: number | null | undefined;

  /** Returns by how many seconds this machine's clock is ahead of the chain's. */
  const clockAhead = async (): Promise<number> => {
    const sinceMs = performance.now() - (chainClock?.atMs ?? 0);
    // Estimate the difference from the last reading and the monotonic clock.
    // If it has changed, this machine slept or its clock was set, so the chain's time is read again.
    const ahead = clock.nowMs() / 1000 - (chainClock?.seconds ?? 0) - sinceMs / 1000;
    if (chainClock === undefined || sinceMs > CLOCK_MS || Math.abs(ahead - chainClock.aheadSeconds) > 5) {
      const askedMs = performance.now();
      const seconds = await withChainErrors(nodeSeconds)(openHome.index.provider);
      // Assume that the blockchain server read its clock halfway between our request and its response.
      const halfMs = (performance.now() - askedMs) / 2;
      chainClock = { seconds, atMs: askedMs + halfMs, aheadSeconds: Math.round((clock.nowMs() - halfMs) / 1000) - seconds };
    }
    return chainClock.aheadSeconds;
  };

  /** Whether the chain is making blocks. A new block within the last seconds proves that. Otherwise the validators are asked. */
  const makesBlocks = async (block: number | null, blockSeconds: number | null): Promise<boolean | null> => {
    const isNew = reportedBlock !== undefined && reportedBlock !== block;
    reportedBlock = block;
    const age = clock.nowMs() / 1000 - (chainClock?.aheadSeconds ?? 0) - (blockSeconds ?? 0);
    return network.chain.genesisHash !== null && isNew && age < BLOCK_SECONDS ? true : networkMakesBlocks(network);
  };

  const readChain = async (waitsWithoutLimit: boolean) => {
    // Unlike a command, the app does not wait while the chain's history is read for the first time.
    if (waitsWithoutLimit || index.status().checkedAtMs !== null) await whileOnline(() => openHome.trade.blockSeconds(), undefined);
    const isAnswering = (waitsWithoutLimit ? connection.view() : await connection.recentView()).chain.state === 'working';
    const { block, blockSeconds, trouble } = index.status();
    const [clockAheadSeconds, blocks] = await Promise.all([
      isAnswering ? whileOnline(clockAhead, null) : null,
      isAnswering ? makesBlocks(block, blockSeconds) : null,
    ]);
    const isKnown = isAnswering || trouble === 'busy';
    return { blockNumber: isKnown ? block : null, blockSeconds: isKnown ? blockSeconds : null, clockAheadSeconds, makesBlocks: blocks };
  };

  return async ({ readsClock }, { waitsWithoutLimit = false }) => {
    if (readsClock) chainClock = undefined;
    const [chain, responding] = await Promise.all([readChain(waitsWithoutLimit), openHome.reachableServices()]);
    const view = connection.view();
    return {
      name: network.name,
      development: network.development,
      chainId: network.chain.chainId,
      online: view.chain.state === 'working',
      connection: view,
      ...chain,
      hasKnownCircuits: network.markets.length === 0 || hasReleasedPrograms(network.circuits),
      addressesToAllow: openHome.addresses.toAllow,
      pkg: responding.pkg ? 'reachable' : 'unreachable',
      proxies: network.proxies.map(({ index, url }, position) => ({ index, url, reachable: responding.proxies[position] === true })),
      threshold: network.threshold,
      trust: trustOf(network),
      warnings: [...warnings.values()],
      contracts: Object.fromEntries(Object.entries(network.contracts).filter(([, address]) => address !== noContract)),
    };
  };
}
