/** Makes a network with hourly feeds of one shape, and three buyers who subscribe to 1, 10 and all of them. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { readListing } from '../../../core/features/listings/catalogue/read-listings.ts';
import { runPurchase, signingGuard } from '../../../core/features/listings/orders/automatic-purchase.ts';
import { readInvitation } from '../../../core/features/listings/rules/invitation.ts';
import { linkOf } from '../../../core/features/listings/rules/link.ts';
import type { Call, MemberContext } from '../../../core/platform/member/work/member-context.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { reachRunning } from '../../../core/program/member/run/client.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { HOUR_MS, hourOfLines } from '../../kit/feeds/feed-scene.ts';
import { createStoryNetwork, freePortsInARow, storyServices } from '../../kit/networks/story-network.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { lock, type Program, type Programs } from '../age/programs.ts';
import { startMember } from '../age/scene.ts';

export const MACHINES = 200;
const COIN = 10n ** 18n;
const PRICE = String(COIN / 100n);
/** Only a later reading closes a period. */
export const closingRules = { graceSeconds: 1, waitSeconds: 30 * 86_400 };
export const range = (first: number, end: number) => Array.from({ length: end - first }, (_, index) => first + index);

/** The machines of each buyer. */
export const fleets = { one: [0], ten: range(1, 11), all: range(0, MACHINES) };
export type Buyer = keyof typeof fleets;
export const buyers = Object.keys(fleets) as Buyer[];
/** The machines of each owner. `live` delivers during the measurement, and `partner` shares its feeds by invitation. */
const plants = { live: [0], partner: range(150, MACHINES), first: range(1, 50), second: range(50, 100), third: range(100, 150) };

export interface Scene {
  readonly firstMs: number;
  /** The source of each owner. */
  readonly sources: Record<string, { port: number; token: string }>;
  readonly links: string[];
}

export const sceneOf = (programs: Programs): Scene => JSON.parse(readFileSync(programs.at('scene.json'), 'utf8'));

export async function startNetwork(programs: Programs): Promise<void> {
  await programs.start('network', ['network', 'start']).says('ready: ', storyServices);
}

/** Starts a member's `run`, and connects to it as a command does. */
export async function startRun(programs: Programs, name: string) {
  const program = await startMember(programs, name);
  const connection = await reachRunning(programs.at(name), lock, console.error);
  assert(connection !== null, program.transcript());
  return { ...program, call: connection.call, stop: () => connection.close().then(program.stop) };
}
export type Run = Awaited<ReturnType<typeof startRun>>;

/** Opens a home in this process, without background work. */
export async function withHome<Result>(
  programs: Programs,
  name: string,
  work: (program: MemberProgram) => Promise<Result>,
): Promise<Result> {
  const openHome = await unlockMemberHome({ home: programs.at(name), lock });
  const program = await openProgram(openHome, { notify: () => undefined, log: console.error, translate: english });
  return work(program).finally(program.close);
}

/** Sends a reading for each minute of an hour, which closes the hour before it. */
export async function writeHour({ sources, firstMs }: Scene, owner: string, machines: readonly number[], hour: number): Promise<void> {
  const source = sources[owner];
  assert(source !== undefined);
  const lines = hourOfLines(firstMs + hour * HOUR_MS, 60);
  await sendLines(source, machines.map((machine) => lines.replaceAll('press ', `m${machine} `)).join(''));
}

export async function subscribeAll(programs: Programs): Promise<void> {
  await enableQuickProofs();
  await createStoryNetwork(programs.folder, lock.passphrase);
  await startNetwork(programs);
  for (const name of buyers) await admit(programs, name, entityRoles.consumer);
  const scene: Scene = { firstMs: (Math.floor(Date.now() / HOUR_MS) - 48) * HOUR_MS, sources: {}, links: [] };
  for (const [name, machines] of Object.entries(plants)) {
    await admit(programs, name, entityRoles.owner);
    const owner = await startRun(programs, name);
    const port = await freePortsInARow(1);
    const { token } = await owner.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` });
    scene.sources[name] = { port, token: token ?? '' };
    await writeHour(scene, name, machines, 0);
    if (name === 'partner') await shareFeeds(programs, owner.call, scene);
    else for (const machine of machines) scene.links[machine] = await addFeed(owner.call, machine, scene.firstMs);
    await owner.stop();
    console.error(`Added the feeds of the owner "${name}".`);
  }
  const wanted = { budget: String(COIN), fromMs: scene.firstMs, untilMs: Date.now() + 8760 * HOUR_MS, pseudonymIndex: 0 };
  for (const name of buyers)
    await withHome(programs, name, async ({ call }) => {
      for (const [machine, listing] of scene.links.entries())
        if (fleets[name].includes(machine) && !plants.partner.includes(machine)) await call('subscription.add', { listing, ...wanted });
    });
  writeFileSync(programs.at('scene.json'), JSON.stringify(scene));
}

/** The first `closing` machines offer an hour, while no buyer runs. */
export async function offerHour(programs: Programs, closing: number): Promise<void> {
  const scene = sceneOf(programs);
  await startNetwork(programs);
  for (const [name, own] of Object.entries(plants)) {
    const machines = own.filter((machine) => machine < closing);
    if (machines.length === 0) continue;
    const owner = await startMember(programs, name);
    const [link = ''] = scene.links.filter((_, machine) => machines.includes(machine));
    await writeHour(scene, name, machines, 1);
    for (const buyer of buyers) {
      const count = fleets[buyer].filter((machine) => machines.includes(machine)).length;
      if (count > 0) await withHome(programs, buyer, ({ member }) => awaitOffers(member, owner, link, count));
    }
    await owner.stop();
    console.error(`The owner "${name}" has made its offers.`);
  }
}

export async function openOffers({ openHome: { index, keysOf } }: MemberContext, owners?: Hex[]): Promise<string[]> {
  const { items } = await index.offers({ buyers: [keysOf(0).account.address], owners, states: ['open'] });
  return items.map(({ offerId }) => String(offerId));
}

/** An owner makes only one offer to a buyer who has never paid. So the first of several is bought here. */
async function awaitOffers(member: MemberContext, seller: Program, link: string, count: number): Promise<void> {
  const { openHome, closing: signal } = member;
  const { owner } = await readListing(openHome, link);
  const untilOpen = (least: number) => seller.until(async () => (await openOffers(member, [owner])).length >= least, 2000);
  await untilOpen(1);
  if (count === 1) return;
  const [offerId = ''] = await openOffers(member, [owner]);
  const rule = signingGuard(member, openHome.keysOf(0).account.address, signal, async () => null);
  await runPurchase(member, offerId, { signal, onProgress: () => undefined }, rule);
  await untilOpen(count - 1);
}

export async function admit(programs: Programs, name: string, roles: number): Promise<void> {
  const networkFile = readFileSync(programs.at('network', 'network.json'), 'utf8');
  const { openHome } = await createMemberHome({ home: programs.at(name), lock, networkFile });
  const { applicationId } = await openHome.membership.apply({ name, contact: name, roles });
  const operator = await openNetworkOperator(programs.at('network'), openHome.network, lock);
  await operator.decide(applicationId, 'approve', '');
  await operator.fund(openHome.keysOf(0).account.address, 100n * COIN);
  await operator.close();
  await openHome.membership.enrol(1);
  await openHome.close();
}

export function columnsOf(machine: number) {
  return ['temperature', 'pressure', 'flow', 'power'].map((title) => ({ series: `m${machine}.${title}`, title }));
}

async function addFeed(owner: Call, machine: number, fromMs: number): Promise<string> {
  const { link } = await owner('feed.add', {
    name: `m${machine}`,
    source: 'plant',
    columns: columnsOf(machine),
    between: [],
    periodSeconds: 3600,
    fromMs,
    ...closingRules,
    price: PRICE,
    admits: 'all',
    checkOnDelivery: true,
    chart: false,
    pseudonymIndex: 0,
  });
  return link;
}

function shareFeeds(programs: Programs, owner: Call, { links }: Scene): Promise<void> {
  const path = programs.at('invitation');
  return withHome(programs, 'all', async ({ call }) => {
    for (const machine of plants.partner) {
      const { shareId, title } = await owner('share.add', { source: 'plant', series: columnsOf(machine), fromMs: 0, with: 'buyer', path });
      await owner('feed.change', { name: title, ...closingRules });
      const invitation = readFileSync(path, 'utf8');
      rmSync(path);
      const { code } = await call('invitation.accept', { invitation });
      await owner('share.confirm', { shareId, code: code ?? '' });
      links[machine] = linkOf(readInvitation(invitation).share);
    }
  });
}
