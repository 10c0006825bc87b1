/** `npm run pictures` replaces the pictures in docs/pictures with new screenshots of the app. The fleet's pictures show recorded screens. */
import { cp } from 'node:fs/promises';
import path from 'node:path';
import { inSession, runEndToEnd } from './e2e.mjs';
import { buildFolder, projectRoot } from './setup/places.mjs';

const pictures = path.join(projectRoot, 'docs', 'pictures');

/** Resolves to the exit code. The old pictures stay if a step fails. */
export async function makePictures() {
  return (await pictureTrade()) || pictureFleet();
}

function pictureTrade() {
  return inSession(async (folder, runNode) => {
    const code = await runNode(['test/e2e/kit/manual-pictures.ts']);
    if (code === 0) await cp(path.join(folder, 'screenshots'), pictures, { recursive: true });
    return code;
  });
}

async function pictureFleet() {
  const code = await runEndToEnd(['screens/customers', 'screens/supplies', '--pictures']);
  if (code !== 0) return code;
  for (const name of ['fleet.png', 'invite.png', 'supply.png'])
    await cp(path.join(buildFolder, 'screenshots', `manual-${name}`), path.join(pictures, name));
  return 0;
}
