/**
 * A request with quality tests meets version 0.5.0, which ignores them. Rita runs 0.5.0, and Nina this program.
 * A request of version 3 and a listing and a feed with tests then meet 0.6.0, which cannot read them. The tests build on each other.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { TESTS_KEYWORD } from '../../../core/proofs/conditions/requirement.ts';
import { admit, type CliMember, draft, memberAt } from '../../kit/commands/cli-member.ts';
import { type Run, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { createStoryNetwork, freePortsInARow, storyServices } from '../../kit/networks/story-network.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

await enableQuickProofs();

const passphrase = 'a passphrase of a test';
const current: Run = { passphrase };
const released: Run = { passphrase, checkout: await releasedCheckout('f609027') };
const folder = mkdtempSync(join(tmpdir(), 'released-quality-'));
const network = join(folder, 'network');
const file = join(folder, 'request.json');
const publish = ['request', 'publish', '--file', file, '--price', '1', '--check-on-delivery'];
let services: Service | undefined;
let rita: CliMember;
let nina: CliMember;
let requestId: string;

const run = ({ home }: CliMember, program: Run, ...args: string[]) => vouchsafe([...args, '--home', home], program);

async function start(program: Run): Promise<void> {
  await services?.stop();
  services = await serve(['network', 'start', '--home', network], storyServices, program);
}

beforeAll(async () => {
  const slot = { asks: 'Temperature', kind: 'number', unit: 'Cel', claims: [], tests: [{ test: 'flat', readings: 5 }] };
  writeFileSync(file, JSON.stringify({ version: 2, slots: [slot], keywords: ['oven'] }));
  await createStoryNetwork(folder, passphrase);
  await start(released);
  rita = await admit(network, current, 'Rita', released);
  nina = await admit(network, current, 'Nina', current);
});

afterAll(async () => {
  await services?.stop();
  rmSync(folder, { recursive: true, force: true });
});

test('the request is refused while the judge runs 0.5.0, and that version still opens the home', async () => {
  expect((await run(nina, current, ...publish)).errors).toMatch(/TESTS_NEED_UPDATE.*needs an update for quality tests/s);
  expect(await memberAt(nina.home, released).cli('request', 'list')).toEqual([]);
});

test('only 0.5.0 shows the keyword that asks for an update', async () => {
  await start(current);
  ({ requestId } = await nina.cli(...publish));
  expect((await run(rita, released, 'request', 'show', requestId)).output).toContain(TESTS_KEYWORD);
  const { output } = await run(nina, current, 'request', 'show', requestId);
  expect(output).toContain('oven');
  expect(output).not.toContain(TESTS_KEYWORD);
});

test('an offer of 0.5.0 is not bought, until its owner has updated and made it again', async () => {
  const { datasetId } = await draft(rita);
  await rita.cli('dataset', 'publish', datasetId, '--no-proofs');
  const offer = ['offer', 'make', requestId, datasetId, '--columns', '2'];
  const { offerId } = await rita.cli(...offer);
  expect((await run(nina, current, 'purchase', 'accept', offerId)).errors).toMatch(/OFFER_TESTS_NOT_PROMISED.*update Vouchsafe/s);

  const updated = memberAt(rita.home, current);
  await updated.cli('offer', 'revoke', offerId);
  await updated.cli(...offer);
  await nina.cli('request', 'offers', requestId);
  await nina.cli('purchase', 'accept', offerId);
  expect(await nina.cli('purchase', 'confirm', offerId)).toMatchObject({ outcome: 'paid' });
});

test("0.5.0 refuses the buyer's home and its backup, but opens the owner's home", async () => {
  const refusal = /HOME_DOCUMENT_INVALID.*the version of Vouchsafe that wrote it/s;
  expect((await run(nina, released, 'request', 'list')).errors).toMatch(refusal);
  const backup = join(folder, 'nina.backup');
  const restored = memberAt(join(folder, 'restored'), released);
  // The home's passphrase and the backup's are read from the same descriptor.
  const twice = { passphrase: `${passphrase}\n${passphrase}` };
  await memberAt(nina.home, twice).cli('backup', 'save', backup, '--backup-passphrase-fd', '3');
  await memberAt(restored.home, { ...released, ...twice }).cli('backup', 'restore', backup, '--backup-passphrase-fd', '3');
  expect((await run(restored, released, 'request', 'list')).errors).toMatch(refusal);
  expect(await rita.cli('offer', 'list')).toMatchObject([{ state: 'paid' }]);
});

describe('a request of version 3 beside 0.6.0', async () => {
  const previous: Run = { passphrase, checkout: await releasedCheckout('b475e34') };
  const asking = ['request', 'publish', '--column', 'Temperature', '--unit', 'Cel', '--price', '1', '--check-on-delivery'];
  const holes = [...asking, '--max-hole', '2min'];
  let otto: CliMember;
  let offerId: string;

  test('is refused while the judge runs 0.6.0, which still checks what version 2 can express', async () => {
    await start(previous);
    otto = await admit(network, current, 'Otto', previous);
    expect((await run(nina, current, ...holes)).errors).toMatch(/TESTS_NEED_UPDATE.*needs an update for this request/s);
    const lowered = await nina.cli(...asking, '--column', 'Pressure', '--max-flat', '5');
    expect(lowered).toMatchObject({ requestVersion: 2, tests: 'on-delivery' });
    expect((await run(otto, previous, 'request', 'show', lowered.requestId)).output).toContain('never flat for more than 5');
  });

  test('gets no offer from an owner with 0.6.0, until that owner has updated', async () => {
    await start(current);
    const published = await run(nina, current, ...holes);
    expect(published.output).toContain('0.6.0 or older do not see this request');
    requestId = /requirement (0x\w+)/.exec(published.output)?.[1] ?? '';
    const { datasetId } = await draft(otto);
    await otto.cli('dataset', 'publish', datasetId, '--no-proofs');
    const canMeet = async ({ cli }: CliMember) => JSON.stringify(await cli('request', 'browse', '--can-meet')).includes(requestId);
    expect(await canMeet(otto)).toBe(false);
    expect((await run(otto, previous, 'offer', 'make', requestId, datasetId)).errors).toContain('REQUIREMENT_CONTRADICTS_CHAIN');

    const updated = memberAt(otto.home, current);
    expect(await canMeet(updated)).toBe(true);
    ({ offerId } = await updated.cli('offer', 'make', requestId, datasetId));
    expect((await run(otto, previous, 'offer', 'list')).errors).toContain('HOME_DOCUMENT_INVALID');
  });

  test('is not paid for by a buyer who is restored with 0.6.0, or while the judge runs 0.6.0', async () => {
    expect((await run(nina, previous, 'request', 'list')).errors).toContain('HOME_DOCUMENT_INVALID');
    const phrase = (await run(nina, current, 'identity', 'phrase')).output.trim();
    const restored = memberAt(join(folder, 'Nina again'), previous);
    await memberAt(restored.home, { ...previous, phrase }).cli('join', '--network', join(network, 'network.json'), '--name', 'Nina');
    await run(restored, previous, 'identity', 'restore');
    expect((await run(restored, previous, 'purchase', 'accept', offerId)).errors).toContain('REQUIREMENT_CONTRADICTS_CHAIN');

    await start(previous);
    expect((await run(nina, current, 'purchase', 'accept', offerId)).errors).toMatch(/TESTS_NEED_UPDATE.*Nothing was paid/s);
  });

  test('is paid for once the judge is updated, and 0.6.0 asks for an update to verify its evidence', async () => {
    await start(current);
    await nina.cli('purchase', 'accept', offerId);
    expect(await nina.cli('purchase', 'confirm', offerId)).toMatchObject({ outcome: 'paid' });
    const evidence = join(folder, 'evidence.zip');
    await nina.cli('evidence', 'save', offerId, evidence);
    const verify = ['evidence', 'verify', evidence, '--network', join(network, 'network.json')];
    expect(await vouchsafe(verify, { checkout: previous.checkout as string })).toMatchObject({
      errors: expect.stringContaining('EVIDENCE_NEWER_VERSION'),
    });
    expect(await vouchsafe(verify, {})).toMatchObject({ code: 0 });
  });
});

describe('a listing with tests beside 0.6.0', async () => {
  const previous: Run = { passphrase, checkout: await releasedCheckout('b475e34') };
  let lena: CliMember;
  let olaf: CliMember;
  let datasetId: string;
  let link: string;

  async function buy(buyer: CliMember, owner: CliMember, program: Run, listing: string): Promise<void> {
    const selling = await serve(['run', '--home', owner.home], 1, program);
    const bought = await buyer.cli('catalogue', 'buy', listing, '--wait', '600').finally(() => selling.stop());
    expect(bought).toMatchObject({ order: 'paid' });
  }

  test('is refused while the judge runs 0.6.0, and a new buyer buys from an owner with 0.6.0', async () => {
    await start(previous);
    lena = await admit(network, current, 'Lena', current);
    olaf = await admit(network, current, 'Olaf', previous);
    const rows = Array.from({ length: 300 }, (_, row) => `${(60 + 9 * Math.sin(row / 20) + Math.sin(row * row)).toFixed(2)}\n`);
    writeFileSync(`${file}.csv`, `Oil (°C)\n${rows.join('')}`);
    ({ datasetId } = await lena.cli('dataset', 'import', `${file}.csv`));
    const adding = ['listing', 'add', datasetId, '--price', '1', '--check-on-delivery', '--unlisted'];
    expect((await run(lena, current, ...adding, '--healthy')).errors).toContain('TESTS_NEED_UPDATE');
    expect((await run(lena, current, ...adding)).output).toContain('pass the test of a healthy sensor: Oil');

    const { listingId } = await olaf.cli('listing', 'add', (await draft(olaf)).datasetId, '--price', '1', '--check-on-delivery');
    await buy(lena, olaf, previous, listingId);
    expect(await memberAt(lena.home, previous).cli('catalogue', 'list')).toHaveLength(1);
  });

  test('is bought without its tests by 0.6.0, which the owner sees', async () => {
    await start(current);
    const adding = ['listing', 'add', datasetId, '--check-on-delivery', '--price'];
    await lena.cli(...adding, '2', '--healthy');
    ({ link } = await lena.cli(...adding, '1'));
    expect((await run(lena, previous, 'catalogue', 'list')).errors).toContain('HOME_DOCUMENT_INVALID');
    await buy(olaf, lena, current, link);
    const { output } = await run(lena, current, 'listing', 'show', datasetId);
    expect(output).toMatch(/1 of 1 columns tested for stuck sensors.*a healthy sensor \[checked on delivery\].*no quality tests: 1/s);
  });

  test('keeps its tests for an owner who is restored with 0.6.0, and then updates', async () => {
    const phrase = (await run(lena, current, 'identity', 'phrase')).output.trim();
    const restored = memberAt(join(folder, 'Lena again'), previous);
    await memberAt(restored.home, { ...previous, phrase }).cli('join', '--network', join(network, 'network.json'), '--name', 'Lena');
    await run(restored, previous, 'identity', 'restore');
    expect(await restored.cli('listing', 'show', datasetId)).toMatchObject({ link, earned: expect.anything() });
    expect(await memberAt(restored.home, current).cli('listing', 'show', datasetId)).toMatchObject({ alive: { tested: 1 } });
    expect((await run(restored, previous, 'catalogue', 'list')).errors).toContain('HOME_DOCUMENT_INVALID');
    expect(await lena.cli('listing', 'add', datasetId, '--price', '1', '--no-tests')).not.toHaveProperty('testedConditions');
  });
});

describe('a feed with tests beside 0.6.0', async () => {
  const previous: Run = { passphrase, checkout: await releasedCheckout('b475e34') };
  const patiently = { timeout: 300_000, interval: 2000 };
  const firstMs = (Math.floor(Date.now() / HOUR_MS) - 10) * HOUR_MS;
  const at = (hour: number) => new Date(firstMs + hour * HOUR_MS).toISOString();
  const feed = ['--source', 'press', '--columns', 'press.oil=Oil', '--period', '1h', '--grace', '1s', '--price', '1'];
  const limits = ['--budget', '9', '--from', at(0), '--until', at(100)];
  const running = new Map<string, Service>();
  let fay: CliMember;
  let otto: CliMember;
  let source: InfluxSource;
  let subscriptionId: string;

  async function runAs({ home }: CliMember, program: Run): Promise<CliMember> {
    await running.get(home)?.stop();
    running.set(home, await serve(['run', '--home', home], 1, program));
    return memberAt(home, program);
  }

  async function addSource({ cli }: CliMember): Promise<InfluxSource> {
    const port = await freePortsInARow(1);
    return { port, token: (await cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  }

  function send(to: InfluxSource, hour: number, isFrozen = false, minutes = 60) {
    const line = (minute: number) => `press oil=${isFrozen ? 70 : 60.5 + (minute % 7)} ${Date.parse(at(hour)) / 1000 + 60 * minute}`;
    return sendLines(to, Array.from({ length: minutes }, (_, minute) => line(minute)).join('\n'));
  }

  const expectPaid = (buyer: CliMember, id: string, paid: number) =>
    expect.poll(() => buyer.cli('subscription', 'show', id), patiently).toMatchObject({ paid });
  const expectSubscriber = (fields: object) =>
    expect.poll(async () => (await fay.cli('feed', 'show', 'Press')).subscribers, patiently).toEqual([fields]);

  beforeAll(async () => {
    await start(current);
    fay = await runAs(await admit(network, current, 'Fay', current), current);
    otto = await runAs(await admit(network, current, 'Oskar', previous), previous);
  });
  afterAll(() => Promise.all([...running.values()].map((program) => program.stop())));

  test('a new subscriber buys from an owner with 0.6.0', async () => {
    await send(await addSource(otto), 0);
    const { link } = await otto.cli('feed', 'add', 'Old', ...feed, '--check-on-delivery');
    await expectPaid(fay, (await fay.cli('subscription', 'add', link, ...limits)).subscriptionId, 1);
  });

  test('a subscriber with 0.6.0 orders without the tests, which the owner sees, and gets only the periods that pass', async () => {
    source = await addSource(fay);
    await send(source, 0, true);
    await send(source, 1);
    const { link } = await fay.cli('feed', 'add', 'Press', ...feed, '--check-on-delivery', '--test', 'Oil', '--max-flat', '30');
    ({ subscriptionId } = await otto.cli('subscription', 'add', link, ...limits));
    await expectPaid(otto, subscriptionId, 1);
    const { output } = await run(fay, current, 'feed', 'show', 'Press', '--suggest-tests');
    expect(output).toMatch(/no quality tests: 1.*outside.*flat for 60 readings.*delivered.*would have withheld 1 of the last 2 periods/s);
  });

  test('that subscriber orders the tests after its update, and learns why a period was withheld', async () => {
    otto = await runAs(otto, current);
    await expectSubscriber(expect.not.objectContaining({ withoutTests: true }));
    for (const hour of [2, 3, 4]) await send(source, hour, hour < 4, hour === 3 ? 30 : 60);
    await expectPaid(otto, subscriptionId, 2);
    const withheld = { state: 'missing', reason: 'The owner withheld this period because "Oil" was flat.' };
    const short = { state: 'missing', reason: expect.stringContaining('"Oil" had too few readings') };
    const unexplained = { state: 'missing', reason: expect.stringContaining('may have failed a test') };
    const { periods } = await otto.cli('subscription', 'show', subscriptionId);
    expect(periods.slice(0, 6)).toMatchObject([unexplained, { state: 'paid' }, withheld, short, { state: 'paid' }, unexplained]);
    expect((await otto.cli('subscription', 'show', subscriptionId, '--period', at(2))).periods).toMatchObject([withheld]);
  });

  test('changed tests make a version that the subscriber must accept, also if its order needs version 3', async () => {
    await fay.cli('feed', 'change', 'Press', '--test', 'Oil', '--max-flat', '30', '--while-above', 'Oil', '0', '--max-hole', '10min');
    expect(await otto.cli('subscription', 'show', subscriptionId)).toMatchObject({ newVersion: { version: 2, changes: ['tests'] } });
    await otto.cli('subscription', 'accept', subscriptionId, '2');
    await expectSubscriber(expect.objectContaining({ version: 2 }));
    await send(source, 5);
    await expectPaid(otto, subscriptionId, 3);
    await running.get(otto.home)?.stop();
    running.delete(otto.home);
    expect((await run(otto, previous, 'subscription', 'list')).errors).toContain('HOME_DOCUMENT_INVALID');
  });
});
