/**
 * Compares an owner's `run` with one hourly feed, with 50, and with 50 whose retention is full. Each feed has three subscribers.
 * A start counts until the program rests. It lists the names of all periods, so a full retention slows it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { feedSettingTable } from '../../../core/base/feed-settings.ts';
import { HOUR_MS, until } from '../../kit/feeds/feed-scene.ts';
import { startTradeNetwork } from '../../kit/networks/trade-network.ts';
import { fillRetention } from './full-retention.ts';
import { addFeed, addSource, log, openBuyers, paidOffers, startOwner } from './plant-scene.ts';

export const FEEDS = 50;

export async function plant(closing: number): Promise<void> {
  const net = await startTradeNetwork();
  await net.owner.close();
  const buyers = await openBuyers(net);
  let owner = await startOwner(net);
  try {
    const firstHour = Math.floor(Date.now() / HOUR_MS) - 12;
    const oldestHour = firstHour + 14 - 24 * feedSettingTable.keepDays.default;
    const writeHour = await addSource(owner, firstHour);
    const addMachine = async (machine: number) => {
      const name = `m${machine}`;
      await writeHour(name);
      await addFeed(owner, buyers, { name, fromMs: oldestHour * HOUR_MS, ranged: ['temperature'], checkOnDelivery: true });
    };
    /** Closes an hour of the first machines. Returns the owner's processor time for each delivery, and its most memory. */
    const deliver = async (machines: number) => {
      const deliveries = machines * buyers.length;
      const goal = (await paidOffers(net)) + deliveries;
      const before = owner.usage().seconds;
      for (let machine = 0; machine < machines; machine++) await writeHour(`m${machine}`);
      let megabytes = 0;
      const isDone = async () => {
        await delay(1000);
        megabytes = Math.max(
          megabytes,
          owner.usage().megabytes.reduce((sum, each) => sum + each),
        );
        return (await paidOffers(net)) >= goal;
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
    console.log(`${FEEDS} hourly feeds with 3 subscribers each and a full retention`);
    console.log(`  processor time for a delivery: ${compared(full.seconds, 'one new feed', single.seconds)}. Goal: ratio 1.3`);
    console.log(`  most memory, with the source and the prover: ${full.megabytes} MB. Goal: 1000 MB`);
    console.log(`  processor time to start: ${compared(owner.startSeconds, 'no periods', emptyStart)}. Goal: ratio 1`);
  } finally {
    await Promise.all([owner.stop(), ...buyers.map((buyer) => buyer.close())]);
    await net.end();
  }
}
