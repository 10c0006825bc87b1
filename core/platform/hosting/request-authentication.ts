/**
 * Authenticates a signed HTTP request to a key service (authority) or storage node: checks the signature, marks the nonce as used, and
 * applies the signer's rate limit. Members sign as a pseudonym, one of their accounts on the chain.
 * The chain holds each pseudonym's enrolment (called an entity here), with its keys, roles and expiry.
 * The service reads that entry from final blocks for every request, so a revocation takes effect at once.
 */
import type { FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { isSignedBy, readSignatureClaim, requireSignedDigest, type SignableRequest, signatureWindowMs } from '../http/request-signature.ts';
import { baseUrlOf, bodyBytes, takeFromRate } from '../http/server/http-service.ts';
import { type RateLimit, RateLimiter } from '../http/server/rate-limiter.ts';
import type { ReplayStore } from '../http/server/replay-store.ts';
import type { ChainEntity, ChainReader } from '../rules/chain/chain-reader.ts';
import type { Freshness } from './service-chain.ts';

/** The conditions that a signer must meet. */
export interface EntityTerms {
  /** Bit mask of roles. The signer needs at least one of these roles, unless the mask is 0. */
  readonly roles: number;
  /** Whether to accept an expired pseudonym. An expired pseudonym may still fetch the keys of its own datasets and purchases. */
  readonly expiredAllowed: boolean;
  /** Whether to accept a revoked pseudonym. A revoked pseudonym may still fetch the data that it bought. */
  readonly revokedAllowed?: boolean;
  /** Set if the body has not been read yet. The route must then check the body later with {@link requireSignedBody}. */
  readonly bodyFollows?: boolean;
  /** Set if the route releases a key or a fragment of one. The signer's enrolment, and all later reads, then come from a recent block. */
  readonly freshness?: Freshness | undefined;
}

interface RequestAuthenticationOptions {
  readonly serviceName: Sentence;
  readonly clock: Clock;
  readonly replays: ReplayStore;
  readonly signerRate: RateLimit;
}

export class RequestAuthentication {
  readonly #options: RequestAuthenticationOptions;
  readonly #limiter: RateLimiter;

  constructor(options: RequestAuthenticationOptions) {
    this.#options = options;
    this.#limiter = new RateLimiter(options.signerRate, options.clock);
  }

  /**
   * Authenticates a request and returns the signer's key id. `keyOf` must return the Ed25519 key for a key id, or throw.
   * @throws AppError `REQUEST_*`
   */
  async signer(request: FastifyRequest, keyOf: (keyId: Hex) => Promise<Hex> | Hex, bodyFollows = false): Promise<Hex> {
    const { clock, replays, serviceName } = this.#options;
    const signed = signable(request);
    const claim = readSignatureClaim(signed, clock);
    const key = await keyOf(claim.keyId);
    if (!(await isSignedBy(signed, key))) throw signatureInvalid();
    if (!bodyFollows) requireSignedDigest(signed);
    takeFromRate(this.#limiter, claim.keyId, serviceName);
    // Mark the nonce as used before handling the request. If a copy of the request arrives meanwhile, the service refuses the copy.
    if (!replays.admit(claim.keyId, claim.nonce, claim.createdMs + 2 * signatureWindowMs, clock.nowMs()))
      throw new AppError('REQUEST_REPLAYED', {
        what: 'The service has already received exactly this request, and accepts each request only once.',
        consequence: 'This copy was refused and changed nothing. The first request is not affected.',
        remedy: 'Send a newly signed request. If you did not send the first request twice, somebody else has copied it and sent it again.',
      });
    return claim.keyId;
  }

  /** Returns the key id that a request names, without checking its signature. @throws AppError `REQUEST_*` */
  claimedSigner(request: FastifyRequest): Hex {
    return readSignatureClaim(signable(request), this.#options.clock).keyId;
  }

  /** Authenticates a request and returns the enrolled pseudonym that signed it. Throws if the pseudonym does not meet `terms`. */
  async entity(request: FastifyRequest, chain: ChainReader, terms: EntityTerms): Promise<ChainEntity> {
    let found: ChainEntity | null = null;
    await this.signer(
      request,
      async (keyId) => {
        found = keyId.length === 42 ? await chain.entity(keyId) : null;
        if (found === null)
          throw new AppError('REQUEST_KEY_UNKNOWN', {
            what: say`The request was signed by the account (pseudonym) ${keyId}, which is not registered in this network.`,
            consequence: 'The request was refused and changed nothing.',
            remedy: 'Register (enrol) this account in the network, and wait until the network has recorded the registration.',
          });
        return found.requestKey;
      },
      terms.bodyFollows,
    );
    // The cast is needed because the compiler does not see the assignment in the callback.
    const signer = found as unknown as ChainEntity;
    // Waiting for a recent block may send a transaction, so do it only after the signature and the rate limit have been checked.
    await terms.freshness?.recentBlock();
    const entity = terms.freshness === undefined ? signer : await chain.entity(signer.pseudonym);
    if (entity?.requestKey !== signer.requestKey) throw signatureInvalid();
    if (entity.revoked && terms.revokedAllowed !== true) throw enrolmentRevoked();
    if (!terms.expiredAllowed && BigInt(Math.floor(this.#options.clock.nowMs() / 1000)) > entity.expiry)
      throw new AppError('REQUEST_ENROLMENT_EXPIRED', {
        what: 'The registration of this account (pseudonym) in the network has expired.',
        consequence: 'The request was refused and changed nothing. Your data stays yours, and you can still get its keys.',
        remedy: 'Register (enrol) this account in the network again.',
      });
    if (terms.roles !== 0 && (entity.roles & terms.roles) === 0)
      throw new AppError('REQUEST_ROLE_MISSING', {
        what: 'This account (pseudonym) does not have the role, such as owner or buyer, that the request needs.',
        consequence: 'The request was refused and changed nothing.',
        remedy:
          'Add the role under "Identity and coins" in Settings, or with `vouchsafe identity add-role` in the home that has your recovery phrase.',
      });
    return entity;
  }
}

function signatureInvalid(): AppError {
  return new AppError('REQUEST_SIGNATURE_INVALID', {
    what: 'The signature is not valid for this request and key.',
    consequence: 'The request was refused and changed nothing.',
    remedy:
      'Send the request again. If this repeats, the key that signs your requests is not the key that was registered for your account (pseudonym).',
  });
}

export function enrolmentRevoked(): AppError {
  return new AppError('REQUEST_ENROLMENT_REVOKED', {
    what: 'The registration of this account (pseudonym) in the network was revoked.',
    consequence: 'The request was refused and changed nothing.',
    remedy: "Ask the network's operator for the reason.",
  });
}

/** Checks the request's body against the digest that the sender signed. Routes need this if they authenticate before reading the body. */
export function requireSignedBody(request: FastifyRequest): void {
  requireSignedDigest(signable(request));
}

function signable(request: FastifyRequest): SignableRequest {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(request.headers)) if (typeof value === 'string') headers[name] = value;
  return {
    method: request.method,
    url: `${baseUrlOf(request)}${request.raw.url}`,
    headers,
    body: bodyBytes(request),
  };
}
