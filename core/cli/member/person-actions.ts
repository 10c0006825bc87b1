/**
 * Implements `vouchsafe join` and `vouchsafe identity ...`. To join, a user creates a home and applies to the network's key service (PKG).
 * An operator approves the application, unless the user's invitation has an *admission*, which is an approval in advance.
 * The member then *enrols* pseudonyms, which registers the accounts under which it trades on the chain.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { roundedCoins } from '../../base/coins.ts';
import { english, say } from '../../base/sentence.ts';
import { makerCode } from '../../features/fleets/rules/invitation.ts';
import { type JoiningFile, readJoiningFile } from '../../features/fleets/rules/joining-file.ts';
import { readPhrase } from '../../platform/home/passphrase-input.ts';
import { errorOf } from '../../platform/hosting/link.ts';
import { delegateCannot } from '../../platform/member/home/delegation.ts';
import { identityDocument } from '../../platform/member/home/person-home.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { AdmissionView, IdentityView, RoleRequestView } from '../../platform/operations/identity.ts';
import type { NamingView } from '../../platform/operations/naming.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { ENROLMENT_BATCH } from '../../platform/rules/membership/enrolment.ts';
import { applicantSchema } from '../../platform/rules/messages/pkg-messages.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { isSameCode, signerCode } from '../../platform/rules/network/signer-code.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { type HomeOptions, lockOf, newLockOf, secretFrom, withDocuments, withMember } from '../homes/unlock.ts';
import { addressArgument, argumentInvalid, formatCoins, wholeNumber } from '../input/arguments.ts';
import { namesOfRoles, roleArgument, roleLabel, rolesText } from '../input/role-names.ts';
import { command as commandLine } from '../output/command-hints.ts';
import {
  addError,
  addResult,
  errorFields,
  formatSeconds,
  print,
  printError,
  printFields,
  printMessage,
  printToTerminal,
  warn,
} from '../output/output.ts';
import { type Ask, askingOthers } from '../output/partial-results.ts';
import { testBeforeJoining } from './connection-test.ts';
import { attachIfStandalone, looksStandalone, mustJoin } from './standalone-home.ts';
import { warnIfUsed } from './used-invitation.ts';

interface ApplicantOptions {
  readonly name: string;
  readonly contact: string;
  readonly roles?: readonly string[];
}

interface JoinOptions extends HomeOptions, Omit<ApplicantOptions, 'name'> {
  /** May be omitted when restoring an identity, which then uses the application that the network already has. */
  readonly name?: string;
  readonly network: string;
  readonly networkCode?: string | undefined;
  readonly networkHome?: string;
  readonly restore?: boolean;
  readonly phraseFd?: string;
}

/**
 * Creates a home, or takes a standalone one, and applies for membership. `forShare` is for callers that accept an invitation to shared data.
 * They enrol the pseudonyms and report the state themselves.
 */
export async function join(options: JoinOptions, { forShare = false } = {}): Promise<void> {
  const restored = options.restore || options.phraseFd !== undefined;
  const typed = options.name === undefined ? undefined : parseApplicant({ ...options, name: options.name });
  const file = readJoiningFile(await textFile(options.network, say`the network file`));
  const { network: networkFile, admission, invitee } = file;
  requireComparedCode(file, options.networkCode);
  const named = typed ?? (invitee === undefined || restored ? undefined : parseApplicant({ ...options, name: invitee }));
  if (named === undefined && !restored) throw argumentInvalid('this file does not contain your name; add --name with your real name');
  const { createNodeLink, saveNodeLink } = await import('../../network/company/node-link.ts');
  const link = options.networkHome === undefined ? undefined : await createNodeLink(options.networkHome, networkFile);
  await testBeforeJoining(networkFile, { mustPass: admission !== undefined });
  if (admission !== undefined && !restored && (await mustJoin(options.home))) await warnIfUsed(networkFile, admission, options);

  const applicant = named && { ...named, admission };
  const lock = await (looksStandalone(options.home) ? lockOf(options) : newLockOf(options, 'New passphrase for this home: '));
  const phrase = restored ? await readPhrase(secretFrom(options.phraseFd, '--phrase-fd', 'Your 24 words: ')) : undefined;
  const joining = { home: options.home, lock, networkFile, ...(phrase === undefined ? {} : { phrase }) };
  const { createMemberHome, unlockMemberHome, unlockUnfinishedHome, withLatestNetwork } = await import(
    '../../program/home/home-opening.ts'
  );
  const wasStandalone = await attachIfStandalone(joining);
  const created = (await unlockUnfinishedHome(joining)) ?? (await createMemberHome(joining)).openHome;
  await created.close();
  addResult('join', { home: options.home, phrase: restored || wasStandalone ? null : created.phrase });
  if (wasStandalone) print('This home keeps its datasets and its 24 words.');
  else if (!restored)
    print('Write these 24 words down and keep them secret. They restore everything that is yours:', '', `  ${created.phrase}`, '');
  if (link !== undefined) await saveNodeLink(options.home, link);

  if (applicant !== undefined && forShare) {
    const { applicationId, admissionProblem } = await withMember(options, (call) => call('identity.apply', applicant));
    addResult('join', { applicationId });
    if (admissionProblem !== undefined) printError(errorOf(admissionProblem));
    return print(`application ${applicationId}`);
  }
  // Opening the home fetches the latest network file. Companies that have left the network must not receive the application.
  if (applicant !== undefined) return withMember(options, (call) => apply(call, applicant, options.home, restored));

  const opened = await unlockMemberHome(joining);
  const openHome = await withLatestNetwork(opened, joining, (error) => printMessage(error.message));
  try {
    if ((await openHome.membership.resume()) === undefined)
      throw argumentInvalid('this network knows no member with this recovery phrase; check the network file, or repeat with --name');
    printAdmission(await openHome.membership.application(), options.home, true);
  } finally {
    await openHome.close();
  }
}

/**
 * Checks the code that the user got by phone against the file, to detect a forged invitation.
 * The errors never show the right code, because the user must get it separately from the file.
 */
function requireComparedCode(file: JoiningFile, typed: string | undefined): void {
  const { kind, network: text } = file;
  // For a machine maker's invitation, the maker's code is enough, because the maker has signed the network file in it.
  if (file.kind === 'fleet' && isSameCode(typed ?? '', makerCode(file.fleet.maker))) return;
  if (kind === 'network' && typed === undefined) return;
  const { network, signer } = readNetworkFile(text);
  if (typed === undefined)
    throw new AppError('NETWORK_CODE_NEEDED', {
      what: `This invitation is for the network "${network.name}". Anybody could have written it, so you must compare the network's code.`,
      consequence: 'Nothing was sent, and no home was made.',
      remedy: "Ask the sender for the network's code by phone. Then add --network-code CODE.",
    });
  if (!isSameCode(typed, signerCode(signer)))
    throw new AppError('NETWORK_CODE_DIFFERS', {
      what: `The code that you entered does not match the network in this ${kind === 'network' ? 'file' : 'invitation'}.`,
      consequence: 'Nothing was sent to it, and no home was made.',
      remedy:
        'Check the code with the sender. If you typed it correctly, do not use this file, because it is not the one that the sender made.',
    });
}

/** Submits the membership application again. This is needed if `join` could not submit it. */
export async function applyAgain(options: HomeOptions & ApplicantOptions): Promise<void> {
  const applicant = parseApplicant(options);
  await withMember(options, (call) => apply(call, applicant, options.home));
}

/** Asks for a further role, and enrols it if it is approved. */
export async function addRole(name: string, options: HomeOptions & { readonly again?: boolean }): Promise<void> {
  const role = roleArgument(name);
  await withMember(options, async (call) => {
    const request = await call('identity.addRole', { role, again: options.again });
    addResult('identity add-role', request);
    printRoleRequest(request, options.home);
    if ((await call('identity.stored', {})).pseudonyms.length === 0)
      print(`You have no pseudonym (address in the network) yet. Create one with: ${commandLine('identity enrol', options.home)}`);
  });
}

function printRoleRequest({ role, state, reason, undecided }: RoleRequestView, home: string): void {
  const adding = `identity add-role ${roleLabel(role)}`;
  print(`role ${roleLabel(role)} is ${state}${reason && `: ${reason}`}`);
  if (undecided.length > 0) print(`No decision yet from: ${undecided.join(', ')}`);
  if (state === 'refused') print(`To ask once more, run: ${commandLine(`${adding} --again`, home)}`);
  if (state === 'pending') print(`After the approval, \`vouchsafe run\` adds the role. Or run: ${commandLine(adding, home)}`);
}

/** Shows the recovery phrase. It is read directly from the home: no operation returns it, so that an app window cannot request it. */
export async function showPhrase(options: HomeOptions): Promise<void> {
  const identity = await withDocuments(options, (documents) => documents.load(identityDocument));
  assert(identity !== undefined, 'an open home must have an identity');
  if (identity.phrase === null) throw delegateCannot();
  addResult('identity phrase', { phrase: identity.phrase });
  print(identity.phrase);
}

export async function show(options: HomeOptions): Promise<void> {
  await withMember(options, (call) =>
    askingOthers(async (ask) => {
      await showIdentity(call, ask, options.home);
      printNames(await call('naming.list', {}));
    }),
  );
}

export async function enrol(options: HomeOptions & { readonly count: string }): Promise<void> {
  await withMember(options, async (call) => {
    if (!(await enrolPseudonyms(call, wholeNumber(options.count, '--count'), options.home)))
      print('Trading needs coins. Ask the operator to send some to your pseudonym (vouchsafe network fund).');
  });
}

/** Enrols and prints new pseudonyms. Returns whether the member has been granted starting coins. */
async function enrolPseudonyms(call: Call, count: number, home: string): Promise<boolean> {
  const isFirst = (await call('identity.stored', {})).pseudonyms.length === 0;
  const granted = isFirst ? await call('identity.startingCoins', {}) : null;
  const startingCoins = granted?.isAgreed ? formatCoins(BigInt(granted.wei)) : null;
  const coming =
    startingCoins === null
      ? 'Your starting coins are coming once a majority of the companies agrees on the amount.'
      : `Your starting coins are coming: ${startingCoins} for your first pseudonym.`;
  const { pseudonyms } = await call('identity.enrol', { count }).catch((error: unknown) => {
    if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
    addResult('identity enrol', { needCoins: String(error.data.accounts).split(' ') });
    if (granted !== null) printMessage(coming);
    printMessage(`When the coins have arrived, run: ${commandLine(`identity enrol --count ${error.data.left}`, home)}`);
    throw error;
  });
  addResult('identity enrol', { pseudonyms, startingCoins });
  for (const { index, address } of pseudonyms) print(`pseudonym ${index}  ${address}`);
  if (granted !== null) print(coming, `See your balance with: ${commandLine('identity show', home)}`);
  return granted !== null;
}

/** Renews the enrolments of all pseudonyms, or of the one in `--pseudonym`. */
export async function renew(options: HomeOptions & { readonly pseudonym?: string }): Promise<void> {
  await withMember(options, async (call) => {
    const stored = await call('identity.stored', {});
    const first = ownPseudonym(stored, options.pseudonym ?? String(stored.pseudonyms[0]?.index ?? 0));
    const { pseudonyms } = await call('identity.renew', options.pseudonym === undefined ? {} : { pseudonymIndex: first });
    addResult('identity renew', { pseudonyms });
    for (const { index, address, expires, isRevoked, isRenewed } of pseudonyms) {
      const description = isRevoked ? 'revoked' : `${isRenewed ? 'renewed' : 'unchanged'}, expires ${formatSeconds(expires)}`;
      print(`pseudonym ${index}  ${address}  ${description}`);
    }
    if (pseudonyms.some(({ isRenewed, isRevoked }) => !isRenewed && !isRevoked))
      print('A pseudonym can be renewed only in the six months before it expires.');
  });
}

/** Withdraws the coins that the market keeps for a pseudonym, and sends them to the address in `--to`. */
export async function withdraw(options: HomeOptions & { readonly to: string; readonly pseudonym: string }): Promise<void> {
  await withMember(options, async (call) => {
    const to = addressArgument(options.to);
    const stored = await call('identity.stored', {});
    const pseudonymIndex = ownPseudonym(stored, options.pseudonym);
    const { wei, blockNumber } = await call(
      'identity.withdraw',
      { pseudonymIndex, to },
      {
        onProgress: ({ note }) => note !== undefined && printMessage(`Paying out ${roundedCoins(String(note.wei))} coins to ${to}.`),
      },
    );
    addResult('identity withdraw', { to, wei, blockNumber });
    if (blockNumber !== null) print(`${roundedCoins(wei)} coins paid to ${to}, final in block ${blockNumber}`);
    else print(`There are no coins to withdraw for ${stored.pseudonyms.find(({ index }) => index === pseudonymIndex)?.address}.`);
  });
}

/** Prints the person's identity, with its status from the PKG and the chain. */
async function showIdentity(call: Call, ask: Ask, home: string): Promise<void> {
  const stored = await call('identity.stored', {});
  if (stored.delegate !== undefined) {
    const { name, payout } = stored.delegate;
    const identity = await ask(() => call('identity.get', {}));
    const roles = identity instanceof AppError ? namesOfRoles(stored.roles) : identity.roles;
    addResult('identity show', { applicationId: null, state: 'delegate', roles, reason: null });
    printFields({ delegate: name, roles: rolesText(roles), 'pays out to': payout });
    if (identity instanceof AppError) throw identity;
    return printPseudonyms(identity, home);
  }

  const application = () => call('identity.application', {});
  // Bypass `ask` if the application is missing or unconfirmed. An error must then end the command, and `ask` would catch it.
  const status = stored.applicationId === null ? await application() : await ask(application);
  if (status instanceof AppError) {
    const { applicationId } = stored;
    const roles = namesOfRoles(stored.roles);
    addResult('identity show', { applicationId, state: null, roles, reason: null });
    addError(status);
    printFields({ application: String(applicationId), state: `not known. ${status.text.what}`, roles: rolesText(roles) });
  } else {
    const { applicationId, state, reason } = status;
    const roles = namesOfRoles(status.roles);
    addResult('identity show', { applicationId, state, roles, reason });
    printFields({ application: applicationId, state, roles: rolesText(roles), ...(reason ? { reason } : {}) });
    printCompanies(status);
    if (status.admissionProblem !== undefined) warn(english(status.admissionProblem.what));
  }

  addResult('identity show', { expires: null, pseudonyms: [] });
  if (stored.pseudonyms.length === 0 && (status instanceof AppError || status.state !== 'approved')) return;
  const identity = await ask(() => call('identity.get', {}));
  if (stored.pseudonyms.length === 0) {
    if (identity instanceof AppError) print(`The pseudonyms of this recovery phrase could not be looked up. ${identity.text.what}`);
    else if (identity.isRestorable)
      print(`This recovery phrase has enrolled pseudonyms. Restore them with: ${commandLine('identity restore', home)}`);
    else print(`You have no pseudonym (address in the network) yet. Create one with: ${commandLine('identity enrol', home)}`);
  } else if (identity instanceof AppError) {
    addResult('identity show', { pseudonyms: stored.pseudonyms.map((pseudonym) => ({ ...pseudonym, error: errorFields(identity) })) });
    for (const { index, address } of stored.pseudonyms) print(`pseudonym ${index}  ${address}  coins not known. ${identity.text.what}`);
  } else printPseudonyms(identity, home);
}

function printPseudonyms({ pseudonyms, isRenewalDue, problem, roleRequest }: IdentityView, home: string): void {
  const accounts = pseudonyms.map((account) => ({ ...account, balance: account.balance ?? '0', credit: account.credit ?? '0' }));
  const expiries = pseudonyms.flatMap(({ expires, isRevoked }) => (isRevoked ? [] : (expires ?? [])));
  addResult('identity show', { expires: expiries.length === 0 ? null : Math.min(...expiries), pseudonyms: accounts });

  for (const { index, address, balance, credit } of pseudonyms)
    print(`pseudonym ${index}  ${address}  ${roundedCoins(balance ?? 0n)} coins, ${roundedCoins(credit ?? 0n)} to withdraw`);
  const dateOf = ({ expires, isRevoked }: (typeof pseudonyms)[number]) =>
    isRevoked ? 'revoked' : `expires  ${expires === null ? 'not known' : formatSeconds(expires)}`;
  for (const [date, group] of Map.groupBy(pseudonyms, dateOf))
    print(`${date}  (${group.length === 1 ? 'pseudonym' : 'pseudonyms'} ${group.map(({ index }) => index).join(', ')})`);
  if (roleRequest !== undefined) printRoleRequest(roleRequest, home);
  if (problem !== null) print(...[problem.what, problem.consequence, problem.remedy].map(english));
  if (isRenewalDue) print(`The membership is due for renewal. To renew it now, run: ${commandLine('identity renew', home)}`);
}

function printNames(names: readonly NamingView[]): void {
  addResult('identity show', { names });
  for (const { pseudonymIndex, delegate, name, state, reason } of names) {
    const holder = delegate === null ? `pseudonym ${pseudonymIndex}` : `delegate ${delegate}`;
    print(`name of ${holder}  ${JSON.stringify(name)}  ${state}${reason && `: ${reason}`}`);
  }
}

/** Prints each company's decision on the application, if the network has several authorities. */
function printCompanies({ needed, companies }: AdmissionView): void {
  if (needed === 1) return;
  addResult('identity apply', { needed, companies });
  print(`${needed} of these companies must approve:`);
  for (const { name, state } of companies) print(`  ${(state ?? 'no answer').padEnd(9)}  ${name}`);
}

/** Validates the applicant's details before a home is created. */
function parseApplicant({ name, contact, roles: names }: ApplicantOptions): RequestOf<'identity.apply'> {
  const roles = names?.map(roleArgument);
  const parsed = applicantSchema.omit({ roles: true }).safeParse({ name, contact });
  const invalidField = parsed.error?.issues[0]?.path[0];
  if (invalidField !== undefined)
    throw argumentInvalid(`--${String(invalidField)} takes one line of visible characters, not too long and not empty`);
  return { realName: name, contact, roles };
}

async function apply(call: Call, applicant: RequestOf<'identity.apply'>, home: string, restored = false): Promise<void> {
  printToTerminal('Checking the network, and sending your application.');
  const status = await call('identity.apply', applicant);
  const { applicationId, state, admissionProblem } = status;
  if (applicant.admission === undefined || state !== 'approved' || restored) printAdmission(status, home, restored);
  else {
    addResult('join', { applicationId, state });
    print(`application ${applicationId} is ${state}, as ${JSON.stringify(applicant.realName)}`);
    printToTerminal('Creating your pseudonyms.');
    await enrolPseudonyms(call, ENROLMENT_BATCH, home);
    print('You are a member.');
  }
  if (admissionProblem !== undefined) throw errorOf(admissionProblem);
}

function printAdmission(admission: AdmissionView, home: string, restored: boolean): void {
  const { applicationId, state } = admission;
  addResult('identity apply', { applicationId, state });
  print(`application ${applicationId} is ${state}`);
  printCompanies(admission);
  if (restored) print(`Restore your pseudonyms, datasets and trades with: ${commandLine('identity restore', home)}`);
  else if (state === 'approved')
    print(`Next, create your pseudonyms (your addresses in the network) with: ${commandLine('identity enrol', home)}`);
  else print(`After the operator has approved the application, run: ${commandLine('identity enrol', home)}`);
}

/** Parses `--pseudonym`, and checks that the index belongs to an enrolled pseudonym. */
export function ownPseudonym({ pseudonyms }: Pick<ResponseOf<'identity.stored'>, 'pseudonyms'>, text: string): number {
  const index = wholeNumber(text, '--pseudonym');
  if (pseudonyms.some((pseudonym) => pseudonym.index === index)) return index;
  throw argumentInvalid(
    pseudonyms.length === 0
      ? 'this home has no enrolled pseudonym yet; see: vouchsafe identity enrol'
      : `this home has no pseudonym ${index}, only 0 to ${pseudonyms.length - 1}`,
  );
}
