/**
 * A plant shares a dataset and two feeds with a newcomer, who joins with an admission. One feed is unsealed, and serves as a control.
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
import type { ShareChoice } from '../../core/operations/shares.ts';
import { createMemberHome } from '../../core/services/member/home/home-opening.ts';
import type { OpenHome } from '../../core/services/member/home/open-home.ts';
import { type MemberProgram, openProgram } from '../../core/services/member/program/program.ts';
import type { Call } from '../../core/services/member/work/member-context.ts';
import { networkIn } from '../../core/services/network/renewal.ts';
import { admit } from '../../core/services/operator/admissions.ts';
import { openOwnAuthority } from '../../core/services/operator/operator.ts';
import { entityRoles } from '../../core/sharing/chain/chain-reader.ts';
import { columnsHash } from '../../core/sharing/listings/delivery.ts';
import type { Admission } from '../../core/sharing/membership/admission.ts';
import { innerKeyOf, openInnerKey, partnerKeyOf } from '../../core/sharing/seal/keys.ts';
import { sendLines } from '../kit/sources/line-protocol.ts';
import type { Secret } from './encodings.ts';
import { key, text } from './known-secrets.ts';

const HOUR_MS = 3_600_000;
/** Long enough for a busy machine. */
const PATIENCE_MS = 900_000;

const columns = {
  'the sealed dataset': { title: 'Planted torque 5d21', unit: 'plantedunit5d21' },
  'the sealed feed': { title: 'Planted speed 8e47', unit: 'plantedunit8e47' },
  'the unsealed feed': { title: 'Planted level 93b6', unit: 'plantedunit93b6' },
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
      if (!choice.unsealed) sealedListings.push(listingId);
    }
    return [
      ...[plant, maker].map(({ admission }) => key("an admission's private key", admission.secret)),
      ...(await sealKeys(plant.openHome, maker.openHome, sealedListings)),
      ...columnSecrets(),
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

/** Gives each feed a source with the readings of one past hour. */
async function addSources(call: Call): Promise<ShareChoice[]> {
  const seconds = (Math.floor(Date.now() / HOUR_MS) - 5) * 3600;
  const choices: ShareChoice[] = [];
  for (const [source, column, unsealed] of [
    ['press', columns['the sealed feed'], false],
    ['tank', columns['the unsealed feed'], true],
  ] as const) {
    const { address, token } = await call('source.add', { name: source, url: 'influx://127.0.0.1:0' });
    const lines = [0, 60].map((offset) => `${source} value=${offset + 0.5} ${seconds + offset}`);
    await sendLines({ port: Number(new URL(address).port), token: token as string }, lines.join('\n'));
    choices.push({ source, series: [{ series: `${source}.value`, ...column }], unsealed });
  }
  return choices;
}

/** Takes a share up to its first delivery, and returns its listing. */
async function share(owner: Call, partner: Call, request: ShareChoice & { path: string; admission: Admission }): Promise<Hex> {
  const { shareId, listingId, feed } = await owner('share.add', { ...request, with: 'Maker' });
  if (feed !== null) await owner('feed.change', { name: feed, graceSeconds: 0 });
  await partner('invitation.accept', { invitation: readFileSync(request.path, 'utf8') });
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

function columnSecrets(): Secret[] {
  return Object.entries(columns).flatMap(([data, column]) => [
    text(`the title of ${data}`, column.title),
    text(`the unit of ${data}`, column.unit),
    text(`the column hash of ${data}`, columnsHash([column]).slice(2)),
  ]);
}
