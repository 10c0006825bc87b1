/** Gives all programs one engine, which remembers its dearest results. Every company checks the same values. */
import { once } from '../../../../core/base/once.ts';
import { createMclEngine as createReal } from '../../../../core/crypto/mcl-engine.ts';
import { memoized } from './recent.ts';

export const createMclEngine = once(async () => {
  const engine = await createReal();
  return Object.assign(engine, {
    pairingProduct: memoized(engine.pairingProduct),
    multiplyG1: memoized(engine.multiplyG1),
    multiplyG2: memoized(engine.multiplyG2),
    powerGt: memoized(engine.powerGt),
    hashToG2: memoized(engine.hashToG2),
    decodeG1: memoized(engine.decodeG1),
    decodeG2: memoized(engine.decodeG2),
    decodeGt: memoized(engine.decodeGt),
  });
});
