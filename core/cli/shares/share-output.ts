/**
 * Prints the state of a *share*, which is data that an owner gives to one chosen partner, together with the user's next step.
 * `printShare` shows the owner's side, and `printInvitation` the partner's.
 * Delivery begins once the owner has confirmed the partner, usually by a code that the partner gives by phone.
 */

import type { Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { shownObstacle } from '../../features/shares/operations/share-obstacle.ts';
import { type InvitationView, limitsOfSealing, type SharePlanView, type ShareView } from '../../features/shares/operations/shares.ts';
import { describeConfirmedName } from '../../platform/operations/confirmed-names.ts';
import { describeTime } from '../input/arguments.ts';
import { command, whileRunning } from '../output/command-hints.ts';
import { coins, counted } from '../output/formats.ts';
import { describeMachineState } from '../output/health-text.ts';
import { print } from '../output/output.ts';
import { describeTerms } from '../requests/catalogue-actions.ts';

type SharedData = Pick<SharePlanView, 'kind' | 'title' | 'price' | 'periodSeconds' | 'fromMs' | 'untilMs' | 'readers'>;
type Party = InvitationView['owner'];

export function dataLines({ kind, title, price, periodSeconds, fromMs, untilMs, readers }: SharedData): string[] {
  const cost =
    price === '0'
      ? 'free'
      : `${coins(price)} coins${periodSeconds === null ? '' : ` for each period of ${intervalText(1000 * periodSeconds)}`}`;
  const from = fromMs === null ? '' : ` from ${describeTime(fromMs)}`;
  const until = untilMs === null ? '' : ` until before ${describeTime(untilMs)}`;
  return [`The ${kind} ${JSON.stringify(title)}, ${cost}`, `All readings${from}${until}`, english(readers.text)];
}

/**
 * Lists the limits of sealing, the encryption that lets only owner and partner read a share.
 * Both sides see these lines before a sealed share begins.
 */
export function limitLines({ sealed }: { readonly sealed?: boolean }): string[] {
  return sealed ? ['What sealing does not protect against:', ...indented(limitsOfSealing.map(english))] : [];
}

const describeParty = ({ address, name }: Party) =>
  `${address}, ${name === null ? 'no confirmed name' : english(describeConfirmedName(name))}`;

/** Returns what delays or blocks a delivery. A missing confirmation is left out, because the next steps explain it. */
function troubleLines(view: ShareView | InvitationView): string[] {
  const { delivery } = view;
  const blockingError = shownObstacle(view);
  if (blockingError !== null) return [`WARNING  ${english(blockingError.what)} ${english(blockingError.remedy)}`];
  if (view.machineState !== null) return [`Machine: ${describeMachineState(view.machineState)}`];
  if (delivery === null || delivery.state === 'working' || delivery.cause === 'confirmation') return [];
  const text = [delivery.why, delivery.remedy].flatMap((sentence) => (sentence === null ? [] : english(sentence))).join(' ');
  return [delivery.state === 'blocked' ? `WARNING  ${text}` : text];
}

export const indented = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

export function printShare(view: ShareView, home: string): void {
  const { shareId, state, partner, attempts } = view;
  const confirm = (option: string) => command(`share confirm ${shareId} ${option}`, home);
  const next: Record<ShareView['state'], string[]> = {
    invited: [`When your partner tells you its code, run: ${confirm('--code CODE')}`],
    asking: [`Ask your partner for its code by phone, and run: ${confirm('--code CODE')}`],
    active: view.delivery?.cause === 'delivered' ? [] : whileRunning('Data is sent only', home),
    restored: [`This home was restored from a backup, so the share sends no data. To resume sending, run: ${confirm('--again')}`],
    ending: [
      `Your partner can still fetch the deliveries that were already offered (${view.openOffers}). To withdraw them, run: ${command(`share end ${shareId}`, home)}`,
    ],
    ended: [],
  };
  const lines = [
    ...dataLines(view),
    ...(view.datasetName === undefined ? [] : [`Your name for the dataset: ${JSON.stringify(view.datasetName)}`]),
    ...(partner === null ? [] : [`Partner: ${describeParty(partner)}`]),
    ...attempts.map(
      (attempt) =>
        `An unconfirmed member asked for the data ${attempt.canBeConfirmed ? 'with' : 'without'} the invitation on ${describeTime(attempt.atMs)}: ${describeParty(attempt)}`,
    ),
    `Delivered: ${describeDelivered(view)}`,
    ...view.stretches.map(({ fromMs, untilMs }) => `  ${describeTime(fromMs)} to ${describeTime(untilMs)}`),
    ...troubleLines(view),
    ...(view.isVouched && state === 'active'
      ? [`To check your partner's identity yourself, ask for their code by phone, and run: ${confirm('--code CODE')}`]
      : []),
    ...next[state],
  ];
  print(`${shareId}  ${state}${view.with && `  with ${view.with}`}`, ...indented(lines));
}

function describeDelivered({ kind, delivered }: ShareView | InvitationView): string {
  if (delivered === 0) return 'nothing';
  return kind === 'dataset' ? 'the dataset' : counted(delivered, 'period');
}

/** Prints a share from the partner's side. `step` is the command with which the user accepted it, and which the hints say to repeat. */
export function printInvitation(view: InvitationView, home: string, step = 'share accept'): void {
  const { shareId, state, owner, code, into, offerId, subscriptionId } = view;
  const subject = subscriptionId === null ? offerId && `purchase ${offerId}` : `subscription ${subscriptionId}`;
  const isTaken = view.delivery?.cause === 'other-partner';
  const sender = view.ownerLabel === null || owner.name !== null ? '' : `${english(view.ownerLabel)}, `;
  const lines = [
    ...dataLines(view),
    ...(code === null || state === 'ended' || (view.isConfirmed && !view.sealed) || isTaken ? [] : [`Your code: ${code}`]),
    ...(view.isVouched
      ? ['Tell the owner your code by phone. The owner can then check your identity without relying on the operator.']
      : []),
    `Delivered: ${describeDelivered(view)}${into === null || view.delivered === 0 ? '' : `, into ${into}`}`,
    ...(subject === null || view.delivered === 0 ? [] : [`Look at it with: ${command(`view ${subject}`, home)}`]),
    ...troubleLines(view),
    ...(isTaken ? [`To leave, run: ${command(`share leave ${shareId}`, home)}`] : nextSteps(view, home, step)),
  ];
  print(`${shareId}  ${state}  from ${sender}${describeParty(owner)}`, ...indented(lines));
}

function nextSteps({ state, kind, price, terms, code, isConfirmed, delivered }: InvitationView, home: string, step: string): string[] {
  const resumeHint = `Then repeat ${step}, or leave this running: ${command('run', home)}`;
  const arrival = whileRunning('Deliveries arrive only', home);
  const phone = isConfirmed
    ? []
    : ['Tell the owner your code by phone, unless you have done so. No data is sent until the owner has confirmed you.'];
  const meanwhile = isConfirmed ? `To get the data, repeat ${step}, or leave this running: ${command('run', home)}` : resumeHint;
  const forFeed = isConfirmed ? arrival : [`Then leave this running: ${command('run', home)}`];
  const priceFlags = price === '0' ? '' : ` --price ${coins(price)}${kind === 'feed' ? ' --budget COINS' : ''}`;
  const steps: Record<InvitationView['state'], string[]> = {
    joining: ['The operator must approve your application first.', resumeHint],
    'needs-role': [`You need the buyer's role. Ask for it with: ${command('identity add-role buyer', home)}`, resumeHint],
    'needs-delegate': ['This invitation must be accepted by a delegate of yours. Repeat share accept with --delegate and --out.'],
    'needs-consent': [
      ...(terms === null ? [] : [describeTerms(terms.hash as Hex, home)]),
      `Nothing is ordered yet. To agree, repeat ${step} with:${priceFlags}${terms === null ? '' : ` --terms ${terms.hash}`}`,
    ],
    waiting: code === null ? [resumeHint] : [...phone, ...(kind === 'feed' ? forFeed : [meanwhile])],
    receiving: arrival,
    delivered: [],
    ended: [`The owner has ended this share. ${delivered > 0 ? 'You keep what was delivered.' : 'Nothing was delivered to you.'}`],
    stopped: [`To ask for the data again, repeat ${step}.`],
  };
  return steps[state];
}
