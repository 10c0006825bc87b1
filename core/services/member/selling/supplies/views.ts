/**
 * Builds the view that a customer sees of an invitation to a fleet, the table in which a machine maker collects its customers' readings.
 * For each of the customer's machines, the view shows the chosen columns, whether the maker has accepted the machine, and how much was
 * delivered. The maker's decisions come from `letter`, its latest message to the customer.
 */

import type { AppError } from '../../../../base/app-error.ts';
import { assert } from '../../../../base/assert.ts';
import { mapConcurrently } from '../../../../base/task-queue.ts';
import type { SuppliedMachineView, SupplyView } from '../../../../operations/invited-fleets.ts';
import type { ShareDeliveryView } from '../../../../operations/shares.ts';
import { newestListing } from '../../home/listing-records.ts';
import { refusalTexts } from '../../market/fleet-letters.ts';
import type { Finding } from '../../work/health/rules.ts';
import { examineBacklog, readBacklog } from '../channels/backlog.ts';
import { awaitsConsentToSales } from '../channels/keys.ts';
import { lostColumnError } from '../feeds/listing.ts';
import { requireListing } from '../listings/own-listings.ts';
import { sharesOf } from '../listings/partners.ts';
import { shareView } from '../shares/views.ts';
import { asksForStatus, sendsStatus } from '../status/consent.ts';
import { matchingOf } from './matching.ts';
import type { SuppliedMachine } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

export async function describeSupply(context: SupplyContext, supply: Supply): Promise<SupplyView> {
  const { supplyId, file, record, template } = supply;
  const { bound, secondUses, machinesMax } = record.letter;
  return {
    supplyId,
    fleet: template.name,
    maker: file.fleet.maker,
    from: file.from ?? null,
    invitee: file.invitee ?? null,
    state: await supply.state(),
    hasSecondUse: bound === supply.customer && secondUses.length > 0,
    template,
    terms: file.fleet.terms,
    machinesMax,
    machines: await mapConcurrently(record.machines, 1, (machine) => describeMachine(context, supply, machine)),
    sendsStatus: await sendsStatus(context.member.openHome, supply),
    asksForStatus: await asksForStatus(context.member.openHome, supply),
    download: context.member.openHome.pendingDownload(),
    obstacle: supply.task?.blockingError ?? null,
  };
}

async function describeMachine({ member, feeds, selling }: SupplyContext, supply: Supply, machine: SuppliedMachine) {
  const { name, listingId, shareId } = machine;
  const { columns } = matchingOf(feeds, machine);
  const stored = await requireListing(member.openHome, listingId);
  const share = sharesOf(stored).find((each) => each.shareId === shareId);
  assert(share !== undefined, 'a machine is stored after its share');
  const view = await shareView(member, selling, { stored, share });
  const [ports, sendingFeed] = feeds.find(listingId);
  const { stored: feed, revisions } = sendingFeed;
  const backlog = await readBacklog(ports, sendingFeed, { stored, share });
  const finding = await examineBacklog(sendingFeed, backlog, member.openHome.clock.nowMs());
  const delivery = blockedBy(lostColumnError(feed, newestListing(stored))) ?? withBacklog(view.delivery, finding);
  const state = await supply.stateOfMachine(machine);
  const isLive = state !== 'ended';
  const refusal = isLive ? supply.record.letter.decisions.find((each) => each.shareId === shareId)?.refusal : undefined;
  return {
    name,
    feed: feed.name,
    listingId,
    source: feed.source,
    state: view.state === 'restored' ? 'restored' : state,
    backupAtMs: view.backupAtMs,
    hasJoined: refusal === null,
    refusal: refusal ? refusalTexts[refusal] : null,
    columns: [...columns],
    revises: feed.revises === true,
    uncorrected: isLive ? revisions.describe() : [],
    unanswered: isLive ? supply.template.columns.slice(columns.length).map(({ title }) => title) : [],
    asksForRecords: await awaitsConsentToSales(member.openHome, stored, await selling.readBook(), shareId),
    delivered: view.delivered,
    unconfirmed: backlog.unacknowledged.length,
    refused: backlog.refused.length,
    delivery: refusal === null && state === 'running' ? delivery : null,
  } satisfies SuppliedMachineView;
}

function blockedBy(error: AppError | null): ShareDeliveryView | null {
  return error && { state: 'blocked', cause: 'error', why: error.sentences.what, remedy: error.sentences.remedy };
}

/** A share's delivery follows only its newest period, so an older one can be stuck behind it. A known cause of a delay stays. */
function withBacklog(delivery: ShareDeliveryView | null, finding: Finding | null): ShareDeliveryView | null {
  if (delivery === null || finding === null) return delivery;
  if (finding.state !== 'stopped' && !['flowing', 'delivered', 'partner', 'owner', 'overdue'].includes(delivery.cause)) return delivery;
  return { state: 'blocked', cause: finding.cause === 'error' ? 'error' : 'partner', why: finding.why, remedy: finding.remedy ?? null };
}
