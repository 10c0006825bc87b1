/**
 * Implements `vouchsafe subscription ...`. An owner's *feed* sells a machine's readings period by period, such as hourly.
 * A buyer's *subscription* buys each period automatically within a budget, and a bought period is a *delivery*.
 * If the owner changes the feed, the subscriber keeps its *version* until it accepts the new one.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import type { DeliveryView, FoundSubscriptionView, SubscriptionView } from '../../features/subscriptions/operations/subscriptions.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { parseRecordWithin } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, describeTime, hexArgument, parseCoins, timeArgument } from '../input/arguments.ts';
import { coverageLines, describeDeadline, describeHours, describeRows, describeSlots } from '../listings/listing-text.ts';
import { command } from '../output/command-hints.ts';
import { coins, counted, iso } from '../output/formats.ts';
import { describeFlow } from '../output/health-text.ts';
import { addEntries, addResult, print, printFields, printMessage, warn } from '../output/output.ts';
import { partyNames } from '../output/party-names.ts';
import { periodState, sumField } from '../output/price-text.ts';
import { printProgress } from '../output/progress.ts';
import { describeTerms } from '../requests/catalogue-actions.ts';
import { printBeforeFirstTrade } from '../trades/trust-text.ts';
import { compactedNote, type DestinationOptions, keepDaysWarning, parseDestination } from './destination.ts';
import { type AcceptingOptions, acceptListing, explainTerms } from './listing-consent.ts';
import { type ExportOptions, parseExport, reportExport } from './period-export.ts';

interface LimitOptions extends DestinationOptions {
  readonly budget?: string;
  readonly until?: string;
}

const parseUntil = (until: string) => timeArgument(until, '--until', 'end').atMs;

export function parseLimits({ budget, from, until }: LimitOptions & { from?: string }) {
  return {
    ...(budget !== undefined && { budget: String(parseCoins(budget, '--budget')) }),
    ...(until !== undefined && { untilMs: parseUntil(until) }),
    ...(from !== undefined && { fromMs: timeArgument(from, '--from', 'start').atMs }),
  };
}

export function add(
  listing: string,
  options: AcceptingOptions & LimitOptions & { until: string; from?: string; payAgain?: boolean; recordWithin?: string },
): Promise<void> {
  const { until, payAgain, home } = options;
  const chosen = { ...parseLimits(options), untilMs: parseUntil(until), payAgain, recordWithinSeconds: parseRecordWithin(options) };
  return withMember(options, async (call) => {
    const asked = { ...(await parseDestination(options)), ...(await acceptListing(call, listing, options)), ...chosen };
    await report(call, await subscribe(call, asked, home));
  });
}

export async function subscribe(call: Call, asked: RequestOf<'subscription.add'>, home: string): Promise<SubscriptionView> {
  await printBeforeFirstTrade(call);
  return call('subscription.add', asked, { onProgress: printProgress }).catch((error: unknown) => {
    if (isAppError(error, 'PERIODS_BOUGHT_BEFORE')) printMessage('Choose a later start with --from, or add --pay-again.');
    return explainTerms(error, home);
  });
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const views = await call('subscription.list', {});
    if (views.length === 0) print(`No subscription yet. See the feeds with: ${command('catalogue list', options.home)}`);
    const owners = views.map(({ owner }) => owner);
    const names = await partyNames(call, owners);
    for (const view of views) {
      print(`${view.subscriptionId}  ${view.state}  ${describeCost(view)}  ${view.title}`, names.recordedBy(view.owner));
      if (view.health.cause !== 'ended') print(`  ${describeFlow(view)}`);
      if (view.newVersion !== null) print(`  See its new version: ${command(`subscription show ${view.subscriptionId}`, options.home)}`);
      for (const message of [...view.warnings, ...(view.obstacle === null ? [] : [view.obstacle.what])]) print(`  ${english(message)}`);
    }
    const entries = views.map((view) => ({ ...view, ownerName: names.of(view.owner) }));
    addEntries('subscription list', entries);
  });
}

export function continueFound(subscriptionId: string, options: HomeOptions & DestinationOptions & { link?: string }): Promise<void> {
  return withMember(options, async (call) => {
    const asked = { subscriptionId, listing: options.link, ...(await parseDestination(options)) };
    await report(call, await call('subscription.continue', asked, { onProgress: printProgress }));
  });
}

export function show(subscriptionId: string, options: HomeOptions & { period?: string }): Promise<void> {
  const atMs = options.period === undefined ? undefined : timeArgument(options.period, '--period', 'start').atMs;
  return withMember(options, async (call) => {
    const view = await call('subscription.get', { subscriptionId, refresh: true });
    const periods = await report(call, view, { atMs, withColumns: true });
    if (view.testedConditions) print('You pay only for periods that meet these conditions:', ...describeSlots(view));
    for (const { month, paid, cost } of view.months) print(`${month}  ${paid} delivered${sumField('cost', cost)}`);
    for (const period of periods.slice(-view.recent.length)) print(periodLine(period));
    if (atMs !== undefined && periods.length === 0) print('This subscription has no finished period that contains that time.');
    const latest = periods.findLast(({ columns }) => columns !== undefined);
    if (latest?.columns)
      print(`The delivery for ${iso(latest.startMs)}:`, ...coverageLines(latest.columns), ...latest.rounding.map(english));
    for (const line of newVersionLines(view, options.home)) print(line);
  });
}

export function change(subscriptionId: string, options: HomeOptions & LimitOptions): Promise<void> {
  const limits = parseLimits(options);
  const changesLimits = Object.keys(limits).length > 0;
  return withMember(options, async (call) => {
    const destination = await parseDestination(options);
    const changesTable = Object.keys(destination).length > 0;
    if (!changesLimits && !changesTable) throw argumentInvalid('give --budget, --until, --into, --compact or --keep-days');
    const watch = { onProgress: printProgress };
    if (changesLimits) await call('subscription.change', { subscriptionId, ...limits }, watch);
    if (changesTable) await call('subscription.into', { subscriptionId, ...destination }, watch);
    await report(call, await call('subscription.get', { subscriptionId }));
  });
}

export function accept(
  subscriptionId: string,
  version: string,
  options: Omit<AcceptingOptions, 'pseudonym'> & LimitOptions,
): Promise<void> {
  if (!/^\d{1,4}$/.test(version)) throw argumentInvalid(`"${version}" is not the number of a version`);
  const price = options.price === undefined ? undefined : String(parseCoins(options.price, '--price'));
  const terms = options.terms === undefined ? undefined : hexArgument(options.terms, 32, 'the hash of terms of use');
  const asked = { subscriptionId, version: Number(version), terms, ...parseLimits(options) };
  return withMember(options, async (call) => {
    const view = await call('subscription.get', { subscriptionId, refresh: true });
    for (const line of newVersionLines(view, options.home)) printMessage(line);
    await report(call, await call('subscription.accept', { ...asked, price: price ?? view.price }, { onProgress: printProgress }));
  });
}

export async function exportTimeRange(subscriptionId: string, file: string, options: ExportOptions): Promise<void> {
  const asked = { subscriptionId, ...(await parseExport(file, options)) };
  await withMember(options, async (call) => reportExport(file, await call('subscription.export', asked, { onProgress: printProgress })));
}

export function act(step: 'resume' | 'stop', subscriptionId: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    await report(call, await call(`subscription.${step}`, { subscriptionId }));
  });
}

function periodLine({ startMs, state, inTable, rows, coverage, longestGapMs, rounding, reason, finding }: DeliveryView): string {
  const parts = [iso(startMs), inTable === false ? 'delivered, not in the table' : periodState(state)];
  if (rows !== null) parts.push(counted(rows, 'row'));
  if (coverage !== null) parts.push(`${coverage} % coverage`);
  if (longestGapMs !== null) parts.push(`longest gap ${longestGapMs / 1000} s`);
  if (rounding.length > 0) parts.push('rounded');
  if (reason !== null) parts.push(english(reason));
  if (finding !== null) parts.push(`${finding.kind}: ${english(finding.why)}`);
  return parts.join('  ');
}

function describeCost({ price, spent, budget }: SubscriptionView): string {
  if (price !== '0') return `${roundedCoins(spent)} of ${roundedCoins(budget)} coins`;
  return spent === '0' ? 'free' : `${roundedCoins(spent)} coins, now free`;
}

/** Prints a subscription, and returns its periods, oldest first. */
async function report(
  call: Call,
  view: SubscriptionView,
  detail: { atMs?: number | undefined; withColumns?: boolean } = {},
): Promise<DeliveryView[]> {
  const { subscriptionId, title, state, price, paid, fromMs, untilMs, into, warnings, obstacle } = view;
  const names = await partyNames(call, [view.owner]);
  addResult('subscription show', { ...view, ownerName: names.of(view.owner) });
  const periods = (await call('subscription.periods', { subscriptionId, ...detail })).items.reverse();
  addResult('subscription show', { periods });

  printFields({
    subscription: subscriptionId,
    feed: title,
    'recorded by': names.label(view.owner),
    ...(view.readers !== null && { readers: english(view.readers.text) }),
    state,
    health: describeFlow(view),
    price: describePeriodPrice(price),
    version: view.version,
    rows: describeRows(view.cadence),
    'working hours': describeHours(view.cadence),
    deadline: describeDeadline(view.recordWithinSeconds),
    ...((price !== '0' || view.spent !== '0') && { spent: describeCost(view) }),
    'delivered periods': paid,
    from: describeTime(fromMs),
    until: describeTime(untilMs),
    ...(view.fleet !== null && { fleet: view.fleet.name, machine: view.fleet.machine }),
    ...(into !== null && { into }),
    ...(view.bucket !== null && { endpoint: view.bucket.endpoint, region: view.bucket.region }),
    ...(view.bucket?.awsProfile !== undefined && { 'AWS profile': view.bucket.awsProfile }),
    ...(view.compact && { compact: compactedNote }),
    ...(view.keepDays !== null && { 'days kept in the home': view.keepDays }),
    ...(view.notInTable > 0 && { 'delivered, not in the table': view.notInTable }),
  });
  warn(...warnings.map(english), ...(obstacle === null ? [] : [english(obstacle.what), english(obstacle.remedy)]));
  if (view.keepDays !== null) warn(keepDaysWarning);
  return periods;
}

type FoundOptions = HomeOptions & { readonly link?: string };

/** After a restore, the chain may have unfinished subscriptions that this home does not know, also those of its delegates. */
export function found(options: FoundOptions): Promise<void> {
  return withMember(options, async (call) => {
    const views = await call('subscription.found', { listing: options.link });
    if (views.length === 0) print('No unfinished subscription of yours is missing from this home.');
    for (const view of views) {
      const cost = view.price === '0' ? 'free' : `${roundedCoins(view.spent)} of ${roundedCoins(view.budget)} coins`;
      print(`${view.subscriptionId}  ${cost}  ${view.title ?? view.listingId}`, ...steps(view, options).map((line) => `  ${line}`));
    }
    addEntries('subscription found', views);
  });
}

/** Says how to continue a found subscription. The lines show the placeholder LINK, because a real link holds a secret. */
function steps(view: FoundSubscriptionView, { home, link }: FoundOptions): string[] {
  const { subscriptionId, listingId, delegate, problem, price, nextMs, untilMs } = view;
  if (nextMs === null || untilMs === null) return [english(problem ?? ''), 'If the feed is unlisted, add: --link LINK'];
  const hasLink = link?.toLowerCase().includes(listingId.slice(2));
  const terms = `It pays ${coins(price)} coins for each period until ${describeTime(untilMs)}.`;
  if (delegate === null)
    return [
      terms,
      `Continue it: ${command(`subscription continue ${subscriptionId}${hasLink ? ' --link LINK' : ''} --into FOLDER`, home)}`,
    ];
  const limits = `--price ${coins(price)} --budget ${coins(view.budgetLeft)} --from ${iso(nextMs)} --until ${iso(untilMs)}`;
  return [
    terms,
    ...(delegate.isEnded
      ? []
      : [`A delegate runs it. If its computer is lost, end it first: ${command(`delegate end ${delegate.number}`, home)}`]),
    `Buy the remaining periods: ${command(`subscription add ${hasLink ? 'LINK' : listingId} ${limits} --into FOLDER`, home)}`,
  ];
}

const describePeriodPrice = (price: string) => (price === '0' ? 'free' : `${coins(price)} coins for each period`);

/** Lists how a feed's new version differs, and the command that accepts it. */
function newVersionLines(view: SubscriptionView, home: string): string[] {
  const { newVersion: next } = view;
  if (next === null) return [];
  const { version, changes, price, terms } = next;
  const lines = [
    `Price: ${describePeriodPrice(price)} (${changes.includes('price') ? `yours: ${describePeriodPrice(view.price)}` : 'unchanged'})`,
  ];
  if (changes.includes('title')) lines.push(`Name: ${next.title}`);
  if (next.addedColumns.length > 0) lines.push(`Added columns: ${next.addedColumns.join(', ')}`);
  if (changes.includes('conditions') || changes.includes('tests'))
    lines.push('New conditions:', ...conditionLines(next), 'Your conditions:', ...conditionLines(view));
  lines.push(
    `The terms of use ${changes.includes('terms') ? 'change' : 'stay'}. ${terms === null ? 'There are none.' : describeTerms(terms.hash as Hex, home)}`,
  );
  const args = [`subscription accept ${view.subscriptionId} ${version}`];
  if (changes.includes('price')) args.push(`--price ${coins(price)}`);
  if (changes.includes('price') && view.price === '0') args.push('--budget COINS');
  if (changes.includes('terms') && terms !== null) args.push(`--terms ${terms.hash}`);
  lines.push('It applies to every period that you have not bought, also to past ones.');
  lines.push(`To accept it: ${command(args.join(' '), home)}`);
  return [`The feed has a new version, ${version}:`, ...lines.map((line) => `  ${line}`)];
}

function conditionLines(version: Pick<SubscriptionView, 'conditions' | 'testedConditions' | 'everyReading'>): string[] {
  return [
    ...describeSlots(version),
    version.everyReading ? '  Every reading is proved before you buy.' : '  The readings are checked on delivery.',
  ];
}
