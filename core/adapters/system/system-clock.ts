/** Implements the {@link Clock} port with the system clock. */
import type { Clock } from '../../base/ports.ts';

export const systemClock: Clock = { nowMs: () => Date.now() };
