/**
 * The equations of the scheme that encrypts a dataset's key for an identity, and lets storage nodes (proxies) re-encrypt it for a buyer.
 * They use no hashes or randomness, so test vectors can check each equation.
 * Encryption uses the scheme BB1 (Boneh and Boyen, EUROCRYPT 2004). The re-encryption key (K1, K2) is masked as in Green and Ateniese (ACNS
 * 2007). docs/spec/encryption.md defines the symbols and explains our fixes to the paper by Feng et al.
 * g and h generate G1 and G2, and e is the pairing.
 * The comments write every group operation as a multiplication, although the code uses addition for G1 and G2.
 */
import type { G1Element, G2Element, GtElement, PairingEngine } from './pairing-engine.ts';
import { addScalars, divideScalars, evaluatePolynomial, lagrangeCoefficient, multiplyScalars, type Scalar, toScalar } from './scalar.ts';

/** The master secret key MSK = (a, b, c). It can decrypt every header. */
export interface MasterSecret {
  readonly a: Scalar;
  readonly b: Scalar;
  readonly c: Scalar;
}

/** The public key PK. The value h^c must never be published, because it decrypts every header. */
export interface PublicParameters {
  readonly pa: G1Element;
  readonly pb: G1Element;
  readonly zc: GtElement;
}

export interface IdentityKey {
  readonly a1: G2Element;
  readonly a2: G2Element;
}

/** An encapsulation of an element m of GT for one identity. */
export interface Header {
  readonly c1: GtElement;
  readonly c2: G1Element;
  readonly c4: G1Element;
}

/** A proxy's part of e(C2, K2), with a proof. The proof shows that proxy i used the share that matches the grant's commitment W_i. */
export interface Fragment {
  /** The proxy's number in the grant, starting at 1. */
  readonly index: number;
  /** F_i = e(C2, K2_i). */
  readonly f: GtElement;
  /** The first of the proof's two commitments: e(g, Y). Y is a random point that the proxy picks for this proof. */
  readonly t1: GtElement;
  /** The second of the proof's two commitments: e(C2, Y). */
  readonly t2: GtElement;
  /** S = Y * (K2_i ^ ch), the response to the challenge ch. */
  readonly s: G2Element;
}

/** One point of the polynomial with which K2 is split into shares. `value` is the share at `index`, mapped into GT by a pairing. */
export interface SharedValue {
  readonly index: number;
  readonly value: GtElement;
}

/** Computes Pa = g^a, Pb = g^b, Zc = e(g,h)^c. */
export function publicParametersOf(engine: PairingEngine, secret: MasterSecret): PublicParameters {
  return {
    pa: engine.multiplyG1(engine.g1, secret.a),
    pb: engine.multiplyG1(engine.g1, secret.b),
    zc: engine.powerGt(engine.gt, secret.c),
  };
}

/** Computes F(ID) = Pa * Pb^I = g^(a + b*I). */
export function identityPoint(engine: PairingEngine, parameters: PublicParameters, identity: Scalar): G1Element {
  return engine.addG1(parameters.pa, engine.multiplyG1(parameters.pb, identity));
}

/** Computes A1 = h^((c+t)/(a+b*I)), A2 = h^t. Returns null if A1 or A2 would be the identity element. The caller then draws a new t. */
export function identityKeyOf(engine: PairingEngine, secret: MasterSecret, identity: Scalar, t: Scalar): IdentityKey | null {
  const numerator = addScalars(secret.c, t);
  const denominator = addScalars(secret.a, multiplyScalars(secret.b, identity));
  if (numerator === 0n || t === 0n) return null;
  return { a1: engine.multiplyG2(engine.g2, divideScalars(numerator, denominator)), a2: engine.multiplyG2(engine.g2, t) };
}

/** Checks e(F(ID), A1) = Zc * e(g, A2). The equation holds only for keys of the identity ID. */
export function identityKeyFits(engine: PairingEngine, parameters: PublicParameters, point: G1Element, key: IdentityKey): boolean {
  return engine.equalGt(engine.pairingProduct([point, key.a1], [engine.negateG1(engine.g1), key.a2]), parameters.zc);
}

/** Computes C1 = m * Zc^r, C2 = g^r, C4 = F(ID)^r. */
export function encapsulationOf(engine: PairingEngine, parameters: PublicParameters, point: G1Element, m: GtElement, r: Scalar): Header {
  return {
    c1: engine.multiplyGt(m, engine.powerGt(parameters.zc, r)),
    c2: engine.multiplyG1(engine.g1, r),
    c4: engine.multiplyG1(point, r),
  };
}

/** Computes m = C1 * e(C2, A2) / e(C4, A1). */
export function decapsulationOf(engine: PairingEngine, key: IdentityKey, header: Header): GtElement {
  return engine.multiplyGt(header.c1, engine.pairingProduct([header.c2, key.a2], [engine.negateG1(header.c4), key.a1]));
}

/**
 * Computes the shares K2_i = K2 * h^f(i) for i = 1..count, where f(x) = coefficients[0] * x + coefficients[1] * x^2 + ...
 * Any `coefficients.length + 1` shares determine K2.
 */
export function sharesOf(engine: PairingEngine, k2: G2Element, coefficients: readonly Scalar[], count: number): G2Element[] {
  const polynomial = [toScalar(0n), ...coefficients];
  return Array.from({ length: count }, (_, position) =>
    engine.addG2(k2, engine.multiplyG2(engine.g2, evaluatePolynomial(polynomial, position + 1))),
  );
}

/** Computes W_i = e(g, K2_i). */
export function commitmentOf(engine: PairingEngine, share: G2Element): GtElement {
  return engine.pairingProduct([engine.g1, share]);
}

/**
 * Computes the fragment F_i = e(C2, K2_i), and the commitments t1 and t2 of its proof, with Y = h^y.
 * The returned function `respond` completes the proof: it computes the response S to a challenge.
 */
export function fragmentOf(
  engine: PairingEngine,
  c2: G1Element,
  share: G2Element,
  y: Scalar,
): Pick<Fragment, 'f' | 't1' | 't2'> & { respond(challenge: Scalar): G2Element } {
  return {
    f: engine.pairingProduct([c2, share]),
    t1: engine.powerGt(engine.gt, y),
    t2: engine.pairingProduct([engine.multiplyG1(c2, y), engine.g2]),
    respond: (challenge) => engine.addG2(engine.multiplyG2(engine.g2, y), engine.multiplyG2(share, challenge)),
  };
}

/**
 * Checks e(g, S) = t1 * W_i^ch and e(C2, S) = t2 * F_i^ch.
 * The caller must ensure that all elements have order p.
 * Otherwise a proxy could multiply its fragment by an element of small order, and the false fragment could pass this check.
 */
export function fragmentFits(engine: PairingEngine, c2: G1Element, commitment: GtElement, fragment: Fragment, challenge: Scalar): boolean {
  const holds = (point: G1Element, first: GtElement, image: GtElement) =>
    engine.equalGt(engine.pairingProduct([point, fragment.s]), engine.multiplyGt(first, engine.powerGt(image, challenge)));
  return holds(engine.g1, fragment.t1, commitment) && holds(c2, fragment.t2, fragment.f);
}

/** Returns the polynomial's value at `x`. The points' values are in GT, so the Lagrange interpolation is done in the exponent. */
export function interpolate(engine: PairingEngine, points: readonly [SharedValue, ...SharedValue[]], x: number): GtElement {
  const indices = points.map((point) => point.index);
  return points
    .map(({ index, value }) => engine.powerGt(value, lagrangeCoefficient(index, indices, x)))
    .reduce((product, factor) => engine.multiplyGt(product, factor));
}

/** Computes T = C1 * e(C2, K2) / e(C4, K1). The argument `masked` is e(C2, K2). */
export function transformationOf(engine: PairingEngine, header: Header, k1: G2Element, masked: GtElement): GtElement {
  return engine.divideGt(engine.multiplyGt(header.c1, masked), engine.pairingProduct([header.c4, k1]));
}

/** Computes m = T / e(C2, mask). */
export function unmaskingOf(engine: PairingEngine, transformation: GtElement, c2: G1Element, mask: G2Element): GtElement {
  return engine.divideGt(transformation, engine.pairingProduct([c2, mask]));
}

/** Checks e(F(ID_u), K1) * e(g, mask) = Zc * e(g, K2). The argument `commitment` is e(g, K2). */
export function reEncryptionKeyFits(
  engine: PairingEngine,
  parameters: PublicParameters,
  ownerPoint: G1Element,
  k1: G2Element,
  mask: G2Element,
  commitment: GtElement,
): boolean {
  return engine.equalGt(engine.pairingProduct([ownerPoint, k1], [engine.g1, mask]), engine.multiplyGt(parameters.zc, commitment));
}
