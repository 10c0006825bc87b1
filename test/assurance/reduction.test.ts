/**
 * Runs the solver of docs/spec/encryption-argument.md, and checks its answers with the product's own functions.
 * The solver gets only g^x, h^x, h^y and g^z. This tests the algebra of the argument, but not its probabilities.
 */
import { describe, expect, test } from 'vitest';
import { encodeGrantContext, type GrantContext } from '../../core/crypto/context.ts';
import { checkIdentityKey, decapsulateElement, encapsulateElement, randomElement } from '../../core/crypto/identity-encryption.ts';
import { checkKeyPart, combineKeyParts, makeKeyPart, wholeShareOf } from '../../core/crypto/key-parts.ts';
import type { G1Element, G2Element } from '../../core/crypto/pairing-engine.ts';
import { checkProxyShare, checkReEncryptionKey, commitmentsAgree } from '../../core/crypto/re-encryption.ts';
import { divideScalars, lagrangeCoefficient, randomScalar, toScalar } from '../../core/crypto/scalar.ts';
import {
  commitmentOf,
  decapsulationOf,
  encapsulationOf,
  type Header,
  type IdentityKey,
  identityPoint,
  interpolate,
} from '../../core/crypto/scheme-algebra.ts';
import { encodeHeader, type Grant } from '../../core/crypto/scheme-encodings.ts';
import { identityScalar, maskOf } from '../../core/crypto/scheme-hashes.ts';
import { checkPublishedShares, type SealedShare } from '../../core/crypto/sealed-shares.ts';
import { mcl as engine } from '../kit/crypto/pairing-engines.ts';
import { grantContextOf, proxyKeys, receivingIdentityOf, sourceContextOf } from '../kit/crypto/sharing-scene.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

interface Problem {
  readonly gx: G1Element;
  readonly hx: G2Element;
  readonly hy: G2Element;
  readonly gz: G1Element;
}

const { g1: g, g2: h } = engine;
const powerG1 = (point: G1Element, exponent: bigint) => engine.multiplyG1(point, toScalar(exponent));
const powerG2 = (point: G2Element, exponent: bigint) => engine.multiplyG2(point, toScalar(exponent));
const productG2 = (...points: G2Element[]) => points.reduce((left, right) => engine.addG2(left, right));

/** Storage nodes and authorities both use 3 of 5 here. The attacker has two of each. */
const everybody = [1, 2, 3, 4, 5];
const dishonest = [2, 5];
const honest = [1, 3, 4];

/** The solver cannot choose the real hash of the guessed identity, so it takes that hash as J. */
function createSolver({ gx, hx, hy, gz }: Problem, guessedIdentity: string) {
  const random = seededRandom('solver');
  const randomPoint = () => powerG2(h, randomScalar(random));
  const j = identityScalar(guessedIdentity);
  const u = randomScalar(random);
  const parameters = { pa: engine.addG1(powerG1(g, u), powerG1(gx, -j)), pb: gx, zc: engine.pairingProduct([gx, hy]) };
  const twins = { ha: productG2(powerG2(h, u), powerG2(hx, -j)), hb: hx };
  const authorityShares = new Map(dishonest.map((index) => [index, randomPoint()]));

  function key(identity: string): IdentityKey {
    const i = identityScalar(identity);
    const inverse = divideScalars(toScalar(1n), toScalar(i - j));
    const s = randomScalar(random);
    return {
      a1: productG2(powerG2(h, s), powerG2(hy, inverse)),
      a2: productG2(powerG2(productG2(twins.ha, powerG2(twins.hb, i)), s), powerG2(hy, u * inverse)),
    };
  }

  function unpaidGrant(context: GrantContext) {
    const a1 = randomPoint();
    const ownerPoint = identityPoint(engine, parameters, identityScalar(context.ownerIdentity));
    const x = randomElement(engine, random);
    const encoded = encodeGrantContext(context);
    const w0 = engine.divideGt(engine.pairingProduct([ownerPoint, a1], [g, maskOf(engine, x, encoded)]), parameters.zc);
    const shares = dishonest.map((index) => ({ index, share: randomPoint() }));
    const known = shares.map(({ index, share }) => ({ index, value: commitmentOf(engine, share) }));
    const grant: Grant = {
      threshold: dishonest.length + 1,
      proxies: proxyKeys(everybody.length),
      k1: a1,
      commitments: everybody.map((index) => interpolate(engine, [{ index: 0, value: w0 }, ...known], index)),
      receiverHeader: encapsulateElement(engine, parameters, context.receiverIdentity, x, encoded),
    };
    return { grant, shares };
  }

  /** An honest authority's key share is H^lambda * rest, where only H is unknown. */
  function splitShare(index: number) {
    const weight = (of: number) => lagrangeCoefficient(of, [0, ...dishonest], index);
    return { lambda: weight(0), rest: productG2(...[...authorityShares].map(([of, share]) => powerG2(share, weight(of)))) };
  }

  function keyPart(index: number, identity: string): IdentityKey {
    const share = authorityShares.get(index);
    if (share !== undefined) return makeKeyPart(engine, { twins, share }, identity, random);
    const { lambda, rest } = splitShare(index);
    const { a1, a2 } = key(identity);
    return { a1: powerG2(a1, lambda), a2: engine.subtractG2(powerG2(a2, lambda), rest) };
  }

  function encryptedShare(index: number): SealedShare {
    const e = randomScalar(random);
    const v = randomScalar(random);
    const share = authorityShares.get(index);
    if (share !== undefined) return { recipient: powerG1(g, e), hint: powerG2(h, v), body: productG2(share, powerG2(h, e * v)) };
    const { lambda, rest } = splitShare(index);
    return {
      recipient: engine.addG1(gx, powerG1(g, e)),
      hint: productG2(powerG2(h, v), powerG2(hy, -lambda)),
      body: productG2(rest, powerG2(hx, v), powerG2(hy, -lambda * e), powerG2(h, e * v)),
    };
  }

  const ciphertext: Header = { c1: randomElement(engine, random), c2: gz, c4: powerG1(gz, u) };
  return { parameters, twins, u, key, unpaidGrant, keyPart, encryptedShare, ciphertext };
}

const random = seededRandom('problem');
const x = randomScalar(random);
const y = randomScalar(random);
const z = randomScalar(random);
const problem = { gx: powerG1(g, x), hx: powerG2(h, x), hy: powerG2(h, y), gz: powerG1(g, z) };
const dataset = sourceContextOf(1);
const unpaidOffer = grantContextOf(dataset, new Uint8Array(32), 7n);

describe.each([
  { name: 'the header', guessed: dataset.ownerIdentity },
  { name: 'the R of a protected grant', guessed: receivingIdentityOf(8n) },
])('a solver that guesses $name', ({ guessed }) => {
  const solver = createSolver(problem, guessed);
  const { parameters, twins } = solver;

  test('makes valid keys for all identities but the guessed one', () => {
    const other = sourceContextOf(2).ownerIdentity;
    const key = solver.key(other);
    expect(checkIdentityKey(engine, parameters, other, key)).toBe(true);
    expect(checkIdentityKey(engine, parameters, guessed, key)).toBe(false);
    expect(() => solver.key(guessed)).toThrow('the divisor must not be zero');
  });

  test('makes an unpaid grant that the buyer and the storage nodes accept', () => {
    const { grant, shares } = solver.unpaidGrant(unpaidOffer);
    expect(commitmentsAgree(engine, grant)).toBe(true);
    expect(shares.map((share) => checkProxyShare(engine, grant, share))).toEqual([true, true]);
    const buyer = unpaidOffer.receiverIdentity;
    const element = decapsulateElement(engine, parameters, buyer, solver.key(buyer), grant.receiverHeader, encodeGrantContext(unpaidOffer));
    expect(element !== null && checkReEncryptionKey(engine, parameters, unpaidOffer, grant, element)).toBe(true);
  });

  test('publishes a valid deal, and makes key parts that match it', () => {
    const commitments = checkPublishedShares(engine, parameters, { twins, deal: everybody.map(solver.encryptedShare) }) ?? [];
    const buyer = unpaidOffer.receiverIdentity;
    const areValid = commitments.map((commitment, position) =>
      checkKeyPart(engine, parameters, commitment, buyer, solver.keyPart(position + 1, buyer)),
    );
    expect(areValid).toEqual([true, true, true, true, true]);
    const parts = honest.map((index) => ({ index, part: solver.keyPart(index, buyer) }));
    expect(checkIdentityKey(engine, parameters, buyer, combineKeyParts(engine, parts))).toBe(true);
  });

  test('gets Z^(xyz) from the hidden element of its ciphertext', () => {
    // Only the test knows x and y, so only the test can compute the master secret and decrypt.
    const j = identityScalar(guessed);
    const master = { a: toScalar(solver.u - x * j), b: x, c: toScalar(x * y) };
    const key = makeKeyPart(engine, wholeShareOf(engine, master), guessed, random);
    expect(checkIdentityKey(engine, parameters, guessed, key)).toBe(true);
    const hidden = decapsulationOf(engine, key, solver.ciphertext);
    const real = encapsulationOf(engine, parameters, identityPoint(engine, parameters, j), hidden, z);
    expect(encodeHeader(engine, solver.ciphertext)).toEqual(encodeHeader(engine, real));
    const solution = engine.divideGt(solver.ciphertext.c1, hidden);
    expect(engine.equalGt(solution, engine.powerGt(engine.gt, toScalar(x * y * z)))).toBe(true);
  });
});
