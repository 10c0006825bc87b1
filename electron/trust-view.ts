/** Lists the parties that the members of a network must trust: the authorities, and the contributors to the proving keys. */
import { judgesOf } from '../core/sharing/authorities/judges.ts';
import { contributorsOf } from '../core/sharing/ceremony.ts';
import type { Network } from '../core/sharing/network-file.ts';
import type { TrustView } from './views.ts';

export function trustOf(network: Network): TrustView {
  const { names, needed, days } = judgesOf(network);
  return { authorities: names, needed, days, contributors: contributorsOf(network.markets.at(-1)?.ceremony) };
}
