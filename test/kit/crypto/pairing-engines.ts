/** The two pairing engines, for tests that run once with each engine. */
import { createMclEngine } from '../../../core/crypto/mcl-engine.ts';
import { createNobleEngine } from './noble-engine.ts';

export const noble = createNobleEngine();
export const mcl = await createMclEngine();
export const engines = [noble, mcl];
