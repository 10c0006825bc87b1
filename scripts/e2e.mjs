/**
 * `npm run e2e -- [FILE...] [--pictures] [--maxWorkers=NUMBER] [vitest's options]` tests the app in a real window.
 * On Linux, each test file has its own virtual display, keyring and network namespace, so files run side by side.
 * Chromium's sandbox does not work for root. If root runs this script, the script therefore runs the tests as a separate test user.
 * That user can write only to a temporary folder.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { timed } from './processor-time.mjs';
import { SetUpError } from './setup/failure.mjs';
import { buildFolder, cacheFolder, electronFolder, executableName, projectRoot } from './setup/places.mjs';
import { electronNodeEnvironment, run, runElectronNode } from './setup/processes.mjs';
import { installDebianPackages } from './setup/system-libraries.mjs';
import { countReport, printVerdict } from './test-report.mjs';
import { recordResult } from './test-results.mjs';
import { asTestUser, copyReadable, folderForTestUser, readableFolder, readableProject, testUser } from './test-user.mjs';

const isRoot = process.platform === 'linux' && process.getuid() === 0;

/** The virtual desktop needs these commands. Each entry lists the Debian packages to install for one command. */
const sessionCommands = {
  'xvfb-run': ['xvfb', 'xauth'],
  'dbus-run-session': ['dbus', 'dbus-x11'],
  'gnome-keyring-daemon': ['gnome-keyring'],
  'fc-match': ['fontconfig', 'fonts-dejavu-core'],
  ip: ['iproute2'],
};

/** The size of the disk for the test that fills a disk. This size is just enough for Chromium's files and one network with its keys. */
const smallDiskMegabytes = 1200;

/** Runs a command with its own ports and a small disk. The command keeps no capabilities, so file permissions apply to it. */
const isolation = [
  ...'unshare --user --map-current-user --keep-caps --net --mount sh -ec'.split(' '),
  `ip link set lo up
  export VOUCHSAFE_E2E_SMALL_DISK="$HOME/small-disk"
  mkdir "$VOUCHSAFE_E2E_SMALL_DISK"
  mount -t tmpfs -o size=${smallDiskMegabytes}m tmpfs "$VOUCHSAFE_E2E_SMALL_DISK"
  exec setpriv --inh-caps=-all --ambient-caps=-all "$@"`,
  'sh',
];

/** These files start first, so that none of them runs alone at the end. */
const slowFiles = /\/(?:buyers|feeds|fleet|lock|machines|operator|own-files|owner|shares|three-companies|two-installations)\./;

/** Sets up the sample once for all files of a run. */
export const sampleProgram = 'test/e2e/kit/sample-app.ts';

/** An app with its network needs up to 4 GiB. It uses the processor even while it waits, so more apps than cores only add work. */
export const windowsMax = Math.max(1, Math.min(os.availableParallelism(), Math.floor(os.totalmem() / 2 ** 32)));

/** Runs the end-to-end tests. Resolves to the exit code. */
export async function runEndToEnd(args) {
  return printVerdict([await countEndToEnd(args)]);
}

/** Runs end-to-end tests like {@link runEndToEnd}, but resolves to their results. A `quiet` run does not list the tests that pass. */
export async function countEndToEnd(args, { quiet = false } = {}) {
  const { files, workers, pictures, options } = parseArguments(args);
  return withWindows(files, { quiet, pictures, options }, async ({ folder, isolated, setUpSample, runGroup }) => {
    const runStart = new Date().toISOString();
    if (!(await setUpSample(files))) return { passed: 0, failures: ['window tests: the sample was not set up; see the message above'] };
    const testResults = [];
    let worstCode = 0;

    async function runAndRecord(group, worker) {
      const { code, reports, results } = await runGroup(group, { worker });
      worstCode = Math.max(worstCode, code);
      testResults.push(...reports);
      if (code > 128) return; // an interrupted file has no verdict
      for (const result of results) {
        if (quiet) console.log(`${result.file}: ${result.passed ? 'passed' : 'failed'}`);
        recordResult({ run: runStart, ...result });
      }
    }

    // Recorded screens share one process and its window. Every other file has its own.
    const groups = [files.filter(isRecorded), ...files.filter((file) => !isRecorded(file)).map((file) => [file])].filter(
      (group) => group.length > 0,
    );
    await Promise.all(
      Array.from({ length: isolated ? workers : 1 }, async (_, worker) => {
        // A code above 128 means a signal, such as Ctrl+C.
        while (groups.length > 0 && worstCode <= 128) await runAndRecord(groups.shift(), worker);
      }),
    );
    for (const name of groups.flat()) testResults.push({ name, assertionResults: [], message: 'the run ended before this file' });
    const report = path.join(folder, 'report.json');
    writeFileSync(report, JSON.stringify({ testResults }));
    return countReport('window tests', worstCode, report, args);
  });
}

/**
 * Prepares a session for `files`, and calls `work` with two functions. Their last argument goes to {@link runOnDesktop}.
 * `setUpSample` must succeed before a group runs. It sets the sample up only once, and only if the group needs it.
 * `runGroup` runs some of the files in one process.
 */
export async function withWindows(files, { quiet = false, pictures = false, options = [] }, work) {
  if (!files.every(isRecorded)) await makeQuickKeys();
  return inSession(async (folder, runNode) => {
    const isolated = await canIsolate(folder);
    if (!isolated && process.platform === 'linux') console.log('User namespaces are not available, so the test files run one at a time.');
    const variables = {
      VOUCHSAFE_E2E_PICTURES: String(pictures),
      VOUCHSAFE_E2E_QUICK_CACHE: await quickCache(folder),
    };
    // A single file is quicker without a copy of the sample.
    if (files.filter(usesSample).length > 1) variables.VOUCHSAFE_E2E_SAMPLE = path.join(folder, 'sample');
    const needsSample = (group) => variables.VOUCHSAFE_E2E_SAMPLE !== undefined && group.some(usesSample);
    const runTimed = (args, desktop) => timed((onStart) => runNode(args, { isolated, variables, onStart, ...desktop }), desktop?.signal);
    let sample;
    let copying = Promise.resolve();

    async function makeSample(desktop) {
      const start = new Date().toISOString();
      const { code, ...times } = await runTimed([sampleProgram], desktop);
      if (code === 0) recordResult({ run: start, file: sampleProgram, passed: true, ...times, setUpSeconds: times.seconds });
      return code === 0;
    }

    async function setUpSample(group, desktop) {
      if (!needsSample(group)) return true;
      sample ??= makeSample(desktop);
      return sample;
    }

    async function runGroup(group, desktop) {
      const report = path.join(folder, `${encodeURIComponent(group[0])}.json`);
      const vitest = [
        'node_modules/vitest/vitest.mjs',
        'run',
        ...group,
        '--configLoader=native',
        '--project=e2e',
        '--no-isolate',
        // The test user cannot write to root's module cache.
        `--fsModuleCachePath=${path.join(folder, `vitest-${desktop.worker}`)}`,
        quiet ? '--reporter=minimal' : '--reporter=verbose',
        '--reporter=json',
        `--outputFile.json=${report}`,
      ];
      const keyrings = needsSample(group) ? path.join(folder, 'sample', 'keyrings') : undefined;
      const { code, ...times } = await runTimed([...vitest, ...options], { ...desktop, keyrings });
      const reported = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [];
      const reports = group.map(
        (file) => reported.find(({ name }) => name.endsWith(file.replace(/:\d+$/, ''))) ?? { name: file, assertionResults: [] },
      );
      // Two copies at once would remove each other's files.
      copying = copying.then(() => copyScreenshots(folder));
      await copying;
      return { code, reports, results: describeRun(group, reports, code, times) };
    }

    return work({ folder, isolated, setUpSample, runGroup });
  });
}

async function copyScreenshots(folder) {
  const screenshots = path.join(folder, 'screenshots');
  if (existsSync(screenshots)) await cp(screenshots, path.join(buildFolder, 'screenshots'), { recursive: true });
}

/** Returns each file's verdict and times. Files that shared a process get its times in proportion to the duration of their tests. */
function describeRun(files, results, code, { seconds, processorSeconds }) {
  const durations = results.map(({ assertionResults }) => assertionResults.reduce((sum, { duration }) => sum + (duration ?? 0), 0) / 1000);
  const testSeconds = durations.reduce((sum, duration) => sum + duration);
  const rounded = (value) => Math.round(1000 * value) / 1000;
  // An error outside the tests belongs to no file, so it fails them all.
  const isExplained = code === 0 || results.some(({ status }) => status === 'failed');
  return results.map(({ status, assertionResults: tests }, index) => {
    const share = testSeconds === 0 ? 1 / files.length : durations[index] / testSeconds;
    return {
      file: files[index],
      passed: isExplained && status === 'passed' && tests.length > 0 && tests.every((test) => test.status === 'passed'),
      seconds: rounded(share * seconds),
      processorSeconds: processorSeconds && rounded(share * processorSeconds),
      setUpSeconds: rounded(share * (seconds - testSeconds)),
    };
  });
}

export function isRecorded(file) {
  return file.includes('test/e2e/screens/');
}

function usesSample(file) {
  const source = path.resolve(projectRoot, file.replace(/:\d+$/, ''));
  return existsSync(source) && readFileSync(source, 'utf8').includes('launchSample(');
}

/** The words before the first of vitest's options select files, by a part of the path or as `PATH:LINE`. */
function parseArguments(args) {
  const workersOption = args.find((arg) => /^--maxWorkers=[1-9]\d*$/.test(arg));
  const commandArgs = args.filter((arg) => arg !== '--pictures' && arg !== workersOption);
  const firstOption = commandArgs.findIndex((word) => word.startsWith('-'));
  const filters = (firstOption < 0 ? commandArgs : commandArgs.slice(0, firstOption)).map((word) => word.replaceAll(path.sep, '/'));
  const all = readdirSync(path.join(projectRoot, 'test', 'e2e'), { recursive: true })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `test/e2e/${name.replaceAll(path.sep, '/')}`);
  const matching = (filter) => (/:\d+$/.test(filter) ? [filter] : all.filter((file) => file.includes(filter) || filter.endsWith(file)));
  const files = filters.length === 0 ? all : [...new Set(filters.flatMap(matching))];
  return {
    files: files.toSorted((one, other) => slowFiles.test(other) - slowFiles.test(one)),
    workers: workersOption === undefined ? windowsMax : Number(workersOption.split('=')[1]),
    pictures: args.includes('--pictures'),
    options: commandArgs.slice(filters.length),
  };
}

export async function makeQuickKeys() {
  if ((await runElectronNode(['test/kit/runner/quick-proofs.ts'], { stdio: ['ignore', 'ignore', 'inherit'] })) !== 0)
    throw new SetUpError('The keys for quick proofs could not be made.', 'No test was run.', 'See the message above.');
}

/** Returns the value of VOUCHSAFE_E2E_QUICK_CACHE for the session in `folder`. */
export function quickCache(folder) {
  return usableCache(path.join(buildFolder, 'quick-proofs'), path.join(folder, 'quick-proofs'));
}

/** Returns a value of XDG_CACHE_HOME for the tests. The test user cannot write to root's `cache`, so it gets a copy. */
async function usableCache(cache, copy) {
  if (!isRoot) return cache;
  const folder = path.join(copy, 'vouchsafe');
  for (const part of ['keys', 'tests']) copyReadable(path.join(cache, 'vouchsafe', part), path.join(folder, part));
  mkdirSync(path.join(folder, 'keys'), { recursive: true });
  await run('chown', [testUser, copy, folder, path.join(folder, 'keys')]);
  return copy;
}

export async function canIsolate(folder) {
  if (process.platform !== 'linux') return false;
  const probe = [`HOME=${folder}`, ...isolation, 'true'];
  const { code } = await (isRoot ? asTestUser(['env', ...probe]) : run('env', probe, { stdio: 'ignore' }));
  return code === 0;
}

/**
 * Calls `work` with a temporary folder and a runner function. Screenshots go to `screenshots` in that folder.
 * The runner starts a program on Electron's Node in a new desktop session, and resolves to the program's exit code.
 */
export async function inSession(work) {
  await ensureSession();
  const folder = isRoot ? await folderForTestUser('vouchsafe-e2e-') : mkdtempSync(path.join(os.tmpdir(), 'vouchsafe-e2e-'));
  try {
    const cwd = isRoot ? await readableProject(folder) : projectRoot;
    const electron = isRoot ? await readableFolder(electronFolder(), path.join(folder, 'electron')) : electronFolder();
    const shared = {
      ...electronNodeEnvironment(),
      ELECTRON_OVERRIDE_DIST_PATH: electron,
      XDG_CACHE_HOME: await usableCache(path.dirname(cacheFolder()), path.join(folder, 'cache')),
      VOUCHSAFE_E2E_SCREENSHOTS: path.join(folder, 'screenshots'),
    };
    if (isRoot) {
      shared.NODE_COMPILE_CACHE = path.join(folder, 'compiled');
      await run('chown', [testUser, folder]);
    }
    const program = path.join(electron, executableName());
    return await work(folder, async (args, { variables, ...desktop } = {}) => {
      const home = mkdtempSync(path.join(folder, 'h'));
      const environment = { ...shared, ...variables, VOUCHSAFE_E2E_FOLDER: home };
      try {
        if (process.platform !== 'linux') return (await run(program, args, { env: environment })).code;
        const temporary = path.dirname(folder);
        return await runOnDesktop([program, ...args], { place: home, temporary, environment, owned: [home], cwd, ...desktop });
      } finally {
        await rm(home, { recursive: true, force: true, maxRetries: 5 });
      }
    });
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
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
 * Runs a command on Linux with a virtual display, a message bus and an unlocked keyring. Resolves to the exit code.
 * If the current user is root, the command runs as the test user. The test user then also becomes the owner of the folders in `owned`.
 * The keyring is empty, or a copy of the folder `keyrings`.
 */
export async function runOnDesktop(
  args,
  { place, temporary = path.dirname(place), environment, owned, cwd, isolated = false, worker = 0, keyrings, onStart, stdio },
) {
  await ensureSession();
  // Workers that start together would otherwise choose the same free display.
  const firstDisplay = 100 + 20 * worker;
  // The keyring starts inside the D-Bus session. The app then finds the keyring in the same way as on a real desktop.
  // "-s 0" turns off the screen saver, which would lock the app after ten minutes.
  const session = `printf test | gnome-keyring-daemon --unlock --components=secrets >/dev/null && exec xvfb-run -n ${firstDisplay} -a -s "-screen 0 1600x1000x24 -s 0" "$@"`;
  const copy = keyrings === undefined ? '' : 'mkdir -p ~/.local/share && cp -R "$VOUCHSAFE_E2E_KEYRINGS" ~/.local/share/keyrings && ';
  const command = [...(isolated ? isolation : []), 'dbus-run-session', '--', 'bash', '-c', copy + session, 'bash', ...args];
  // The session has its own home and display, so it never touches the user's real keyring or desktop.
  const env = {
    ...environment,
    // Without these two, each app starts the bus for screen readers, and D-Bus prints a message about it.
    ACCESSIBILITY_ENABLED: '0',
    NO_AT_BRIDGE: '1',
    HOME: place,
    LANGUAGE: 'en_US',
    TMPDIR: temporary,
    VOUCHSAFE_E2E_KEYRINGS: keyrings,
    // No real profile is within reach, so a third party's Electron needs no trial profile, and pictures show no mark of a trial.
    VOUCHSAFE_TRUST_ELECTRON_FALLBACK: '1',
    XDG_CONFIG_HOME: undefined,
    XDG_DATA_HOME: undefined,
    XDG_RUNTIME_DIR: place,
    XDG_SESSION_TYPE: undefined,
    WAYLAND_DISPLAY: undefined,
  };
  if (!isRoot) return (await run(command[0], command.slice(1), { env, cwd, onStart, stdio })).code;
  await run('chown', [testUser, ...owned]);
  const runuserArgs = ['-u', testUser, '--preserve-environment', '--', ...command];
  return (await run('runuser', runuserArgs, { env: { ...env, USER: testUser, LOGNAME: testUser }, cwd, onStart, stdio })).code;
}
