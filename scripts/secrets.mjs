/**
 * `npm run check:secrets` searches files, traffic and memory for planted secrets. It checks the command line first, then the app on a
 * virtual desktop. Pass `headless` to check only the command line, or `app` to check only the app.
 */
import { inSession } from './e2e.mjs';
import { runElectronNode } from './setup/processes.mjs';

export async function checkSecrets([half, ...options]) {
  const only = ['headless', 'app'].includes(half) ? half : undefined;
  const args = only === undefined && half !== undefined ? [half, ...options] : options;
  let code = 0;
  if (only !== 'app') code = await runElectronNode(['test/secrets/main.ts', ...args]);
  if (only === 'headless') return code;
  if (process.platform !== 'linux') {
    console.log('\nThe app was NOT searched: that needs Linux, where the memory of other processes can be read.');
    return code;
  }
  console.log('\nThe app, used with planted secrets:');
  return (await inSession((_, runNode) => runNode(['test/secrets/app-main.ts']))) || code;
}
