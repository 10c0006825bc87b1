/**
 * `npm run e2e` tests the app in a real window, on a virtual display with a real keyring.
 * Chromium's sandbox does not work for root. If root runs this script, the script therefore runs the tests as a separate test user.
 * That user can write only to a temporary folder.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { buildFolder, cacheFolder, electronFolder, executableName, projectRoot } from './setup/places.mjs';
import { electronNodeEnvironment, run } from './setup/processes.mjs';
import { installDebianPackages } from './setup/system-libraries.mjs';
import { countReport, printVerdict } from './test-report.mjs';
import { copyReadable, folderForTestUser, readableFolder, readableProject, testUser } from './test-user.mjs';

/** The virtual desktop needs these commands. Each entry lists the Debian packages to install for one command. */
const sessionCommands = {
  'xvfb-run': ['xvfb', 'xauth'],
  'dbus-run-session': ['dbus', 'dbus-x11'],
  'gnome-keyring-daemon': ['gnome-keyring'],
  'fc-match': ['fontconfig', 'fonts-dejavu-core'],
};

/** The size of the disk for the test that fills a disk. This size is just enough for Chromium's files and one network with its keys. */
const smallDiskMegabytes = 400;

/** Runs the end-to-end tests, passing `args` to vitest. Resolves to the exit code. */
export async function runEndToEnd(args) {
  return printVerdict([await countEndToEnd(args)]);
}

/** Runs end-to-end tests like {@link runEndToEnd}, but resolves to their results. */
export async function countEndToEnd(args) {
  mkdirSync(buildFolder, { recursive: true });
  return inSession(async (place, runNode) => {
    const report = path.join(place, 'report.json');
    // Use a separate module cache, because the test user cannot write to root's cache.
    const vitest = [
      'node_modules/vitest/vitest.mjs',
      'run',
      '--configLoader=native',
      '--project=e2e',
      `--fsModuleCachePath=${path.join(place, 'vitest')}`,
    ];
    const code = await runNode([...vitest, '--reporter=verbose', '--reporter=json', `--outputFile.json=${report}`, ...args]);
    const pictures = path.join(place, 'screenshots');
    if (existsSync(pictures)) cpSync(pictures, path.join(buildFolder, 'screenshots'), { recursive: true });
    return countReport('window tests', code, report, args);
  });
}

/**
 * Calls `work` with a temporary folder and a runner function.
 * The runner starts a program on Electron's Node in a desktop session, and resolves to the program's exit code.
 */
export async function inSession(work) {
  const root = process.platform === 'linux' && process.getuid() === 0;
  const place = root ? await folderForTestUser('vouchsafe-e2e-') : mkdtempSync(path.join(os.tmpdir(), 'vouchsafe-e2e-'));
  let smallDisk;
  try {
    const cwd = root ? await readableProject(place) : projectRoot;
    const electron = root ? await readableFolder(electronFolder(), path.join(place, 'electron')) : electronFolder();
    const environment = {
      ...electronNodeEnvironment(),
      ELECTRON_OVERRIDE_DIST_PATH: electron,
      XDG_CACHE_HOME: path.dirname(cacheFolder()),
      VOUCHSAFE_E2E_FOLDER: place,
    };
    const owned = [place];
    if (root) {
      // The test user cannot write to root's caches.
      const cache = path.join(place, 'cache');
      const keys = path.join(cache, 'vouchsafe', 'keys');
      copyReadable(path.join(cacheFolder(), 'keys'), keys);
      environment.XDG_CACHE_HOME = cache;
      environment.NODE_COMPILE_CACHE = path.join(cache, 'compiled');
      owned.push(cache, path.dirname(keys), keys);
    }
    smallDisk = root ? await mountSmallDisk(place) : undefined;
    if (smallDisk !== undefined) {
      environment.VOUCHSAFE_E2E_SMALL_DISK = smallDisk;
      owned.push(smallDisk);
    }
    const program = path.join(electron, executableName());
    return await work(place, async (args) => {
      if (process.platform !== 'linux') return (await run(program, args, { env: environment })).code;
      return runOnDesktop([program, ...args], { place, environment, owned, cwd });
    });
  } finally {
    if (smallDisk !== undefined) await run('umount', [smallDisk]);
    rmSync(place, { recursive: true, force: true });
  }
}

/**
 * On Linux, installs the missing packages for a virtual desktop.
 * Only root can install them. For other users, the function throws an error that contains the install command.
 */
export async function ensureSession() {
  if (process.platform !== 'linux') return;
  const missing = Object.entries(sessionCommands)
    .filter(([command]) => !(process.env.PATH ?? '').split(':').some((folder) => existsSync(path.join(folder, command))))
    .flatMap(([, packages]) => packages);
  if (missing.length > 0) await installDebianPackages(missing, `The end-to-end tests need ${missing.join(', ')}.`);
}

/**
 * Mounts a small file system for the test that fills a disk. Only root can mount, and not in every container.
 * Otherwise that test asks for a file system of about `smallDiskMegabytes` MB in VOUCHSAFE_E2E_SMALL_DISK.
 */
async function mountSmallDisk(place) {
  const folder = path.join(place, 'small-disk');
  mkdirSync(folder);
  const { code } = await run('mount', ['-t', 'tmpfs', '-o', `size=${smallDiskMegabytes}m`, 'tmpfs', folder], { stdio: 'ignore' });
  return code === 0 ? folder : undefined;
}

/**
 * Runs a command on Linux with a virtual display, a message bus and an unlocked keyring. Resolves to the exit code.
 * If the current user is root, the command runs as the test user. The test user then also becomes the owner of the folders in `owned`.
 */
export async function runOnDesktop(args, { place, environment, owned, cwd }) {
  await ensureSession();
  // The keyring starts inside the D-Bus session. The app then finds the keyring in the same way as on a real desktop.
  // "-s 0" turns off the screen saver, which would lock the app after ten minutes.
  const session = `printf test | gnome-keyring-daemon --unlock --components=secrets >/dev/null && exec xvfb-run -a -s "-screen 0 1600x1000x24 -s 0" "$@"`;
  const command = ['dbus-run-session', '--', 'bash', '-c', session, 'bash', ...args];
  // The session has its own home and display, so it never touches the user's real keyring or desktop.
  const env = {
    ...environment,
    HOME: place,
    TMPDIR: path.dirname(place),
    XDG_CONFIG_HOME: undefined,
    XDG_DATA_HOME: undefined,
    XDG_RUNTIME_DIR: place,
    XDG_SESSION_TYPE: undefined,
    WAYLAND_DISPLAY: undefined,
  };
  if (process.getuid() !== 0) return (await run(command[0], command.slice(1), { env, cwd })).code;
  await run('chown', [testUser, ...owned]);
  const asTestUser = ['-u', testUser, '--preserve-environment', '--', ...command];
  return (await run('runuser', asTestUser, { env: { ...env, USER: testUser, LOGNAME: testUser }, cwd })).code;
}
