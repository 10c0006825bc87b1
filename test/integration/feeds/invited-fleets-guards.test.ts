/** Tests an invited fleet under misuse: stolen files, false letters and a maker that poses as another. No period is delivered. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { newestListing, storedListings } from '../../../core/services/member/home/listing-records.ts';
import type { Participant } from '../../../core/services/member/home/participant.ts';
import { openParticipant } from '../../../core/services/member/home/participant-home.ts';
import { mailboxOf } from '../../../core/services/member/market/fleet-letters.ts';
import { sendLetter } from '../../../core/services/member/market/mailboxes.ts';
import { readFleetInvitation } from '../../../core/sharing/fleets/invitation.ts';
import { type OfferedMachine, sealCustomerLetter } from '../../../core/sharing/fleets/letters.ts';
import { templateText } from '../../../core/sharing/listings/template.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const template = templateText({
  name: 'presses',
  columns: [{ title: 'heat', unit: '', kind: 'number' }],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
});

let scene: ShareScene;
let maker: Person;
let acme: Person;
let eve: Person;
let code: string;

const fileOf = (name: string) => scene.at('out', `${name}.vouchsafe-invitation`);
const fleetIn = (name: string) => readFleetInvitation(readFileSync(fileOf(name), 'utf8')).fleet;
const invite = (...words: string[]) => maker.types('fleet', 'invite', 'presses', ...words, '--machines', '1', '--out', scene.at('out'));
const customer = async (name: string) =>
  (await maker.types('fleet', 'customers', 'presses')).find((each: { customer: string }) => each.customer === name);
const supply = (machine: string, ...options: string[]) =>
  acme.types('fleet', 'supply', fileOf('Acme'), '--source', 'hall', '--machine', machine, '--columns', 'press.t=heat', '--yes', ...options);

async function inHome<Result>({ home }: Person, work: (participant: Participant) => Promise<Result>): Promise<Result> {
  const participant = await openParticipant({ home, lock });
  return work(participant).finally(() => participant.close());
}

beforeAll(async () => {
  scene = await startShareScene();
  maker = await scene.member('maker');
  acme = await scene.member('acme');
  eve = await scene.member('eve');
  writeFileSync(scene.at('presses.json'), template);
  await maker.types('fleet', 'create', 'presses', '--template', scene.at('presses.json'), '--into', scene.at('table'));
  ({ code } = await invite('Acme', 'Eve'));

  await acme.start();
  const port = await freePortsInARow(1);
  const { token } = await acme.types('source', 'add', 'hall', `influx://127.0.0.1:${port}`);
  await sendLines({ port, token }, `press t=20 ${Math.floor(Date.now() / 1000) - 7200}`);
  await acme.stop();
  await acme.types('fleet', 'supply', fileOf('Acme'), '--code', code);
  await customer('Acme');
});
afterAll(() => scene.end());

test('a letter that does not open is only a second use', async () => {
  const { bound } = await customer('Acme');
  await inHome(eve, (home) => sendLetter(home, 0, mailboxOf(fleetIn('Acme')), new Uint8Array()));
  await inHome(eve, (home) => sendLetter(home, 1, mailboxOf(fleetIn('Acme')), Uint8Array.of(1, ...new Uint8Array(99))));
  expect(await customer('Acme')).toMatchObject({ state: 'bound', bound, secondUses: { length: 2 }, obstacle: null });
});

test("the maker reads no more false listings than the customer's limit", async () => {
  await inHome(eve, async (home) => {
    const hex = (length: number) => toHex(home.random.bytes(length));
    const machines = Array.from({ length: 100 }, (_, place): OfferedMachine => {
      const share = { shareId: hex(8), key: hex(32), listingId: hex(32), secret: hex(32), fromMs: null };
      return { name: `press${place}`, state: 'running', share, answered: 1, declined: [] };
    });
    const box = await sealCustomerLetter(home.random, fleetIn('Eve'), home.keysOf(0).account.address, { version: 1, machines });
    await sendLetter(home, 0, mailboxOf(fleetIn('Eve')), box);
  });
  const refusals: string[] = (await customer('Eve')).machines.map(({ refusal }: { refusal: string }) => refusal);
  expect(['cannot be read', 'limit'].map((words) => refusals.filter((refusal) => refusal.includes(words)).length)).toEqual([1, 99]);
});

test('a known maker needs its code again under another name', async () => {
  await invite('Other', '--sender', 'Another maker');
  expect(await acme.tries('fleet', 'supply', fileOf('Other'))).toMatchObject({ error: { code: 'INVITATION_CODE_NEEDED' } });
});

test('a gateway that was a second use continues with the signed file', async () => {
  const passphrase = 'the passphrase of a gateway';
  const gateway = scene.personAt('gateway', passphrase);
  writeFileSync(scene.at('passphrase'), passphrase);
  const creating = ['--name', 'gate', '--coins', '1', '--delegate-passphrase-file', scene.at('passphrase')];
  await eve.types('delegate', 'create', gateway.home, ...creating);
  await makeOpeningCheap(gateway.home, passphrase);
  expect(await gateway.tries('fleet', 'supply', fileOf('Eve'), '--code', code)).toMatchObject({ state: 'taken' });
  await eve.types('fleet', 'supply', fileOf('Eve'), '--code', code, '--delegate', 'gate', '--out', fileOf('gate'));
  expect(await gateway.tries('fleet', 'supply', fileOf('gate'))).toMatchObject({ state: 'bound' });
});

test('the machines of a withdrawn file do not use up the limit of the next one', async () => {
  await supply('stolen');
  expect((await customer('Acme')).machines).toMatchObject([{ state: 'running' }]);
  await invite('Acme', '--again');
  await supply('press');
  expect((await customer('Acme')).machines).toMatchObject([
    { name: 'press', state: 'running' },
    { name: 'stolen', state: 'ended' },
  ]);
});

test('a skipped pause stays skipped if the machine is supplied again with its past', async () => {
  const { supplyId } = await supply('press');
  await acme.types('fleet', 'supplied', 'pause', supplyId, 'press');
  await acme.types('fleet', 'supplied', 'resume', supplyId, 'press');
  const [earlier] = (await acme.types('fleet', 'supplied', 'end', supplyId, 'press')).machines;
  const [later] = (await supply('press', '--past')).machines;
  const listings = (await inHome(acme, storedListings)).map(newestListing);
  const [before, after] = [earlier, later].map(({ listingId }) => listings.find((listing) => listing.listingId === listingId)?.skipped);
  expect(later.listingId).not.toBe(earlier.listingId);
  expect(before).toHaveLength(1);
  expect(after).toEqual(before);
});
