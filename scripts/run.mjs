#!/usr/bin/env node
/**
 * The entry point of every npm command. It installs and builds what the command needs, then runs the command.
 * Only the app and the tests need Electron. Everything else runs on the Node that has started this file.
 * This file imports no packages, because it runs before packages are installed.
 * A command starts only after its set-up is complete. If a set-up is interrupted, the next command resumes it.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { runBundle } from './setup/command-line.mjs';
import { isForbidden, SetUpError } from './setup/failure.mjs';
import { requireNode } from './setup/node-versions.mjs';
import { announceEntry, buildFolder, projectRoot } from './setup/places.mjs';
import { compileCache, endWithNpm, runElectronNode, runNode } from './setup/processes.mjs';
import { commandLineSteps, isMarkedReady } from './setup/ready-mark.mjs';

/**
 * Defines a command that runs a file of the project. `steps` are the steps of the set-up that the command needs.
 * @param {readonly import('./setup/prepare.mjs').Step[]} steps
 * @param {string} file the file's path, relative to the project's folder
 */
const program = (steps, file, runner = runNode) => ({
  steps,
  run: (args, runOnNode = runner) => {
    if (!existsSync(path.join(projectRoot, file))) {
      throw new SetUpError(
        `${file} does not exist.`,
        'This checkout is incomplete; nothing was run.',
        `Restore the file with: git checkout -- ${file}`,
      );
    }
    return runOnNode([path.join(projectRoot, file), ...args]);
  },
});

/** Defines a command that runs a test program on Electron's Node, as the app runs its code. */
const testProgram = (steps, file) => program(['electron', ...steps], file, runElectronNode);

/**
 * Defines a command that runs the command line in the user's working folder, so that relative paths work.
 * By default, npm would run the command in the project's folder.
 */
const commandLine = (...fixed) => ({
  isCommandLine: true,
  async run(args) {
    if (process.env.INIT_CWD) process.chdir(process.env.INIT_CWD);
    await runBundle(path.join(buildFolder, 'cli', 'main.js'), [...fixed, ...args], compileCache());
    return process.exitCode;
  },
});

/** Defines a command that calls the function `name` of a script. Only this command loads the script. */
const script = (steps, file, name) => ({ steps, run: async (args, runOnNode) => (await import(file))[name](args, runOnNode) });

/** Scripts read the archive's name from the output of `npm pack`, so this prints only to standard error. */
async function completeArchive() {
  if (process.env.npm_command !== 'pack' || process.env.npm_config_dry_run === 'true') return 0;
  return runNode(['--disable-warning=ExperimentalWarning', 'scripts/package/server-archive.ts'], { stdio: ['ignore', 2, 2] });
}

const someTestSteps = ['electron', ...commandLineSteps];
const quickTestSteps = [...someTestSteps, 'circuits'];
const headlessSteps = [...quickTestSteps, 'quality'];
const allSteps = [...headlessSteps, 'services', 'windows'];
/** Recorded screens need only the windows, and `npm run dev` runs the services from source. */
const screenSteps = ['electron', 'contracts', 'windows'];

function selectsOnlyScreens(args) {
  const firstOption = args.findIndex((word) => word.startsWith('-'));
  const filters = firstOption < 0 ? args : args.slice(0, firstOption);
  return filters.length > 0 && filters.every((filter) => filter.includes('screens/'));
}

const commands = {
  // The app opens before the circuits are built (start.mjs).
  start: script([...screenSteps, 'services'], './start.mjs', 'openApp'),
  dev: program(screenSteps, 'scripts/dev/main.mjs'),
  demo: commandLine('demo'),
  example: program([], 'examples/scheme.ts'),
  vouchsafe: commandLine(),
  crash: testProgram([...commandLineSteps, 'circuits'], 'test/crash/main.ts'),
  soak: testProgram(commandLineSteps, 'test/soak/main.ts'),
  simulate: process.argv.includes('--members')
    ? testProgram(['contracts', 'circuits'], 'test/simulator/members/main.ts')
    : testProgram([], 'test/simulator/main.ts'),
  'check:all': script(allSteps, './check-all/main.mjs', 'checkAll'),
  'check:secrets': script(allSteps, './secrets.mjs', 'checkSecrets'),
  bench: program(allSteps, 'test/bench/main.ts', runElectronNode),
  precompile: program([], 'scripts/precompile.ts'),
  lint: script([], './test.mjs', 'lint'),
  typecheck: script([], './test.mjs', 'checkTypes'),
  // If the user selects tests, each test builds the circuits that it needs. A run of all tests builds all circuits first.
  test: script((filters) => (filters.length === 0 ? quickTestSteps : someTestSteps), './test.mjs', 'runTests'),
  'test:integration': script(headlessSteps, './test.mjs', 'runIntegrationTests'),
  'test:long': script(headlessSteps, './test.mjs', 'runLongTests'),
  e2e: script((args) => (selectsOnlyScreens(args) ? screenSteps : allSteps), './e2e.mjs', 'runEndToEnd'),
  record: script(allSteps, './record.mjs', 'recordResponses'),
  pictures: script(allSteps, './pictures.mjs', 'makePictures'),
  // `packageApp` checks Electron's version first, and then runs the build steps itself.
  package: script(['electron'], './package/package-app.mjs', 'packageApp'),
  'check:installer': script([], './check-installer/main.mjs', 'checkInstallers'),
  rebuild: script(['contracts'], './package/rebuild-app.mjs', 'rebuildApp'),
  postpack: { isCommandLine: true, run: completeArchive },
  setup: { steps: (names) => allSteps.filter((name) => names.length === 0 || names.includes(name)), run: async () => 0 },
};

/** These commands write to the checkout even if it is set up. */
const writingCommands = [
  'dev',
  'test',
  'test:integration',
  'test:long',
  'e2e',
  'check:all',
  'record',
  'pictures',
  'bench',
  'precompile',
  'package',
];

/** These commands take `--node PROGRAM`. */
const headlessCommands = ['test', 'test:integration', 'test:long', 'simulate', 'crash', 'soak'];

async function main([name, ...commandArgs]) {
  const command = Object.hasOwn(commands, name ?? '') ? commands[name] : undefined;
  if (!command) {
    console.error(`usage: node scripts/run.mjs COMMAND [ARGUMENT ...]\ncommands: ${Object.keys(commands).join(', ')}`);
    return 2;
  }
  requireNode();
  endWithNpm();
  // A global installation has announced itself already, and runs this file from a copy.
  if (name === 'vouchsafe' && !process.env.VOUCHSAFE_ENTRY_SCRIPT) announceEntry();
  const { args, runOnNode } = headlessCommands.includes(name)
    ? (await import('./setup/given-node.mjs')).takeNodeOption(commandArgs)
    : { args: commandArgs };
  if (command.isCommandLine && isMarkedReady()) return command.run(args);
  const { prepare, prepareCommandLine } = await import('./setup/prepare.mjs');
  if (command.isCommandLine) return (await prepareCommandLine()) || command.run(args);
  await prepare({ steps: typeof command.steps === 'function' ? command.steps(args) : command.steps });
  if (writingCommands.includes(name)) accessSync(buildFolder, constants.W_OK);
  return command.run(args, runOnNode);
}

function forbidden({ path: folder = projectRoot, code }) {
  return new SetUpError(
    `This command must change ${folder}, but you may not (${code}).`,
    'The command was not carried out; your data is not touched.',
    `Use a copy of ${projectRoot} that you may write to.\n` +
      'A read-only checkout runs the app, the demo and the command line after root has run this in it: node scripts/run.mjs setup',
  );
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  const failure = isForbidden(error) ? forbidden(error) : error;
  if (!(failure instanceof SetUpError)) throw failure;
  console.error(`\n${failure.message}`);
  process.exitCode = 1;
}
