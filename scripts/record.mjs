/** `npm run record` replaces test/e2e/recording with new responses of the real app. */
import { cp } from 'node:fs/promises';
import path from 'node:path';
import { canIsolate, inSession, makeQuickKeys, quickCache } from './e2e.mjs';
import { projectRoot } from './setup/places.mjs';

/** Resolves to the exit code. The old recording stays if a step fails. */
export async function recordResponses() {
  await makeQuickKeys();
  return inSession(async (folder, runNode) => {
    const output = path.join(folder, 'recording');
    const variables = { VOUCHSAFE_E2E_QUICK_CACHE: await quickCache(folder) };
    const code = await runNode(['test/e2e/kit/record.ts', output], { isolated: await canIsolate(folder), variables });
    if (code === 0) await cp(output, path.join(projectRoot, 'test', 'e2e', 'recording'), { recursive: true });
    return code;
  });
}
