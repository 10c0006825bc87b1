/**
 * A plant shares a dataset and two feeds with a newcomer, who joins with an admission. One feed has a price.
 * The plant then sends a machine's hour through a channel.
 * The programs' logs and errors go to `logs/shares`. Their events and responses, which the app passes to its window, go to `views`.
 */
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';
import { type Hex, toHex } from '../../core/base/bytes.ts';
import { english } from '../../core/base/sentence.ts';
import type { DocumentLock } from '../../core/crypto/sealed-document.ts';
import { type Template, templateText } from '../../core/features/feeds/rules/template.ts';
import { supplyDocument } from '../../core/features/fleets/supplies/record.ts';
import { columnsHash } from '../../core/features/listings/rules/delivery.ts';
import { KEY_COLUMN, openKeyCell } from '../../core/features/listings/rules/seals/key-trade.ts';
import { partnerKeyOf } from '../../core/features/listings/rules/share-rules.ts';
import type { ShareChoice } from '../../core/features/shares/operations/shares.ts';
import type { OpenHome } from '../../core/platform/member/home/open-home.ts';
import type { Call } from '../../core/platform/member/work/member-context.ts';
import { networkIn } from '../../core/platform/network-file/renewal.ts';
import { entityRoles } from '../../core/platform/rules/chain/chain-reader.ts';
import type { Admission } from '../../core/platform/rules/membership/admission.ts';
import { createMemberHome } from '../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../core/program/member/program.ts';
import { admit } from '../../core/program/operator/admissions.ts';
import { openNetworkOperator, openOwnAuthority } from '../../core/program/operator/operator.ts';
import { innerKeyOf, openInnerKey } from '../../core/trade/rules/seals/inner-key.ts';
import { sendLines } from '../kit/sources/line-protocol.ts';
import type { Secret } from './encodings.ts';
import { key, text } from './known-secrets.ts';

const PRICE = 10n ** 17n;
const HOUR_MS = 3_600_000;
/** Long enough for a busy machine. */
const PATIENCE_MS = 900_000;

const columns = {
  'the sealed dataset': { title: 'Planted torque 5d21', unit: 'plantedunit5d21' },
  'the sealed feed': { title: 'Planted speed 8e47', unit: 'plantedunit8e47' },
  'the priced feed': { title: 'Planted level 93b6', unit: 'plantedunit93b6' },
};

const template: Template = {
  name: 'ovens',
  columns: [{ title: 'heat', unit: 'Cel', kind: 'number' }],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

interface Place {
  readonly folder: string;
  readonly lock: DocumentLock;
  readonly artifactFolder: string;
}

/** Plays the story on the running network in `folder`, and returns its secrets. */
export async function playShares(place: Place): Promise<Secret[]> {
  for (const name of ['views', 'invitations']) mkdirSync(join(place.folder, name));
  const programs: MemberProgram[] = [];
  try {
    const start = async (name: string, roles: number) => {
      const { openHome, admission } = await joinWithAdmission(place, name, roles);
      const program = await openRecorded(place, name, openHome);
      programs.push(program);
      await program.begin();
      return { openHome, admission, call: program.call };
    };
    const plant = await start('plant', entityRoles.owner);
    const maker = await start('maker', entityRoles.consumer);

    const choices = [await importDataset(place, plant.call), ...(await addSources(plant.call))];
    const sealedListings: Hex[] = [];
    for (const [number, choice] of choices.entries()) {
      const path = join(place.folder, 'invitations', `${number}.vouchsafe-share`);
      const listingId = await share(plant.call, maker.call, { ...choice, path, admission: maker.admission });
      if (choice.price === undefined) sealedListings.push(listingId);
    }
    const machineListing = await supplyMachine(place, plant.call, maker.call);
    return [
      ...[plant, maker].map(({ admission }) => key("an admission's private key", admission.secret)),
      ...(await sealKeys(plant.openHome, maker.openHome, [...sealedListings, machineListing])),
      await channelKey(plant.openHome, maker.openHome, machineListing),
      ...(await newsTickets(plant.openHome)),
      ...columnSecrets(),
      text('the hash of no columns', columnsHash([]).slice(2)),
    ];
  } finally {
    for (const program of programs) await program.close();
  }
}

async function joinWithAdmission({ folder, lock, artifactFolder }: Place, name: string, roles: number) {
  const networkHome = join(folder, 'network');
  const held = await networkIn(networkHome);
  const { admission } = await admit(await openOwnAuthority(networkHome, lock), held, { invitee: name });
  const { openHome } = await createMemberHome({ home: join(folder, name), lock, artifactFolder, networkFile: held.text });
  const { state } = await openHome.membership.apply({ name, contact: name, roles }, undefined, admission);
  assert.equal(state, 'approved');
  await openHome.membership.enrol(1);
  const operator = await openNetworkOperator(networkHome, openHome.network, lock);
  await operator.fund(openHome.keysOf(0).account.address, 100n * PRICE).finally(() => operator.close());
  return { openHome, admission };
}

async function openRecorded({ folder }: Place, name: string, openHome: OpenHome): Promise<MemberProgram> {
  const log = (line: string) => appendFileSync(join(folder, 'logs/shares'), `${name}: ${line}\n`);
  const show = (value: unknown) => appendFileSync(join(folder, 'views', name), `${printed(value)}\n`);
  const program = await openProgram(openHome, { log, notify: (_, value) => show(value), translate: english });
  const call: Call = async (operation, request) => {
    try {
      const response = await program.call(operation, request, { onProgress: show });
      show(response);
      return response;
    } catch (error) {
      log(printed(error));
      throw error;
    }
  };
  return { ...program, call };
}

/** Prints a value with everything in it. Bytes become hexadecimal, so the search can find them. */
function printed(value: unknown): string {
  const json = JSON.stringify(value, (_, each) =>
    each instanceof Uint8Array ? toHex(each) : typeof each === 'bigint' ? String(each) : each,
  );
  return value instanceof Error ? `${inspect(value, { depth: null })} ${json}` : json;
}

async function importDataset({ folder }: Place, call: Call): Promise<ShareChoice> {
  const { title, unit } = columns['the sealed dataset'];
  const path = join(folder, 'shared.csv');
  writeFileSync(path, `time,${title}\n2026-01-01T00:00:00Z,1.5\n2026-01-01T00:01:00Z,2.5\n`);
  const { datasetId } = await call('dataset.import', { path, columns: null, units: { [title]: unit }, pseudonymIndex: 0 });
  return { datasetId };
}

/** Gives each feed a source. */
async function addSources(call: Call): Promise<ShareChoice[]> {
  const choices: ShareChoice[] = [];
  for (const [source, column, price] of [
    ['press', columns['the sealed feed'], undefined],
    ['tank', columns['the priced feed'], String(PRICE)],
  ] as const) {
    await addSource(call, source);
    choices.push({ source, series: [{ series: `${source}.value`, ...column }], fromMs: 0, price });
  }
  return choices;
}

/** Adds a source with the readings of one past hour. */
async function addSource(call: Call, source: string): Promise<void> {
  const seconds = (Math.floor(Date.now() / HOUR_MS) - 5) * 3600;
  const { address, token } = await call('source.add', { name: source, url: 'influx://127.0.0.1:0' });
  const lines = [0, 60].map((offset) => `${source} value=${offset + 0.5} ${seconds + offset}`);
  await sendLines({ port: Number(new URL(address).port), token: token as string }, lines.join('\n'));
}

/** Takes an invited machine up to its first acknowledged hour, and returns its listing. */
async function supplyMachine({ folder }: Place, customer: Call, maker: Call): Promise<Hex> {
  const { name } = template;
  const path = join(folder, 'invitations', 'fleet.vouchsafe-invitation');
  await maker('fleet.create', { name, template: templateText(template), path: join(folder, 'fleet-table') });
  const { code } = await maker('customer.invite', { name, customer: 'Plant' });
  await maker('customer.save', { name, customer: 'Plant', path });
  await customer('supply.accept', { invitation: readFileSync(path, 'utf8'), code });
  await addSource(customer, 'oven');
  const heat = { title: 'heat', series: 'oven.value', unit: 'Cel' };
  const { machines } = await customer('supply.add', { supply: name, machine: 'oven', source: 'oven', columns: [heat], fromMs: 0 });
  const listingId = machines[0]?.listingId as Hex;
  await customer('feed.change', { name: listingId, graceSeconds: 0 });
  await maker('customer.refresh', { name });
  await waitFor('the maker acknowledges an hour', async () => (await customer('supply.list', {}))[0]?.machines[0]?.delivered);
  return listingId;
}

/** Takes a share up to its first delivery, and returns its listing. */
async function share(owner: Call, partner: Call, request: ShareChoice & { path: string; admission: Admission }): Promise<Hex> {
  const { shareId, listingId, feed } = await owner('share.add', { ...request, with: 'Maker' });
  if (feed !== null) await owner('feed.change', { name: feed, graceSeconds: 0 });
  const consent = request.price === undefined ? {} : { price: request.price, budget: request.price };
  await partner('invitation.accept', { invitation: readFileSync(request.path, 'utf8'), ...consent });
  const view = async () => (await partner('invitation.list', { shareId }))[0];
  const code = await waitFor('the partner asks', async () => (await view())?.code);
  await assert.rejects(owner('share.confirm', { shareId, code: '1234' }), { code: 'SHARE_PARTNER_UNKNOWN' });
  await owner('share.confirm', { shareId, code });
  await waitFor('the partner gets data', async () => (await view())?.delivered);
  await owner('share.list', {});
  return listingId as Hex;
}

async function waitFor<Result>(what: string, attempt: () => Promise<Result | null | undefined>): Promise<Result> {
  for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await delay(2000)) {
    const result = await attempt();
    if (result) return result;
  }
  throw new Error(`it never happens that ${what}`);
}

/** Takes the inner keys out of the boxes on the chain, so the search looks for the keys that were really used. */
async function sealKeys(owner: OpenHome, partner: OpenHome, listings: readonly Hex[]): Promise<Secret[]> {
  const { account } = partner.keysOf(0);
  const { items: offers } = await partner.index.offers({ buyers: [account.address] });
  const secrets: Secret[] = [];
  for (const listingId of listings) {
    const partnerKey = partnerKeyOf(account, listingId);
    secrets.push(key('a private partner key', partnerKey.privateKey));
    for (const { offerId, words, datasetId } of offers) {
      const innerKey = await openInnerKey(partnerKey, offerId, words);
      if (innerKey === null) continue;
      assert.equal(toHex(innerKey), toHex(innerKeyOf(owner.keysOf(0).account, datasetId)));
      secrets.push(key('an inner key', innerKey));
    }
  }
  assert.equal(secrets.length, 2 * listings.length, 'each sealed share must have one offer with a box');
  return secrets;
}

/** Takes the channel's key out of the maker's purchase, so the search looks for the key that was really used. */
async function channelKey(customer: OpenHome, maker: OpenHome, listingId: Hex): Promise<Secret> {
  const { account } = maker.keysOf(0);
  const partnerKey = partnerKeyOf(account, listingId);
  const shareId = (await customer.records(supplyDocument))[0]?.machines[0]?.shareId as Hex;
  const { items: offers } = await maker.index.offers({ buyers: [account.address] });
  for (const { offerId, requestId, words } of offers) {
    if ((await openInnerKey(partnerKey, offerId, words)) === null) continue;
    const cell = await (await maker.tables).firstReceivedText(String(offerId), KEY_COLUMN);
    const opened = await openKeyCell(partnerKey, { listingId, shareId, requestId }, cell);
    if (opened !== null) return key('a channel key', opened);
  }
  throw new Error('the maker has bought no channel key');
}

/** The story asks for the tickets itself, because a program does so only in a network of companies' nodes. */
async function newsTickets({ world, network, keysOf }: OpenHome): Promise<Secret[]> {
  const nodes = world.storageNodes(network, network.proxies, keysOf(0));
  const tickets = await Promise.all(nodes.map((node) => node.newsTicket(AbortSignal.timeout(PATIENCE_MS))));
  return tickets.map((ticket, position) => text(`a news ticket of proxy ${position + 1}`, ticket));
}

function columnSecrets(): Secret[] {
  return Object.entries(columns).flatMap(([data, column]) => [
    text(`the title of ${data}`, column.title),
    text(`the unit of ${data}`, column.unit),
    text(`the column hash of ${data}`, columnsHash([column]).slice(2)),
  ]);
}
