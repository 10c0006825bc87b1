/** Makes a service keep the spare copies of the sealing key in its home (docs/spec/app.md, "Recovery"). */
import { join } from 'node:path';
import { z } from 'zod';
import { HomeStore } from '../../core/adapters/home/home-store.ts';
import { saveSpareKeys } from '../../core/adapters/home/spare-key.ts';
import { isAppError } from '../../core/base/app-error.ts';
import type { StartedService, Surroundings } from './service-process.ts';

type Start = (config: unknown, surroundings: Surroundings) => Promise<StartedService>;
const homeAndKey = z.object({ home: z.string(), key: z.instanceof(Uint8Array) });

/** `inner` is the home's folder inside the configured one. */
export function withSpareKeys(start: Start, inner = ''): Start {
  return async (config, surroundings) => {
    const service = await start(config, surroundings);
    const { home, key } = homeAndKey.parse(config);
    try {
      // The process that creates a network starts before the home exists. It starts again afterwards.
      if (await HomeStore.exists(join(home, inner))) await saveSpareKeys(join(home, inner), key);
    } catch (error) {
      if (!isAppError(error)) throw error;
      // A full disk must not keep the user from the data.
      surroundings.log(`saving the spare key failed, retrying at the next unlock: ${error.code}`);
    }
    return service;
  };
}
