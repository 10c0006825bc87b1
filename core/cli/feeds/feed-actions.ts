/** Implements `vouchsafe feed ...` and `vouchsafe source import`. */
import type { Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { FeedPeriodView, FeedPlanView, FeedView } from '../../operations/feeds.ts';
import { addressArgument, argumentInvalid, parseCoins, timeArgument, wholeNumber } from '../arguments.ts';
import { everyOf } from '../datasets/cut-action.ts';
import { healthJson, healthWords } from '../health-words.ts';
import { blockingErrorJson, coins, iso } from '../json-views.ts';
import { addEntries, addResult, print, printFields, printMessage, warn } from '../output.ts';
import { termsWords } from '../requests/catalogue-actions.ts';
import { claimWords, slotName } from '../trades/trade-words.ts';
import { command } from '../turns.ts';
import { type HomeOptions, withMember } from '../unlock.ts';
import { type AddOptions, choiceOf, columnsOf, type PromiseOptions, promisesOf } from './feed-options.ts';

const nameOf = (text: string) => {
  if (text.trim() === '' || text.length > 80) throw argumentInvalid('a name must have 1 to 80 characters');
  return text;
};

export async function add(name: string, options: AddOptions): Promise<void> {
  const chosen = await choiceOf(nameOf(name), options);
  await withMember(options, async (call) => {
    const choice = { ...chosen, columns: await columnsOf(call, nameOf(options.source), options.columns, options.unit) };
    const plan = await call('feed.plan', choice);
    (options.dryRun ? print : printMessage)(...planLines(plan, chosen.between.length === 0));
    if (options.dryRun) {
      const { conditions, suggested, proofs, proofSeconds } = plan;
      const becomesPublic = plan.becomesPublic.map((message) => english(message));
      return addResult<'feed add'>({ conditions, periods: plan.periods.map(periodJson), suggested, proofs, proofSeconds, becomesPublic });
    }
    report(await call('feed.add', choice), options);
  });
}

export async function change(
  name: string,
  options: PromiseOptions & { readonly price?: string; readonly addColumns?: readonly string[]; readonly terms: boolean },
): Promise<void> {
  const price = options.price === undefined ? undefined : String(parseCoins(options.price, '--price'));
  const promises = { ...(await promisesOf(options)), price, ...(options.terms ? {} : { terms: null }) };
  if ([...Object.values(promises), options.addColumns].every((value) => value === undefined))
    throw argumentInvalid('say what should change, for example with --price');
  await withMember(options, async (call) => {
    const { source } = await call('feed.get', { name: nameOf(name) });
    const addColumns = await columnsOf(call, source, options.addColumns ?? [], options.unit);
    report(await call('feed.change', { name, ...promises, addColumns }), options);
    if (addColumns.length > 0)
      warn('Present subscribers get added columns too, at their old price. To sell a series apart, use a new feed.');
  });
}

export async function list(options: HomeOptions): Promise<void> {
  const feeds = await withMember(options, (call) => call('feed.list', {}));
  addEntries<'feed list'>(feeds.map(feedJson));
  if (feeds.length === 0) print('You have no feeds.');
  for (const feed of feeds) {
    const active = feed.subscribers.filter(({ isActive, state }) => isActive && state === 'admitted').length;
    print(`${feed.name}  ${feed.state}  ${priceWords(feed)}  subscribers: ${active}  earned: ${coins(feed.earned)} coins`);
    if (feed.state !== 'ended') print(`  ${healthWords(feed.health)}`);
  }
}

export async function show(name: string, options: HomeOptions & { readonly all?: boolean }): Promise<void> {
  await withMember(options, async (call) => {
    const feed = await call('feed.get', { name: nameOf(name) });
    const periods = options.all ? (await call('feed.periods', { name })).items.toReversed() : feed.recent;
    report(feed, options);
    addResult<'feed show'>({ periods: periods.map(periodJson) });
    print(termsWords((feed.terms?.hash ?? null) as Hex | null, options.home), ...conditionLines(feed));
    for (const { buyer, state, isActive, paid, earned } of feed.subscribers)
      print(`Subscriber ${buyer}  ${isActive ? state : 'inactive'}  paid periods: ${paid}  earned: ${coins(earned)} coins`);
    print(...periods.map(periodLine));
  });
}

export async function steer(step: 'pause' | 'resume' | 'end', name: string, options: HomeOptions): Promise<void> {
  report(await withMember(options, (call) => call(`feed.${step}`, { name: nameOf(name) })), options);
}

export async function approve(name: string, buyer: string, options: HomeOptions & { readonly refuse?: boolean }): Promise<void> {
  const asked = { name: nameOf(name), buyer: addressArgument(buyer), approved: options.refuse !== true };
  const feed = await withMember(options, (call) => call('feed.approve', asked));
  addResult<'feed approve'>({ name: feed.name, buyer: asked.buyer, approved: asked.approved });
  print(`${asked.buyer} is ${asked.approved ? 'approved' : 'refused'} for the feed "${feed.name}".`);
  warnIfIdle(feed, options);
}

export async function importStretch(
  source: string,
  options: Pick<AddOptions, keyof HomeOptions | 'unit' | 'pseudonym' | 'every' | 'take'> &
    Record<'from' | 'to', string> & { columns?: string[]; name?: string },
): Promise<void> {
  const fromMs = timeArgument(options.from, '--from', 'start').atMs;
  const toMs = timeArgument(options.to, '--to', 'start').atMs;
  if (fromMs >= toMs) throw argumentInvalid('--to must lie after --from. A date alone means the start of that day');
  if (options.unit !== undefined && options.columns === undefined) throw argumentInvalid('--unit needs --columns');
  const asked = { name: nameOf(source), fromMs, toMs, every: everyOf(options), datasetName: options.name || undefined };
  const pseudonymIndex = wholeNumber(options.pseudonym, '--pseudonym');
  const { datasetId, name, rows, columns, rounded } = await withMember(options, async (call) => {
    const chosen = options.columns && (await columnsOf(call, source, options.columns, options.unit));
    return call('source.import', { ...asked, columns: chosen, pseudonymIndex });
  });
  addResult<'source import'>({
    datasetId,
    name,
    rows,
    columns: columns.map(({ name: title, type, unit }) => ({ title, kind: type, unit, rounded: rounded.includes(title) })),
  });
  print(`dataset ${datasetId}`, `"${name}" has ${rows} ${rows === 1 ? 'row' : 'rows'} and ${columns.length} columns.`);
  for (const title of rounded) warn(`The column "${title}" was rounded, because a table cannot hold all its digits.`);
  print(`Publish it with: ${command(`dataset publish ${datasetId}`, options.home)}`);
}

function report(feed: FeedView, options: HomeOptions): void {
  addResult<'feed change'>(feedJson(feed));
  printFields({
    Feed: `${feed.name} (${feed.state})`,
    Health: healthWords(feed.health),
    Source: feed.source,
    Columns: feed.columns.map(({ title, unit }) => (unit === '' ? title : `${title} [${unitForPeople(unit)}]`)).join(', '),
    Price: priceWords(feed),
    'First period': iso(feed.cadence.firstMs),
    Listing: `${feed.listingId}, version ${feed.version}`,
    Link: feed.link,
    Earned: `${coins(feed.earned)} coins`,
    ...(feed.late > 0 && { 'Late readings': feed.late }),
  });
  if (feed.obstacle !== null) warn(`${english(feed.obstacle.what)} ${english(feed.obstacle.remedy)}`);
  warnIfIdle(feed, options);
}

function warnIfIdle({ state, isKeptGoing }: FeedView, { home }: HomeOptions): void {
  if (state === 'running' && !isKeptGoing) warn(`The feed closes and sells periods only while this runs: ${command('run', home)}`);
}

function priceWords({ price, cadence: { periodSeconds, zone } }: FeedView): string {
  return `${price === '0' ? 'free' : `${coins(price)} coins`} for each ${intervalText(1000 * periodSeconds)}${zone ? ` (${zone})` : ''}`;
}

function conditionLines({ conditions }: Pick<FeedView, 'conditions'>): string[] {
  const lines = conditions.slots.map((slot) => `  ${slotName(slot)}: ${slot.claims.map((claim) => claimWords(slot, claim)).join(', ')}`);
  return ['A period is sold only if it meets these conditions:', ...lines];
}

function planLines(plan: FeedPlanView, suggests: boolean): string[] {
  const { periods, suggested, proofs, proofSeconds } = plan;
  const good = periods.filter(({ state }) => state === 'waiting').length;
  const ranges = suggested.map(({ title, low, high }) => `${title}=${low}..${high}`);
  return [
    ...conditionLines(plan),
    periods.length === 0 ? 'The source has no past period.' : `Past periods that meet them: ${good} of the latest ${periods.length}.`,
    ...periods.filter(({ state }) => state === 'outside').map((period) => `  ${periodLine(period)}`),
    ...(suggests && ranges.length > 0 ? [`With --between you can promise ranges. These fit the past periods: ${ranges.join(' ')}`] : []),
    proofs === 0
      ? 'Buyers check the readings after delivery, so the readings need no proofs.'
      : `The readings of a period need ${proofs} ${proofs === 1 ? 'proof' : 'proofs'}, or about ${proofSeconds} s of processor time.`,
    'What becomes public:',
    ...plan.becomesPublic.map((message) => `  ${english(message)}`),
  ];
}

function periodLine({ startMs, state, rows, sales, late, reason }: FeedPeriodView): string {
  const counts = Object.entries({ rows, sales, late }).flatMap(([name, count]) => (count > 0 ? `${name}: ${count}` : []));
  return [iso(startMs), state, ...counts, ...(reason === null ? [] : [english(reason)])].join('  ');
}

function periodJson({ startMs, endMs, state, rows, sales, late, reason }: FeedPeriodView) {
  return { start: iso(startMs), end: iso(endMs), state, rows, sales, late, reason: reason && english(reason) };
}

function feedJson({ everyReading, cadence: { firstMs, ...cadence }, recent: _, isKeptGoing: __, ...feed }: FeedView) {
  return {
    ...feed,
    ...cadence,
    from: iso(firstMs),
    price: coins(feed.price),
    checkOnDelivery: !everyReading,
    terms: feed.terms?.hash ?? null,
    earned: coins(feed.earned),
    subscribers: feed.subscribers.map(({ isActive, earned, ...buyer }) => ({ ...buyer, active: isActive, earned: coins(earned) })),
    obstacle: blockingErrorJson(feed.obstacle),
    health: healthJson(feed.health),
  };
}
