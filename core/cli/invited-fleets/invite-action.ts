/** Implements `vouchsafe fleet invite`. It is safe to repeat: a file that still works stays as it is. */
import { mkdir, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { writing } from '../../adapters/system/atomic-file.ts';
import { textFile } from '../../adapters/system/text-file.ts';
import { isAppError } from '../../base/app-error.ts';
import { licences } from '../../base/licences.ts';
import { verbatim } from '../../base/sentence.ts';
import { type CustomerView, customerName } from '../../operations/invited-fleets.ts';
import type { Call } from '../../services/member/work/member.ts';
import { ADMISSION_DAYS_MAX, statedName } from '../../sharing/admission.ts';
import { admissionIdOf, admissionKeyOf } from '../../sharing/admission-proof.ts';
import { type FleetInvitation, fleetInvitationIn, invitationIdOf, makerCode, nameKey } from '../../sharing/fleets/invitation.ts';
import { CUSTOMER_MACHINES_MAX, CUSTOMER_NAME_MAX } from '../../sharing/fleets/limits.ts';
import { invitationFileName } from '../../sharing/joining-file.ts';
import { argumentInvalid, parseCoins, statedNameArgument, wholeNumber } from '../arguments.ts';
import { command, shellWord } from '../command-hints.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { warnOfAddress } from '../network/address-warning.ts';
import { type Invitee, readInvitees } from '../node/invitee-list.ts';
import { addResult, print, warn } from '../output.ts';
import type { ExtrasOptions } from '../shares/invitation-extras.ts';
import { withMember } from '../unlock.ts';
import { type NodeAdmissions, withNodeAdmissions } from './node-admissions.ts';

interface InviteOptions extends ExtrasOptions, Partial<Record<'list' | 'machines' | 'termsFile' | 'days', string>> {
  readonly out: string;
  readonly licence?: keyof typeof licences;
  readonly again?: boolean;
}

interface Inviting {
  readonly call: Call;
  readonly node: NodeAdmissions | null;
  readonly fleet: string;
  readonly folder: string;
  readonly from: string | undefined;
  readonly days: number | undefined;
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
  const folder = resolve(options.out);

  await withMember(options, async (call) => {
    const { name } = await call('fleet.get', { name: nameArgument(typed) });
    const from = options.sender === undefined ? statedName.safeParse((await call('identity.stored', {})).realName).data : sender;
    const earlier = await call('customer.list', { name });
    await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
    if (networkHome !== undefined) await warnOfAddress(networkHome);
    const invitations: (CustomerView & { path: string | null; isNew: boolean })[] = [];

    await withNodeAdmissions(options, async (node) => {
      for (const invitee of invitees) {
        const before = earlier.find(({ customer }) => nameKey(customer) === nameKey(invitee.invitee));
        const view = await call('customer.invite', { name, customer: invitee.invitee, machinesMax, terms, again });
        if (again) await node?.withdrawIfOpen(before?.admissionId ?? null);
        const written = await writeFile({ call, node, fleet: name, folder, from, days }, view, invitee);
        invitations.push(written);
        addResult('fleet invite', { code: view.code, invitations });
        if (written.path === null) print(`${view.customer}: withdrawn. To invite it again, name it with --again.`);
        else print(`${view.customer}: ${written.path}${written.isNew ? '' : '  (exists, and stays as it is)'}`);
        if (again && before !== undefined)
          print(
            '  The earlier file is void, and its machines have ended. Their rows stay, and they continue once they are supplied again.',
          );
      }
    });

    print('', 'Send each file only to its customer. It binds the first who uses it.');
    if (networkHome === undefined) print('A customer who is no member yet must wait until the operator approves it.');
    print(`Each customer will ask you by phone for this code: ${invitations[0]?.code}`);
    print(`Machines join by themselves while this runs: ${command('run', home)}`);
    print(`See who has answered: ${command(`fleet customers ${shellWord(name)}`, home)}`);
    if (!(await call('fleet.get', { name })).checkColumns)
      warn(
        `The table does not say which periods miss the template. Add that: ${command(`fleet change ${shellWord(name)} --check-columns`, home)}`,
      );
  });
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

async function writeFile(inviting: Inviting, view: CustomerView, { startingCoins }: Invitee) {
  if (view.state === 'withdrawn') return { ...view, path: null, isNew: false };
  const { call, node, fleet, from, days } = inviting;
  const { path, found } = await chooseFile(inviting, view);
  const admits = node !== null && view.state === 'invited';
  const hasAdmission = found?.admission !== undefined && node?.isGood(admissionIdOf(admissionKeyOf(found.admission)));
  if (found !== null && invitationIdOf(found.fleet) === view.invitationId && (hasAdmission || !admits))
    return { ...view, path, isNew: false };

  if (admits) await node.withdrawIfOpen(view.admissionId);
  const admission = admits ? await node.admit({ invitee: view.customer, startingCoins, days }) : undefined;
  return { ...(await call('customer.save', { name: fleet, customer: view.customer, path, from, admission })), isNew: true };
}

/** Returns this customer's file for this fleet, or the first free name. It never chooses another file, also if only the case differs. */
async function chooseFile(
  { folder, fleet }: Inviting,
  { customer, code }: CustomerView,
): Promise<{ path: string; found: FleetInvitation | null }> {
  const present = new Map((await readdir(folder)).map((name) => [name.normalize().toUpperCase(), name]));
  for (let copy = 1; ; copy++) {
    const wanted = invitationFileName(customer, copy);
    const existing = present.get(wanted.toUpperCase());
    const path = join(folder, existing ?? wanted);
    if (existing === undefined) return { path, found: null };
    const found = await invitationAt(path);
    const isOwn = found !== null && makerCode(found.fleet.maker) === code && found.fleet.template.name === fleet;
    if (isOwn && nameKey(found.invitee ?? '') === nameKey(customer)) return { path, found };
  }
}

async function invitationAt(path: string): Promise<FleetInvitation | null> {
  try {
    return fleetInvitationIn(await textFile(path, verbatim('a file in the folder for --out')));
  } catch (error) {
    if (isAppError(error, 'INVITATION_FALSE')) return null;
    throw error;
  }
}
