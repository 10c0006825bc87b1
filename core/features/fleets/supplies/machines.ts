/**
 * Connects a customer's machine to its maker's fleet, the table in which the maker collects readings from many machines.
 * The customer chooses a sensor series for each column of the maker's template, including columns that the maker adds later.
 * Each machine becomes one feed, which sends its readings period by period without promising any conditions.
 * The feed is shared with the maker with end-to-end encryption. A `Supply` is the customer's accepted invitation to the fleet.
 */
import { gapWaitSetting } from '../../../base/feed-settings.ts';
import { listed, type Sentence, say, sentenceOf, verbatim } from '../../../base/sentence.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { termsHash } from '../../../platform/rules/market/terms-of-use.ts';
import { saveTerms } from '../../../trade/datasets/terms-of-use.ts';
import { statusNote } from '../../alarms/operations/machine-status.ts';
import type { StoredFeed } from '../../feeds/selling/records.ts';
import { sealedReaders } from '../../listings/rules/seals/audience.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { ShareChoice } from '../../shares/operations/shares.ts';
import { shareError } from '../../shares/rules/lookup.ts';
import { publicSealedPeriods, revealsSuppliedMachine } from '../../shares/selling/feed-share.ts';
import { seenWithInvitation } from '../../shares/selling/own-share.ts';
import type { MachineChoice, MachinePlanView, MatchedColumn } from '../operations/invited-fleets.ts';
import { nameKey } from '../rules/invitation.ts';
import { isMachineName } from '../rules/letters.ts';
import { CUSTOMER_MACHINES_MAX, MACHINE_NAME_MAX } from '../rules/limits.ts';
import type { MatchedMachine } from '../rules/matching.ts';
import { saveAnswer, sendsStatus } from '../status/reporting/consent.ts';
import { type EarlierMachine, listChanges } from './consents.ts';
import { matchingOf } from './matching.ts';
import { type SuppliedMachine, suppliedMachines } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

const CHANGES_IN_ERROR = 3;
const publicIfRecorded = say`They can see when the machine ran only if each period is recorded on the chain. That happens if the maker asks for it and you agree. The operator always sees when data is sent.`;
const lateReadingsNote = say`If readings are missing, Vouchsafe sends the period without them, and sends it again when they arrive. If the maker's table cannot replace periods, it instead waits up to ${intervalText(1000 * gapWaitSetting.default)} for them, and sends the period once.`;

export const invalid = (what: Sentence, remedy?: Sentence) => shareError('SUPPLY_INVALID', what, remedy);

function findMachine({ record }: Supply, name: string): SuppliedMachine | undefined {
  return record.machines.find((machine) => nameKey(machine.name) === nameKey(name));
}

export function requireMachine(supply: Supply, name: string): SuppliedMachine {
  const found = findMachine(supply, name);
  if (found === undefined)
    throw shareError('MACHINE_UNKNOWN', say`You send no data of a machine named "${name}" to the fleet "${supply.template.name}".`);
  return found;
}

export async function planMachine(
  context: SupplyContext,
  supply: Supply,
  earlier: readonly EarlierMachine[],
  request: MachineChoice,
  caller: CallContext,
): Promise<MachinePlanView> {
  const revises = sendsLateReadings(earlier, request);
  const choice = { ...(await shareChoiceOf(context, supply, request)), ...(revises && { gapWaitSeconds: 0 }) };
  const plan = await context.shares.handlers['share.plan'](choice, caller);
  // Drop the note on what the share's invitation reveals, because no invitation file is written for this share.
  const becomesPublic = plan.becomesPublic
    .filter((sentence) => sentence !== seenWithInvitation)
    .map((sentence) => (sentence === publicSealedPeriods ? publicIfRecorded : sentence));
  const warnings = [...plan.warnings.filter((warning) => warning !== revealsSuppliedMachine), ...(await pauseWarnings(context, request))];
  if (revises) warnings.push(lateReadingsNote);
  if (startsStatus(supply, earlier) || (await sendsStatus(context.member.openHome, supply))) warnings.push(statusNote);
  const changes = await listChanges(context, supply, earlier, request, plan.fromMs ?? 0);
  return { ...plan, becomesPublic, warnings, changes, readers: sealedReaders('two', 'owner', verbatim(supply.makerName)) };
}

/**
 * Creates a machine's feed and share, unless the machine is already supplied. The machine is stored last.
 * Until then, the maker does not get the share's secrets, so no readings are sent.
 * @throws AppError `SUPPLY_CHANGED` if the machine would send more than the customer has agreed to
 */
export async function addMachine(
  context: SupplyContext,
  supply: Supply,
  earlier: readonly EarlierMachine[],
  request: RequestOf<'supply.add'>,
  caller: CallContext,
): Promise<void> {
  const choice = await shareChoiceOf(context, supply, request);
  const existingMachine = findMachine(supply, request.machine);
  if (existingMachine !== undefined && (await supply.stateOfMachine(existingMachine)) !== 'ended') return;
  const { changes } = await planMachine(context, supply, earlier, request, caller);
  if (changes.length > 0 && !request.acceptChanges)
    throw shareError(
      'SUPPLY_CHANGED',
      listed(changes.slice(0, CHANGES_IN_ERROR).map(sentenceOf), ' '),
      say`Add the machine again, and decide on each change that is shown.`,
    );
  const { maker, terms } = supply.file.fleet;
  await saveTerms(context.member.openHome, terms);
  const skipped = await earlierPauses(context, supply, request);
  const made = await context.shares.addConfirmed({ ...choice, skipped }, supply.makerName, maker, caller);
  if (startsStatus(supply, earlier)) await saveAnswer(context.member.openHome, supply, true);
  await context.feeds.setRevising(made.listingId, sendsLateReadings(earlier, request));
  await supply.save({
    ...(existingMachine && { replacedMachines: [...(supply.record.replacedMachines ?? []), existingMachine] }),
    machines: [...supply.record.machines.filter((other) => other !== existingMachine), { name: request.machine, ...made }],
  });
}

/** A customer agrees to status messages with its first machine for a maker. A further machine or invitation never turns them on. */
function startsStatus({ record }: Supply, earlier: readonly EarlierMachine[]): boolean {
  return record.status === undefined && earlier.length === 0;
}

/** A new machine sends a period again with its late readings. A machine that is added again keeps the customer's earlier choice. */
function sendsLateReadings(earlier: readonly EarlierMachine[], { machine }: MachineChoice): boolean {
  const same = earlier.find(({ name }) => nameKey(name) === nameKey(machine));
  return same === undefined || same.feed.revises === true;
}

/** Returns the feeds that this machine has had from the same source (its connection), including those under other invitations. */
async function earlierFeeds({ member, feeds }: SupplyContext, { machine, source }: MachineChoice): Promise<StoredFeed[]> {
  const supplied = await suppliedMachines(member.openHome);
  const named = supplied.filter(({ name }) => nameKey(name) === nameKey(machine));
  return named.map(({ listingId }) => feeds.find(listingId)[1].stored).filter((feed) => feed.source === source);
}

/**
 * A customer can pause a machine, and skip the readings of that pause. This returns the pauses that the machine's earlier feeds have
 * skipped, as ranges of the new feed's periods. Those readings must stay private even if the customer now sends past readings.
 */
async function earlierPauses(context: SupplyContext, { template }: Supply, request: MachineChoice): Promise<[number, number][]> {
  const pauses: [number, number][] = [];
  for (const { listingId, cadence } of await earlierFeeds(context, request)) {
    const { versions } = await requireListing(context.member.openHome, listingId);
    for (const [first, last] of versions.flatMap(({ listing }) => listing.skipped ?? []))
      pauses.push([
        periodAt(template.cadence, periodRange(cadence, first).fromMs),
        periodAt(template.cadence, periodRange(cadence, last).toMs - 1),
      ]);
  }
  return pauses;
}

/**
 * Warns if past readings are to be sent, and an earlier feed of this machine ended while paused.
 * A pause is marked as skipped only on resuming, so the readings of that pause would now be sent.
 */
async function pauseWarnings(context: SupplyContext, request: MachineChoice): Promise<Sentence[]> {
  if (request.fromMs === undefined) return [];
  return (await earlierFeeds(context, request)).flatMap(({ state, pausedAtMs }) =>
    state === 'ended' && pausedAtMs !== undefined
      ? say`All the earlier readings that you have chosen will be sent, including any from the time when this machine was paused. You paused it at ${new Date(pausedAtMs)}, and it was ended during that pause.`
      : [],
  );
}

async function shareChoiceOf(context: SupplyContext, supply: Supply, request: MachineChoice): Promise<ShareChoice> {
  const { template, file } = supply;
  const { machine: name, source, fromMs } = request;
  if (!isMachineName(name)) throw invalid(say`A machine's name has at most ${MACHINE_NAME_MAX} visible characters, and no slash.`);
  const series = template.columns.map(({ title }) => requireMatch(request.columns, title));
  if (request.columns.length > series.length)
    throw invalid(say`You can choose series only for columns of the fleet's template, and only one series for each column.`);

  const existingMachine = findMachine(supply, name);
  const isRunning = existingMachine !== undefined && (await supply.stateOfMachine(existingMachine)) !== 'ended';
  if (isRunning) requireSameMatching(matchingOf(context.feeds, existingMachine), source, series);
  if (existingMachine === undefined) await requireRoom(supply);
  return {
    source,
    series,
    template,
    unpromised: true,
    feedName: isRunning ? context.feeds.find(existingMachine.listingId)[1].stored.name : await feedNameOf(context, supply, name),
    fromMs,
    terms: file.fleet.terms === null ? undefined : termsHash(file.fleet.terms),
  };
}

function requireMatch(columns: readonly MatchedColumn[], title: string): MatchedColumn {
  const found = columns.find((column) => column.title === title);
  if (found === undefined) throw invalid(say`No series is chosen for the column "${title}".`);
  return found;
}

function requireSameMatching(present: MatchedMachine, source: string, chosen: readonly MatchedColumn[]): void {
  if (present.source === source && chosen.every(({ series }, position) => series === (present.columns[position]?.series ?? null))) return;
  throw shareError(
    'MACHINE_EXISTS',
    say`You supply the machine "${present.name}" already, with other series.`,
    say`Choose another name. To change the series of the existing machine, correct that machine.`,
  );
}

/**
 * Checks the invitation's limit of machines.
 * The maker enforces the limit, so this only saves the customer from creating a feed that cannot join.
 */
async function requireRoom(supply: Supply): Promise<void> {
  const { machines, letter } = supply.record;
  const states = await Promise.all(machines.map((machine) => supply.stateOfMachine(machine)));
  if (machines.length >= CUSTOMER_MACHINES_MAX)
    throw invalid(
      say`An invitation can name at most ${CUSTOMER_MACHINES_MAX} machines.`,
      say`Reuse the name of a machine that you have ended.`,
    );
  if (states.filter((state) => state !== 'ended').length >= letter.machinesMax)
    throw invalid(say`The invitation's limit of machines is ${letter.machinesMax}.`, say`Ask the maker to raise it.`);
}

/**
 * Chooses the name of a machine's feed. A retry after a crash gets the same name, and so finds the feed.
 * The name never matches the feed of another invitation.
 */
async function feedNameOf({ member, feeds }: SupplyContext, { template, supplyId }: Supply, machine: string): Promise<string> {
  const name = `${machine} (${template.name.slice(0, 40).toWellFormed().trim()})`;
  const holder = feeds.running().find((feed) => feed.name === name);
  const supplied = await suppliedMachines(member.openHome);
  return supplied.some(({ listingId }) => listingId === holder?.listingId) ? `${name} ${supplyId.slice(2, 10)}` : name;
}

/**
 * Applies the customer's choice of series for columns that the maker has added, or that were empty.
 * The feed stores the template only up to the last answered column, so later columns remain unanswered. Safe to repeat.
 */
export async function answerColumns(context: SupplyContext, supply: Supply, request: RequestOf<'supply.answer'>, caller: CallContext) {
  const machine = requireMachine(supply, request.machine);
  const present = matchingOf(context.feeds, machine).columns;
  const { columns } = supply.template;
  const positions = request.columns.map(({ title, series }) => {
    const position = columns.findIndex((column) => column.title === title);
    if (position < 0) throw invalid(say`The template has no column "${title}".`);
    if ((present[position]?.series ?? series) !== series)
      throw invalid(say`The column "${title}" has a series already.`, say`To choose a different series, correct the machine.`);
    return position;
  });
  const answered = columns.slice(0, Math.max(present.length, ...positions.map((position) => position + 1)));
  for (const { title } of answered.slice(present.length)) requireMatch(request.columns, title);
  const addColumns = request.columns.filter(({ series }, at) => series !== null && !present[positions[at] as number]?.series);
  if (addColumns.length === 0 && answered.length === present.length) return;
  const template = { ...supply.template, columns: answered };
  const addedFromMs = request.fromMs ?? context.member.openHome.clock.nowMs();
  await context.feeds.handlers['feed.change']({ name: machine.listingId, template, addColumns, addedFromMs }, caller);
}
