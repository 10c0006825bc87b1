/**
 * Performs a storage node's (proxy's) part of proxy re-encryption. For each offer, the proxy receives a share of a re-encryption key, whose
 * public part is the *grant*. The share arrives in a *box*, a message encrypted with the proxy's public message key. This module decrypts
 * and checks the share, and uses it to make a *fragment*, which the buyer combines with those of other proxies to get the dataset's key.
 */
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { decodedOrNothing } from '../../base/codec.ts';
import type { Random } from '../../base/ports.ts';
import { decodeGrantContext, decodeSourceContext, type GrantContext } from '../../crypto/context.ts';
import { openBox } from '../../crypto/message-box.ts';
import { checkProxyShare, commitmentsAgree, createFragment } from '../../crypto/re-encryption.ts';
import { signWithRequestKey } from '../../crypto/request-key.ts';
import type { PublicParameters } from '../../crypto/scheme-algebra.ts';
import { decodeGrant, decodeHeader, decodeProxyShare, encodeFragment, type Grant, type ProxyShare } from '../../crypto/scheme-encodings.ts';
import { headerHash as hashOfHeader } from '../../crypto/scheme-hashes.ts';
import {
  fragmentStatement,
  proxyMessagesVersion,
  proxyShareLabel,
  type SignedFragment,
} from '../../platform/rules/messages/proxy-messages.ts';
import { headerNotRecorded, type ProxyHeaders } from './headers.ts';
import type { NodeBasics } from './node-basics.ts';

interface SharesOptions extends Pick<NodeBasics, 'engine' | 'keys'> {
  readonly parameters: PublicParameters;
  readonly random: Random;
  readonly headers: ProxyHeaders;
}

/** A stored grant, with this proxy's encrypted share. */
export interface KeptShare {
  readonly grant_hash: Hex;
  readonly encoded_grant: Uint8Array;
  readonly context: Uint8Array;
  readonly share_box: Uint8Array;
}

export class ProxyShares {
  readonly #options: SharesOptions;

  constructor(options: SharesOptions) {
    this.#options = options;
  }

  /**
   * Checks that the encrypted message `box` contains this proxy's share of the re-encryption key that `grant` describes.
   * @throws AppError `PROXY_GRANT_COMMITMENTS`, `PROXY_GRANT_NOT_FOR_ME`, `PROXY_SHARE_REFUSED`
   */
  async requireShare(context: GrantContext, grant: Grant, box: Uint8Array): Promise<void> {
    if (!commitmentsAgree(this.#options.engine, grant))
      throw new AppError('PROXY_GRANT_COMMITMENTS', {
        what: 'The key shares of this offer do not belong to the same key.',
        consequence: 'This storage node refused its key share, because the data might not be deliverable.',
        remedy: 'Make the offer again with the Vouchsafe app or command line.',
      });
    if ((await this.#open(context, grant, box)) === null)
      throw new AppError('PROXY_SHARE_REFUSED', {
        what: "The key share does not match the offer's entry for this storage node.",
        consequence: 'The storage node did not keep the key share, and will not deliver the data of this offer.',
        remedy: "Encrypt the key share for this storage node's message key from the network file, and send it again.",
      });
  }

  /**
   * Makes and signs a fragment from a stored share. The computation blocks the event loop.
   * The server limits the number of concurrent requests, so only a limited number of these computations can queue up.
   * @throws AppError `PROXY_HEADER_*`, `PROXY_SHARE_DAMAGED`
   */
  async fragment({ grant_hash: grantHash, encoded_grant, context: encodedContext, share_box }: KeptShare): Promise<SignedFragment> {
    const { engine, parameters, keys, random, headers } = this.#options;
    const context = decodeGrantContext(encodedContext);
    const stored = headers.stored(context.headerHash);
    const header = decodeHeader(engine, fromHex(stored.header));
    if (toHex(hashOfHeader(engine, decodeSourceContext(fromHex(stored.context)), header)) !== context.headerHash) throw headerNotRecorded();
    const grant = decodeGrant(engine, encoded_grant);
    const share = await this.#open(context, grant, share_box);
    if (share === null)
      throw new AppError('PROXY_SHARE_DAMAGED', {
        what: 'The storage node cannot decrypt its key share for this offer.',
        consequence: 'This storage node did not supply its fragment of the key. The other storage nodes are not affected.',
        remedy: 'Ask the other storage nodes, or ask the owner to send the key share again.',
      });
    const fragment = encodeFragment(engine, createFragment(engine, parameters, context, grant, share, header, random));
    const signature = signWithRequestKey(keys.signing, fragmentStatement(grantHash, context.headerHash, fragment));
    return {
      version: proxyMessagesVersion,
      grantHash,
      headerHash: context.headerHash,
      fragment: toHex(fragment),
      proxyKey: toHex(keys.signing.publicKey),
      signature: toHex(signature),
    };
  }

  /**
   * Decrypts this proxy's share, and checks the share against its commitment in the grant.
   * Returns null if the share cannot be decrypted or does not match the commitment.
   */
  async #open(context: GrantContext, grant: Grant, box: Uint8Array): Promise<ProxyShare | null> {
    const { engine, keys } = this.#options;
    const ownKey = toHex(keys.signing.publicKey);
    const index = grant.proxies.findIndex((key) => toHex(key) === ownKey) + 1;
    if (index === 0)
      throw new AppError('PROXY_GRANT_NOT_FOR_ME', {
        what: 'The offer does not list this storage node.',
        consequence: 'The storage node did not keep the key share.',
        remedy: 'Send each key share to its own storage node, as listed in the offer.',
      });
    const plaintext = await openBox(keys.message, proxyShareLabel(context), box);
    if (plaintext === null) return null;
    const share = decodedOrNothing(() => decodeProxyShare(engine, plaintext));
    return share?.index === index && checkProxyShare(engine, grant, share) ? share : null;
  }
}

export function notTheBuyer(): AppError {
  return new AppError('PROXY_NOT_THE_CONSUMER', {
    what: 'Only the buyer of this offer may fetch the fragments of its key.',
    consequence: 'The storage node did not supply its fragment of the key.',
    remedy: 'Sign with the account (pseudonym) that published the request.',
  });
}
