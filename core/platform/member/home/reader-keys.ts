/**
 * Chooses how a home identifies itself on a closed network, whose chain can be read only with an access token. A node issues the token for
 * a signed request. A member signs with its first pseudonym, and a newcomer who is not enrolled yet signs with the key of its application
 * (docs/spec/chain-access.md).
 */

import { ignoreAppError } from '../../../base/app-error.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { pseudonymSigner, type RequestSigner } from '../../http/request-signature.ts';
import type { MemberAuthorities } from './member-authorities.ts';
import type { Identity } from './person-home.ts';

interface Reader {
  readonly membership: { readonly identity: Identity };
  readonly pkg: Pick<MemberAuthorities, 'admission'>;
  readonly keysOf: (index: number) => PseudonymKeys;
}

/**
 * Yields the keys to try, in order. Only the first pseudonym ever signs, so these requests do not link a member's pseudonyms to each other.
 * Nothing here may read the chain, because that read would wait for this very token.
 */
export async function* readerKeys({ membership, pkg, keysOf }: Reader, applicant: RequestSigner): AsyncGenerator<RequestSigner> {
  const { phrase, pseudonyms, applicationId } = membership.identity;
  const isNewcomer = phrase !== null && pseudonyms.length === 0;
  if (isNewcomer) yield applicant;
  yield pseudonymSigner(keysOf(0));
  if (isNewcomer || phrase === null) return;

  // The pseudonym was refused, as happens if the network was restored from a backup.
  // The application may be lost too, and asking for its status sends it again.
  // Ignore an error, because the node's answer to the next key is more useful to the user.
  if (applicationId !== null) await pkg.admission(applicationId).catch(ignoreAppError);
  yield applicant;
}
