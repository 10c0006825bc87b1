/** Implements `vouchsafe subscription ...`. */
import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import type { DeliveryView, SubscriptionView } from '../../operations/subscriptions.ts';
import type { Call } from '../../services/member/member.ts';
import { argumentInvalid, parseCoins, timeArgument, timeInWords } from '../arguments.ts';
import { healthJson, healthWords } from '../health-words.ts';
import { blockingErrorJson, coins, iso } from '../json-views.ts';
import { addEntries, addResult, print, printFields, warn } from '../output.ts';
import { printProgress } from '../progress.ts';
import { printBeforeFirstTrade } from '../trades/trust-words.ts';
import { command } from '../turns.ts';
import { type HomeOptions, withMember } from '../unlock.ts';
import { type AcceptingOptions, accepted, explainTerms } from './accepting.ts';

interface LimitOptions {
  readonly budget?: string;
  readonly until?: string;
  readonly into?: string;
}

const budgetIn = ({ budget }: LimitOptions) => budget !== undefined && { budget: String(parseCoins(budget, '--budget')) };
const untilMsOf = (until: string) => timeArgument(until, '--until', 'end').atMs;

export function add(listing: string, options: AcceptingOptions & LimitOptions & { until: string; from?: string }): Promise<void> {
  const { from, into, home } = options;
  const chosen = {
    ...budgetIn(options),
    untilMs: untilMsOf(options.until),
    ...(from !== undefined && { fromMs: timeArgument(from, '--from', 'start').atMs }),
    ...(into !== undefined && { path: resolve(into) }),
  };
  return withMember(options, async (call) => {
    const asked = { ...(await accepted(call, listing, options)), ...chosen };
    await printBeforeFirstTrade(call);
    const view = await call('subscription.add', asked, { onProgress: printProgress }).catch((error: unknown) => explainTerms(error, home));
    await report(call, view);
  });
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const views = await call('subscription.list', {});
    if (views.length === 0) print(`No subscription yet. See the feeds with: ${command('catalogue list', options.home)}`);
    for (const view of views) {
      print(`${view.subscriptionId}  ${view.state}  ${costWords(view)}  ${view.title}`);
      if (view.health.cause !== 'ended') print(`  ${healthWords(view.health)}`);
      for (const message of [...view.warnings, ...(view.obstacle === null ? [] : [view.obstacle.what])]) print(`  ${english(message)}`);
    }
    addEntries<'subscription list'>(views.map(summaryJson));
  });
}

export function show(subscriptionId: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const view = await call('subscription.get', { subscriptionId });
    await report(call, view);
    for (const { month, paid, cost } of view.months) print(`${month}  ${paid} paid, ${coins(cost)} coins`);
    for (const period of view.recent) print(periodLine(period));
  });
}

export function change(subscriptionId: string, options: HomeOptions & LimitOptions): Promise<void> {
  const { until, into } = options;
  const limits = { ...budgetIn(options), ...(until !== undefined && { untilMs: untilMsOf(until) }) };
  const changesLimits = Object.keys(limits).length > 0;
  if (!changesLimits && into === undefined) throw argumentInvalid('give --budget, --until or --into');
  return withMember(options, async (call) => {
    const watch = { onProgress: printProgress };
    if (changesLimits) await call('subscription.change', { subscriptionId, ...limits }, watch);
    if (into !== undefined) await call('subscription.into', { subscriptionId, path: resolve(into) }, watch);
    await report(call, await call('subscription.get', { subscriptionId }));
  });
}

export function act(step: 'resume' | 'stop', subscriptionId: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => report(call, await call(`subscription.${step}`, { subscriptionId })));
}

function periodLine({ startMs, state, inTable, rows, reason }: DeliveryView): string {
  const words = [iso(startMs), inTable === false ? 'paid, not in the table' : state];
  if (rows !== null) words.push(`${rows} rows`);
  if (reason !== null) words.push(english(reason));
  return words.join('  ');
}

function costWords({ price, spent, budget }: SubscriptionView): string {
  return price === '0' ? 'free' : `${coins(spent)} of ${coins(budget)} coins`;
}

async function report(call: Call, view: SubscriptionView): Promise<void> {
  const { subscriptionId, title, state, price, paid, fromMs, untilMs, into, warnings, obstacle } = view;
  addResult<'subscription show'>(summaryJson(view));
  addResult<'subscription show'>({ periods: (await call('subscription.periods', { subscriptionId })).items.reverse().map(periodJson) });
  printFields({
    subscription: subscriptionId,
    feed: title,
    state,
    health: healthWords(view.health),
    price: price === '0' ? 'free' : `${coins(price)} coins for each period`,
    spent: costWords(view),
    'paid periods': paid,
    from: timeInWords(fromMs),
    until: timeInWords(untilMs),
    ...(into !== null && { into }),
    ...(view.notInTable > 0 && { 'paid, not in the table': view.notInTable }),
  });
  warn(...warnings.map(english), ...(obstacle === null ? [] : [english(obstacle.what), english(obstacle.remedy)]));
}

function summaryJson(view: SubscriptionView) {
  const { subscriptionId, listingId, version, title, owner, state, paid, into } = view;
  return {
    subscriptionId,
    listingId,
    version,
    title,
    owner,
    state,
    price: coins(view.price),
    budget: coins(view.budget),
    spent: coins(view.spent),
    paid,
    from: iso(view.fromMs),
    until: iso(view.untilMs),
    into,
    notInTable: view.notInTable,
    months: view.months.map((month) => ({ ...month, cost: coins(month.cost) })),
    warnings: view.warnings.map(english),
    obstacle: blockingErrorJson(view.obstacle),
    health: healthJson(view.health),
  };
}

function periodJson({ startMs, endMs, reason, ...period }: DeliveryView) {
  return { start: iso(startMs), end: iso(endMs), ...period, reason: reason && english(reason) };
}
