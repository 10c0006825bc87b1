/** `npm run pictures` replaces the pictures in docs/pictures with new screenshots of the real app. */
import { cpSync } from 'node:fs';
import path from 'node:path';
import { inSession } from './e2e.mjs';
import { projectRoot } from './setup/places.mjs';

/** Resolves to the exit code. The old pictures stay if a step fails. */
export function makePictures() {
  return inSession(async (place, runNode) => {
    const code = await runNode(['test/e2e/manual-pictures.ts']);
    if (code === 0) cpSync(path.join(place, 'screenshots'), path.join(projectRoot, 'docs', 'pictures'), { recursive: true });
    return code;
  });
}
