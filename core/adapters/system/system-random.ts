/** Implements the {@link Random} port with the operating system's random generator. */
import { randomBytes } from 'node:crypto';
import type { Random } from '../../base/ports.ts';

export const systemRandom: Random = {
  bytes(length) {
    const drawn = randomBytes(length);
    const bytes = new Uint8Array(drawn);
    drawn.fill(0);
    return bytes;
  },
};
