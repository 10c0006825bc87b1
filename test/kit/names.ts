/** Gives confirmed names to the members of tests. */
import type { ChainAccount } from '../../core/crypto/key-derivation.ts';
import { type NameEntry, type NameNetwork, signName } from '../../core/sharing/confirmed-name.ts';

/** Makes an entry without any service. */
export function signedEntry(network: NameNetwork, holder: ChainAccount, name: string, authorities: readonly ChainAccount[]): NameEntry {
  const claim = { pseudonym: holder.address, name };
  return {
    ...claim,
    consent: signName(holder, network, claim),
    signatures: authorities.map((account) => signName(account, network, claim)),
  };
}
