/** Defines `vouchsafe share ...`. */
import { Command, Option } from 'commander';
import { acceptUnsealedOption } from '../datasets/unsealed-option.ts';
import { homeCommand } from '../home-command.ts';
import { destinationOptions } from '../subscriptions/destination-options.ts';

const owner = () => import('./share-actions.ts');
const partner = () => import('./invitation-actions.ts');

export function shareCommand(): Command {
  const share = new Command('share').description('give data to one partner, accept such an invitation, or end it');
  const named = (name: string, description: string) =>
    homeCommand(share, name, description).argument('<share>', 'id of the share, or your name for the partner');
  const add = homeCommand(share, 'add', 'share a dataset, a feed or a source with one partner, and write the invitation')
    .argument('<data>', 'id of a dataset, or name of a feed or source; write source:NAME if a feed has the same name')
    .requiredOption('--with <name>', 'your name for the partner, which only you see')
    .option('--out <file>', 'the invitation to write, such as maker.vouchsafe-share (required, except with --dry-run)')
    .option('--from <time>', 'share no reading before this date or time (default: all that you have)')
    .option('--until <time>', 'share no reading after this date, or from this time on (default: no end)')
    .option('--price <coins>', "for the dataset or one period (default: free, or the price of the feed's other partners)")
    .option('--unsealed', 'for an older partner or network: do not seal a free share, so the operator can read it')
    .option('--public-conditions', 'agree that a sealed share has conditions beyond the time, which every member can see')
    .option('--columns <names...>', 'only these columns of a dataset, or these series of a source')
    .option('--original', 'for a whole dataset: add the imported file')
    .option('--ranges', 'for a dataset: promise rough ranges, which every member can then see')
    .option('--period <length>', 'for a source: the length of a period (default: 1h)')
    .option('--every <length>', 'for a source: one row for each interval, such as 1min')
    .option('--take <value>', 'the value of an interval: mean, min, max or last')
    .addOption(acceptUnsealedOption())
    .option('--dry-run', 'only say what would be shared, who could read it, and what other members could see');
  invitationOptions(add).action(async (data, options) => (await owner()).add(data, options));
  const accept = homeCommand(share, 'accept', 'accept an invitation, and join its network first if the home is new; repeat it to go on')
    .argument('<file>', 'the invitation')
    .option('--into <path>', 'a folder or CSV file for the data; also .xlsx or .parquet for a dataset, or s3://bucket/path for a feed')
    .option('--price <coins>', 'agree to this price')
    .option('--budget <coins>', 'the most that a feed with a price may cost in all')
    .option('--terms <hash>', 'agree to these terms of use')
    .option('--pseudonym <index>', 'index of the pseudonym that the owner confirms (default: 0)')
    .option('--wait <seconds>', 'wait this long for the membership, and for a dataset', '0')
    .option('--name <name>', "to join: your real name, which only the network's operators see")
    .option('--contact <text>', 'to join: how the operator reaches you', 'none given')
    .option('--network-code <code>', "to join: the network's code, which the owner or the operator tells you by phone")
    .addOption(
      new Option('--delegate <delegate>', 'sign the invitation for this delegate of yours, by name or number').conflicts([
        'into',
        'pseudonym',
      ]),
    )
    .option('--out <file>', 'with --delegate: the invitation that the delegate then accepts');
  destinationOptions(accept).action(async (file, options) => (await partner()).accept(file, options));
  homeCommand(share, 'list', 'list what you share, who has asked for it, and what is shared with you').action(async (options) =>
    (await owner()).list(options),
  );
  named('confirm', 'say who your partner is; nothing is delivered before')
    .addOption(new Option('--code <code>', 'the code that the partner tells you by phone').conflicts(['name', 'again']))
    .addOption(
      new Option('--name <name>', "the partner's confirmed name, letter for letter; the authorities then vouch for it").conflicts('again'),
    )
    .option('--again', 'after a restore from a backup: the same partner as before')
    .action(async (shareId, options) => (await owner()).confirm(shareId, options));
  const save = named('save', 'write the invitation again').requiredOption('--out <file>', 'the file to write');
  invitationOptions(save).action(async (shareId, options) => (await owner()).save(shareId, options));
  named('end', 'end a share, and list what was delivered').action(async (shareId, options) => (await owner()).end(shareId, options));
  homeCommand(share, 'leave', 'stop receiving a share, and forget its invitation; you keep the data')
    .argument('<share>', 'id or title of the share')
    .action(async (shareId, options) => (await partner()).leave(shareId, options));
  return share;
}

/** Adds the options for what an invitation carries beside the share. */
function invitationOptions(command: Command): Command {
  return command
    .option('--sender <name>', 'your name in the invitation, or "" for none (default: the name with which you joined)')
    .addOption(new Option('--network-home <folder>', 'admit a newcomer in advance, as the operator of this node').conflicts('admission'))
    .option('--network-passphrase-fd <number>', "read that node's passphrase from this file descriptor (default: that of your home)")
    .option('--coins <amount>', 'with --network-home: starting coins for the newcomer (default: none)')
    .option('--admission <file>', 'admit a newcomer in advance, with an invitation from `node invite`');
}
