/** The option `--node PROGRAM` runs the headless tests on a plain Node, as the command line runs their code. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { SetUpError } from './failure.mjs';
import { isSupportedNode, NODE_MAJOR_MIN } from './node-versions.mjs';
import { electronNodeEnvironment, run } from './processes.mjs';

/**
 * Splits the option from a command's other arguments. `runOnNode` is undefined without the option, and otherwise works like
 * `runElectronNode`.
 */
export function takeNodeOption(args) {
  const commandArgs = args.flatMap((word) => (word.startsWith('--node=') ? ['--node', word.slice('--node='.length)] : [word]));
  const at = commandArgs.indexOf('--node');
  if (at === -1) return { args, runOnNode: undefined };
  const node = inspectNode(commandArgs[at + 1] ?? '');
  return { args: commandArgs.toSpliced(at, 2), runOnNode: (nodeArgs, options) => runOn(node, nodeArgs, options) };
}

function inspectNode(program) {
  const question = 'JSON.stringify({ ...process.versions, execPath: process.execPath })';
  const options = { cwd: process.env.INIT_CWD, env: electronNodeEnvironment(), encoding: 'utf8' };
  const output = program === '' ? '' : spawnSync(program, ['-p', question], options).stdout;
  const found = output?.startsWith('{"node":') ? JSON.parse(output) : undefined;
  if (found === undefined || found.electron !== undefined) throw refusal(`"${program}" is not a Node program.`);
  if (!isSupportedNode(found.node)) throw refusal(`${program} is Node ${found.node}, which is too old.`);
  return { program: found.execPath, version: found.node };
}

function refusal(what) {
  return new SetUpError(
    what,
    'Nothing was run.',
    `After --node, give the program of Node ${NODE_MAJOR_MIN} or newer, such as DIR/bin/node.`,
  );
}

/** A child that looks for `node` in PATH gets the same program. Each test file asserts the version (test/kit/runner/set-up.ts). */
async function runOn({ program, version }, args, options) {
  console.error(`running on Node ${version}`);
  const env = {
    ...electronNodeEnvironment(),
    PATH: `${path.dirname(program)}${path.delimiter}${process.env.PATH}`,
    VOUCHSAFE_TEST_NODE: version,
  };
  return (await run(program, args, { ...options, env })).code;
}
