/** Compares an owner's `run` with one hourly feed, with 50, and with 50 whose retention is full. Each feed has three subscribers. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { feedSettingTable } from '../../../core/base/feed-settings.ts';
import { english } from '../../../core/base/sentence.ts';
import type { Participant } from '../../../core/services/member/home/participant.ts';
import { openProgram } from '../../../core/services/member/program.ts';
import { type RunningHome, reachRunning } from '../../../core/services/member/running/client.ts';
import { entityRoles } from '../../../core/sharing/chain-reader.ts';
import { begin } from '../../kit/command-line.ts';
import { HOUR_MS, hourOfLines, until } from '../../kit/feed-scene.ts';
import { sendLines } from '../../kit/line-protocol.ts';
import { freePortsInARow } from '../../kit/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/trade-network.ts';
import { fillRetention } from './full-retention.ts';
import { usageOf } from './usage.ts';

export const FEEDS = 50;
const COIN = 10n ** 18n;
const log = (line: unknown) => void process.stderr.write(`${line}\n`);
const programOf = (participant: Participant) => openProgram(participant, { notify: () => undefined, log, translate: english });

export async function plant(closing: number, result: (what: string, text: string, goal: string) => void): Promise<void> {
  const net = await startTradeNetwork();
  await net.owner.close();
  const buyers = [await programOf(net.buyer)];
  for (const name of ['second', 'third']) buyers.push(await programOf(await net.person(name, entityRoles.consumer)));
  let owner = await startOwner(net);
  try {
    const port = await freePortsInARow(1);
    const token = (await owner.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` })).token ?? '';
    const firstHour = Math.floor(Date.now() / HOUR_MS) - 12;
    const oldestHour = firstHour + 14 - 24 * feedSettingTable.keepDays.default;
    const nextHours: number[] = [];
    const writeHour = (machine: number) => {
      const hour = nextHours[machine] ?? firstHour;
      nextHours[machine] = hour + 1;
      return sendLines({ port, token }, hourOfLines(hour * HOUR_MS, 1).replaceAll('press ', `m${machine} `));
    };
    const addMachine = async (machine: number) => {
      await writeHour(machine);
      await addFeed(owner, buyers, `m${machine}`, oldestHour * HOUR_MS);
    };
    const paid = async () => (await net.buyer.index.offerCounts({})).paid ?? 0;
    /** Closes an hour of the first machines. Returns the owner's processor time for each delivery, and its most memory. */
    const deliver = async (machines: number) => {
      const deliveries = machines * buyers.length;
      const goal = (await paid()) + deliveries;
      const before = owner.usage().seconds;
      for (let machine = 0; machine < machines; machine++) await writeHour(machine);
      let megabytes = 0;
      const isDone = async () => {
        await delay(1000);
        megabytes = Math.max(
          megabytes,
          owner.usage().megabytes.reduce((sum, each) => sum + each),
        );
        return (await paid()) >= goal;
      };
      await until('all deliveries are paid', isDone, HOUR_MS);
      const seconds = ((await owner.settled()) - before) / deliveries;
      log(`${deliveries} deliveries: ${seconds.toFixed(2)} s each, ${megabytes} MB`);
      return { seconds, megabytes };
    };

    await addMachine(0);
    for (const buyer of buyers) await buyer.begin();
    // The first delivery after a start loads the prover.
    await deliver(1);
    const single = await deliver(1);
    for (let machine = 1; machine < FEEDS; machine++) await addMachine(machine);
    await owner.stop();
    owner = await startOwner(net);
    const emptyStart = owner.startSeconds;
    await owner.stop();
    await fillRetention(net, oldestHour, firstHour);
    owner = await startOwner(net);
    await deliver(1);
    const full = await deliver(closing);

    const compared = (seconds: number, other: string, otherSeconds: number) =>
      `${seconds.toFixed(1)} s; ${other}: ${otherSeconds.toFixed(1)} s; ratio ${(seconds / otherSeconds).toFixed(2)}`;
    const scene = `${FEEDS} hourly feeds with 3 subscribers each and a full retention`;
    result(`${scene}: the owner's processor time for a delivery`, compared(full.seconds, 'one new feed', single.seconds), 'ratio 1.3');
    result('The same: most memory of `run`, with its source and prover', `${full.megabytes} MB`, '1000 MB');
    result('The same: processor time to start `run`', compared(owner.startSeconds, 'no periods', emptyStart), 'ratio 1');
  } finally {
    await Promise.all([owner.stop(), ...buyers.map((buyer) => buyer.close())]);
    await net.end();
  }
}

type Caller = Pick<RunningHome, 'call'>;

async function addFeed(owner: Caller, buyers: readonly Caller[], name: string, fromMs: number): Promise<void> {
  const { link } = await owner.call('feed.add', {
    name,
    source: 'plant',
    columns: ['temperature', 'pressure', 'flow', 'power'].map((title) => ({ series: `${name}.${title}`, title })),
    between: [{ title: 'temperature', low: '0', high: '100' }],
    periodSeconds: 3600,
    fromMs,
    graceSeconds: 1,
    waitSeconds: 86_400,
    price: String(COIN / 10n),
    admits: 'all',
    checkOnDelivery: true,
    pseudonymIndex: 0,
  });
  const untilMs = Date.now() + 48 * HOUR_MS;
  for (const buyer of buyers)
    await buyer.call('subscription.add', { listing: link, budget: String(COIN), fromMs, untilMs, pseudonymIndex: 0 });
}

/** Starts the owner's `run`. The start counts until the program has come to rest. */
async function startOwner({ owner: { home }, lock }: TradeNetwork) {
  const program = begin(['run', '--home', home], lock);
  await program.says('ready: ');
  const usage = () => usageOf(program);
  const settled = async () => {
    for (let before = 0; usage().seconds - before > 0.1; await delay(2000)) before = usage().seconds;
    return usage().seconds;
  };
  const startSeconds = await settled();
  log(`start: ${startSeconds.toFixed(1)} s`);
  const connection = await reachRunning(home, lock, log);
  assert(connection !== null, program.transcript());
  const stop = () => connection.close().then(() => program.end('SIGTERM'));
  return { call: connection.call, usage, settled, startSeconds, stop };
}
