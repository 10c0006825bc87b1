/**
 * Lists, for display, the parties that the members of a network must trust: the authorities, which issue keys and judge disputes, and the
 * contributors who created the proving keys for zero-knowledge proofs.
 */

import type { TrustView } from '../operations/network.ts';
import { judgesOf } from '../rules/authorities/judges.ts';
import { contributorsOf } from '../rules/network/ceremony.ts';
import type { Network } from '../rules/network/network-file.ts';
import { qualityKeysForRequests } from '../rules/network/quality-keys.ts';

export function trustOf(network: Network): TrustView {
  const { names, needed, days } = judgesOf(network);
  return { authorities: names, needed, days, ...contributorsIn(network) };
}

/** Lists the contributors to the keys that new requests use. */
export function contributorsIn(network: Network): Pick<TrustView, 'contributors' | 'qualityContributors'> {
  const quality = qualityKeysForRequests(network);
  const contributors = contributorsOf(network.markets.at(-1)?.ceremony);
  return quality === undefined ? { contributors } : { contributors, qualityContributors: contributorsOf(quality.ceremony) };
}
