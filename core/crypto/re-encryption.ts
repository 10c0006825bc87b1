/**
 * Threshold proxy re-encryption, by which storage nodes (proxies) deliver a dataset's key to a buyer (the receiver) without learning it.
 * The dataset's key is encrypted in a *header*. The owner makes a re-encryption key, publishes its public part, the *grant*, and splits the
 * secret part among n proxies. Each proxy computes a *fragment* from its share, and any t fragments let the receiver open the header. The
 * algorithms are ReKeyGen, ReEncrypt and Open (paper sections 6.8 and 6.9, with the fixes in docs/spec/encryption.md).
 * Invariant: Open returns a key only if the key matches the header recorded on the chain. Otherwise Open reports the party at fault.
 * Only one header may ever be made for an identity. If a second header existed, the proxies' shares for the first would open it too.
 */
import { assert } from '../base/assert.ts';
import { type Hex, toHex } from '../base/bytes.ts';
import type { Random } from '../base/ports.ts';
import { encodeGrantContext, encodeSourceContext, type GrantContext, type SourceContext } from './context.ts';
import { checkIdentityKey, decapsulateElement, encapsulateElement, isEncapsulationOf, randomElement } from './identity-encryption.ts';
import type { G2Element, GtElement, PairingEngine } from './pairing-engine.ts';
import { randomScalar } from './scalar.ts';
import {
  commitmentOf,
  type Fragment,
  fragmentFits,
  fragmentOf,
  type Header,
  type IdentityKey,
  identityPoint,
  interpolate,
  type PublicParameters,
  reEncryptionKeyFits,
  type SharedValue,
  sharesOf,
  transformationOf,
  unmaskingOf,
} from './scheme-algebra.ts';
import { type Grant, isThresholdGroup, type ProxyShare } from './scheme-encodings.ts';
import { challengeOf, grantHash, headerHash, identityScalar, keyOf, maskOf } from './scheme-hashes.ts';

/**
 * The re-encryption key rk = (K1, K2, R). K1 and K2 are the two points of the dataset's identity key, but K2 has a mask added to it.
 * The mask is derived from a random element X, and R is X encrypted for the receiver.
 * K1 and R are public. K2 must stay secret. If the receiver knew K2, it could remove the mask and get the dataset's identity key.
 */
export interface ReEncryptionKey {
  readonly k1: G2Element;
  readonly k2: G2Element;
  readonly receiverHeader: Header;
}

/**
 * ReKeyGen: derives a re-encryption key from the dataset's identity key, for the receiver and offer in `context`.
 * The owner can do this without help from any other party.
 */
export function generateReEncryptionKey(
  engine: PairingEngine,
  parameters: PublicParameters,
  ownerKey: IdentityKey,
  context: GrantContext,
  random: Random,
): ReEncryptionKey {
  const x = randomElement(engine, random);
  const encoded = encodeGrantContext(context);
  return {
    k1: ownerKey.a1,
    k2: engine.addG2(ownerKey.a2, maskOf(engine, x, encoded)),
    receiverHeader: encapsulateElement(engine, parameters, context.receiverIdentity, x, encoded),
  };
}

/**
 * Splits a re-encryption key into shares. Any `threshold` proxies can re-encrypt together, and fewer cannot.
 * `proxies` lists the distinct Ed25519 keys of all proxies (at most 32). Only `proxies[i - 1]` may see share i.
 */
export function shareReEncryptionKey(
  engine: PairingEngine,
  key: ReEncryptionKey,
  threshold: number,
  proxies: readonly Uint8Array[],
  random: Random,
): { grant: Grant; shares: readonly ProxyShare[] } {
  assert(isThresholdGroup(threshold, proxies), 'a grant must have t of n distinct proxies');
  const coefficients = Array.from({ length: threshold - 1 }, () => randomScalar(random));
  const points = sharesOf(engine, key.k2, coefficients, proxies.length);
  return {
    grant: {
      threshold,
      proxies,
      k1: key.k1,
      commitments: points.map((share) => commitmentOf(engine, share)),
      receiverHeader: key.receiverHeader,
    },
    shares: points.map((share, position) => ({ index: position + 1, share })),
  };
}

function firstPoints(grant: Grant): [SharedValue, ...SharedValue[]] {
  const points = grant.commitments.slice(0, grant.threshold).map((value, position) => ({ index: position + 1, value }));
  assert(points[0] !== undefined, 'a grant must have at least one commitment');
  return points as [SharedValue, ...SharedValue[]];
}

/**
 * Returns whether the commitments W_1..W_n lie on one polynomial of degree below t.
 * If they do not, some sets of t fragments would open the header and other sets would fail. The wrong party would then be blamed.
 * Proxies and receivers therefore refuse a grant that fails this check.
 */
export function commitmentsAgree(engine: PairingEngine, grant: Grant): boolean {
  const points = firstPoints(grant);
  return grant.commitments
    .slice(grant.threshold)
    .every((commitment, position) => engine.equalGt(commitment, interpolate(engine, points, grant.threshold + 1 + position)));
}

/** Returns whether `share` matches its commitment in the grant. A proxy checks this before it stores the share. */
export function checkProxyShare(engine: PairingEngine, grant: Grant, share: ProxyShare): boolean {
  const commitment = grant.commitments[share.index - 1];
  return commitment !== undefined && engine.equalGt(commitmentOf(engine, share.share), commitment);
}

/** Computes a proxy's fragment for a header, with a proof of correctness. The share must have passed {@link checkProxyShare}. */
export function createFragment(
  engine: PairingEngine,
  parameters: PublicParameters,
  context: GrantContext,
  grant: Grant,
  share: ProxyShare,
  header: Header,
  random: Random,
): Fragment {
  const commitment = grant.commitments[share.index - 1];
  assert(commitment !== undefined, 'the share must belong to the grant');
  const { respond, ...claim } = fragmentOf(engine, header.c2, share.share, randomScalar(random));
  const statement = { index: share.index, ...claim };
  return { ...statement, s: respond(challengeOf(engine, parameters, context, commitment, statement)) };
}

/** Returns whether a proxy computed its fragment correctly from its share, for this header and grant. If not, the proxy is at fault. */
export function verifyFragment(
  engine: PairingEngine,
  parameters: PublicParameters,
  context: GrantContext,
  grant: Grant,
  fragment: Fragment,
  header: Header,
): boolean {
  const commitment = grant.commitments[fragment.index - 1];
  if (commitment === undefined) return false;
  return fragmentFits(engine, header.c2, commitment, fragment, challengeOf(engine, parameters, context, commitment, fragment));
}

/** Computes e(C2, K2) from exactly t verified fragments of distinct proxies. */
export function combineFragments(engine: PairingEngine, grant: Grant, fragments: readonly Fragment[]): GtElement {
  assert(fragments.length === grant.threshold, 'exactly t fragments must be combined');
  const points = fragments.map(({ index, f }) => ({ index, value: f }));
  return interpolate(engine, points as [SharedValue, ...SharedValue[]], 0);
}

/** ReEncrypt: computes T = m * e(C2, H2(X, grantCtx)) from the combined fragments. */
export function reEncrypt(engine: PairingEngine, grant: Grant, header: Header, combined: GtElement): GtElement {
  return transformationOf(engine, header, grant.k1, combined);
}

/**
 * Returns whether K1 and K2 form a valid re-encryption key for the dataset's identity. If not, the owner is at fault.
 * `x` is X, the random element from which the owner derived the mask in K2.
 * The receiver does not know K2, so the check uses the grant's commitments in its place.
 */
export function checkReEncryptionKey(
  engine: PairingEngine,
  parameters: PublicParameters,
  context: GrantContext,
  grant: Grant,
  x: GtElement,
): boolean {
  const ownerPoint = identityPoint(engine, parameters, identityScalar(context.ownerIdentity));
  const mask = maskOf(engine, x, encodeGrantContext(context));
  return reEncryptionKeyFits(engine, parameters, ownerPoint, grant.k1, mask, interpolate(engine, firstPoints(grant), 0));
}

/** The inputs with which a receiver opens a header. */
export interface Delivery {
  readonly sourceContext: SourceContext;
  readonly grantContext: GrantContext;
  /** The original header, as stored. */
  readonly header: Header;
  readonly grant: Grant;
  /** The fragments, in any order. The caller must check their signatures. Opening needs valid fragments from t different proxies. */
  readonly fragments: readonly Fragment[];
  /** The values that are recorded on the chain. `threshold` is t, and `proxies` is n, the number of proxies. */
  readonly recorded: {
    readonly headerHash: Hex;
    readonly grantHash: Hex;
    readonly threshold: number;
    readonly proxies: number;
    readonly receiverIdentity: string;
  };
}

/** The reasons why {@link open} can fail, in the order in which it checks them. {@link faultParty} says who is at fault for each. */
type OpenFault =
  /** The receiver's key does not belong to the receiver's identity that is recorded on the chain. */
  | 'RECEIVING_KEY'
  /** The hash of the header and its source context differs from the hash on the chain. */
  | 'HEADER_NOT_RECORDED'
  /** The hash of the grant differs from the hash on the chain. */
  | 'GRANT_NOT_RECORDED'
  /** The grant is the recorded one, but it states the wrong header hash, dataset identity, receiver identity, t or n. */
  | 'GRANT_CONTEXT'
  /**
   * Fewer than t proxies supplied a fragment with a valid proof.
   * This also happens if the receiver asked too few proxies. In that case, no proxy is at fault.
   */
  | 'FRAGMENTS'
  /** The grant's commitments W_1..W_n do not lie on one polynomial of degree below t. */
  | 'COMMITMENTS'
  /** The receiver cannot decrypt R, the grant's `receiverHeader`. */
  | 'RECEIVER_HEADER'
  /** The grant does not contain a valid re-encryption key for the dataset (see {@link checkReEncryptionKey}). */
  | 'RE_ENCRYPTION_KEY'
  /** The header is the recorded one, but the owner did not create it correctly for the dataset's identity and source context. */
  | 'HEADER';

/** The party responsible for each fault. The 'supplier' is the party from which the receiver got the header or the grant. */
const faultParty = {
  RECEIVING_KEY: 'receiver',
  HEADER_NOT_RECORDED: 'supplier',
  GRANT_NOT_RECORDED: 'supplier',
  GRANT_CONTEXT: 'owner',
  FRAGMENTS: 'proxies',
  COMMITMENTS: 'owner',
  RECEIVER_HEADER: 'owner',
  RE_ENCRYPTION_KEY: 'owner',
  HEADER: 'owner',
} as const satisfies Record<OpenFault, 'receiver' | 'supplier' | 'proxies' | 'owner'>;

/**
 * The result of {@link open}. `faultyProxies` lists the indexes of the proxies whose proofs were invalid, in ascending order.
 * The list is filled in even if the header could be opened.
 */
export type OpenVerdict =
  | { readonly opened: true; readonly key: Uint8Array; readonly faultyProxies: readonly number[] }
  | {
      readonly opened: false;
      readonly fault: OpenFault;
      readonly party: (typeof faultParty)[OpenFault];
      readonly faultyProxies: readonly number[];
    };

/** Returns whether the grant's t and n match the recorded values. */
export function isOfRecordedSize({ threshold, proxies }: Grant, recorded: Pick<Delivery['recorded'], 'threshold' | 'proxies'>): boolean {
  return threshold === recorded.threshold && proxies.length === recorded.proxies;
}

/** Open: returns the 32-byte data-encryption key, or the party at fault. */
export function open(engine: PairingEngine, parameters: PublicParameters, receiverKey: IdentityKey, delivery: Delivery): OpenVerdict {
  const { sourceContext, grantContext, header, grant, recorded } = delivery;
  const faulty = new Set<number>();
  const faultyProxies = () => [...faulty].sort((left, right) => left - right);
  const refused = (fault: OpenFault): OpenVerdict => ({ opened: false, fault, party: faultParty[fault], faultyProxies: faultyProxies() });

  // Use the receiver's identity from the chain, not from the grant.
  // Otherwise the receiver would be blamed if the owner made the grant for someone else.
  if (!checkIdentityKey(engine, parameters, recorded.receiverIdentity, receiverKey)) return refused('RECEIVING_KEY');
  if (toHex(headerHash(engine, sourceContext, header)) !== recorded.headerHash) return refused('HEADER_NOT_RECORDED');
  if (toHex(grantHash(engine, grantContext, grant)) !== recorded.grantHash) return refused('GRANT_NOT_RECORDED');
  if (
    grantContext.headerHash !== recorded.headerHash ||
    grantContext.ownerIdentity !== sourceContext.ownerIdentity ||
    grantContext.receiverIdentity !== recorded.receiverIdentity ||
    !isOfRecordedSize(grant, recorded)
  )
    return refused('GRANT_CONTEXT');

  const proven = new Map<number, Fragment>();
  for (const fragment of delivery.fragments) {
    if (verifyFragment(engine, parameters, grantContext, grant, fragment, header)) proven.set(fragment.index, fragment);
    else if (fragment.index <= grant.proxies.length) faulty.add(fragment.index);
  }
  if (proven.size < grant.threshold) return refused('FRAGMENTS');
  if (!commitmentsAgree(engine, grant)) return refused('COMMITMENTS');

  const encodedGrant = encodeGrantContext(grantContext);
  const x = decapsulateElement(engine, parameters, grantContext.receiverIdentity, receiverKey, grant.receiverHeader, encodedGrant);
  if (x === null) return refused('RECEIVER_HEADER');
  if (!checkReEncryptionKey(engine, parameters, grantContext, grant, x)) return refused('RE_ENCRYPTION_KEY');

  const combined = combineFragments(engine, grant, [...proven.values()].slice(0, grant.threshold));
  const m = unmaskingOf(engine, reEncrypt(engine, grant, header, combined), header.c2, maskOf(engine, x, encodedGrant));
  const encodedSource = encodeSourceContext(sourceContext);
  if (!isEncapsulationOf(engine, parameters, sourceContext.ownerIdentity, m, encodedSource, header)) return refused('HEADER');
  return { opened: true, key: keyOf(engine, m, encodedSource), faultyProxies: faultyProxies() };
}
