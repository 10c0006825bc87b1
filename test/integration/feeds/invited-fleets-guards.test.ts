/** Tests an invited fleet under misuse: stolen files, false and old letters, a forged chain, crashes, and a maker that poses as another. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { templateText } from '../../../core/features/feeds/rules/template.ts';
import { mailboxOf } from '../../../core/features/fleets/fleet-letters.ts';
import { mailboxId, sendLetter } from '../../../core/features/fleets/mailboxes.ts';
import { readFleetInvitation } from '../../../core/features/fleets/rules/invitation.ts';
import { type OfferedMachine, sealCustomerLetter } from '../../../core/features/fleets/rules/letters.ts';
import { newestListing, storedListings } from '../../../core/features/listings/listing-records.ts';
import { invitationRecords } from '../../../core/features/listings/partners/accepted-invitations.ts';
import { invitationText } from '../../../core/features/listings/rules/invitation.ts';
import { signListing } from '../../../core/features/listings/rules/listing.ts';
import { orderIn } from '../../../core/features/listings/rules/order.ts';
import { requireListing, saltOf } from '../../../core/features/listings/selling/own-listings.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { catalogueSources } from '../../../core/platform/member/home/storage-nodes.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import type { IndexedRequest } from '../../../core/platform/rules/chain/chain-index.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { withCommandProgram } from '../../../core/program/member/command-program.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { addGateway } from '../../../electron/processes/vault/gateway.ts';
import { forgeEvents, readChain } from '../../kit/feeds/forging-operator.ts';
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

const patiently = { timeout: 120_000, interval: 1000 };

let scene: ShareScene;
let maker: Person;
let acme: Person;
let eve: Person;
let code: string;

const fileOf = (name: string) => scene.at('out', `${name}.vouchsafe-invitation`);
const fleetIn = (name: string) => readFleetInvitation(readFileSync(fileOf(name), 'utf8')).fleet;
const invite = (...args: string[]) => maker.cli('fleet', 'invite', 'presses', ...args, '--machines', '1', '--out', scene.at('out'));
const customer = async (name: string) =>
  (await maker.cli('fleet', 'customers', 'presses')).find((each: { customer: string }) => each.customer === name);
const supply = (machine: string, ...options: string[]) => supplyAs('Acme', machine, ...options);
const supplyAs = (name: string, machine: string, ...options: string[]) =>
  acme.cli('fleet', 'supply', fileOf(name), '--source', 'hall', '--machine', machine, '--columns', 'press.t=heat', '--yes', ...options);

async function inHome<Result>({ home }: Person, work: (openHome: OpenHome) => Promise<Result>): Promise<Result> {
  const openHome = await unlockMemberHome({ home, lock });
  return work(openHome).finally(() => openHome.close());
}

/** Keeps one program open for all calls of `work`. Each typed command is a restart. */
const inProgram = <Result>({ home }: Person, work: (call: Call) => Promise<Result>) =>
  withCommandProgram({ home, lock }, { warn: () => undefined, onError: (error) => expect.fail(error.message) }, work);

function atStorageNodes(statement: string, ...values: string[]) {
  const files = globSync('**/proxy.sqlite', { cwd: scene.at('network') });
  expect(files).toHaveLength(3);
  return files.flatMap((file) => {
    using database = new DatabaseSync(scene.at('network', file), { timeout: 60_000 });
    return database.prepare(statement).all(...values);
  });
}

/** Copies a mailbox. The result makes all storage nodes serve that copy again. */
function copyMailbox(name: string): () => void {
  const { maker: opener, key } = fleetIn(name);
  const id = mailboxId(opener, key);
  const [row] = atStorageNodes('SELECT letters, state FROM mailbox WHERE id = ?', id);
  const statement = 'UPDATE mailbox SET letters = ?, state = ?, closed_serial = NULL WHERE id = ? RETURNING id';
  return () => expect(atStorageNodes(statement, String(row?.letters), String(row?.state), id)).toHaveLength(3);
}

/** Lets the maker read its mailboxes. Once it has written a document of the kind `after`, its next one of `before` and all later are lost. */
async function crashMaker(after: string, before: string): Promise<void> {
  const { write } = HomeStore.prototype;
  let isArmed = false;
  let hasCrashed = false;
  using _ = vi.spyOn(HomeStore.prototype, 'write').mockImplementation(async function (this: HomeStore, name, value) {
    if (this.folder !== maker.home) return write.call(this, name, value);
    hasCrashed ||= isArmed && name.startsWith(before);
    if (hasCrashed) throw new Error('crash');
    isArmed ||= name.startsWith(after);
    return write.call(this, name, value);
  });
  await expect(inProgram(maker, (call) => call('customer.refresh', { name: 'presses' }))).rejects.toThrow('crash');
}

const sharesOfMaker = async (listingId: string) =>
  (await inHome(maker, invitationRecords)).filter(({ share }) => share.listingId === listingId);
const isInFleet = async (machine: string) => JSON.stringify(await maker.cli('fleet', 'show', 'presses')).includes(machine);

beforeAll(async () => {
  scene = await startShareScene();
  maker = await scene.member('maker');
  acme = await scene.member('acme');
  eve = await scene.member('eve');
  writeFileSync(scene.at('presses.json'), template);
  await maker.cli('fleet', 'create', 'presses', '--template', scene.at('presses.json'), '--into', scene.at('table'));
  ({ code } = await invite('Acme', 'Eve'));

  await acme.start();
  const port = await freePortsInARow(1);
  const { token } = await acme.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`);
  await sendLines({ port, token }, `press t=20 ${Math.floor(Date.now() / 1000) - 7200}`);
  await acme.stop();
  await acme.cli('fleet', 'supply', fileOf('Acme'), '--code', code);
  await customer('Acme');
});
afterAll(() => scene.end());

test('a mailbox letter that cannot be decrypted counts as a second use of the invitation, and blocks nothing', async () => {
  const { bound } = await customer('Acme');
  await inHome(eve, (home) => sendLetter(home, 0, mailboxOf(fleetIn('Acme')), new Uint8Array()));
  await inHome(eve, (home) => sendLetter(home, 1, mailboxOf(fleetIn('Acme')), Uint8Array.of(1, ...new Uint8Array(99))));
  expect(await customer('Acme')).toMatchObject({ state: 'bound', bound, secondUses: { length: 2 }, obstacle: null });
});

test("the maker looks up no more fake listings than the customer's machine limit allows", async () => {
  await inHome(eve, async (home) => {
    const hex = (length: number) => toHex(home.random.bytes(length));
    const machines = Array.from({ length: 100 }, (_, index): OfferedMachine => {
      const share = { shareId: hex(8), key: hex(32), listingId: hex(32), secret: hex(32), fromMs: null };
      return { name: `press${index}`, state: 'running', share, answered: 1, declined: [] };
    });
    const box = await sealCustomerLetter(home.random, fleetIn('Eve'), home.keysOf(0).account.address, { version: 1, machines });
    await sendLetter(home, 0, mailboxOf(fleetIn('Eve')), box);
  });
  const refusals: string[] = (await customer('Eve')).machines.map(({ refusal }: { refusal: string }) => refusal);
  expect(['cannot be read', 'limit'].map((command) => refusals.filter((refusal) => refusal.includes(command)).length)).toEqual([1, 99]);
});

test('a customer must enter the code again if a known maker invites under another name', async () => {
  const { from } = readFleetInvitation(readFileSync(fileOf('Acme'), 'utf8'));
  for (const [name, sender] of Object.entries({ Other: 'Another maker', Marked: `${from} ✔` })) {
    await invite(name, '--sender', sender);
    expect(await acme.tries('fleet', 'supply', fileOf(name))).toMatchObject({ error: { code: 'INVITATION_CODE_NEEDED' } });
  }
});

test('a gateway that was refused as a second use of an invitation continues once its member signs the file', async () => {
  const passphrase = 'the passphrase of a gateway';
  const gateway = scene.personAt('gateway', passphrase);
  writeFileSync(scene.at('passphrase'), passphrase);
  const creating = ['--name', 'gate', '--coins', '1', '--delegate-passphrase-file', scene.at('passphrase')];
  await eve.cli('delegate', 'create', gateway.home, ...creating);
  await makeOpeningCheap(gateway.home, passphrase);
  expect(await gateway.tries('fleet', 'supply', fileOf('Eve'), '--code', code)).toMatchObject({ state: 'taken' });
  const { secondUses } = await customer('Eve');
  await eve.cli('fleet', 'supply', fileOf('Eve'), '--code', code, '--delegate', 'gate', '--out', fileOf('gate'));
  expect(await gateway.tries('fleet', 'supply', fileOf('gate'))).toMatchObject({ state: 'bound' });
  const [{ address }] = (await gateway.cli('identity', 'show')).pseudonyms;
  expect(secondUses).toContain(address);
  expect((await customer('Eve')).secondUses).toEqual(secondUses.filter((other: string) => other !== address));
});

test("the app stores a gateway's invitation only in encrypted form", async () => {
  const passphrase = 'the passphrase of a gateway';
  const gateway = scene.personAt('hall', passphrase);
  await invite('Hall');
  const { supplyId } = await eve.cli('fleet', 'supply', fileOf('Hall'), '--code', code);
  const host = { notify: vi.fn(), log: vi.fn(), logHealth: vi.fn(), translate: english };
  const program = await openProgram(await unlockMemberHome({ home: eve.home, lock }), host);
  const request = { name: 'hall', workingBalance: String(10n ** 18n), home: gateway.home, passphrase, supply: supplyId };
  await addGateway(program, request).finally(() => program.close());
  const files = globSync('**', { cwd: gateway.home, withFileTypes: true }).filter((entry) => entry.isFile());
  expect(files.filter(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`).includes(fleetIn('Hall').key.slice(2)))).toEqual([]);
  await makeOpeningCheap(gateway.home, passphrase);
  await gateway.cli('fleet', 'supply', supplyId);
  expect(await customer('Hall')).toMatchObject({ state: 'bound', secondUses: [] });
  expect(await gateway.cli('fleet', 'supply', supplyId)).toMatchObject({ state: 'bound' });
});

test('machines from a withdrawn invitation do not count towards the limit of the next invitation', async () => {
  await supply('stolen');
  expect((await customer('Acme')).machines).toMatchObject([{ state: 'running' }]);
  await invite('Acme', '--again');
  await supply('press');
  expect((await customer('Acme')).machines).toMatchObject([
    { name: 'press', state: 'running' },
    { name: 'stolen', state: 'ended' },
  ]);
});

test('the hours of a pause stay skipped if the machine is supplied again with --past', async () => {
  const { supplyId } = await supply('press');
  await acme.cli('fleet', 'supplied', 'pause', supplyId, 'press');
  await acme.cli('fleet', 'supplied', 'resume', supplyId, 'press', '--skip-paused');
  const [earlier] = (await acme.cli('fleet', 'supplied', 'end', supplyId, 'press')).machines;
  const [later] = (await supply('press', '--past', '--accept-changes')).machines;
  const listings = (await inHome(acme, storedListings)).map(newestListing);
  const [before, after] = [earlier, later].map(({ listingId }) => listings.find((listing) => listing.listingId === listingId)?.skipped);
  expect(later.listingId).not.toBe(earlier.listingId);
  expect(before).toHaveLength(1);
  expect(after).toEqual(before);
});

test('the plan for --past warns that it includes a pause during which the machine was ended', async () => {
  const { supplyId } = await supply('press');
  for (const step of ['pause', 'end']) await acme.cli('fleet', 'supplied', step, supplyId, 'press');
  const warning = expect.stringContaining('ended during that pause');
  expect((await supply('press', '--dry-run', '--past')).plan.warnings).toContainEqual(warning);
  expect((await supply('press', '--dry-run')).plan.warnings).not.toContainEqual(warning);
});

test('a machine joins once, although the maker crashes after each step', async () => {
  await invite('Crash');
  const [{ listingId }] = (await supplyAs('Crash', 'lathe')).machines;
  await crashMaker('fleet-', '');
  await crashMaker('fleet-', 'invitation-');
  await crashMaker('invitation-', 'subscription-');
  await crashMaker('subscription-', 'invitation-');
  await crashMaker('invitation-', 'customer-');
  expect(await customer('Crash')).toMatchObject({ machines: [{ state: 'running' }], obstacle: null });
  const subscriptions = await inProgram(maker, (call) => call('subscription.list', {}));
  const own = subscriptions.filter((each) => each.listingId === listingId);
  expect(own).toHaveLength(1);
  expect(await sharesOfMaker(listingId)).toMatchObject([{ askedWith: own[0]?.subscriptionId }]);
});

test('withdrawing an invitation ends a machine that had only partly joined', async () => {
  await invite('Halfway');
  const [{ listingId }] = (await supplyAs('Halfway', 'mill')).machines;
  await crashMaker('invitation-', 'customer-');
  expect(await sharesOfMaker(listingId)).toHaveLength(1);
  await maker.cli('fleet', 'withdraw', 'presses', 'Halfway');
  expect(await sharesOfMaker(listingId)).toEqual([]);
});

test('a machine that is removed after it partly joined stays out of the fleet', async () => {
  await invite('Removed');
  await supplyAs('Removed', 'saw');
  await crashMaker('fleet-', '');
  await maker.cli('fleet', 'remove', 'presses', 'Removed/saw');
  expect((await customer('Removed')).machines).toMatchObject([{ state: 'removed' }]);
  expect(await isInFleet('Removed/saw')).toBe(false);
});

test('a machine that is removed after its invitation was withdrawn stays removed under the next invitation', async () => {
  await invite('Again');
  await supplyAs('Again', 'drill');
  await customer('Again');
  await invite('Again', '--again');
  await maker.cli('fleet', 'remove', 'presses', 'Again/drill');
  await supplyAs('Again', 'drill');
  expect((await customer('Again')).machines).toMatchObject([{ state: 'removed' }]);
});

test("another pseudonym does not continue an earlier invitation's machine, unless the maker readmits it", async () => {
  await invite('Robbed');
  await supplyAs('Robbed', 'crane');
  await customer('Robbed');
  // An unused invitation in between must not free the name.
  await invite('Robbed', '--again');
  await invite('Robbed', '--again');
  await inHome(eve, async (home) => {
    const hex = (length: number) => toHex(home.random.bytes(length));
    const share = { shareId: hex(8), key: hex(32), listingId: hex(32), secret: hex(32), fromMs: null };
    const machines: OfferedMachine[] = [{ name: 'crane', state: 'running', share, answered: 1, declined: [] }];
    const box = await sealCustomerLetter(home.random, fleetIn('Robbed'), home.keysOf(0).account.address, { version: 1, machines });
    await sendLetter(home, 0, mailboxOf(fleetIn('Robbed')), box);
  });
  expect((await customer('Robbed')).machines).toMatchObject([{ refusal: expect.stringContaining('Another machine has this name') }]);
  await maker.cli('fleet', 'remove', 'presses', 'Robbed/crane');
  await maker.tries('fleet', 'readmit', 'presses', 'Robbed/crane');
  // The name is free, so the maker gets as far as the invented listing.
  expect((await customer('Robbed')).machines).toMatchObject([{ refusal: expect.stringContaining('cannot be read') }]);
});

test('replayed mailbox letters do not restore an ended machine, an earlier limit or a withdrawn invitation', async () => {
  await invite('Replay');
  const { supplyId } = await supplyAs('Replay', 'oven');
  expect((await customer('Replay')).machines).toMatchObject([{ state: 'running' }]);
  const serveOldLetters = copyMailbox('Replay');
  const readAsMaker = async (call: Call) =>
    (await call('customer.refresh', { name: 'presses' })).find((each) => each.customer === 'Replay');
  const readAsCustomer = async (call: Call) => (await call('supply.refresh', { supply: supplyId }))[0];

  /** The reader sees the newest letters, then the old ones, and those again after a restart. */
  async function expectLasting(reader: Person, read: (call: Call) => Promise<unknown>, view: object): Promise<void> {
    const serveNewest = copyMailbox('Replay');
    await inProgram(reader, async (call) => {
      expect(await read(call)).toMatchObject(view);
      serveOldLetters();
      expect(await read(call)).toMatchObject(view);
    });
    serveOldLetters();
    expect(await inProgram(reader, read)).toMatchObject(view);
    serveNewest();
  }

  const machines = [{ state: 'ended' }];
  await acme.cli('fleet', 'supplied', 'end', supplyId, 'oven');
  await expectLasting(maker, readAsMaker, { state: 'bound', machines, obstacle: null });
  await maker.cli('fleet', 'invite', 'presses', 'Replay', '--machines', '2', '--out', scene.at('out'));
  await expectLasting(acme, readAsCustomer, { machinesMax: 2, machines, obstacle: null });

  await supplyAs('Replay', 'oven');
  await maker.cli('fleet', 'withdraw', 'presses', 'Replay');
  await expectLasting(acme, readAsCustomer, { state: 'withdrawn', machines, obstacle: null });
  await expectLasting(maker, readAsMaker, { state: 'withdrawn', machines, obstacle: null });
  serveOldLetters();
  await customer('Replay');
  const { maker: opener, key } = fleetIn('Replay');
  expect(atStorageNodes('SELECT id FROM mailbox WHERE id = ? AND closed_serial > 0', mailboxId(opener, key))).toHaveLength(3);
});

test("a listing that the operator forged in the customer's name adds no machine to the fleet", async () => {
  await invite('Forged');
  const [{ listingId }] = (await supplyAs('Forged', 'kiln')).machines;
  const stored = await inHome(acme, (home) => requireListing(home, listingId));
  const { listing, signed } = stored.versions.at(-1) as (typeof stored.versions)[number];
  const { signature } = await inHome(eve, (home) =>
    signListing(home.random, home.keysOf(0).account, catalogueSources(home, 0).deployment, saltOf(stored), listing),
  );
  const replace = (from: string, to: string) =>
    atStorageNodes('UPDATE listing_version SET signed = replace(signed, ?, ?) WHERE listing_id = ?', from, to, listingId);
  replace(signed.signature, signature);
  const { output } = await maker.run('fleet', 'customers', 'presses');
  replace(signature, signed.signature);
  expect(output).toMatch(/Forged\/kiln {2}(joining|refused)/);
  expect(await isInFleet('Forged/kiln')).toBe(false);
  expect((await customer('Forged')).machines).toMatchObject([{ state: 'running' }]);
});

test("a request that the operator forged in the maker's name gets no readings, even from a pre-confirmed share", async () => {
  await invite('Chain');
  const [{ listingId }] = (await supplyAs('Chain', 'pump', '--past')).machines;
  await customer('Chain');
  // Only with the share's secrets can Eve publish a request on which the market would accept an offer.
  const [accepted] = await sharesOfMaker(listingId);
  writeFileSync(scene.at('stolen.vouchsafe-share'), invitationText((accepted as NonNullable<typeof accepted>).share, scene.networkFile));
  await eve.cli('share', 'accept', scene.at('stolen.vouchsafe-share'));
  const requests = (await readChain(eve, (tables) => tables.requests({}).items)).filter(
    ({ words }) => orderIn(words)?.listing === listingId,
  );
  const ofMaker = requests.find(({ buyer }) => buyer === fleetIn('Chain').maker) as IndexedRequest;
  const ofEve = requests.find((request) => request !== ofMaker) as IndexedRequest;
  const { requestId, requirementHash, price, deadline } = ofEve;
  const showAs = (buyer: string, command: string) =>
    forgeEvents(scene, ['Published', requestId, buyer, requirementHash, [price, deadline, 0, false], command]);
  const sealKeyOf = ({ words }: IndexedRequest) => orderIn(words)?.share?.seal?.key as string;
  const offeredFor = async () => {
    const offers = await readChain(eve, (tables) => tables.offers({}).items);
    return offers.map((offer) => offer.requestId).filter((id) => id === requestId || id === ofMaker.requestId);
  };

  await showAs(ofMaker.buyer, ofMaker.words.replace(sealKeyOf(ofMaker), sealKeyOf(ofEve)));
  await acme.start();
  await acme.cli('feed', 'change', listingId, '--grace', '1s');
  await expect
    .poll(() => acme.cli('feed', 'show', listingId), patiently)
    .toMatchObject({
      subscribers: [{ buyer: ofMaker.buyer, state: 'refused', openOffers: 0 }],
      periods: expect.arrayContaining([expect.objectContaining({ state: 'waiting' })]),
    });
  await acme.stop();
  expect(await offeredFor()).toEqual([]);

  await showAs(ofEve.buyer, ofEve.words);
  await acme.start();
  await expect.poll(offeredFor, patiently).not.toEqual([]);
  await acme.stop();
  expect(await offeredFor()).toEqual([ofMaker.requestId]);
});
