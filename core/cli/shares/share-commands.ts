/**
 * Defines `vouchsafe share ...`. A *share* gives data to one chosen partner.
 * The owner writes an invitation file with `add`, the partner uses `accept`, and the owner then checks the partner's identity with
 * `confirm`. A share is *sealed*, which means that even the network's operator cannot read it.
 */

import { Command, Option } from 'commander';
import { repeatedHourOption } from '../datasets/dataset-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { destinationOptions } from '../subscriptions/subscription-commands.ts';

const owner = lazyActions(() => import('./share-actions.ts'));
const partner = lazyActions(() => import('./invitation-actions.ts'));

export function shareCommand(): Command {
  const share = new Command('share').description("share data with one partner, accept a partner's invitation, or end a share");
  const named = (name: string, description: string) =>
    homeCommand(share, name, description).argument('<share>', 'id of the share, or your name for the partner');
  const add = homeCommand(share, 'add', 'share a dataset, a feed or a source with one partner, and write the invitation')
    .argument('<data>', 'id of a dataset, or name of a feed or source; write source:NAME if a feed has the same name')
    .requiredOption('--with <name>', 'your name for the partner, which only you see')
    .option('--out <file>', 'the invitation to write, such as maker.vouchsafe-share (required, except with --dry-run)')
    .option('--price <coins>', "the price of the dataset, or of one period (default: free, or the price of the feed's other partners)")
    .option('--dry-run', 'only say what would be shared, who could read it, and what other members could see')
    .optionsGroup('Which data:')
    .option('--from <time>', 'share only readings from this date or time on (default: now for a feed or source, and all of a dataset)')
    .addOption(new Option('--past', 'for a feed or source: also share all earlier readings that you still have').conflicts('from'))
    .option('--until <time>', 'share only readings up to and including this date, or before this time (default: no end)')
    .option(
      '--zone <zone>',
      'the time zone of --from and --until, such as Europe/Berlin (default: that of the dataset or daily feed); a dataset whose zone is unknown gets it too',
    )
    .addOption(repeatedHourOption())
    .option('--columns <names...>', 'only these columns of a dataset, or these series of a source')
    .option('--original', 'when you share a whole dataset: also send the original file')
    .option('--period <length>', 'when you share a source: how much time each delivery covers (default: 1h)')
    .option('--every <length>', 'when you share a source: combine the readings into one row per interval of this length, such as 1min')
    .option('--take <value>', 'how to combine the readings of each interval: mean, min, max or last')
    .optionsGroup('What others can see:')
    .option(
      '--title <text>',
      "for a dataset: the title in the invitation and its mail (default: the shared days, because the dataset's name is private)",
    )
    .option(
      '--public-conditions',
      'agree that every member can see what you promise about the data (the conditions), with column names and limits; the readings stay private',
    )
    .option('--ranges', 'for a dataset: promise that the values lie within rough ranges; every member can see these ranges');
  invitationOptions(add).action(owner.add);
  const accept = homeCommand(
    share,
    'accept',
    'accept an invitation to receive data, and join its network first if you have no home yet; repeat the command to continue',
  )
    .argument('<file>', 'the invitation')
    .option(
      '--into <path>',
      'where to save the data: a folder or a CSV file; a dataset can also go to an .xlsx or .parquet file, and a feed to s3://bucket/path',
    )
    .option('--price <coins>', 'agree to this price')
    .option('--budget <coins>', 'only if the shared feed has a price: its maximum total cost')
    .option('--terms <hash>', 'agree to the terms of use with this hash')
    .option('--pseudonym <index>', 'which of your accounts receives the share, by number (default: 0)')
    .option('--wait <seconds>', 'how long to wait for your membership to be approved, and for a shared dataset to arrive', '0')
    .optionsGroup('If you are new to the network:')
    .option('--name <name>', 'your real name, which only the operator sees')
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--network-code <code>', "the network's code, which the owner or the operator tells you by phone")
    .optionsGroup('For a delegate:')
    .addOption(
      new Option(
        '--delegate <delegate>',
        'name or number of a delegate (an unattended computer that acts for you) that is to accept the invitation',
      ).conflicts(['into', 'pseudonym']),
    )
    .option('--out <file>', "with --delegate: the file to write, which you then accept in the delegate's home");
  destinationOptions(accept).action(partner.accept);
  homeCommand(share, 'list', 'list what you share, who has asked for it, and what is shared with you').action(owner.list);
  named('confirm', 'confirm that the member who accepted the invitation is your partner; no data is sent until you do')
    .addOption(new Option('--code <code>', 'the code that the partner tells you by phone').conflicts(['name', 'again']))
    .addOption(
      new Option(
        '--name <name>',
        "identify the partner by its exact confirmed company name instead of --code; you then rely on the network's operators to have checked that name",
      ).conflicts('again'),
    )
    .option('--again', 'after a restore from a backup: resume sending to the same partner')
    .option(
      '--since-backup',
      'after a restore: also send the readings since the backup, even if you had paused (default: they are never sent)',
    )
    .action(owner.confirm);
  const save = named('save', 'save the invitation file again').requiredOption('--out <file>', 'the file to write');
  invitationOptions(save).action(owner.save);
  named('end', 'end a share, and list what was delivered').action(owner.end);
  homeCommand(share, 'leave', 'stop receiving a share, and forget its invitation; you keep the data')
    .argument('<share>', 'id or title of the share')
    .action(partner.leave);
  return share;
}

/** Adds the options for what an invitation carries beside the share. */
function invitationOptions(command: Command): Command {
  return command
    .optionsGroup('The invitation:')
    .option('--sender <name>', 'your name in the invitation, or "" for none (default: the name with which you joined)')
    .addOption(
      new Option(
        '--network-home <folder>',
        "if you are an operator: your node's folder; give it to let a partner who is new to the network join without waiting for approval",
      ).conflicts('admission'),
    )
    .option(
      '--network-passphrase-fd <number>',
      "read the passphrase of --network-home from this file descriptor (default: your home's passphrase)",
    )
    .option('--coins <amount>', 'with --network-home: starting coins for the newcomer (default: none)')
    .option(
      '--admission <file>',
      'let a partner who is new to the network join without waiting for approval, by including an invitation from `node invite`',
    );
}
