/**
 * `npm start`: opens the app from the sources. Circuits and proving keys, which only the making of a network needs, are made
 * while it runs. This process owns that work and ends it with the app; the next start goes on with it. A network that is
 * made meanwhile waits for it (circuits/prepared-keys.ts).
 */
import os from 'node:os';
import { build, isBuilt } from './setup/build-steps.mjs';
import { reportPinnedCopy } from './setup/electron-runtime.mjs';
import { SetUpError } from './setup/failure.mjs';
import { electronExecutable, electronFolder, projectRoot } from './setup/places.mjs';
import { electronNodeEnvironment, run } from './setup/processes.mjs';

/** Opens the app with further words of the command line, and with words for Electron itself. Resolves to its exit code. */
export async function openApp(args, { electronWords = [], ...options } = {}) {
  if (process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) {
    throw new SetUpError(
      'There is no display to open a window on: neither DISPLAY nor WAYLAND_DISPLAY is set.',
      'Everything is ready, but the app was not started.',
      'Run it in a desktop session, or on a virtual display, where Chromium reports that it finds no message bus and goes on without:\n' +
        '  apt-get install -y xvfb xauth && xvfb-run -a npm start\n' +
        'The same story without any window: npm run demo',
    );
  }
  reportPinnedCopy();
  const isRoot = process.platform === 'linux' && process.getuid() === 0;
  if (isRoot)
    console.log("Running as root, for whom Chromium's sandbox does not work: starting without it. Use an ordinary user for real data.");
  else if (process.platform === 'linux' && !args.includes('--no-sandbox')) {
    const { code } = await run('sh', ['scripts/check-sandbox.sh', electronFolder()]);
    if (code !== 0) return code;
  }
  const { ELECTRON_RUN_AS_NODE: _, ...env } = electronNodeEnvironment();
  const endCircuits = isBuilt('circuits') ? () => {} : makeCircuits();
  const { code } = await run(electronExecutable(), [...electronWords, projectRoot, ...(isRoot ? ['--no-sandbox'] : []), ...args], {
    ...options,
    env,
  });
  endCircuits();
  return code;
}

/** Makes them at a lower priority than the app. Returns how to end that. */
function makeCircuits() {
  let maker;
  const onStart = (processId) => {
    maker = processId;
    os.setPriority(processId, os.constants.priority.PRIORITY_BELOW_NORMAL);
  };
  const isWindows = process.platform === 'win32';
  // Detached, it leads a group of processes, which end together.
  build('circuits', { onStart, detached: !isWindows })
    .catch((error) => {
      if (maker !== undefined) console.error(`\n${error.message}\nThe app goes on. Making a network in it tries this again.`);
    })
    .finally(() => {
      maker = undefined;
    });
  return () => {
    if (maker === undefined) return;
    process.kill(isWindows ? maker : -maker);
    maker = undefined;
  };
}
