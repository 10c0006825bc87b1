/**
 * Implements `vouchsafe share accept|leave` for the recipient of a *share*, which is data that an owner gives to one chosen partner.
 * The partner accepts the owner's invitation file, and joins the network first if it is not a member.
 * Data arrives after the owner has confirmed the partner, usually by a code that the partner gives by phone.
 */

import { AppError } from '../../base/app-error.ts';
import { utf8 } from '../../base/bytes.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { type Invitation, readInvitation } from '../../features/listings/rules/invitation.ts';
import type { InvitationView } from '../../features/shares/operations/shares.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, hexArgument, parseCoins, wholeNumber } from '../input/arguments.ts';
import { join } from '../member/person-actions.ts';
import { looksStandalone, mustJoin } from '../member/standalone-home.ts';
import { shellWord } from '../output/command-hints.ts';
import { addResult, print, printMessage, setExitCode, warn } from '../output/output.ts';
import { type DestinationOptions, keepDaysWarning, parseDestination } from '../subscriptions/destination.ts';
import { invitationPath } from './share-actions.ts';
import { limitLines, printInvitation } from './share-output.ts';

type TextOption = 'price' | 'budget' | 'terms' | 'pseudonym' | 'name' | 'networkCode' | 'delegate' | 'out';

interface AcceptOptions extends HomeOptions, DestinationOptions, Partial<Record<TextOption, string>> {
  readonly wait: string;
  readonly contact: string;
}

export async function accept(file: string, options: AcceptOptions): Promise<void> {
  const { price, budget, terms, pseudonym, delegate, home } = options;
  const forMs = 1000 * wholeNumber(options.wait, '--wait', 0, 86_400);
  if (delegate === undefined && options.out !== undefined)
    throw argumentInvalid('--out needs --delegate; to choose where the data is saved, use --into');
  const invitation = await textFile(file, verbatim('the invitation'));
  const invited = readInvitation(invitation);
  const pseudonymIndex = pseudonym === undefined ? undefined : wholeNumber(pseudonym, '--pseudonym');
  const consent = {
    price: price === undefined ? undefined : String(parseCoins(price, '--price')),
    budget: budget === undefined ? undefined : String(parseCoins(budget, '--budget')),
    terms: terms === undefined ? undefined : hexArgument(terms, 32, 'the hash of terms of use'),
  };

  printMessage(...limitLines(invited.share));
  if (delegate !== undefined) return withMember(options, (call) => handOver(call, { invitation }, options));
  const hadHome = !(await mustJoin(home));
  if (!hadHome) await joinNetwork(file, invited, options);

  await withMember(options, async (call) => {
    let view = await call('invitation.accept', { invitation, pseudonymIndex, ...consent, ...(await parseDestination(options)) });
    // Use the invitation's admission (the operator's advance approval) only now, after accepting has shown that it is for this home's
    // network.
    if (hadHome && view.state === 'joining' && invited.admission !== undefined) {
      await call('identity.addAdmission', { admission: invited.admission });
      view = await call('invitation.consent', { shareId: view.shareId, ...consent });
    }

    let shown: string | null = null;
    const attempt = async () => {
      const message = waitingMessage(view);
      if (message !== null && message !== shown) printMessage(message);
      shown = message;
      view = await call('invitation.consent', { shareId: view.shareId, ...consent });
      return isPending(view) ? undefined : true;
    };
    if (forMs > 0 && isPending(view))
      await poll(attempt, { everyMs: 500, mostMs: 3000, forMs, awaited: 'your membership, or for the shared data' });

    addResult('share accept', { ...view, side: 'partner' });
    printInvitation(view, home);
    if (options.keepDays) warn(keepDaysWarning);
    if (view.obstacle !== null || ['needs-role', 'needs-consent', 'ended'].includes(view.state)) setExitCode(1);
  });
}

function waitingMessage({ code, isConfirmed, delivery }: InvitationView): string | null {
  if (code !== null && !isConfirmed && delivery?.cause !== 'other-partner')
    return `Waiting for the owner to confirm you. Call the owner, and read out this code: ${code}`;
  return delivery && english(delivery.why);
}

function isPending({ state, kind, obstacle, delivery }: InvitationView): boolean {
  if (delivery?.cause === 'other-partner') return false;
  return obstacle === null && (state === 'joining' || (kind === 'dataset' && (state === 'waiting' || state === 'receiving')));
}

/**
 * Creates a home and applies to the invitation's network. An admission grants both roles.
 * Without one, it applies only for the buyer's role, which the share needs. A standalone home also keeps the owner's role.
 */
async function joinNetwork(file: string, { network, invitee, admission }: Invitation, options: AcceptOptions): Promise<void> {
  const { name = invitee, networkCode, home } = options;
  if (name === undefined || networkCode === undefined)
    throw new AppError('INVITATION_NEEDS_MEMBERSHIP', {
      what: `There is no member's home in ${home}, so you must join the network "${readNetworkFile(network).network.name}" first.`,
      consequence: 'Nothing was done.',
      remedy: "Ask the sender for the network's code by phone. Then add --network-code CODE and --name with your real name.",
    });
  const roles = admission === undefined && !looksStandalone(home) ? ['buyer'] : ['owner', 'buyer'];
  await join({ ...options, name, network: file, roles }, { forShare: true });
}

/** Writes an invitation for one of the member's delegates (a home on an unattended computer), which then receives the share. */
async function handOver(call: Call, asked: RequestOf<'invitation.accept'>, options: AcceptOptions): Promise<void> {
  const path = await invitationPath(options.out);
  const delegate = await workingDelegate(call, options.delegate);
  const { shareId, code } = await call('invitation.accept', { ...asked, viaDelegate: true });
  const { invitation } = await call('invitation.handOver', { shareId, delegate: delegate.address });
  await writeFileAtomically(path, utf8(invitation));
  // Forget the invitation here, unless this home has also asked for the share and so keeps receiving it.
  if (code === null) await call('invitation.remove', { shareId });
  addResult('share accept', { shareId, file: path });
  print(`In the home of the delegate "${delegate.name}", run: vouchsafe share accept ${shellWord(path)}`);
}

/** Finds a delegate by its name or number. */
export async function workingDelegate(call: Call, typed: string | undefined) {
  const delegate = (await call('delegate.list', {})).find(
    ({ name, number, state }) => state === 'working' && (name === typed || String(number) === typed),
  );
  if (delegate === undefined) throw argumentInvalid(`you have no working delegate "${typed}"; see: vouchsafe delegate list`);
  return delegate;
}

export async function leave(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => call('invitation.remove', { shareId: nameArgument(typed) }));
  addResult('share leave', { removed: true });
  print('No more data of this share arrives. You keep what was delivered.');
}
