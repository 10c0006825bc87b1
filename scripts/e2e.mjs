/**
 * `npm run e2e` tests the app in a real window, on a virtual display with a real keyring.
 * Chromium's sandbox does not work for root. If root runs this script, the script therefore runs the tests as a separate test user.
 * That user can write only to a temporary folder.
 */
import { cpSync, existsSync, linkSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { SetUpError } from './setup/failure.mjs';
import { buildFolder, cacheFolder, electronFolder, executableName } from './setup/places.mjs';
import { electronNodeEnvironment, run } from './setup/processes.mjs';
import { installDebianPackages } from './setup/system-libraries.mjs';
import { countReport, printVerdict } from './test-report.mjs';

/** The system user that runs the app if root has started the tests. */
export const testUser = 'vouchsafe-e2e';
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

/** Runs end-to-end tests like {@link runEndToEnd}, but resolves to the numbers of passed and failed tests. */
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
    return countReport(code, report, args);
  });
}

/**
 * Calls `work` with a temporary folder and a runner function.
 * The runner starts a program on Electron's Node in a desktop session, and resolves to the program's exit code.
 */
export async function inSession(work) {
  const place = mkdtempSync(path.join(os.tmpdir(), 'vouchsafe-e2e-'));
  let smallDisk;
  try {
    const root = process.platform === 'linux' && process.getuid() === 0;
    const owned = [
      place,
      path.join(place, 'cache'),
      path.join(place, 'cache', 'vouchsafe'),
      path.join(place, 'cache', 'vouchsafe', 'keys'),
    ];
    const electron = root ? await readableElectron(place) : electronFolder();
    const environment = {
      ...electronNodeEnvironment(),
      ELECTRON_OVERRIDE_DIST_PATH: electron,
      XDG_CACHE_HOME: root ? sharedCache(place) : path.dirname(cacheFolder()),
      VOUCHSAFE_E2E_FOLDER: place,
      HOME: root ? place : os.homedir(),
    };
    smallDisk = root ? await mountSmallDisk(place) : undefined;
    if (smallDisk !== undefined) {
      environment.VOUCHSAFE_E2E_SMALL_DISK = smallDisk;
      owned.push(smallDisk);
    }
    const program = path.join(electron, executableName());
    return await work(place, async (args) => {
      if (process.platform !== 'linux') return (await run(program, args, { env: environment })).code;
      return runOnDesktop([program, ...args], { place, environment, owned });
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
 * Mounts a small file system for the test that fills a disk. Only root can mount a file system.
 * Other users must provide a file system of about `smallDiskMegabytes` MB, and set VOUCHSAFE_E2E_SMALL_DISK to its path.
 */
async function mountSmallDisk(place) {
  const folder = path.join(place, 'small-disk');
  mkdirSync(folder);
  const { code } = await run('mount', ['-t', 'tmpfs', '-o', `size=${smallDiskMegabytes}m`, 'tmpfs', folder]);
  return code === 0 ? folder : undefined;
}

/**
 * Runs a command on Linux with a virtual display, a message bus and an unlocked keyring. Resolves to the exit code.
 * If the current user is root, the command runs as the test user. The test user then also becomes the owner of the folders in `owned`.
 */
export async function runOnDesktop(args, { place, environment, owned }) {
  await ensureSession();
  // The keyring starts inside the D-Bus session. The app then finds the keyring in the same way as on a real desktop.
  // "-s 0" turns off the screen saver, which would lock the app after ten minutes.
  const session = `printf test | gnome-keyring-daemon --unlock --components=secrets >/dev/null && exec xvfb-run -a -s "-screen 0 1600x1000x24 -s 0" "$@"`;
  const command = ['dbus-run-session', '--', 'bash', '-c', session, 'bash', ...args];
  if (process.getuid() !== 0) return (await run(command[0], command.slice(1), { env: environment })).code;
  await ensureTestUser();
  await run('chown', [testUser, ...owned]);
  // The test user cannot write to root's XDG folders.
  const { code } = await run('runuser', ['-u', testUser, '--preserve-environment', '--', ...command], {
    env: {
      ...environment,
      XDG_CONFIG_HOME: undefined,
      XDG_DATA_HOME: undefined,
      USER: testUser,
      LOGNAME: testUser,
      XDG_RUNTIME_DIR: place,
    },
  });
  return code;
}

async function ensureTestUser() {
  const { code } = await run('id', [testUser], { stdio: 'ignore' });
  if (code === 0) return;
  const added = await run('useradd', ['--system', '--no-create-home', '--shell', '/usr/sbin/nologin', testUser]);
  if (added.code !== 0)
    throw new SetUpError(
      'The user for the end-to-end tests cannot be created.',
      'No test was run.',
      'Run the command as an ordinary user.',
    );
}

/** Copies Electron, because the test user cannot read root's cache. */
async function readableElectron(place) {
  const target = path.join(place, 'electron');
  await run('cp', ['-rL', realpathSync(electronFolder()), target]);
  return target;
}

/** Links the development keys into a cache that the test user can read. */
function sharedCache(place) {
  const from = path.join(cacheFolder(), 'keys');
  const to = path.join(place, 'cache', 'vouchsafe', 'keys');
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) {
    try {
      linkSync(path.join(from, name), path.join(to, name));
    } catch {
      cpSync(path.join(from, name), path.join(to, name)); // hard links fail across file systems
    }
  }
  return path.join(place, 'cache');
}
