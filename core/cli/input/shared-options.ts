/**
 * Adds two conveniences for scripts to all commands: an environment variable can replace `--home`, and every passphrase can be read from a
 * file.
 */
import type { EventEmitter } from 'node:events';
import { type Command, Option } from 'commander';

export const homeVariable = 'VOUCHSAFE_HOME';
export const passphraseFileVariable = 'VOUCHSAFE_PASSPHRASE_FILE';

const passphraseFiles = {
  passphrase: `read the passphrase from the first line of this file (env: ${passphraseFileVariable})`,
  'new-passphrase': 'read the new passphrase from the first line of this file',
  'backup-passphrase': "read the backup's passphrase from the first line of this file",
  'network-passphrase': 'read the passphrase of --network-home from the first line of this file',
  'delegate-passphrase': "read the delegate's passphrase from the first line of this file",
};

/** Gives `command` a `-file` option for each passphrase that it reads from a descriptor. */
export function addPassphraseFiles(command: Command): void {
  for (const [name, description] of Object.entries(passphraseFiles)) {
    const descriptor = command.options.find(({ long }) => long === `--${name}-fd`);
    if (descriptor !== undefined) command.addOption(new Option(`--${name}-file <file>`, description).conflicts(descriptor.attributeName()));
  }
}

/** Makes `VOUCHSAFE_HOME` the default of the command's `--home` or `--network-home` option. */
export function addHomeVariable(command: Command): void {
  const option = command.options.find(({ long }) => long === '--home' || long === '--network-home');
  if (option === undefined) return;
  option.env(homeVariable);
  // Register the listener ourselves, because commander does so only if the option already had its variable when it was added.
  command.on(`optionEnv:${option.name()}`, (folder: string) => {
    (command as Command & EventEmitter).emit(`option:${option.name()}`, folder);
    const key = option.attributeName();
    command.setOptionValueWithSource(key, command.getOptionValue(key), 'env');
  });
}

/** Treats empty variables as unset. An empty home would mean the current folder. */
export function unsetEmptyVariables(): void {
  for (const name of [homeVariable, passphraseFileVariable]) if (process.env[name] === '') delete process.env[name];
}

/**
 * Returns a `preAction` hook for a command whose home is optional.
 * The hook ignores `VOUCHSAFE_HOME` unless `isNeeded` says that the other options need a home.
 */
export function homeVariableOnlyIf(isNeeded: (options: Record<string, unknown>) => boolean): (command: Command) => void {
  return (command) => {
    if (command.getOptionValueSource('home') === 'env' && !isNeeded(command.opts())) command.setOptionValue('home', undefined);
  };
}
