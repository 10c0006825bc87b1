/**
 * Implements `vouchsafe node invite|invitations|withdraw`, with which an operator invites companies to its network. An invitation is a file
 * that contains the network's addresses and an *admission*, which approves one new member in advance and works only once.
 */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { verbatim } from '../../base/sentence.ts';
import { invitationFileName, readJoiningFile } from '../../features/fleets/rules/joining-file.ts';
import type { IssuedAdmissionView } from '../../network/operations/admissions.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import { ADMISSION_DAYS_MAX } from '../../platform/rules/membership/admission.ts';
import { needsHandOver } from '../../platform/rules/membership/admission-messages.ts';
import { admissionIdOf, admissionKeyOf } from '../../platform/rules/membership/admission-proof.ts';
import { type Network, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import type { Invitee } from '../../program/operator/invitee-list.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, hexArgument, parseCoins, statedNameArgument, wholeNumber } from '../input/arguments.ts';
import { warnOfAddress } from '../network/address-warning.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import { coins } from '../output/formats.ts';
import { addEntries, addResult, formatMs, print, warn } from '../output/output.ts';

interface InviteOptions extends HomeOptions, Partial<Record<'for' | 'list' | 'coins' | 'sender', string>> {
  readonly out: string;
  readonly days: string;
}

type Planned = Invitee & { readonly path: string };
type Written = IssuedAdmissionView & { readonly path: string; readonly isNew: boolean };

/** Writes one invitation file per company. This is safe to repeat, because a file whose invitation is still open or was used is kept. */
export async function invite(options: InviteOptions): Promise<void> {
  const { home, out } = options;
  const days = wholeNumber(options.days, '--days', 1, ADMISSION_DAYS_MAX);
  const from = options.sender === undefined ? undefined : statedNameArgument(options.sender, '--sender');
  const wei = String(parseCoins(options.coins ?? '0', '--coins'));
  const planned = (await plannedFiles(options)).map((each) => ({ ...each, startingCoins: each.startingCoins ?? wei }));

  const written: Written[] = [];
  await withOperator(options, async (call) => {
    const issued = await call('ownNetwork.admissions', {});
    const kept = new Map<Planned, IssuedAdmissionView | undefined>();
    const { network } = await networkIn(home);
    for (const each of planned) kept.set(each, await findKeptInvitation(each, issued, network));
    if (planned.some(({ startingCoins }) => startingCoins !== '0') && !(await call('ownNetwork.admitsWithCoins', {})))
      throw needsHandOver();

    await warnOfAddress(home);
    if (options.list !== undefined) await writing(out, () => mkdir(out, { recursive: true, mode: 0o700 }));
    for (const [each, earlier] of kept) {
      const view = earlier ?? (await call('ownNetwork.invite', { ...each, days, from }));
      written.push({ ...view, path: each.path, isNew: earlier === undefined });
      print(`${each.path}${earlier === undefined ? '' : '  (exists, and stays as it is)'}`, `  ${describeInvitation(view)}`);
      addResult('node invite', { invitations: written });
    }
  });

  const codes = new Set(written.map(({ networkCode }) => networkCode));
  const [networkCode] = codes;
  addResult('node invite', { networkCode: codes.size === 1 ? networkCode : null });
  print('', 'Each invitation works only once, so send each file only to its company.');
  if (codes.size === 1) print(`The newcomer will ask you by phone for the network's code: ${networkCode}`);
  print(`See who has joined, and each file's code: ${command('node invitations', home)}`);
}

async function plannedFiles({ for: name, list, out }: InviteOptions): Promise<Planned[]> {
  if (out === '') throw argumentInvalid('name a file or folder for --out');
  if (name !== undefined) return [{ invitee: statedNameArgument(name, '--for'), path: resolve(out) }];
  if (list === undefined) throw argumentInvalid('name the company with --for, or a CSV file of companies with --list');
  const taken = new Set<string>();
  return (await (await import('../../program/operator/invitee-list.ts')).readInvitees(list)).map((each) => {
    // Some file systems ignore the case of a name.
    const keyOf = (copy: number) => invitationFileName(each.invitee, copy).toUpperCase();
    let copy = 1;
    while (taken.has(keyOf(copy))) copy++;
    taken.add(keyOf(copy));
    return { ...each, path: resolve(join(out, invitationFileName(each.invitee, copy))) };
  });
}

/**
 * Returns the invitation in an existing output file if that file must be kept, or undefined if it may be written.
 * Only this operator's own invitation that has ended unused may be overwritten. Throws if the file holds anything else.
 */
async function findKeptInvitation({ path, invitee }: Planned, issued: readonly IssuedAdmissionView[], present: Network) {
  if (!existsSync(path)) return undefined;
  const { kind, admission, network } = readJoiningFile(await textFile(path, verbatim('the file for --out')));
  const id = kind === 'invitation' && admission !== undefined ? admissionIdOf(admissionKeyOf(admission)) : null;
  const earlier = issued.find(({ admissionId }) => admissionId === id);
  if (earlier === undefined) throw argumentInvalid(`the file ${path} exists, and is none of your invitations; choose another --out`);
  if (earlier.state !== 'open' && earlier.state !== 'used') return undefined;
  if (earlier.invitee !== invitee)
    throw argumentInvalid(`the file ${path} holds the invitation for "${earlier.invitee}"; choose another --out`);
  const { host } = new URL(readNetworkFile(network).network.pkg.url);
  if (earlier.state === 'open' && host !== new URL(present.pkg.url).host)
    warn(`${path} has the former address ${host}. If newcomers cannot reach it, withdraw ${earlier.admissionId} and repeat this command.`);
  return earlier;
}

export async function list(options: HomeOptions): Promise<void> {
  const issued = await withOperator(options, (call) => call('ownNetwork.admissions', {}));
  addEntries('node invitations', issued);
  if (issued.length === 0) print(`No invitation yet. Write one with: ${command('node invite --for NAME --out FILE', options.home)}`);
  for (const view of issued) {
    print(describeInvitation(view));
    if (view.state === 'open') print(`  network's code ${view.networkCode}`);
    if (view.usedBy !== null) print(`  used by ${describeApplicant(view.usedBy)}`);
    for (const use of view.refused) print(`  REFUSED ${describeApplicant(use)}`);
  }
  if (issued.some(({ usedBy, refused }) => usedBy !== null && refused.length > 0))
    warn(
      'Applicants type their own names. Call the company whose invitation was used twice. `vouchsafe member revoke` removes a stranger.',
    );
}

export async function withdraw(typed: readonly string[], options: HomeOptions): Promise<void> {
  const ids = typed.map((text) => hexArgument(text, 8, 'the id of an invitation'));
  const withdrawn: IssuedAdmissionView[] = [];
  await withOperator(options, async (call) => {
    for (const admissionId of ids) {
      const view = await call('ownNetwork.withdrawAdmission', { admissionId });
      withdrawn.push(view);
      addResult('node withdraw', { invitations: withdrawn });
      print(describeInvitation(view));
    }
  });
}

function describeInvitation({ admissionId, state, invitee, startingCoins, expiresAtMs }: IssuedAdmissionView): string {
  const terms = [
    ...(startingCoins === '0' ? [] : [`starting coins ${coins(startingCoins)}`]),
    ...(state === 'open' ? [`until ${formatMs(expiresAtMs)}`] : []),
  ];
  return [admissionId, state.padEnd(9), `for ${JSON.stringify(invitee)}`, ...terms].join('  ');
}

type Use = IssuedAdmissionView['refused'][number];

function describeApplicant({ name, atMs, applicationId }: Use): string {
  return `${JSON.stringify(name)} at ${formatMs(atMs)}, application ${applicationId}`;
}
