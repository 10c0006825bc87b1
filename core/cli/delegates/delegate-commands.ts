/**
 * Defines `vouchsafe delegate ...`. A *delegate* is a separate home for an unattended computer. It trades for a member under one pseudonym
 * (an account on the chain) and with a limited balance, and does not have the member's recovery phrase.
 */

import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./delegate-actions.ts'));
const onDelegate = (parent: Command, name: string, description: string) =>
  homeCommand(parent, name, description).argument('<delegate>', 'name, number or address of the delegate');

export function delegateCommand(): Command {
  const delegate = new Command('delegate').description(
    'set up delegates: homes that act for you on unattended computers, without your recovery phrase',
  );
  homeCommand(
    delegate,
    'create',
    'create the home folder with which an unattended computer acts for you, register its account in the network, and send it coins',
  )
    .argument('<folder>', 'folder for the new home')
    .requiredOption('--coins <amount>', 'the coins that the delegate starts with; automatic top-ups can add at most the same amount again')
    .option('--name <name>', 'a name that only you see (default: the name of the folder)')
    .option(
      '--pseudonym <index>',
      'which of your accounts (pseudonyms) sends the coins to the delegate, by number (default: the one with the most coins)',
    )
    .option('--payout <address>', "the address that receives the delegate's earnings (default: your account that sends it the coins)")
    .option(
      '--delegate-passphrase-fd <number>',
      "read the delegate's passphrase from this file descriptor (default: the next line of --passphrase-fd)",
    )
    .action(actions.create);
  homeCommand(delegate, 'list', 'list your delegates with their coins and trades').action(actions.list);
  onDelegate(delegate, 'deliveries', "show a delegate's last paid sales and purchases, from the chain").action(actions.deliveries);
  onDelegate(
    delegate,
    'change',
    'set how many coins a delegate should hold, and fill its balance up to that amount; later automatic top-ups can add at most the same amount again',
  )
    .requiredOption('--coins <amount>', 'how many coins the delegate should hold')
    .action(actions.change);
  homeCommand(delegate, 'renew', 'renew the membership of delegates that expire soon; `vouchsafe run` also does this').action(
    actions.renew,
  );
  onDelegate(delegate, 'end', 'revoke a delegate permanently and collect its coins, even if its computer is lost').action(actions.end);
  return delegate;
}
