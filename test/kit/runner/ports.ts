/**
 * Gives each vitest worker its own ports. Otherwise another file could take the port of a service that is stopped for a moment.
 * Tests choose ports below 17,000. The archived networks lie between 17,000 and 20,000, and the product chooses from 20,000 up.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

export const workersMax = 6;
/** `npm run check:all` runs several programs with one worker each, and gives each program a slot. */
const slot = Number(process.env.VOUCHSAFE_TEST_SLOT ?? 0);
const worker = (slot + Number(process.env.VITEST_POOL_ID ?? 1) - 1) % workersMax;

/** Returns this worker's part of a range of ports. */
export function workerPorts(from: number, to: number): { readonly first: number; readonly count: number } {
  const count = Math.floor((to - from) / workersMax);
  return { first: from + worker * count, count };
}

/** The range of core/platform/system/free-ports.ts, which begins each search at a random port. */
const productFrom = 20_000;
const productTo = 32_000;
const portsPerSearch = 40;

/** Makes each search of the product begin at unused ports of this worker. Child processes still begin at random. */
export function confineProductPorts(): void {
  const { first, count } = workerPorts(productFrom, productTo);
  let searches = process.pid;
  crypto.randomInt = new Proxy(crypto.randomInt, {
    apply(randomInt, self, args) {
      const isSearch = args[0] === productFrom && args[1] === productTo;
      return isSearch ? first + ((searches++ * portsPerSearch) % count) : Reflect.apply(randomInt, self, args);
    },
  });
  syncBuiltinESMExports();
}
