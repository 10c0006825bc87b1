/**
 * The stages of `vouchsafe demo --feed`, which sells a machine's readings hour by hour as a *feed*. A simulated machine writes five hours
 * of readings through InfluxDB's write API. One hour is outside the promised range, and in another the sensor is frozen. The owner's and
 * the subscriber's programs then trade automatically. The demo checks that the subscriber pays for, and receives, only the three good hours.
 */
import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { formatCoins } from '../base/coins.ts';
import { english, type LocalizedText } from '../base/sentence.ts';
import type { FeedView } from '../features/feeds/operations/feeds.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import type { Call } from '../platform/member/work/member-context.ts';
import { entityRoles } from '../platform/rules/chain/chain-reader.ts';
import { freePorts } from '../platform/system/free-ports.ts';
import { poll } from '../platform/system/polling.ts';
import { ReopeningProgram } from '../program/member/reopening-program.ts';
import { demoPolling, HOUR_MS, readParquetFiles, writeLines } from './other-programs.ts';
import { setUpMember } from './story.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';

const EVERY_MS = 10_000;
const HOURS = [0, 1, 2, 3, 4];
const HOT_HOUR = 1;
const FROZEN_HOUR = 3;
const isGood = (hour: number) => hour !== HOT_HOUR && hour !== FROZEN_HOUR;
const FLAT_READINGS = 180;
const PRICE = 10n ** 17n;
const NAME = 'press';

interface Reading {
  readonly time: Date;
  readonly temperature: number;
}

interface SoldFeed {
  readonly link: string;
  readonly fromMs: number;
}

/** Runs all stages. @throws the AppErrors of the steps */
export function playFeed(plan: Pick<StoryPlan, 'folder' | 'lock'>, listener: StoryListener): Promise<void> {
  return withPrograms(plan.lock, listener, async (startProgram) => {
    listener.stage(1, 'Join the network');
    const owner = await startProgram(await setUpMember(plan, 'owner', 'Ada Owner', entityRoles.owner, listener));
    const buyer = await startProgram(await setUpMember(plan, 'consumer', 'Carl Buyer', entityRoles.consumer, listener));
    await sellFeed(plan.folder, owner, buyer, listener);
  });
}

/**
 * Runs `work` with a function that starts a member's program, as `vouchsafe run` does.
 * Stops all started programs when `work` ends or a program fails.
 */
export async function withPrograms(
  lock: StoryPlan['lock'],
  listener: StoryListener,
  work: (startProgram: (openHome: OpenHome) => Promise<Call>) => Promise<void>,
): Promise<void> {
  const programs: ReopeningProgram[] = [];
  const failed = Promise.withResolvers<never>();
  const host = { notify: () => undefined, log: (line: string) => listener.progress(line), translate: english };
  const startProgram = async (openHome: OpenHome): Promise<Call> => {
    await openHome.close();
    const program = new ReopeningProgram({ home: openHome.home, lock }, host, new Map(), failed.reject);
    programs.push(program);
    await program.open();
    return (name, request) => program.use(({ call }) => call(name, request));
  };
  try {
    await Promise.race([work(startProgram), failed.promise]);
  } finally {
    await Promise.all(programs.map((program) => program.stop(async () => undefined)));
  }
}

/** Runs stages 2 to 6, from the machine's first readings to the table in the buyer's folder. */
export async function sellFeed(demoFolder: string, owner: Call, buyer: Call, listener: StoryListener): Promise<SoldFeed> {
  const fromMs = (Math.floor(Date.now() / HOUR_MS) - HOURS.length) * HOUR_MS;
  const hours = HOURS.map((hour) => generateReadings(fromMs, hour));

  listener.stage(2, 'A machine writes five hours');
  await writeReadings(owner, hours.flat(), listener);

  listener.stage(3, 'The owner sets a price once');
  const feed = await addFeed(owner, fromMs, listener);

  listener.stage(4, 'The buyer subscribes once');
  const folder = resolve(demoFolder, 'deliveries');
  const terms = { budget: String(20n * PRICE), fromMs, untilMs: fromMs + 48 * HOUR_MS, path: folder };
  const { subscriptionId } = await buyer('subscription.add', { listing: feed.link, pseudonymIndex: 0, ...terms });
  listener.done(`the budget is ${formatCoins(20n * PRICE)} coins, enough for twenty hours`);

  listener.stage(5, 'Each hour is proved, delivered, checked and paid');
  await showPayments(owner, buyer, subscriptionId, fromMs, listener);

  listener.stage(6, "Read the buyer's folder");
  const bought = hours.filter((_, hour) => isGood(hour));
  await showFolder(folder, bought, listener);
  return { link: feed.link, fromMs };
}

/** Lets another member buy only the feed's first hour. */
export async function buyFirstHour(demoFolder: string, buyer: Call, { link, fromMs }: SoldFeed, listener: StoryListener): Promise<void> {
  const folder = resolve(demoFolder, 'first-hour');
  const terms = { budget: String(PRICE), fromMs, untilMs: fromMs + HOUR_MS, path: folder };
  const { subscriptionId } = await buyer('subscription.add', { listing: link, pseudonymIndex: 0, ...terms });
  const readSpentIfPaid = async () => {
    const { recent, spent } = await buyer('subscription.get', { subscriptionId });
    return recent.some(({ startMs, state }) => startMs === fromMs && state === 'paid') ? BigInt(spent) : undefined;
  };
  listener.check(`the new member has paid ${formatCoins(PRICE)} coins for hour 1`, (await poll(readSpentIfPaid, demoPolling)) === PRICE);
  await showFolder(folder, [generateReadings(fromMs, 0)], listener);
}

/**
 * Generates one hour of temperature readings.
 * The simulated press runs between 60 and 80 degrees, and overheats for five minutes in `HOT_HOUR`. In `FROZEN_HOUR`, its
 * sensor stays at 70 degrees.
 */
function generateReadings(fromMs: number, hour: number): Reading[] {
  return Array.from({ length: HOUR_MS / EVERY_MS }, (_, row) => {
    const heat = hour === HOT_HOUR && row >= 100 && row < 130 ? 55 : 0;
    const temperature = hour === FROZEN_HOUR ? 70 : Number((70 + heat + 10 * Math.sin(hour + row / 40)).toFixed(1));
    return { time: new Date(fromMs + hour * HOUR_MS + row * EVERY_MS), temperature };
  });
}

async function writeReadings(owner: Call, readings: readonly Reading[], listener: StoryListener): Promise<void> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const { token } = await owner('source.add', { name: NAME, url: `influx://${address}` });
  await poll(async () => (await owner('source.get', { name: NAME })).state !== 'stopped' || undefined, demoPolling);
  listener.done(`a source listens for InfluxDB's write API at ${address}`);
  const body = readings.map(({ time, temperature }) => `${NAME} temperature=${temperature} ${time.getTime()}\n`).join('');
  listener.check(`the source has ${readings.length} readings on disk`, await writeLines(address, token ?? '', body));
}

async function addFeed(owner: Call, fromMs: number, listener: StoryListener): Promise<FeedView> {
  const feed = await owner('feed.add', {
    name: NAME,
    source: NAME,
    columns: [{ series: `${NAME}.temperature`, title: 'temperature', unit: 'Cel' }],
    periodSeconds: HOUR_MS / 1000,
    fromMs,
    graceSeconds: 1,
    waitSeconds: 0,
    price: String(PRICE),
    between: [{ title: 'temperature', low: '0', high: '110' }],
    tests: [{ column: 0, test: { test: 'flat', readings: FLAT_READINGS } }],
    checkOnDelivery: false,
    admits: 'all',
    pseudonymIndex: 0,
  });
  listener.done(`an hour costs ${formatCoins(PRICE)} coins, and the owner promises temperatures from 0 to 110 °C`);
  listener.done(`the temperature must not stay the same for more than ${FLAT_READINGS} readings, which is half an hour`);
  listener.done(`the listing is ${feed.link}`);
  return feed;
}

async function showPayments(owner: Call, buyer: Call, subscriptionId: string, fromMs: number, listener: StoryListener): Promise<void> {
  const statesIn = (periods: readonly { readonly startMs: number; readonly state: string }[]) =>
    HOURS.map((hour) => periods.find(({ startMs }) => startMs === fromMs + hour * HOUR_MS)?.state);
  const expected = (good: string, bad: string) => HOURS.map((hour) => (isGood(hour) ? good : bad));
  const notified = new Set<string>();
  const attempt = async () => {
    const feed = await owner('feed.get', { name: NAME });
    const subscription = await buyer('subscription.get', { subscriptionId });
    const paid = statesIn(subscription.recent).flatMap((state, hour) => (state === 'paid' ? [`hour ${hour + 1} is paid`] : []));
    const blockingErrors = [feed.obstacle, subscription.obstacle].flatMap((error) => (error === null ? [] : [`waiting: ${error.code}`]));
    for (const line of [...paid, ...blockingErrors]) {
      if (!notified.has(line)) listener.progress(line);
      notified.add(line);
    }
    return { feed, subscription, isDone: paid.length >= 3 && statesIn(feed.recent).filter((state) => state === 'sold').length >= 3 };
  };
  await poll(async () => (await attempt()).isDone || undefined, demoPolling);
  const { feed, subscription } = await attempt();
  listener.check(
    `hour ${HOT_HOUR + 1} is too hot, hour ${FROZEN_HOUR + 1} is frozen, and the other three are sold`,
    isDeepStrictEqual(statesIn(feed.recent), expected('sold', 'outside')),
  );
  listener.check(
    `the subscriber has paid ${formatCoins(3n * PRICE)} coins for three hours, and nothing for the hours ${HOT_HOUR + 1} and ${FROZEN_HOUR + 1}`,
    isDeepStrictEqual(statesIn(subscription.recent), expected('paid', 'missing')) && BigInt(subscription.spent) === 3n * PRICE,
  );
  const frozenReason = (periods: readonly { readonly startMs: number; readonly reason: LocalizedText | null }[]) =>
    english(periods.find(({ startMs }) => startMs === fromMs + FROZEN_HOUR * HOUR_MS)?.reason ?? '');
  listener.done(`for hour ${FROZEN_HOUR + 1}, the owner reads: ${frozenReason(feed.recent)}`);
  listener.check(`the subscriber reads: ${frozenReason(subscription.recent)}`, frozenReason(subscription.recent).includes('was flat'));
  listener.check(`the owner has earned ${formatCoins(3n * PRICE)} coins`, BigInt(feed.earned) === 3n * PRICE);
}

/**
 * Checks that the buyer's folder holds exactly the bought readings.
 * Reads the files directly, as an analysis tool would, without the buyer's keys.
 */
async function showFolder(folder: string, hours: readonly (readonly Reading[])[], listener: StoryListener): Promise<void> {
  // The Delta table's log folder does not exist until the first delivery is written.
  const commits = async () => (await readdir(join(folder, '_delta_log')).catch(() => [])).filter((name) => name.endsWith('.json')).length;
  await poll(async () => (await commits()) >= hours.length || undefined, { ...demoPolling, forMs: 60_000 });
  listener.check('the Delta table has one commit for each paid hour', (await commits()) === hours.length);
  const found = await readParquetFiles(folder);
  listener.check(`it holds exactly the ${hours.flat().length} readings that were bought`, isDeepStrictEqual(found, hours));
  listener.done(`with --keep, pandas reads it: pandas.read_parquet(${JSON.stringify(folder)}).sort_values("time")`);
}
