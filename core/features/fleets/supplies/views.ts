/**
 * Builds the view that a customer sees of an invitation to a fleet, the table in which a machine maker collects its customers' readings.
 * For each of the customer's machines, the view shows the chosen columns, whether the maker has accepted the machine, and how much was
 * delivered. The maker's decisions come from `letter`, its latest message to the customer.
 */

import type { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { delegatesIn } from '../../../platform/member/membership/delegate-records.ts';
import type { Finding } from '../../../platform/member/work/health/findings.ts';
import type { MachineStateView } from '../../../platform/operations/machine-state.ts';
import { examineBacklog, readBacklog } from '../../channels/selling/backlog.ts';
import { awaitsConsentToSales } from '../../channels/selling/keys.ts';
import type { Feed, FeedPorts } from '../../feeds/selling/feed.ts';
import { demandOf, feedSubject } from '../../feeds/selling/health.ts';
import { lostColumnError } from '../../feeds/selling/listing.ts';
import { newestListing } from '../../listings/listing-records.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { isOff } from '../../periods/rules/calendar.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { ShareDeliveryView } from '../../shares/operations/shares.ts';
import { describeShare } from '../../shares/selling/views.ts';
import { refusalTexts } from '../fleet-letters.ts';
import { suppliedMachineState } from '../machine-state.ts';
import type { SuppliedMachineView, SupplyView } from '../operations/invited-fleets.ts';
import { nameKey } from '../rules/invitation.ts';
import { asksForStatus, sendsStatus } from '../status/reporting/consent.ts';
import { stateOfSource } from '../status/reporting/machine-status.ts';
import { matchingOf } from './matching.ts';
import { type SuppliedMachine, type SupplyRecord, supplyDocument } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

/** The states in which a machine is expected to send its next period. */
const sendingStates: readonly MachineStateView['state'][] = ['working', 'off-hours', 'waiting', 'unknown', 'late'];
/** Limits the search for the next working period. With hours, this is more than a month. */
const PERIODS_AHEAD = 800;

export function describeSupplies(context: SupplyContext, supplies: readonly Supply[]): Promise<SupplyView[]> {
  return withIndex(context, () => mapConcurrently(supplies, 1, (supply) => readSupply(context, supply)));
}

export function describeSupply(context: SupplyContext, supply: Supply): Promise<SupplyView> {
  return withIndex(context, () => readSupply(context, supply));
}

export function readMachineState(context: SupplyContext, supply: Supply, machine: SuppliedMachine): Promise<MachineStateView> {
  return withIndex(context, async () => (await describeMachine(context, supply, machine)).machineState);
}

/** Lets all lookups share one reading of the chain, or use the stored index while the chain does not answer. */
function withIndex<View>({ member }: SupplyContext, read: () => Promise<View>): Promise<View> {
  return member.openHome.index.reading(read, { orOld: true });
}

async function readSupply(context: SupplyContext, supply: Supply): Promise<SupplyView> {
  const { supplyId, file, record, template } = supply;
  const { bound, secondUses, machinesMax } = record.letter;
  return {
    supplyId,
    fleet: template.name,
    reference: (await isNameClear(context, supply)) ? template.name : supplyId,
    maker: file.fleet.maker,
    from: file.from ?? null,
    invitee: file.invitee ?? null,
    state: await supply.state(),
    hasSecondUse: bound === supply.customer && secondUses.length > 0,
    template,
    terms: file.fleet.terms,
    machinesMax,
    machines: await mapConcurrently(record.machines, 1, (machine) => describeMachine(context, supply, machine)),
    machinesElsewhere: await countMachinesElsewhere(context, supply),
    sendsStatus: await sendsStatus(context.member.openHome, supply),
    asksForStatus: await asksForStatus(context.member.openHome, supply),
    download: context.member.openHome.pendingDownload(),
    obstacle: supply.task?.blockingError ?? null,
  };
}

/** Whether the fleet's name finds this supply. The maker chooses it, so it can equal another's, or look like an id or an option. */
async function isNameClear({ member }: SupplyContext, { record, template }: Supply): Promise<boolean> {
  const isRival = ({ invitation, letter }: SupplyRecord) =>
    invitation !== record.invitation && !letter.isWithdrawn && nameKey(letter.template.name) === nameKey(template.name);
  return !record.letter.isWithdrawn && !/^(0x|-)/i.test(template.name) && !(await member.openHome.records(supplyDocument)).some(isRival);
}

async function countMachinesElsewhere({ member }: SupplyContext, { record, customer }: Supply): Promise<number> {
  const { delegate, documents } = member.openHome;
  const { letter, machines, replacedMachines = [] } = record;
  if (letter.bound !== customer || letter.isWithdrawn) return 0;
  // Without another home, an unknown machine is one that a restore has lost, or whose gateway has ended.
  if (delegate === undefined && !(await delegatesIn(documents)).some(({ state }) => state === 'working')) return 0;
  const own = new Set([...machines, ...replacedMachines].map(({ shareId }) => shareId));
  return letter.decisions.filter(({ shareId, refusal }) => refusal === null && !own.has(shareId)).length;
}

async function describeMachine({ member, feeds, selling }: SupplyContext, supply: Supply, machine: SuppliedMachine) {
  const { name, listingId, shareId } = machine;
  const { columns } = matchingOf(feeds, machine);
  const stored = await requireListing(member.openHome, listingId);
  const share = sharesOf(stored).find((each) => each.shareId === shareId);
  assert(share !== undefined, 'a machine is stored after its share');
  const view = await describeShare(member, selling, { stored, share }, { isMachine: true });
  const [ports, sendingFeed] = feeds.find(listingId);
  const { stored: feed, revisions } = sendingFeed;
  const backlog = await readBacklog(ports, sendingFeed, { stored, share });
  const finding = examineBacklog(sendingFeed, backlog, member.openHome.clock.nowMs());
  const delivery = blockedBy(lostColumnError(feed, newestListing(stored))) ?? withBacklog(view.delivery, finding);
  const state = await supply.stateOfMachine(machine);
  const isLive = state !== 'ended';
  const refusal = isLive ? supply.record.letter.decisions.find((each) => each.shareId === shareId)?.refusal : undefined;
  const described = {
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
    lastDeliveryMs: view.stretches.at(-1)?.untilMs ?? null,
  } satisfies Partial<SuppliedMachineView>;

  const machineState = suppliedMachineState({ ...described, ...(await readFeedFacts(ports, sendingFeed)) });
  const isSending = sendingStates.includes(machineState.state);
  return { ...described, machineState, nextDeliveryMs: isSending ? nextDeliveryMs(sendingFeed, member.openHome.clock.nowMs()) : null };
}

/** Judges the source as the status messages do, so the customer and the maker read the same word. */
async function readFeedFacts(ports: FeedPorts, feed: Feed) {
  const nowMs = ports.member.openHome.clock.nowMs();
  const health = await ports.member.health.of(feedSubject(ports, feed));
  if (health.cause !== 'source' && health.cause !== 'silent') return { health, isSourceBroken: false };
  const { facts } = await ports.sources.reportOf(feed.stored.source, nowMs);
  return { health, isSourceBroken: stateOfSource(facts, demandOf(feed), nowMs) === 'source-broken' };
}

/** Returns when the next period closes that is neither paused nor outside the working hours. */
function nextDeliveryMs(feed: Feed, nowMs: number): number | null {
  const { cadence, firstPeriod, graceMs } = feed.stored;
  const first = Math.max(firstPeriod, periodAt(cadence, nowMs - graceMs));
  for (let period = first; period < first + PERIODS_AHEAD; period++) {
    const range = periodRange(cadence, period);
    if (!feed.closed.has(period) && !feed.isSkipped(period) && !isOff(feed.calendar, range)) return range.toMs + graceMs;
  }
  return null;
}

function blockedBy(error: AppError | null): ShareDeliveryView | null {
  return error && { state: 'blocked', cause: 'error', why: error.sentences.what, remedy: error.sentences.remedy };
}

/** A share's delivery follows only its newest period, so an older one can be stuck behind it. A known cause of a delay stays. */
function withBacklog(delivery: ShareDeliveryView | null, finding: Finding | null): ShareDeliveryView | null {
  if (delivery === null || finding === null) return delivery;
  if (!['flowing', 'delivered', 'partner', 'owner', 'overdue'].includes(delivery.cause)) return delivery;
  return { state: 'blocked', cause: finding.cause === 'error' ? 'error' : 'partner', why: finding.why, remedy: finding.remedy ?? null };
}
