/**
 * Implements `vouchsafe fleet add`. A *fleet* collects the readings of many similar machines in one table of a buyer.
 * Each machine's owner publishes its readings as a *feed*.
 * The command checks that a feed fits the fleet, subscribes to it or accepts its owner's invitation, and then adds it under a machine name.
 */

import { existsSync } from 'node:fs';
import { english, verbatim } from '../../base/sentence.ts';
import { readInvitation } from '../../features/listings/rules/invitation.ts';
import { linkOf } from '../../features/listings/rules/link.ts';
import { OPEN_END_MS } from '../../features/subscriptions/operations/subscriptions.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { warnIfTyped } from '../input/ignored-options.ts';
import { command } from '../output/command-hints.ts';
import { addResult, formatMs, printMessage, setExitCode, warn } from '../output/output.ts';
import { limitLines, printInvitation } from '../shares/share-output.ts';
import { type AcceptingOptions, acceptListing } from '../subscriptions/listing-consent.ts';
import { parseLimits, subscribe } from '../subscriptions/subscription-actions.ts';
import { printMachines } from './fleet-output.ts';

interface AddOptions extends AcceptingOptions, Partial<Record<'budget' | 'from' | 'until', string>> {
  readonly as: string;
  readonly payAgain?: boolean;
  readonly replace?: boolean;
}

/**
 * Parses a feed's id or link, or reads an invitation file.
 * Text that resembles a link is not opened as a file, because the resulting error would print the link's secret.
 */
export async function feedArgument(typed: string): Promise<{ listing: string; invitation?: string }> {
  if (/vouchsafe:|[0-9a-f]{64}/i.test(typed) && !existsSync(typed)) return { listing: typed };
  const invitation = await textFile(typed, verbatim('the invitation'));
  return { listing: linkOf(readInvitation(invitation).share), invitation };
}

export async function add(name: string, feed: string, options: AddOptions): Promise<void> {
  const { listing, invitation } = await feedArgument(feed);
  const { from, until, payAgain, ownerName } = options;
  if (invitation !== undefined && (from ?? until ?? payAgain) !== undefined)
    throw argumentInvalid('--from, --until and --pay-again are only for a link; an invitation has its own times');
  const limits = parseLimits(options);
  const choice = { name: nameArgument(name), machine: nameArgument(options.as), listing, ownerName, replaces: options.replace };

  await withMember(options, async (call) => {
    const { subscriptionId, version, fromMs, warnings } = await call('fleet.check', choice);
    warn(...warnings.map(english));
    if (fromMs !== null)
      printMessage(`The table already has this machine's data until ${formatMs(fromMs)}. Earlier periods are not ordered again.`);
    const start = fromMs === null ? {} : { fromMs: Math.max(fromMs, limits.fromMs ?? Date.now()) };
    if (subscriptionId !== null)
      warnIfTyped(
        ['--budget', '--from', '--until', '--pay-again', '--price', '--terms', '--pseudonym'],
        `you already subscribe to this feed; see: vouchsafe subscription show ${subscriptionId}`,
      );

    if (invitation !== undefined) await acceptInvitation(call, invitation, options);
    else if (subscriptionId === null)
      await subscribe(
        call,
        { ...(await acceptListing(call, listing, options)), version, untilMs: OPEN_END_MS, ...limits, ...start, payAgain },
        options.home,
      );

    const machine = await call('fleet.add', choice).catch((error: unknown) => {
      warn(
        `You subscribe to this feed, but it is not part of the fleet yet. Repeat the command to add it, or find the subscription and stop it: ${command('subscription list', options.home)}`,
      );
      throw error;
    });
    addResult('fleet add', machine);
    printMachines([machine]);
    if (machine.subscriptionId === null) setExitCode(1);
  });
}

/** Accepts the invitation at the listing's present price, or at the one in `--price`. */
async function acceptInvitation(call: Call, invitation: string, options: AddOptions): Promise<void> {
  const { price, terms, pseudonymIndex } = await acceptListing(call, linkOf(readInvitation(invitation).share), options);
  const view = await call('invitation.accept', { invitation, pseudonymIndex, price, terms, budget: parseLimits(options).budget });
  printMessage(...limitLines(view));
  printInvitation(view, options.home, 'fleet add');
}
