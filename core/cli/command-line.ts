/**
 * Builds the `vouchsafe` command from all its subcommands, using the library `commander`, and runs it.
 * This file also adds what all commands share: the `--json` option, the set-up before each action, and the reporting of errors.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command, CommanderError } from 'commander';
import { release } from '../base/release.ts';
import { english } from '../base/sentence.ts';
import { preventCoreFiles } from '../platform/system/core-files.ts';
import { authoritiesCommand } from './authorities/authorities-commands.ts';
import { ceremonyCommand } from './authorities/ceremony-commands.ts';
import { datasetCommand } from './datasets/dataset-commands.ts';
import { delegateCommand } from './delegates/delegate-commands.ts';
import { feedCommand } from './feeds/feed-commands.ts';
import { fleetCommand } from './fleets/fleet-commands.ts';
import { fullName } from './help/command-names.ts';
import { completionCommand } from './help/completion.ts';
import { addHelpPages } from './help/help.ts';
import { clockCommand } from './hosting/clock-commands.ts';
import { addServiceCommands } from './hosting/service-commands.ts';
import { webhookCommand } from './hosting/webhook-commands.ts';
import { expandHomeFolder } from './input/home-folder.ts';
import { completeIds } from './input/id-prefixes.ts';
import { warnOfIgnoredOptions } from './input/ignored-options.ts';
import { addHomeVariable, addPassphraseFiles, unsetEmptyVariables } from './input/shared-options.ts';
import { withInvitedFleets } from './invited-fleets/invited-commands.ts';
import { invocation, type Terminal, withTerminal } from './invocation.ts';
import { backupCommand } from './member/backup-commands.ts';
import { addHomeCommands } from './member/home-commands.ts';
import { addPersonCommands } from './member/person-commands.ts';
import { demoCommand } from './network/demo-command.ts';
import { networkCommand, verifyCommand } from './network/network-commands.ts';
import { nodeCommand } from './node/node-commands.ts';
import { addError, chooseJson, fail, finishOutput, printError, setExitCode, warn, watchOutput } from './output/output.ts';
import { catalogueCommands } from './requests/catalogue-commands.ts';
import { requirementCommand } from './requests/consumer-commands.ts';
import { shareCommand } from './shares/share-commands.ts';
import { sourceCommand } from './sources/source-commands.ts';
import { subscriptionCommand } from './subscriptions/subscription-commands.ts';
import { systemServiceCommand } from './system-service/commands.ts';
import { evidenceCommand } from './trades/evidence-commands.ts';
import { offerCommand, purchaseCommand } from './trades/trade-commands.ts';

/** Defines all commands. A command's implementation is imported only when the command runs, so help and usage errors appear quickly. */
export function commandLine(): Command {
  const program = new Command('vouchsafe').version(release);
  const commands = [
    demoCommand(),
    nodeCommand(),
    networkCommand(),
    authoritiesCommand(),
    ceremonyCommand(),
    verifyCommand(),
    evidenceCommand(),
    backupCommand(),
    clockCommand(),
    datasetCommand(),
    offerCommand(),
    requirementCommand(),
    purchaseCommand(),
    ...catalogueCommands(),
    sourceCommand(),
    feedCommand(),
    subscriptionCommand(),
    withInvitedFleets(fleetCommand()),
    shareCommand(),
    delegateCommand(),
    systemServiceCommand(runEmbedded),
    webhookCommand(),
    completionCommand(program),
  ];
  for (const command of commands) program.addCommand(command);
  addServiceCommands(program);
  addPersonCommands(program);
  addHomeCommands(program);
  // An option applies only to the command that it follows.
  // Both settings come after the commands, which would inherit them.
  program.enablePositionalOptions().showHelpAfterError();
  addSharedRules(program);
  addHelpPages(program);
  program.hook('preAction', async (_, command) => {
    if (command.optsWithGlobals().json) chooseJson();
    const { onSlowService } = await import('../platform/http/connection/slow-services.ts');
    const { printWait, watchOwnWaits } = await import('./output/wait-notices.ts');
    onSlowService((notice) => printWait(english(notice)));
    invocation().waitWatcher = watchOwnWaits();
    const { enableNativeCurves } = await import('../platform/system/node-curves.ts');
    enableNativeCurves();
    await reachOwnNodeLocally(command);
    await completeIds(command);
  });
  return program;
}

/**
 * If a command names the folder of a node (a company's server), or a home that is linked to one, connects to that node locally.
 * The command runs on the node's own computer, which may be unable to reach the node's public name.
 */
async function reachOwnNodeLocally(command: Command): Promise<void> {
  // These commands contact no node, and may run as root, which must not read another user's home.
  if (command.parent?.name() === 'service') return;
  // `validator` takes several homes.
  const { home = [], networkHome = [] } = command.opts<{ home?: string | string[]; networkHome?: string }>();
  const nodes = [home, networkHome].flat().filter((folder) => existsSync(join(folder, 'node.json')));
  for (const folder of nodes) (await import('../network/company/own-port.ts')).routeToOwnNode(folder);
  // A home can get its link while `run` is running.
  const linked = [home].flat().filter((folder) => fullName(command) === 'run' || existsSync(join(folder, 'own-node.json')));
  for (const folder of linked) (await import('../network/company/node-link.ts')).routeToLinkedNode(folder);
}

/**
 * Adds the shared options, and the expansion of `~` in paths, to every command.
 * Also makes the `commander` library throw an error instead of exiting the process.
 */
function addSharedRules(command: Command): void {
  const isOnlyGroup = command.commands.length > 0 && command.options.length === 0;
  addHomeVariable(command);
  addPassphraseFiles(command);
  if (!isOnlyGroup) command.option('--json', 'print JSON; messages go to standard error');
  command.exitOverride();
  command.configureOutput({
    writeOut: (text) => invocation().terminal.stdout.write(text),
    writeErr: (text) => invocation().terminal.stderr.write(text),
    // Print usage errors through `warn`, because they repeat an argument that may be untrusted, such as the name of a received file.
    outputError: (text) => warn(...text.trimEnd().split(/\n(?=\(Did you mean)/)),
  });
  expandHomeFolder(command);
  for (const below of command.commands) addSharedRules(below);
}

/** Runs the command for these arguments, and sets `process.exitCode` on failure. */
export async function runCommandLine(args: readonly string[]): Promise<void> {
  preventCoreFiles();
  watchOutput();
  // Print uncaught errors ourselves. Node would print the message unfiltered, and it may contain text from another member.
  process.on('uncaughtException', (error) => {
    printError(error);
    process.exit(1);
  });
  await run(args);
}

/** Runs a command inside another program. It leaves the streams and the exit status of the process alone. */
export const runEmbedded = (args: readonly string[], terminal: Terminal): Promise<void> => withTerminal(terminal, () => run(args));

async function run(args: readonly string[]): Promise<void> {
  unsetEmptyVariables();
  try {
    const program = commandLine();
    warnOfIgnoredOptions(program);
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) await endUnparsed(error, args);
    else fail(error);
  }
  invocation().waitWatcher?.[Symbol.dispose]();
  await finishOutput();
}

/**
 * Sets the exit status after commander has printed help, the version or a usage error. With `--json`, also adds the error to the result.
 */
async function endUnparsed({ exitCode, code, message }: CommanderError, args: readonly string[]): Promise<void> {
  setExitCode(exitCode);
  if (exitCode === 0 || !args.includes('--json')) return;
  const { argumentInvalid } = await import('./input/arguments.ts');
  const what = code === 'commander.help' ? 'a command is missing' : message.replace(/^error: |\.$|\n.*/gs, '');
  chooseJson();
  addError(argumentInvalid(what));
}

// electron/headless.ts calls this function to load web-proxy-settings.ts.
// headless.ts is bundled, so a direct import there would create a second copy of web-proxy-settings.ts.
// The commands would not see settings that were made in the second copy.
export const webProxySettings = () => import('../platform/http/connection/web-proxy-settings.ts');
