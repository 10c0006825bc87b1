/** Chooses the keys with which a home asks a node for a token (docs/spec/chain-access.md). */
import { pseudonymSigner, type RequestSigner } from '../../../adapters/http/request-signature.ts';
import { isAppError } from '../../../base/app-error.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { MemberAuthorities } from './member-authorities.ts';
import type { Identity } from './person-home.ts';

interface Reader {
  readonly membership: { readonly identity: Identity };
  readonly pkg: Pick<MemberAuthorities, 'admission'>;
  readonly keysOf: (index: number) => PseudonymKeys;
}

/**
 * No pseudonym but the first signs, so these requests link none to another.
 * Nothing here may read the chain, because that read would wait for this token.
 */
export async function* readerKeys({ membership, pkg, keysOf }: Reader, applicant: RequestSigner): AsyncGenerator<RequestSigner> {
  const { phrase, pseudonyms, applicationId } = membership.identity;
  const isNewcomer = phrase !== null && pseudonyms.length === 0;
  if (isNewcomer) yield applicant;
  yield pseudonymSigner(keysOf(0));
  if (isNewcomer || phrase === null) return;

  // A restored network may have lost the application too. Asking for its status sends it again.
  if (applicationId !== null)
    await pkg.admission(applicationId).catch((error: unknown) => {
      // The node's answer to the applicant is the one that the user needs.
      if (!isAppError(error)) throw error;
    });
  yield applicant;
}
