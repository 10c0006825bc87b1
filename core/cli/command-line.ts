/** The command line: every role and every step on its own, and the whole story as one command. */
import { Command } from 'commander';
import { english } from '../base/sentence.ts';
import { backupCommand, identityRestoreCommand } from './backup-commands.ts';
import { catalogueCommands } from './catalogue-commands.ts';
import { consumerCommands } from './consumer-commands.ts';
import { demoCommand } from './demo-command.ts';
import { networkCommand } from './network-commands.ts';
import { printError, watchOutput } from './output.ts';
import { ownerCommands } from './owner-commands.ts';
import { personCommands } from './person-commands.ts';
import { serviceCommands } from './service-commands.ts';
import { verifyCommand } from './verify-command.ts';

/** All commands with their words. What they do is loaded when one runs: help, and a mistyped word, wait for none of it. */
export function commandLine(): Command {
  const program = new Command('vouchsafe')
    .description('Vouch for data, share it safely: prove what data satisfies without showing it, and re-encrypt it for who accepts.')
    .version('0.1.0')
    // An option belongs to the command that it follows: `pkg` and `pkg list` both have a passphrase.
    .enablePositionalOptions()
    .showHelpAfterError();

  program.addCommand(demoCommand());
  program.addCommand(networkCommand());
  program.addCommand(verifyCommand());
  program.addCommand(backupCommand());
  for (const command of [...serviceCommands(), ...personCommands(), ...ownerCommands(), ...consumerCommands(), ...catalogueCommands()])
    program.addCommand(command);
  program.commands.find((command) => command.name() === 'identity')?.addCommand(identityRestoreCommand());
  program.hook('preAction', async () => {
    const { onSlowService } = await import('../adapters/http/slow-services.ts');
    onSlowService((notice) => void process.stderr.write(`${english(notice)}\n`));
  });
  return program;
}

/** Does what the words after the program's name say; `process.exitCode` tells whether it could. */
export async function runCommandLine(words: readonly string[]): Promise<void> {
  watchOutput();
  try {
    await commandLine().parseAsync(words, { from: 'user' });
  } catch (error) {
    printError(error);
    process.exitCode = 1;
  }
}
