/**
 * Compares a machine that a customer wants to add to its maker's fleet with what the customer has agreed to before.
 * A machine's feed and share store that consent. They outlast the invitation, and the maker cannot change them.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { termsHash } from '../../../platform/rules/market/terms-of-use.ts';
import { takeOf } from '../../feeds/rules/template.ts';
import { seriesStretches } from '../../feeds/selling/corrected-columns.ts';
import type { FeedColumn, StoredFeed } from '../../feeds/selling/records.ts';
import { newestListing } from '../../listings/listing-records.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { type Cadence, periodRange } from '../../periods/rules/periods.ts';
import type { MachineChoice } from '../operations/invited-fleets.ts';
import { type AgreedSeries, addedRules, type Consent, changesFromModel, changesOfMachine } from '../rules/consent.ts';
import { nameKey } from '../rules/invitation.ts';
import { type MatchedMachine, modelMachine } from '../rules/matching.ts';
import { matchingOf } from './matching.ts';
import type { SuppliedMachine } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

export interface EarlierMachine extends SuppliedMachine, Omit<MatchedMachine, 'name'> {
  readonly feed: StoredFeed;
  readonly isSameFleet: boolean;
}

/** Returns the machines under all invitations of this supply's maker, newest first. */
export function earlierMachines({ feeds }: SupplyContext, all: readonly Supply[], supply: Supply): EarlierMachine[] {
  const ofMaker = all.filter(({ file }) => file.fleet.maker === supply.file.fleet.maker);
  const machines = ofMaker.flatMap(({ record, template, supplyId }) =>
    record.machines.toReversed().map((machine) => {
      const feed = feeds.find(machine.listingId)[1].stored;
      const isSameFleet = template.name === supply.template.name;
      return { ...machine, ...matchingOf(feeds, machine), feed, supplyId, isSameFleet, hasEnded: feed.state === 'ended' };
    }),
  );
  return machines.sort((left, right) => right.feed.createdAtMs - left.feed.createdAtMs);
}

/** Lists how the choice goes beyond the customer's consent. `fromMs` is the start of the first period that would be sent. */
export async function listChanges(
  context: SupplyContext,
  supply: Supply,
  earlier: readonly EarlierMachine[],
  choice: MachineChoice,
  fromMs: number,
): Promise<Sentence[]> {
  const { openHome } = context.member;
  const asked = askedConsent(supply, choice, fromMs);
  // The maker chooses the fleet's name, so a machine's consent also counts in a fleet with another name.
  const same = earlier.find(({ name }) => nameKey(name) === nameKey(choice.machine));
  if (same === undefined) {
    const ofFleet = earlier.filter(({ isSameFleet }) => isSameFleet);
    const model = modelMachine(supply.template.columns, choice.source, ofFleet);
    if (model === undefined) return [];
    const agreed = await storedConsent(context, model);
    return model.supplyId === supply.supplyId ? addedRules(agreed, asked) : changesFromModel(agreed, asked);
  }

  const changes = changesOfMachine(await storedConsent(context, same), asked);
  // By replacing the invitation, the maker can end a machine before the customer has decided on a pause or a restore.
  const { pausedAtMs } = same.feed;
  if (pausedAtMs !== undefined && same.supplyId !== supply.supplyId)
    changes.push(say`You paused this machine at ${new Date(pausedAtMs)}. It would send readings again.`);
  const { backupAtMs } = await requireListing(openHome, same.listingId);
  if (backupAtMs !== undefined && fromMs < openHome.clock.nowMs())
    changes.push(say`Readings since your backup of ${new Date(backupAtMs)} would be sent, even if you paused the machine in that time.`);
  return changes;
}

async function storedConsent({ member }: SupplyContext, { feed, listingId, shareId }: EarlierMachine): Promise<Consent> {
  const { source, cadence, firstPeriod } = feed;
  // The customer has agreed to a corrected series only from the start of its correction.
  const stretches = seriesStretches(feed);
  const columns = feed.columns.map((column) => {
    const lastWithout = stretches.findLastIndex(({ series }) => column.series !== null && !series.includes(column.series));
    return { ...column, fromMs: Math.max(column.fromMs ?? 0, stretches[lastWithout + 1]?.fromMs ?? 0) };
  });
  const stored = await requireListing(member.openHome, listingId);
  const fromMs = sharesOf(stored).find((share) => share.shareId === shareId)?.fromMs ?? periodRange(cadence, firstPeriod).fromMs;
  return { source, cadence, sent: sentSeries(columns, cadence, fromMs), terms: newestListing(stored).terms };
}

function askedConsent({ template, file }: Supply, { source, columns: chosen }: MachineChoice, fromMs: number): Consent {
  const { cadence } = template;
  const { terms } = file.fleet;
  const columns = template.columns.map((column) => ({
    ...column,
    series: chosen.find(({ title }) => title === column.title)?.series ?? null,
  }));
  return { source, cadence, sent: sentSeries(columns, cadence, fromMs), terms: terms === null ? null : termsHash(terms) };
}

function sentSeries(columns: readonly FeedColumn[], cadence: Cadence, shareFromMs: number): AgreedSeries[] {
  return columns.flatMap((column) => {
    const { series, title, fromMs = 0 } = column;
    const every = cadence.every && { ms: cadence.every.ms, take: takeOf(column, cadence) ?? cadence.every.take };
    return series === null ? [] : { series, title, every, fromMs: Math.max(fromMs, shareFromMs) };
  });
}
