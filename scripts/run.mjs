#!/usr/bin/env node
/**
 * The entry point of every npm command. It installs and builds what the command needs, then runs the command on Electron's Node.
 * This file imports no packages, because it runs before packages are installed.
 * A command starts only after its set-up is complete. If a set-up is interrupted, the next command resumes it.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { isForbidden, SetUpError } from './setup/failure.mjs';
import { requireNode } from './setup/node-versions.mjs';
import { announceEntry, buildFolder, projectRoot } from './setup/places.mjs';
import { descriptorsFor, runElectronNode } from './setup/processes.mjs';
import { commandLineSteps, isMarkedReady } from './setup/ready-mark.mjs';

/**
 * Defines a command that runs a file of the project. `steps` are the build steps that the command needs.
 * @param {readonly import('./setup/build-steps.mjs').BuildStep[]} steps
 * @param {string} file the file's path, relative to the project's folder
 */
const program = (steps, file, ...fixed) => ({
  steps,
  run: (args, runOnNode = runElectronNode, options = {}) => {
    if (!existsSync(path.join(projectRoot, file))) {
      throw new SetUpError(
        `${file} does not exist.`,
        'This checkout is incomplete; nothing was run.',
        `Restore the file with: git checkout -- ${file}`,
      );
    }
    return runOnNode([path.join(projectRoot, file), ...fixed, ...args], options);
  },
});

/**
 * Defines a command that runs the command line in the user's working folder, so that relative paths work.
 * By default, npm would run the command in the project's folder.
 */
const commandLine = (...fixed) => {
  const { run } = program(commandLineSteps, 'build/cli/main.js', ...fixed);
  return {
    isCommandLine: true,
    run: (args, runOnNode) => run(args, runOnNode, { cwd: process.env.INIT_CWD ?? process.cwd(), stdio: descriptorsFor(args) }),
  };
};

/** Defines a command that calls the function `name` of a script. Only this command loads the script. */
const script = (steps, file, name) => ({ steps, run: async (args, runOnNode) => (await import(file))[name](args, runOnNode) });

/** Scripts read the archive's name from the output of `npm pack`, so this prints only to standard error. */
async function completeArchive() {
  if (process.env.npm_command !== 'pack' || process.env.npm_config_dry_run === 'true') return 0;
  return runElectronNode(['--disable-warning=ExperimentalWarning', 'scripts/package/server-archive.ts'], { stdio: ['ignore', 2, 2] });
}

const headlessSteps = [...commandLineSteps, 'circuits'];
const allSteps = [...headlessSteps, 'quality', 'services', 'windows'];
/** Recorded screens need only the windows. */
const screenSteps = ['contracts', 'windows'];

function selectsOnlyScreens(args) {
  const firstOption = args.findIndex((word) => word.startsWith('-'));
  const filters = firstOption < 0 ? args : args.slice(0, firstOption);
  return filters.length > 0 && filters.every((filter) => filter.includes('screens/'));
}

const commands = {
  // The app opens before the circuits are built (start.mjs).
  start: script(['contracts', 'services', 'windows'], './start.mjs', 'openApp'),
  dev: program(['contracts', 'windows'], 'scripts/dev/main.mjs'),
  demo: commandLine('demo'),
  example: program([], 'examples/scheme.ts'),
  vouchsafe: commandLine(),
  crash: program(headlessSteps, 'test/crash/main.ts'),
  soak: program(commandLineSteps, 'test/soak/main.ts'),
  simulate: process.argv.includes('--members')
    ? program(['contracts', 'circuits'], 'test/simulator/members/main.ts')
    : program([], 'test/simulator/main.ts'),
  'check:all': script(allSteps, './check-all/main.mjs', 'checkAll'),
  'check:secrets': script(allSteps, './secrets.mjs', 'checkSecrets'),
  bench: program(allSteps, 'test/bench/main.ts'),
  precompile: program([], 'scripts/precompile.ts'),
  lint: script([], './test.mjs', 'lint'),
  typecheck: script([], './test.mjs', 'checkTypes'),
  // If the user selects tests, each test builds the circuits that it needs. A run of all tests builds all circuits first.
  test: script((filters) => (filters.length === 0 ? headlessSteps : commandLineSteps), './test.mjs', 'runTests'),
  'test:integration': script(headlessSteps, './test.mjs', 'runIntegrationTests'),
  'test:long': script(headlessSteps, './test.mjs', 'runLongTests'),
  e2e: script((args) => (selectsOnlyScreens(args) ? screenSteps : allSteps), './e2e.mjs', 'runEndToEnd'),
  record: script(allSteps, './record.mjs', 'recordResponses'),
  pictures: script(allSteps, './pictures.mjs', 'makePictures'),
  // `packageApp` checks Electron's version first, and then runs the build steps itself.
  package: script([], './package/package-app.mjs', 'packageApp'),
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
const headlessCommands = ['demo', 'test', 'test:integration', 'test:long', 'simulate', 'crash', 'soak'];

async function main([name, ...commandArgs]) {
  const command = Object.hasOwn(commands, name ?? '') ? commands[name] : undefined;
  if (!command) {
    console.error(`usage: node scripts/run.mjs COMMAND [ARGUMENT ...]\ncommands: ${Object.keys(commands).join(', ')}`);
    return 2;
  }
  requireNode();
  // A global installation has announced itself already, and runs this file from a copy.
  if (name === 'vouchsafe' && !process.env.VOUCHSAFE_ENTRY_SCRIPT) announceEntry();
  const { args, runOnNode } = headlessCommands.includes(name)
    ? (await import('./setup/given-node.mjs')).takeNodeOption(commandArgs)
    : { args: commandArgs };
  if (command.isCommandLine && isMarkedReady()) return command.run(args, runOnNode);
  const { prepare, prepareCommandLine } = await import('./setup/prepare.mjs');
  if (command.isCommandLine) return (await prepareCommandLine()) || command.run(args, runOnNode);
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
