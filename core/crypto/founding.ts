/**
 * Generates a new network's secret jointly, so that no single party learns it (docs/spec/authorities.md).
 * The *founders* are the network's first authorities, the services that issue decryption keys.
 * Each founder contributes its own public parameters, and the network's parameters are the product of all contributions.
 * Invariant: each founder proves that it knows its secrets.
 * Otherwise the last founder could choose values that cancel out the other contributions, and so learn the network's secret.
 */
import { Encoder } from '../base/codec.ts';
import type { Random } from '../base/ports.ts';
import { setUp } from './identity-encryption.ts';
import { type Twins, wholeShareOf } from './key-parts.ts';
import type { PairingEngine } from './pairing-engine.ts';
import { addScalars, multiplyScalars, type Scalar, toScalar } from './scalar.ts';
import { type PublicParameters, publicParametersOf } from './scheme-algebra.ts';
import { encodePublicParameters } from './scheme-encodings.ts';
import { hashToScalar } from './scheme-hashes.ts';
import { checkTwins, type Deal, makeDeal, type SealingKey } from './sealed-shares.ts';

const challengeTag = 'VOUCHSAFE-V03-FOUNDING-BLS12381FR_XMD:SHA-256';

/** One founder's public values, with a Schnorr proof that the founder knows its secret exponents a, b and c. */
export interface Contribution {
  readonly parameters: PublicParameters;
  readonly twins: Twins;
  readonly challenge: Scalar;
  readonly responses: Readonly<Record<'a' | 'b' | 'c', Scalar>>;
}

/**
 * Generates a founder's secret exponents a, b and c, which the function does not return.
 * Splits the point h^c into shares, where h is the generator of G2. Encrypts one share with each sealing key in `keys`.
 * @param context Must identify the chain, the contract, the founder and all sealing keys, so that nobody can reuse the proof.
 */
export function contribute(
  engine: PairingEngine,
  keys: readonly SealingKey[],
  context: Uint8Array,
  random: Random,
): { contribution: Contribution; deal: Deal } {
  const { masterSecret, publicParameters: parameters } = setUp(engine, random);
  const nonces = setUp(engine, random);
  const challenge = challengeOf(engine, parameters, nonces.publicParameters, context);
  const response = (name: 'a' | 'b' | 'c') => addScalars(nonces.masterSecret[name], multiplyScalars(challenge, masterSecret[name]));
  const { twins, share } = wholeShareOf(engine, masterSecret);
  return {
    contribution: { parameters, twins, challenge, responses: { a: response('a'), b: response('b'), c: response('c') } },
    deal: makeDeal(engine, share, keys, random),
  };
}

/**
 * Checks the founder's proof. Also checks that the points in `twins` (Ha = h^a and Hb = h^b) match the founder's parameters.
 * In addition, the caller must check the founder's encrypted shares against `parameters.zc`, with `checkDeal`.
 */
export function checkContribution(engine: PairingEngine, contribution: Contribution, context: Uint8Array): boolean {
  const { parameters, twins, challenge, responses } = contribution;
  const negated = toScalar(-challenge);
  const nonces = productOf(engine, publicParametersOf(engine, responses), {
    pa: engine.multiplyG1(parameters.pa, negated),
    pb: engine.multiplyG1(parameters.pb, negated),
    zc: engine.powerGt(parameters.zc, negated),
  });
  return challengeOf(engine, parameters, nonces, context) === challenge && checkTwins(engine, parameters, twins);
}

/** Returns the network's public parameters, and the matching points Ha and Hb (`twins`). */
export function addContributions(
  engine: PairingEngine,
  contributions: readonly Contribution[],
): Pick<Contribution, 'parameters' | 'twins'> {
  return {
    parameters: contributions.map(({ parameters }) => parameters).reduce((left, right) => productOf(engine, left, right)),
    twins: contributions
      .map(({ twins }) => twins)
      .reduce((left, right) => ({ ha: engine.addG2(left.ha, right.ha), hb: engine.addG2(left.hb, right.hb) })),
  };
}

function productOf(engine: PairingEngine, left: PublicParameters, right: PublicParameters): PublicParameters {
  return { pa: engine.addG1(left.pa, right.pa), pb: engine.addG1(left.pb, right.pb), zc: engine.multiplyGt(left.zc, right.zc) };
}

function challengeOf(engine: PairingEngine, parameters: PublicParameters, nonces: PublicParameters, context: Uint8Array): Scalar {
  const message = new Encoder()
    .bytes(context)
    .bytes(encodePublicParameters(engine, parameters))
    .bytes(encodePublicParameters(engine, nonces));
  return hashToScalar(message.finish(), challengeTag);
}
