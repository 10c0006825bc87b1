/**
 * Tests our scheme against generic-group attackers, who can only compute pairings and multiply elements of GT. Such an attacker can compute
 * a target element only if the target's exponent is a linear combination of the exponents of known elements.
 * The test looks for one such combination that works in many random samples. The answer is wrong with a probability of about 2^-240.
 * Hashes are modelled as independent random values. docs/spec/encryption.md explains the symbols.
 */
import { expect, test } from 'vitest';
import { addScalars, divideScalars, multiplyScalars, randomScalar, type Scalar, toScalar } from '../../core/crypto/scalar.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

const random = seededRandom('generic attackers');
const draw = () => randomScalar(random);
const add = addScalars;
const times = multiplyScalars;

/** `g1`, `g2` and `gt` list the exponents of the attacker's elements in each group. `target` is the exponent of the wanted element. */
interface World {
  readonly g1: Scalar[];
  readonly g2: Scalar[];
  readonly gt: Scalar[];
  target: Scalar;
}

const rowOf = ({ g1, g2, gt, target }: World) => [...g1.flatMap((left) => g2.map((right) => times(left, right))), ...gt, target];

/** Whether the same linear combination of the attacker's exponents gives the target in every random sample. */
function isInReach(world: () => World): boolean {
  const width = rowOf(world()).length - 1;
  const rows = Array.from({ length: width + 8 }, () => rowOf(world()));
  let rank = 0;
  for (let column = 0; column < width; column++) {
    const pivot = rows.findIndex((row, at) => at >= rank && row[column] !== 0n);
    if (pivot < 0) continue;
    const lead = rows[pivot] as Scalar[];
    rows[pivot] = rows[rank] as Scalar[];
    rows[rank] = lead;
    for (const row of rows.slice(rank + 1)) {
      if (row[column] === 0n) continue;
      const factor = toScalar(-divideScalars(row[column] as Scalar, lead[column] as Scalar));
      for (let at = column; at <= width; at++) row[at] = add(row[at] as Scalar, times(factor, lead[at] as Scalar));
    }
    rank++;
  }
  return rows.slice(rank).every((row) => row[width] === 0n);
}

const identities = { victim: 11n, other: 13n, first: 17n, second: 19n, mine: 23n, mineToo: 29n };
type Name = keyof typeof identities;

/**
 * Creates a network with random secrets. At first, the attacker knows only the public parameters. The returned functions `leak`, `header`
 * and `grant` reveal keys, headers and grants to the attacker.
 */
function network() {
  const a = draw();
  const b = draw();
  const c = draw();
  const exponent = (name: Name) => add(a, times(b, toScalar(identities[name])));
  const world: World = { g1: [toScalar(1n), a, b], g2: [toScalar(1n)], gt: [c], target: toScalar(0n) };
  const key = (name: Name) => {
    const t = draw();
    return { a1: divideScalars(add(c, t), exponent(name)), a2: t };
  };
  const leak = (...keys: { a1: Scalar; a2: Scalar }[]) => world.g2.push(...keys.flatMap(({ a1, a2 }) => [a1, a2]));
  const header = (name: Name) => {
    const m = draw();
    const r = draw();
    world.g1.push(r, times(r, exponent(name)));
    world.gt.push(add(m, times(c, r)));
    return { m, r };
  };
  /**
   * Creates a 2-of-3 grant. The attacker sees its public parts: K1, the commitments W to the shares, and the receiver's header R.
   * The argument `has` says what else the attacker gets: a number of shares, and a number of fragments of the header `source`.
   * With `has.mask`, the attacker also gets the mask that hides the owner's key. This models an attacker who can decrypt R.
   */
  const grant = (
    owner: { a1: Scalar; a2: Scalar },
    source: { r: Scalar },
    to: Name,
    has: { shares?: number; fragments?: number; mask?: boolean },
  ) => {
    const mask = draw();
    const slope = draw();
    const shares = [1n, 2n, 3n].map((index) => add(add(owner.a2, mask), times(slope, toScalar(index))));
    world.g2.push(owner.a1, ...shares.slice(0, has.shares ?? 0), ...(has.mask ? [mask] : []));
    world.gt.push(...shares, ...shares.slice(0, has.fragments ?? 0).map((share) => times(source.r, share)));
    return { x: header(to).m };
  };
  return { world, key, leak, header, grant };
}

type Network = ReturnType<typeof network>;
const reach = (play: (net: Network) => Scalar) =>
  isInReach(() => {
    const net = network();
    net.world.target = play(net);
    return net.world;
  });

test('control case: the victim’s key or a full delivery decrypts a header, and old shares decrypt the victim’s next header too', () => {
  expect(
    reach(({ key, leak, header }) => {
      const { m } = header('victim');
      leak(key('victim'));
      return m;
    }),
  ).toBe(true);
  const delivered = (fragments: number, shares: number, renewed: boolean) =>
    reach(({ key, header, grant, leak }) => {
      const source = header('victim');
      leak(key('first'));
      grant(key('victim'), source, 'first', { fragments, shares, mask: true });
      return renewed ? header('victim').m : source.m;
    });
  expect(delivered(2, 0, false)).toBe(true);
  expect(delivered(0, 2, false)).toBe(true);
  expect(delivered(0, 2, true)).toBe(true);
  expect(delivered(3, 1, true)).toBe(false);
  expect(delivered(1, 1, false)).toBe(false);
});

test('attacks 1 and 2: keys of other identities do not decrypt the victim’s header, even if two keys have the same identity', () => {
  expect(
    reach(({ key, leak, header }) => {
      const { m } = header('victim');
      leak(key('mine'), key('mine'), key('mineToo'));
      return m;
    }),
  ).toBe(false);
});

test('attack 3: the re-encryption keys and masks of another owner do not open the victim’s header', () => {
  expect(
    reach(({ key, leak, header, grant }) => {
      const { m } = header('victim');
      const source = header('other');
      leak(key('first'), key('second'));
      const owner = key('other');
      grant(owner, source, 'first', { shares: 3, fragments: 3, mask: true });
      grant(owner, source, 'second', { shares: 3, mask: true });
      return m;
    }),
  ).toBe(false);
});

test('attack 4: an attacker with all shares of two grants, but no receiver’s key, learns neither the header’s secret nor X', () => {
  for (const wanted of ['m', 'x'] as const) {
    expect(
      reach(({ key, leak, header, grant }) => {
        const source = header('victim');
        const owner = key('victim');
        leak(key('mine'));
        const { x } = grant(owner, source, 'first', { shares: 3, fragments: 1 });
        grant(owner, source, 'second', { shares: 3 });
        return wanted === 'm' ? source.m : x;
      }),
    ).toBe(false);
  }
});

test('a receiver and one proxy together cannot decrypt a header, even with shares of two grants', () => {
  expect(
    reach(({ key, leak, header, grant }) => {
      const source = header('victim');
      const owner = key('victim');
      leak(key('first'));
      grant(owner, source, 'first', { shares: 1, mask: true });
      grant(owner, source, 'second', { shares: 1 });
      return source.m;
    }),
  ).toBe(false);
});

test('KeyGen needs a random t: if the A1 of two identities has the same exponent, their keys together decrypt every header', () => {
  expect(
    isInReach(() => {
      const a = draw();
      const b = draw();
      const c = draw();
      const r = draw();
      const m = draw();
      const shared = draw();
      const exponent = (name: Name) => add(a, times(b, toScalar(identities[name])));
      const keys = (['mine', 'mineToo'] as const).flatMap((name) => [shared, add(times(shared, exponent(name)), toScalar(-c))]);
      return {
        g1: [toScalar(1n), a, b, r, times(r, exponent('victim'))],
        g2: [toScalar(1n), ...keys],
        gt: [c, add(m, times(c, r))],
        target: m,
      };
    }),
  ).toBe(true);
});
