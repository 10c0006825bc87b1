/**
 * `npm run check:secrets -- [PART...] [--rows NUMBER]` searches files, network traffic and memory for known secrets.
 * The check has three parts: `headless`, `app` and `authorities`. All parts run by default. `--rows` applies only to `headless`.
 */
import { inSession } from './e2e.mjs';
import { runElectronNode } from './setup/processes.mjs';

const parts = {
  headless: (options) => runElectronNode(['test/secrets/main.ts', ...options]),
  app: () => inSession((_, runNode) => runNode(['test/secrets/app-main.ts'])),
  authorities: () => runElectronNode(['test/secrets/authorities-main.ts']),
};

export async function checkSecrets(args) {
  const all = Object.keys(parts);
  const named = all.filter((name) => args.includes(name));
  const chosen = named.length === 0 ? all : named;
  const options = args.filter((arg) => !all.includes(arg));
  if (options.length > 0 && !(chosen.includes('headless') && /^--rows[ =]\d+$/.test(options.join(' ')))) {
    console.error('usage: npm run check:secrets -- [headless [--rows NUMBER]] [app] [authorities]');
    return 2;
  }
  const failed = [];
  for (const name of chosen) {
    console.log(`\nPart "${name}":`);
    if (name !== 'headless' && process.platform !== 'linux')
      console.log('NOT searched: this part needs Linux, where the memory of other processes can be read.');
    else if ((await parts[name](options)) !== 0) failed.push(name);
  }
  if (failed.length === 0) return 0;
  console.log(`\nFailed parts: ${failed.join(', ')}`);
  return 1;
}
