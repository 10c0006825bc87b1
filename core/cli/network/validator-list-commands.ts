/**
 * Defines `vouchsafe network validators ...`, with which an operator lists and changes the *validators*: the servers that store the
 * blockchain and vote, in groups, on new blocks.
 */

import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./validator-list-actions.ts'));

export function validatorsCommand(): Command {
  const validators = new Command('validators').description(
    'list and change the validators: the services that store the blockchain and vote on its new blocks',
  );
  const command = (name: string, description: string) => homeCommand(validators, name, description, { home: 'folder of the network' });
  command('list', 'list the validators by group').action(actions.list);
  command('add', 'add a validator that `validator init` created; start it first, so that it has all blocks')
    .argument('<file>', 'the validator.json of the new validator')
    .requiredOption('--group <number>', 'number of the group to join, starting at 1')
    .action(actions.add);
  command('remove', 'remove a validator').argument('<key>', 'the key of the validator').action(actions.remove);
  command(
    'replace',
    'replace a validator in one step; if the new validator has the same key as the old one, only the connection details change',
  )
    .argument('<key>', 'the key of the old validator')
    .argument('<file>', 'the validator.json of the new validator')
    .action(actions.replace);
  return validators;
}
