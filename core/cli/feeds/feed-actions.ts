/**
 * Implements `vouchsafe feed ...` and `vouchsafe source import`. A *source* collects a machine's readings, with one *series* per sensor.
 * A *feed* sells some of these series to subscribers, as one dataset per *period*, such as an hour.
 * A buyer can prescribe the feed's columns and conditions with a *template*.
 */

import type { Hex } from '../../base/bytes.ts';
import { roundsToZero } from '../../base/coins.ts';
import { feedSettingList, gapWaitSetting, settingText } from '../../base/feed-settings.ts';
import { english } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import {
  type FeedChoice,
  type FeedPeriodView,
  type FeedPlanView,
  type FeedView,
  readersOfHours,
} from '../../features/feeds/operations/feeds.ts';
import { buildPlanRequest, canHaveTests } from '../../features/feeds/rules/plan-request.ts';
import { contentOf, type Template, takeOf } from '../../features/feeds/rules/template.ts';
import { describeRefusalEffect } from '../../features/listings/operations/listings.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { parseInterval } from '../datasets/cut-action.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { addressArgument, argumentInvalid, requireZone, timeArgument, untilOrTo, wholeNumber } from '../input/arguments.ts';
import { answerNeeded, confirms } from '../input/questions.ts';
import {
  coverageLines,
  describeCompleteness,
  describeDeadline,
  describeHours,
  describeRows,
  describeSlots,
  PUBLIC_OFFER,
  printWithoutTests,
} from '../listings/listing-text.ts';
import { command, nextDatasetSteps, shellWord, whileRunning } from '../output/command-hints.ts';
import { coins, counted, iso } from '../output/formats.ts';
import { describeFlow } from '../output/health-text.ts';
import { addEntries, addResult, print, printFields, printMessage, warn } from '../output/output.ts';
import { type PartyNames, partyNames } from '../output/party-names.ts';
import { describeSum, periodState, sumField } from '../output/price-text.ts';
import { describeTerms } from '../requests/catalogue-actions.ts';
import {
  type AddOptions,
  type ChangeOptions,
  nameArgument,
  parseColumns,
  parseDifferences,
  parseFeedChange,
  parseFeedChoice,
  parseTitledColumns,
  titleNamed,
  titlesOf,
  withColumnOptions,
} from './feed-options.ts';
import { changesTests, parseTests, testTrialLines } from './feed-tests.ts';
import { hoursOf } from './hours-options.ts';
import { type PausedOptions, sendsPaused } from './paused-periods.ts';
import { templateColumns } from './template-columns.ts';

export async function add(name: string, options: AddOptions): Promise<void> {
  if (options.template === undefined && (options.without ?? options.difference))
    throw argumentInvalid('--without and --difference need --template');
  const chosen = await parseFeedChoice(nameArgument(name), options);
  await withMember(options, async (call) => {
    const { template } = chosen;
    const source = nameArgument(options.source);
    const columns = template
      ? await templateColumns(call, template, options)
      : withColumnOptions(await parseTitledColumns(call, source, options.columns ?? []), options);
    const between = titledRanges(chosen.between, columns);
    const choice = { ...chosen, columns, between, tests: parseTests(options, columns) };
    const plan = await call('feed.plan', choice);

    const mustAgree = template !== undefined && !options.yes;
    // If the owner must agree, print the plan as a warning, so that it is visible even if the output is redirected to a file.
    const show = options.dryRun ? print : mustAgree ? warn : printMessage;
    if (template)
      show(
        ...describeSentData(template, choice),
        `To stop sending at any time, run: ${command(`feed end ${shellWord(name)}`, options.home)}`,
      );
    show(...planLines(plan, chosen.between.length === 0), ...testTrialLines(plan, titlesOf(columns)));
    if (choice.admits === 'all') show(PUBLIC_OFFER);
    for (const line of adviceLines(plan, choice)) warn(line);
    if (options.dryRun) return addResult('feed add', plan);
    if (mustAgree && !(await confirms('Start this feed?')))
      throw answerNeeded('You have not agreed to the feed.', 'To agree without a question, add --yes.');

    const feed = await call('feed.add', choice);
    await report(call, feed, options);
    if (template) printMessage(...sendingLines(feed, options));
    addResult('feed add', { warnings: plan.warnings });
  });
}

/** Lets `--between` name a column by its series too. */
const titledRanges = (between: FeedChoice['between'], columns: FeedChoice['columns']) =>
  between.map((range) => ({ ...range, title: titleNamed(columns, range.title) }));

/** Lists which readings a feed with a template will send, to whom, and at what price. */
function describeSentData({ name, columns, cadence, recordWithinSeconds }: Template, choice: FeedChoice): string[] {
  const { price, admits, needsApproval } = choice;
  const rule = (take: string | undefined) =>
    cadence.every === null ? 'every reading' : `${take} of each ${intervalText(cadence.every.ms)}`;
  return [
    `What is sent, according to the template "${name}":`,
    ...columns.flatMap((column, index) => {
      const series = choice.columns[index]?.series;
      return series ? `  ${series} as "${column.title}": ${english(contentOf(column))}, ${rule(takeOf(column, cadence))}` : [];
    }),
    `To: ${admits === 'link' ? 'every member who has the link' : 'every member'}${needsApproval ? ', after your approval' : ''}`,
    `Price: ${describePeriodPrice({ price, cadence })}${price === '0' ? ' (--price sets one)' : ''}`,
    ...(recordWithinSeconds === null ? [] : [`Deadline: ${describeDeadline(recordWithinSeconds)}`]),
  ];
}

function sendingLines({ listingId, price, needsConsent }: FeedView, { home }: HomeOptions): string[] {
  const consent = price === '0' ? needsConsent : null;
  const flags = `--price ${coins(price)}${consent === null ? '' : ' --public-conditions'}`;
  const share = `share add ${listingId} --with buyer ${flags} --out buyer.vouchsafe-share`;
  return [
    'Send the link to the buyer, and say which machine this is.',
    `To send an invitation instead, which you can end for that buyer, run: ${command(share, home)}`,
    ...(consent === null ? [] : [`That share is sealed. ${english(consent)}`]),
  ];
}

export async function change(name: string, options: ChangeOptions): Promise<void> {
  const changes = await parseFeedChange(options);
  const changesHours = [options.hours, options.daysOff, options.zone].some((value) => value !== undefined);
  if (options.columnTake !== undefined && options.addColumns === undefined)
    throw argumentInvalid('--column-take needs --add-columns. To change how an existing column is combined, add a new feed');
  if (options.difference !== undefined && options.addColumns === undefined) throw argumentInvalid('--difference needs --add-columns');
  if (!changesHours && !changesTests(options) && [...Object.values(changes), options.addColumns].every((value) => value === undefined))
    throw argumentInvalid('say what should change, for example with --price');

  await withMember(options, async (call) => {
    const before = await call('feed.get', { name: nameArgument(name) });
    const { source, keepDays, cadence } = before;
    const { addColumns: texts = [] } = options;
    // Under a template, a series can fill the column of the same name, so the operation chooses the titles.
    const isPlain = texts.length > 0 && before.template === null && options.template === undefined;
    const parsed = await (isPlain ? parseTitledColumns(call, source, texts, titlesOf(before.columns)) : parseColumns(call, source, texts));
    const added = withColumnOptions(parsed, options);
    const differences = parseDifferences(added, options.difference);
    const addColumns = added.map((column) => ({ ...column, isDifference: differences.get(column) }));
    const hours = changesHours ? hoursOf(options, cadence.hours) : undefined;
    if (hours === null && options.zone !== undefined) throw argumentInvalid('--zone needs --hours. The zone of the periods cannot change');
    const { publicConditions } = options;
    const columns = [...before.columns, ...added];
    const promises = {
      between: changes.between && titledRanges(changes.between, columns),
      dropRanges: changes.dropRanges?.map((title) => titleNamed(columns, title)),
      tests: parseTests(options, columns, before.tests),
    };
    const feed = await call('feed.change', { name, ...changes, ...promises, addColumns, hours, publicConditions });

    await report(call, feed, options);
    warn(...feed.warnings.map(english));
    if (hours) print(`The working hours apply from now on. ${english(readersOfHours(feed.admits))}`);

    const closed = feed.recent.filter(({ state }) => !['open', 'no-data', 'off-hours'].includes(state));
    const good = closed.filter(({ state, reason }) => reason === null || state === 'overdue').length;
    print(...conditionLines(feed));
    if (closed.length > 0) print(`Past periods that meet the conditions: ${good} of the latest ${closed.length}.`);

    const behind = feed.subscribers.filter(({ isActive, version }) => isActive && version < feed.version).length;
    if (behind > 0) print(`Subscribers who keep their earlier price, terms and conditions until they accept: ${behind}.`);
    printWithoutTests(feed.subscribers);
    if (feed.keepDays < keepDays) warn(`The running feed now deletes periods for good after ${feed.keepDays}d instead of ${keepDays}d.`);
    if (addColumns.length > 0)
      warn(
        'Current subscribers also get the added columns, at the price that they have now. To offer a series separately, add a new feed.',
      );
  });
}

export async function list(options: HomeOptions): Promise<void> {
  const { feeds, names } = await withMember(options, async (call) => {
    const all = await call('feed.list', {});
    return { feeds: all, names: await partyNames(call, all.flatMap(buyersOf)) };
  });
  const entries = feeds.map((feed) => feedFields(feed, names));
  addEntries('feed list', entries);
  if (feeds.length === 0) print('You have no feeds.');
  for (const feed of feeds) {
    const active = feed.subscribers.filter(({ isActive, state }) => isActive && state === 'admitted').length;
    const price = `${describePeriodPrice(feed)}${feed.sealed ? ', sealed' : ''}`;
    print(`${feed.name}  ${feed.state}  ${price}  subscribers: ${active}${sumField('earned', feed.earned)}`);
    if (feed.state !== 'ended') print(`  ${describeFlow(feed)}`);
  }
}

export async function show(
  name: string,
  options: HomeOptions & Partial<Record<'all' | 'coverage' | 'suggestTests', boolean>>,
): Promise<void> {
  await withMember(options, async (call) => {
    const feed = await call('feed.get', { name: nameArgument(name) });
    const page = { name, withColumns: options.coverage, ...(!options.all && { limit: Math.max(1, feed.recent.length) }) };
    const periods = options.all || options.coverage ? (await call('feed.periods', page)).items.toReversed() : feed.recent;
    const names = await report(call, feed, options);
    warn(...feed.warnings.map(english));
    addResult('feed show', { periods });
    print(describeTerms((feed.terms?.hash ?? null) as Hex | null, options.home), ...conditionLines(feed));
    for (const { buyer, state, isActive, paid, earned, version } of feed.subscribers)
      print(
        `Subscriber ${buyer}  ${isActive ? state : 'inactive'}  delivered periods: ${paid}${sumField('earned', earned)}  version: ${version}  ${names.label(buyer)}`,
      );
    printWithoutTests(feed.subscribers);
    for (const period of periods) print(periodLine(period), ...coverageLines(period.columns ?? []));
    if (options.suggestTests) await suggestTests(call, feed);
  });
}

async function suggestTests(call: Call, feed: FeedView): Promise<void> {
  if (!canHaveTests(feed)) throw argumentInvalid('a shared feed, or one with a template, cannot have quality tests');
  const request = buildPlanRequest(feed, { ...feed.promise, tests: feed.tests });
  const plan = await call('feed.plan', { ...request, pseudonymIndex: 0 });
  const lines = testTrialLines(plan, titlesOf(feed.columns));
  addResult('feed show', { testTrial: plan.testTrial });
  print(...(lines.length > 0 ? lines : ['The source has no measurement with enough past readings for a suggestion.']));
}

export async function changeState(step: 'pause' | 'end', name: string, options: HomeOptions): Promise<void> {
  const request = { name: nameArgument(name) };
  await withMember(options, async (call) => report(call, await call(`feed.${step}`, request), options));
}

export async function resume(typed: string, options: HomeOptions & PausedOptions): Promise<void> {
  const name = nameArgument(typed);
  await withMember(options, async (call) => {
    const { state, cadence } = await call('feed.get', { name });
    const withPaused = await sendsPaused(options, state === 'paused' && cadence.firstMs <= Date.now());
    await report(call, await call('feed.resume', { name, skipsPaused: !withPaused }), options);
  });
}

export async function approve(name: string, buyer: string, options: HomeOptions & { readonly refuse?: boolean }): Promise<void> {
  const asked = { name: nameArgument(name), buyer: addressArgument(buyer), approved: options.refuse !== true };
  const feed = await withMember(options, (call) => call('feed.approve', asked));
  addResult('feed approve', { name: feed.name, buyer: asked.buyer, approved: asked.approved });
  print(`${asked.buyer} is ${asked.approved ? 'approved' : 'refused'} for the feed "${feed.name}".`);
  if (!asked.approved) printMessage(english(describeRefusalEffect(feed.admits)));
  warnIfIdle(feed, options);
}

/** Makes a single dataset from a time range of a source's readings. */
export async function importTimeRange(
  source: string,
  options: Pick<AddOptions, keyof HomeOptions | 'unit' | 'columnTake' | 'pseudonym' | 'every' | 'take'> & {
    from: string;
    until?: string;
    to?: string;
    columns?: string[];
    name?: string;
  },
): Promise<void> {
  requireZone({ '--from': options.from, '--until': options.until, '--to': options.to });
  const fromMs = timeArgument(options.from, '--from', 'start').atMs;
  const toMs = untilOrTo(options);
  if (toMs === undefined) throw argumentInvalid('give the end of the time range with --until');
  if (fromMs >= toMs) throw argumentInvalid(`${options.to === undefined ? '--until' : '--to'} must lie after --from`);
  if (options.unit !== undefined && options.columns === undefined) throw argumentInvalid('--unit needs --columns');
  if (options.columnTake !== undefined && options.columns === undefined) throw argumentInvalid('--column-take needs --columns');
  const asked = { name: nameArgument(source), fromMs, toMs, every: parseInterval(options), datasetName: options.name || undefined };
  const pseudonymIndex = wholeNumber(options.pseudonym, '--pseudonym');

  const { datasetId, name, rows, columns, rounded, warnings } = await withMember(options, async (call) => {
    const chosen = options.columns && withColumnOptions(await parseTitledColumns(call, source, options.columns), options);
    return call('source.import', { ...asked, columns: chosen, pseudonymIndex });
  });

  const markedColumns = columns.map((column) => ({ ...column, rounded: rounded.includes(column.name) }));
  addResult('source import', { datasetId, name, warnings, rows, columns: markedColumns });
  print(`dataset ${datasetId}`, `"${name}" has ${counted(rows, 'row')} and ${columns.length} columns.`);
  warn(...warnings.map(english));
  for (const title of rounded) warn(`The column "${title}" was rounded, because a table cannot hold all its digits.`);
  print(...nextDatasetSteps({ datasetId }, options.home));
}

const buyersOf = ({ subscribers }: FeedView) => subscribers.map(({ buyer }) => buyer);

/** Prints a feed, and returns the names of its subscribers. */
async function report(call: Call, feed: FeedView, options: HomeOptions): Promise<PartyNames> {
  const names = await partyNames(call, buyersOf(feed), { refresh: feed.subscribers.some(({ state }) => state === 'asking') });
  addResult('feed change', feedFields(feed, names));
  printFields({
    Feed: `${feed.name} (${feed.state})`,
    Health: describeFlow(feed),
    Source: feed.source,
    ...(feed.template !== null && { Template: feed.template }),
    Columns: feed.columns.map(({ title, unit }) => nameForPeople({ title, unit })).join(', '),
    Rows: describeRows(feed.cadence),
    'Working hours': describeHours(feed.cadence),
    Price: describePeriodPrice(feed),
    Completeness: describeCompleteness(feed),
    Deadline: describeDeadline(feed.recordWithinSeconds),
    Settings: describeSettings(feed),
    'First period': iso(feed.cadence.firstMs),
    Listing: `${feed.listingId}, version ${feed.version}`,
    Link: feed.partnersOnly ? 'none, only for partners (see share list)' : feed.link,
    ...((feed.partnersOnly || feed.readableByOperator) && {
      Sealed: feed.sealed ? 'yes' : 'not the periods that an earlier version uploaded, which the operator can read',
    }),
    ...(!roundsToZero(feed.earned) && { Earned: describeSum(feed.earned) }),
    ...(feed.late > 0 && { 'Late readings': feed.late }),
  });
  for (const note of feed.columnNotes) print(english(note));
  if (feed.obstacle !== null) warn(`${english(feed.obstacle.what)} ${english(feed.obstacle.remedy)}`);
  warnIfIdle(feed, options);
  return names;
}

function describeSettings(feed: FeedView): string {
  const flags = feedSettingList.map(([name, setting]) => `${setting.flag} ${settingText(setting, feed[name])}`);
  if (feed.gapWaitSeconds !== null) flags.push(`${gapWaitSetting.flag} ${settingText(gapWaitSetting, feed.gapWaitSeconds)}`);
  return flags.join(' ');
}

function warnIfIdle({ state, isKeptGoing }: FeedView, { home }: HomeOptions): void {
  if (state === 'running' && !isKeptGoing) warn(...whileRunning('The feed sends data only', home));
}

function describePeriodPrice({ price, cadence: { periodSeconds, zone } }: Pick<FeedView, 'price'> & Pick<Template, 'cadence'>): string {
  return `${price === '0' ? 'free' : `${coins(price)} coins`} for each ${intervalText(1000 * periodSeconds)}${zone ? ` (${zone})` : ''}`;
}

function conditionLines(promised: Pick<FeedView, 'conditions' | 'testedConditions'>): string[] {
  return ['A period is sent only if it meets these conditions:', ...describeSlots(promised)];
}

function planLines(plan: FeedPlanView, suggests: boolean): string[] {
  const { suggested, proofs, proofSeconds } = plan;
  const periods = plan.periods.filter(({ state }) => state !== 'off-hours');
  const good = periods.filter(({ state }) => state === 'waiting').length;
  const ranges = suggested.map(({ title, low, high }) => `${title}=${low}..${high}`);
  return [
    ...conditionLines(plan),
    ...plan.notes.map((note) => english(note)),
    periods.length === 0
      ? 'The source has no readings for a past period yet.'
      : `Past periods that meet them: ${good} of the latest ${periods.length}.`,
    ...periods.filter(({ state }) => state === 'outside').map((period) => `  ${periodLine(period)}`),
    ...(suggests && ranges.length > 0 ? [`With --between you can promise ranges. These fit the past periods: ${ranges.join(' ')}`] : []),
    proofs === 0
      ? 'Buyers check the readings after delivery, so the readings need no proofs.'
      : `The readings of a period need ${counted(proofs, 'proof')}, or about ${proofSeconds} s of processor time.`,
    'What becomes public:',
    ...plan.becomesPublic.map((message) => `  ${english(message)}`),
  ];
}

function adviceLines(
  { warnings, suggestedPromise: { coverage, maxGapSeconds }, suggestedEvery: every, suggestedTakes, suggestedPeriodSeconds }: FeedPlanView,
  choice: FeedChoice,
): string[] {
  const lines = warnings.map((warning) => english(warning));
  const flags = [
    ...(coverage === null ? [] : [`--coverage ${coverage}`]),
    ...(maxGapSeconds === null ? [] : [`--max-gap ${intervalText(1000 * maxGapSeconds)}`]),
  ];
  if (!choice.coverage && !choice.maxGapSeconds && !choice.minRows)
    lines.push(`To promise completeness, use feed add or feed change with ${flags.join(' ') || '--coverage and --max-gap'}`);
  if (every !== null) lines.push(`${english(every.why)} Add the feed with --every ${intervalText(every.ms)} --take ${every.take} instead.`);
  const rules = suggestedTakes.map(({ title, take }) => `"${title}=${take}"`);
  if (rules.length > 0)
    lines.push(
      `To send only values that the machine really reported, instead of averages, add the feed with --column-take ${rules.join(' ')}`,
    );
  if (suggestedPeriodSeconds !== null)
    lines.push(`To deliver whole shifts, add the feed with --period ${intervalText(1000 * suggestedPeriodSeconds)}`);
  return lines;
}

function periodLine({ startMs, state, rows, sales, late, reason, coverage, longestGapMs }: FeedPeriodView): string {
  const figures = Object.entries({ rows, deliveries: sales, late }).flatMap(([name, count]) => (count > 0 ? `${name}: ${count}` : []));
  if (coverage !== null) figures.push(`coverage: ${coverage}%`);
  if (longestGapMs !== null) figures.push(`longest gap: ${longestGapMs / 1000} s`);
  return [iso(startMs), periodState(state), ...figures, ...(reason === null ? [] : [english(reason)])].join('  ');
}

function feedFields(feed: FeedView, names: PartyNames) {
  const subscribers = feed.subscribers.map((subscriber) => ({ ...subscriber, buyerName: names.of(subscriber.buyer) }));
  return { ...feed, subscribers, checkOnDelivery: !feed.everyReading };
}
