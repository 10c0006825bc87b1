/** Fetches a key from a network's only authority, whose part is the whole key. */
import type { PseudonymKeys } from '../../../core/crypto/key-derivation.ts';
import type { PairingEngine } from '../../../core/crypto/pairing-engine.ts';
import type { IdentityKey, PublicParameters } from '../../../core/crypto/scheme-algebra.ts';
import { KeyCollector } from '../../../core/platform/clients/key-collector.ts';
import { PanelClient } from '../../../core/platform/clients/panel.ts';
import type { PkgClient } from '../../../core/platform/clients/pkg.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';

type Panel = PanelClient['panel'];

/** `state` is that of the contract Authorities, if the network has one. */
export function identityKeyAt(
  client: PkgClient,
  keys: PseudonymKeys,
  identity: string,
  { engine, parameters }: { readonly engine: PairingEngine; readonly parameters: PublicParameters },
  state: Panel['state'] = null,
): Promise<IdentityKey> {
  const members = [{ name: 'PKG', url: '', account: client.account, index: 1 }];
  const authorities = new PanelClient({} as Network, { members, size: 1, threshold: 1, state });
  authorities.clientOf = () => client;
  return new KeyCollector(engine, parameters, () => undefined).collect(authorities, { keys, identity, offerId: null });
}
