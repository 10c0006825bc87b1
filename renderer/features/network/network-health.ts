/**
 * Assesses a network's health: which services are reachable, whether the chain makes blocks, and whether this computer's clock is right.
 */
import type { NetworkStatusView } from '../../../core/operations/network.ts';

/**
 * The user is warned if the computer's clock and the chain's time differ by more than this limit.
 * The difference matters because deadlines use the chain's time, and services reject an HTTP request if its timestamp is wrong.
 */
export const CLOCK_TOLERANCE_SECONDS = 120;

/** Selects the UI text `problem.<key>`. */
export type NetworkProblem = 'offline' | 'noBlocks' | 'clockAhead' | 'clockBehind' | 'tooFewProxies' | 'someProxies' | 'pkg';

/** Returns the network problems that affect a profile, the most serious first. */
export function networkProblems(status: NetworkStatusView): NetworkProblem[] {
  if (!status.online) return ['offline'];
  const problems: NetworkProblem[] = status.makesBlocks === false ? ['noBlocks'] : [];
  const ahead = status.clockAheadSeconds ?? 0;
  if (Math.abs(ahead) > CLOCK_TOLERANCE_SECONDS) problems.push(ahead > 0 ? 'clockAhead' : 'clockBehind');
  const reachable = status.proxies.filter((proxy) => proxy.reachable).length;
  if (reachable < status.threshold) problems.push('tooFewProxies');
  else if (reachable < status.proxies.length) problems.push('someProxies');
  if (status.pkg === 'unreachable') problems.push('pkg');
  return problems;
}
