/** Implements `vouchsafe join|identity|activity`. */

import { readPhrase } from '../adapters/home/passphrase-input.ts';
import { textFile } from '../adapters/system/text-file.ts';
import { AppError } from '../base/app-error.ts';
import { say } from '../base/sentence.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { createParticipant, openUnfinishedParticipant } from '../services/member/home/participant-home.ts';
import type { Admission } from '../sharing/authorities/admission.ts';
import { entityRoles } from '../sharing/chain-reader.ts';
import { type Applicant, applicationRequestSchema, pkgMessagesVersion } from '../sharing/pkg-messages.ts';
import { type Ask, askingOthers } from './answers.ts';
import { addressArgument, argumentInvalid, formatCoins, offerIdArgument, wholeNumber } from './arguments.ts';
import { errorView, offerView } from './json-views.ts';
import { addResult, print, printFields, tell } from './output.ts';
import { namesOfRoles, rolesText } from './service-actions.ts';
import { printTimeline } from './timeline-words.ts';
import { stateWord, turnWords } from './trade-words.ts';
import { command as commandLine } from './turns.ts';
import { type HomeOptions, newLockOf, secretFrom, withCurrentNetwork, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

const roleNames = ['owner', 'consumer'] as const;

interface ApplicantOptions {
  readonly name: string;
  readonly contact: string;
  readonly roles: readonly string[];
}

interface JoinOptions extends HomeOptions, ApplicantOptions {
  readonly network: string;
  readonly restore?: boolean;
  readonly phraseFd?: string;
}

/** Creates a home and applies for membership. */
export async function join(options: JoinOptions): Promise<void> {
  const applicant = applicantOf(options);
  const networkFile = await textFile(options.network, say`the network file`);
  const restored = options.restore || options.phraseFd !== undefined;
  const lock = await newLockOf(options, 'New passphrase for this home: ');
  const phrase = restored ? await readPhrase(secretFrom(options.phraseFd, '--phrase-fd', 'Your 24 words: ')) : undefined;
  const joining = { home: options.home, lock, networkFile, ...(phrase === undefined ? {} : { phrase }) };
  let participant = (await openUnfinishedParticipant(joining)) ?? (await createParticipant(joining)).participant;
  try {
    addResult({ home: options.home, phrase: restored ? null : participant.phrase });
    if (!restored)
      print('Write these 24 words down and keep them secret. They restore everything that is yours:', '', `  ${participant.phrase}`, '');
    // Fetch the latest network file first.
    // An outdated file may list companies that have left the network, and those companies must not receive the application.
    participant = await withCurrentNetwork(participant, joining);
    await apply(participant, applicant, options.home, restored);
  } finally {
    await participant.close();
  }
}

/** Submits the membership application again. This is needed if `join` could not submit it. */
export async function applyAgain(options: HomeOptions & ApplicantOptions): Promise<void> {
  const applicant = applicantOf(options);
  await withParticipant(options, (participant) => apply(participant, applicant, options.home));
}

/** Shows the recovery phrase. */
export async function showPhrase(options: HomeOptions): Promise<void> {
  await withParticipant(options, async ({ phrase }) => {
    addResult({ phrase });
    print(phrase);
  });
}

/** Shows the application, the pseudonyms and their coins. */
export async function show(options: HomeOptions): Promise<void> {
  await withParticipant(options, (participant) => askingOthers((ask) => showIdentity(participant, ask, options.home)));
}

/** Enrols pseudonyms. */
export async function enrol(options: HomeOptions & { readonly count: string }): Promise<void> {
  await withParticipant(options, async (participant) => {
    await participant.membership.enrol(wholeNumber(options.count, '--count'));
    addResult({ pseudonyms: participant.pseudonyms.map(({ index, address }) => ({ index, address })) });
    for (const { index, address } of participant.pseudonyms) print(`pseudonym ${index}  ${address}`);
    print('Trading needs coins. Ask the operator to send some to your pseudonym (vouchsafe network fund).');
  });
}

/** Withdraws the coins that the market keeps for a pseudonym, and sends them to the address in `--to`. */
export async function withdraw(options: HomeOptions & { readonly to: string; readonly pseudonym: string }): Promise<void> {
  await withParticipant(options, async (participant) => {
    const to = addressArgument(options.to);
    const { account } = participant.keysOf(ownPseudonym(participant, options.pseudonym));
    const credit = await participant.credit(account.address);
    if (credit === 0n) {
      addResult({ to, coins: '0', block: null });
      print(`The market holds nothing for ${account.address}.`);
      return;
    }
    tell(`Paying out ${formatCoins(credit)} coins to ${to}.`);
    const { blockNumber } = await participant.withdraw(account, to);
    addResult({ to, coins: formatCoins(credit), block: blockNumber });
    print(`${formatCoins(credit)} coins paid to ${to}, final in block ${blockNumber}`);
  });
}

/** Shows the recorded events of an offer. */
export async function showActivity(offerId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async ({ network, trade, pseudonyms }, call) => {
    if (await version1.showActivity(call, offerId, options.home)) return;
    const offer = await trade.offer(offerIdArgument(offerId));
    if (offer === null) throw argumentInvalid(`there is no offer ${offerId} on the chain`);
    addResult(offerView(offerId, offer));
    printTimeline(await trade.timeline(offer));
    const isOwn = (party: string) => pseudonyms.some(({ address }) => address === party);
    const side = isOwn(offer.owner) ? 'owner' : 'buyer';
    print(`now: ${stateWord(offer.state, side)}`);
    if (isOwn(offer.owner) || isOwn(offer.buyer)) print(turnWords(network, offer, offerId, side, await trade.timeSeconds(), options.home));
  });
}

/** Prints the person's identity, with its status from the PKG and the chain. */
async function showIdentity(participant: Participant, ask: Ask, home: string): Promise<void> {
  const { applied, chain, market, pseudonyms } = participant;
  // If the user has not applied yet, `application()` throws an error that must end the command.
  // So in that case, call `application()` directly. `ask` would catch the error.
  const status =
    applied.applicationId === null ? await participant.membership.application() : await ask(() => participant.membership.application());
  if (status instanceof AppError) {
    addResult({
      applicationId: applied.applicationId,
      state: null,
      roles: namesOfRoles(applied.roles),
      reason: null,
      error: errorView(status),
    });
    printFields({ application: String(applied.applicationId), state: `not known. ${status.text.what}`, roles: rolesText(applied.roles) });
  } else {
    const { applicationId, state, roles, reason } = status;
    addResult({ applicationId, state, roles: namesOfRoles(roles), reason: reason || null });
    printFields({ application: applicationId, state, roles: rolesText(roles), ...(reason ? { reason } : {}) });
    printCompanies(status);
    if (state === 'approved' && pseudonyms.length === 0) {
      const entity = await ask(() => chain.entity(participant.keysOf(0).account.address));
      if (entity instanceof AppError) print(`The pseudonyms of this recovery phrase could not be looked up. ${entity.text.what}`);
      else if (entity !== null)
        print(`This recovery phrase has enrolled pseudonyms. Restore them with: ${commandLine('identity restore', home)}`);
      else print(`No pseudonym yet: ${commandLine('identity enrol', home)}`);
    }
  }
  const accounts: object[] = [];
  for (const { index, address } of pseudonyms) {
    const held = await ask(async () => ({
      coins: formatCoins(await market.balance(address)),
      toWithdraw: formatCoins(await participant.credit(address)),
    }));
    accounts.push({ index, address, ...(held instanceof AppError ? { error: errorView(held) } : held) });
    const words = held instanceof AppError ? `coins not known. ${held.text.what}` : `${held.coins} coins, ${held.toWithdraw} to withdraw`;
    print(`pseudonym ${index}  ${address}  ${words}`);
  }
  addResult({ pseudonyms: accounts });
}

/** Prints each company's decision on the application, if the network has several authorities. */
function printCompanies({ needed, companies }: Admission): void {
  if (needed === 1) return;
  addResult({ needed, companies });
  print(`${needed} of these companies must approve:`);
  for (const { name, state } of companies) print(`  ${(state ?? 'no answer').padEnd(9)}  ${name}`);
}

/** Validates the applicant's details before a home is created. */
function applicantOf(options: ApplicantOptions): Applicant {
  const { name, contact } = options;
  const applicant = { name, contact, roles: rolesOf(options.roles) };
  const parsed = applicationRequestSchema.safeParse({ version: pkgMessagesVersion, ...applicant });
  const place = parsed.error?.issues[0]?.path[0];
  if (place !== undefined) throw argumentInvalid(`--${String(place)} takes one line of visible characters, not too long and not empty`);
  return applicant;
}

async function apply(participant: Participant, applicant: Applicant, home: string, restored = false): Promise<void> {
  const admission = await participant.membership.apply(applicant);
  const { applicationId, state } = admission;
  addResult({ applicationId, state });
  print(`application ${applicationId} is ${state}`);
  printCompanies(admission);
  if (restored) print(`Restore your pseudonyms, datasets and trades with: ${commandLine('identity restore', home)}`);
  else if (state === 'approved') print(`Enrol pseudonyms with: ${commandLine('identity enrol', home)}`);
  else print(`After the operator has approved the application, run: ${commandLine('identity enrol', home)}`);
}

/** Parses `--pseudonym`, and checks that the index belongs to an enrolled pseudonym. */
export function ownPseudonym({ pseudonyms }: Participant, text: string): number {
  const index = wholeNumber(text, '--pseudonym');
  if (pseudonyms.some((pseudonym) => pseudonym.index === index)) return index;
  throw argumentInvalid(
    pseudonyms.length === 0
      ? 'this home has no enrolled pseudonym yet; see: vouchsafe identity enrol'
      : `this home has no pseudonym ${index}, only 0 to ${pseudonyms.length - 1}`,
  );
}

function rolesOf(names: readonly string[]): number {
  const unknown = names.find((name) => !roleNames.some((role) => role === name));
  if (unknown !== undefined) throw argumentInvalid(`"${unknown}" is not a role of a person; the roles are ${roleNames.join(' and ')}`);
  return names.reduce((roles, name) => roles | entityRoles[name as (typeof roleNames)[number]], 0);
}
