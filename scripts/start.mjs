/**
 * `npm start` opens the app from source, and builds circuits and proving keys in the background.
 * The build stops when the app exits, and resumes at the next start.
 * The app waits for that build only when the user creates a network (circuits/prepared-keys.ts).
 */
import os from 'node:os';
import { build, isBuilt } from './setup/build-steps.mjs';
import { reportPinnedCopy } from './setup/electron-runtime.mjs';
import { SetUpError } from './setup/failure.mjs';
import { electronExecutable, electronFolder, projectRoot } from './setup/places.mjs';
import { run, withCompileCache } from './setup/processes.mjs';

/** Opens the app with `args`, and passes `electronWords` to Electron itself. Resolves to the exit code. */
export async function openApp(args, { electronWords = [], ...options } = {}) {
  // A command opens real homes, which a third party's Electron must not see.
  if (args.includes('--headless'))
    throw new SetUpError('npm start opens only the app.', 'Nothing was run.', 'Use: npm run vouchsafe -- COMMAND');
  if (process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) {
    throw new SetUpError(
      'There is no display to open a window on: neither DISPLAY nor WAYLAND_DISPLAY is set.',
      'Everything is ready, but the app was not started.',
      'Run it in a desktop session or on a virtual display. There you can ignore warnings about the message bus:\n' +
        '  apt-get install -y xvfb xauth && xvfb-run -a npm start\n' +
        'For a demo without a window: npm run demo',
    );
  }
  reportPinnedCopy();
  const isRoot = process.platform === 'linux' && process.getuid() === 0;
  if (isRoot) console.log("Starting without Chromium's sandbox, because it does not work for root. Use an ordinary user for real data.");
  else if (process.platform === 'linux' && !args.includes('--no-sandbox')) {
    const { code } = await run('sh', ['scripts/check-sandbox.sh', electronFolder()]);
    if (code !== 0) return code;
  }
  const { ELECTRON_RUN_AS_NODE: _, ...env } = withCompileCache();
  // Both builds start before the app, so the app waits for them and never makes a proving key itself.
  const stopBuilds = ['circuits', 'quality'].filter((name) => !isBuilt(name)).map(buildInBackground);
  const { code } = await run(electronExecutable(), [...electronWords, projectRoot, ...(isRoot ? ['--no-sandbox'] : []), ...args], {
    ...options,
    env,
  });
  for (const stop of stopBuilds) stop();
  return code;
}

/** Runs a build step at a lower priority than the app. Returns a function that stops the build. */
function buildInBackground(name) {
  let maker;
  const onStart = (processId) => {
    maker = processId;
    os.setPriority(processId, os.constants.priority.PRIORITY_BELOW_NORMAL);
  };
  const isWindows = process.platform === 'win32';
  // A detached child gets its own process group. One signal to that group stops all processes of the build.
  build(name, { onStart, detached: !isWindows })
    .catch((error) => {
      if (maker !== undefined) console.error(`\n${error.message}\nThe app keeps running. It retries this build when you create a network.`);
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
