/**
 * Implements `vouchsafe fleet invite`. A machine maker runs it to write one invitation file per customer, which asks for that customer's
 * machine readings for the maker's *fleet*, one table for all machines. If the maker runs the network, the file can also admit the customer
 * as a member. The command is safe to repeat, because it keeps any file that is still valid.
 */

import { resolve } from 'node:path';
import { licences } from '../../base/licences.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { customerName, downloadUrl } from '../../features/fleets/operations/invited-fleets.ts';
import { nameKey } from '../../features/fleets/rules/invitation.ts';
import { CUSTOMER_MACHINES_MAX, CUSTOMER_NAME_MAX } from '../../features/fleets/rules/limits.ts';
import { networkTextOf } from '../../platform/member/home/person-home.ts';
import { ADMISSION_DAYS_MAX, statedName } from '../../platform/rules/membership/admission.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { type InvitedCustomer, inviteCustomers, nodeAdmissions } from '../../program/member/customer-files.ts';
import { type Invitee, readInvitees } from '../../program/operator/invitee-list.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { withMember } from '../homes/unlock.ts';
import { argumentInvalid, parseCoins, statedNameArgument, wholeNumber } from '../input/arguments.ts';
import { warnOfAddress } from '../network/address-warning.ts';
import { command, shellWord, whileRunning } from '../output/command-hints.ts';
import { addResult, print, warn } from '../output/output.ts';
import { type ExtrasOptions, withNode } from '../shares/invitation-extras.ts';

interface InviteOptions extends ExtrasOptions, Partial<Record<'list' | 'machines' | 'termsFile' | 'days' | 'letter', string>> {
  readonly out: string;
  readonly licence?: keyof typeof licences;
  readonly again?: boolean;
}

export async function invite(typed: string, names: readonly string[], options: InviteOptions): Promise<void> {
  const { home, networkHome, again, licence, termsFile } = options;
  if (options.out === '') throw argumentInvalid('name a folder for --out');
  if (networkHome === undefined && (options.coins ?? options.days) !== undefined)
    throw argumentInvalid('--coins and --days go with --network-home');
  const invitees = await parseInvitees(names, options);
  const machinesMax = options.machines === undefined ? undefined : wholeNumber(options.machines, '--machines', 1, CUSTOMER_MACHINES_MAX);
  const days = options.days === undefined ? undefined : wholeNumber(options.days, '--days', 1, ADMISSION_DAYS_MAX);
  const sender = options.sender ? statedNameArgument(options.sender, '--sender') : undefined;
  const terms = termsFile === undefined ? licence && licences[licence] : await textFile(termsFile, verbatim('the terms of use'));
  const letter = options.letter === undefined ? undefined : { downloadUrl: parseDownloadUrl(options.letter), translate: english };
  const folder = resolve(options.out);

  await withMember(options, async (call) => {
    const { name } = await call('fleet.get', { name: nameArgument(typed) });
    const from = options.sender === undefined ? statedName.safeParse((await call('identity.stored', {})).realName).data : sender;
    if (networkHome !== undefined) await warnOfAddress(networkHome);
    const networkText = await networkTextOf({ home });
    const invitations: InvitedCustomer[] = [];

    await withNode(options, async (operate) => {
      const node = operate && (await nodeAdmissions(operate));
      const inviting = { call, node, admits: true, request: { name, machinesMax, terms, again }, networkText, folder, from, days, letter };
      for await (const { written, isReissued } of inviteCustomers(inviting, invitees)) {
        invitations.push(written);
        addResult('fleet invite', { code: written.code, invitations });
        if (written.path === null) print(`${written.customer}: withdrawn. To invite it again, name it with --again.`);
        else print(`${written.customer}: ${written.path}${written.isNew ? '' : '  (exists, and stays as it is)'}`);
        if (written.letterFile !== null) print(`  Its letter: ${written.letterFile}`);
        if (isReissued)
          print(
            '  The earlier invitation is cancelled, and its machines have stopped sending. Their rows stay in the table. They continue when the customer adds them with the new invitation.',
          );
      }
    });

    print('', 'Each invitation works only once, so send each file only to its customer.');
    if (letter === undefined) print('For a letter that tells each customer where to get the program and what to do, add --letter URL.');
    print(`Each customer will ask you by phone for this code: ${invitations[0]?.code}`);
    print(...whileRunning("Your customers' machines are added automatically", home));
    print(`See who has accepted: ${command(`fleet customers ${shellWord(name)}`, home)}`);
    if (!(await call('fleet.get', { name })).checkColumns)
      warn(
        `The table does not mark periods with missing readings or with values outside the template's ranges. To add columns for that, run: ${command(`fleet change ${shellWord(name)} --check-columns`, home)}`,
      );
  });
}

function parseDownloadUrl(typed: string): string {
  const { data } = downloadUrl.safeParse(typed);
  if (data !== undefined) return data;
  throw argumentInvalid('--letter takes the https:// address from which your customers get Vouchsafe, without a name or password');
}

async function parseInvitees(names: readonly string[], { list, coins }: InviteOptions): Promise<Invitee[]> {
  if ((list === undefined) === (names.length === 0)) throw argumentInvalid('give either the names of customers, or a CSV file with --list');
  const all =
    list === undefined
      ? names.map((name): Invitee => ({ invitee: statedNameArgument(name, "a customer's name") }))
      : await readInvitees(list);
  const long = all.find(({ invitee }) => !customerName.safeParse(invitee).success);
  if (long !== undefined) throw argumentInvalid(`a customer's name has at most ${CUSTOMER_NAME_MAX} characters; shorten "${long.invitee}"`);
  if (new Set(all.map(({ invitee }) => nameKey(invitee))).size < all.length) throw argumentInvalid('a customer is named twice');
  const wei = String(parseCoins(coins ?? '0', '--coins'));
  return all.map(({ invitee, startingCoins = wei }) => ({ invitee, startingCoins }));
}
