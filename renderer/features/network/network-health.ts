/** Whether a network can be worked with: what is reachable, whether blocks are made, how many proxies a grant needs, and whether this machine's clock is right. */
import type { NetworkStatusView, ValidatorsView } from '../../../electron/views.ts';

/** The chain judges deadlines, and services refuse requests signed at another time. */
export const CLOCK_TOLERANCE_SECONDS = 120;

/** Key of a text (`problem.<key>`), the most serious first. */
export type NetworkProblem = 'offline' | 'noBlocks' | 'clockAhead' | 'clockBehind' | 'tooFewProxies' | 'someProxies' | 'pkg';

/** What is wrong with a network as a profile sees it. */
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

/** How a network stands for its operator. `storageToSpare` is negative where new offers lack receipts: they need 2t-1. */
export function operatorHealth(
  { groups, resilience }: ValidatorsView,
  storage: readonly { readonly reachable: boolean }[],
  threshold: number,
  pkgRuns: boolean,
) {
  const storageToSpare = storage.filter(({ reachable }) => reachable).length - (2 * threshold - 1);
  const works = resilience.makesBlocks && storageToSpare >= 0 && pkgRuns;
  const isWhole = groups.flat().every(({ state }) => state === 'running') && storage.every(({ reachable }) => reachable);
  return { storageToSpare, standing: works ? (isWhole ? 'working' : 'weakened') : 'down' } as const;
}
