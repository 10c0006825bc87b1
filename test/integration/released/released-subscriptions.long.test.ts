/** Trades, subscribes and shares between this program and each release that has feeds, in both directions, and on the services of both. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { invitationText, readInvitation } from '../../../core/sharing/listings/invitation.ts';
import { type Run, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { admit, draft, type Member, sell, typist } from '../../kit/commands/typing-member.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { freePortsInARow, storyServices } from '../../kit/networks/story-network.ts';
import { type Release, releasedCheckout } from '../../kit/released/released-program.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const passphrase = 'a passphrase of a test';
const current: Run = { passphrase };
const patiently = { timeout: 600_000, interval: 1000 };
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 10) * HOUR_MS;
const from = new Date(firstMs).toISOString();
const until = new Date(firstMs + 100 * HOUR_MS).toISOString();

describe.each([
  ['c9ea441', 'current'],
  ['current', 'c9ea441'],
  ['61c4464', 'current'],
  ['current', '61c4464'],
  ['91ee2ac', 'current'],
  ['current', '91ee2ac'],
] as const)('a %s owner and a %s buyer', (ownerProgram, buyerProgram) => {
  const release = (ownerProgram === 'current' ? buyerProgram : ownerProgram) as Release;
  const hasShares = release !== 'c9ea441' && release !== '61c4464';
  // A released partner or network cannot take a sealed share.
  const unsealed = ownerProgram === 'current' ? ['--unsealed'] : [];
  const folder = mkdtempSync(join(tmpdir(), 'released-subscriptions-'));
  const network = join(folder, 'network');
  const table = join(folder, 'press.csv');
  const fleetTable = join(folder, 'lathes');
  const running: Service[] = [];
  let released: Run;
  let services: Service | undefined;
  let owner: Member;
  let buyer: Member;
  let source: InfluxSource;
  let subscriptionId: string;

  const programOf = (name: string) => (name === 'current' ? current : released);

  async function startNetwork(operator: Run): Promise<void> {
    await services?.stop();
    services = await serve(['network', 'start', '--home', network], storyServices, operator);
  }

  /** Sends one row of an hour, and waits until the buyer's table has these lines after its times. */
  async function deliver(hour: number, lines: readonly string[]): Promise<void> {
    await sendLines(source, `press heat=${20 + hour},force=${hour} ${(firstMs + hour * HOUR_MS) / 1000}`);
    await expect.poll(() => readFileSync(table, 'utf8').match(/(?<=,).+/g), patiently).toEqual(lines);
  }

  function sendMinutes(machine: string, hour: number, minutes: number) {
    const line = (minute: number) => `${machine} heat=${hour} ${(firstMs + hour * HOUR_MS) / 1000 + 60 * minute}`;
    return sendLines(source, Array.from({ length: minutes }, (_, minute) => line(minute)).join('\n'));
  }

  /** Waits until the partner's request has reached the owner. */
  async function confirmShare(partner: string, code: string): Promise<void> {
    await expect.poll(() => owner.types('share', 'confirm', partner, '--code', code), patiently).toMatchObject({ state: 'active' });
  }

  async function expectInFleet(...hours: number[]): Promise<void> {
    const rows = hours.map((hour) => ({ time: new Date(firstMs + hour * HOUR_MS), machine: 'SN-1', heat: hour }));
    await expect.poll(() => rowsInTable(fleetTable), patiently).toEqual(rows);
  }

  beforeAll(async () => {
    released = { passphrase, checkout: await releasedCheckout(release) };
    await typist(released)('network', 'create', '--home', network, '--first-port', '0');
    await startNetwork(released);
    owner = await admit(network, released, 'Ada', programOf(ownerProgram));
    buyer = await admit(network, released, 'Carl', programOf(buyerProgram));
  });
  afterAll(async () => {
    await Promise.all(running.map((member) => member.stop()));
    await services?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('trade a dataset through a request', async () => sell(owner, buyer, await draft(owner)));

  test('deliver a period of a feed', async () => {
    running.push(await serve(['run', '--home', owner.home], 1, programOf(ownerProgram)));
    running.push(await serve(['run', '--home', buyer.home], 1, programOf(buyerProgram)));
    const port = await freePortsInARow(1);
    source = { port, token: (await owner.types('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
    const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--between', 'heat=0..100'];
    const periods = ['--period', '1h', '--from', from, '--grace', '1s'];
    // The buyers and storage nodes of c9ea441 must ignore the deadline.
    const deadline = ownerProgram !== 'c9ea441' ? ['--record-within', '1d'] : [];
    const { link } = await owner.types('feed', 'add', 'Press', ...columns, ...periods, ...deadline, '--price', '0.5');
    ({ subscriptionId } = await buyer.types(
      'subscription',
      'add',
      link,
      '--budget',
      '5',
      '--from',
      from,
      '--until',
      until,
      '--into',
      table,
    ));
    await deliver(0, ['heat', '20']);
  });

  if (ownerProgram === 'current')
    test('deliver a feed with rules and working hours through released storage nodes, also after the hours change', async () => {
      await sendMinutes('mill', 0, 2);
      const columns = ['--source', 'press', '--columns', 'mill.heat=parts', '--every', '5min', '--take', 'mean', '--keep-days', '1'];
      const hours = ['--hours', 'Mon-Fri 07:30-16:15', '--zone', 'Europe/Berlin', '--check-on-delivery'];
      const { link, takes } = await owner.types(
        'feed',
        'add',
        'Mill',
        ...columns,
        ...hours,
        '--period',
        '1h',
        '--grace',
        '1s',
        '--price',
        '0.5',
      );
      expect(takes).toEqual([{ title: 'parts', take: 'last' }]);
      const added = await buyer.types('subscription', 'add', link, '--budget', '5', '--from', from, '--until', until);
      await owner.types('feed', 'change', 'Mill', '--days-off', '2030-05-01');
      await sendMinutes('mill', 1, 2);
      await expect.poll(() => buyer.types('subscription', 'show', added.subscriptionId), patiently).toMatchObject({ paid: 2 });
      expect(await buyer.types('catalogue', 'show', link)).toMatchObject({ version: 2 });
      await buyer.types('subscription', 'stop', added.subscriptionId);
    });

  if (hasShares)
    test('share a dataset with its original file', async () => {
      const { datasetId, file } = await draft(owner);
      const invitation = join(folder, 'lab.vouchsafe-share');
      // The released buyer must ignore an admission. A released authority makes none, so the file gets an invented one.
      await owner.types('share', 'add', datasetId, '--with', 'Lab', '--original', '--out', invitation, ...unsealed);
      const { share, network: networkFile } = readInvitation(readFileSync(invitation, 'utf8'));
      const admission = { secret: share.key, authority: share.owner, expiresAtMs: firstMs };
      writeFileSync(invitation, invitationText(share, networkFile, { admission, invitee: 'Lab', from: 'Plant' }));
      await confirmShare('Lab', (await buyer.types('share', 'accept', invitation)).code);
      const { offerId } = await buyer.types('share', 'accept', invitation, '--wait', '600');
      await buyer.types('purchase', 'save', offerId, `${file}.copy`);
      expect(readFileSync(`${file}.copy`, 'utf8')).toBe(readFileSync(file, 'utf8'));
    });

  if (hasShares)
    test("share a feed that fits the template of the buyer's fleet", async () => {
      await sendMinutes('lathe', 0, 1);
      const columns = ['--source', 'press', '--columns', 'lathe.heat=heat', '--grace', '1s'];
      const model = await owner.types('feed', 'add', 'Model', ...columns, '--period', '1h', '--price', '1');
      const template = join(folder, 'lathes.json');
      await buyer.types('fleet', 'create', 'lathes', '--like', model.link, '--into', fleetTable, '--out', template);
      await owner.types('feed', 'add', 'Lathe', '--template', template, ...columns, '--yes');
      const invitation = join(folder, 'lathe.vouchsafe-share');
      await owner.types('share', 'add', 'Lathe', '--with', 'Maker', '--out', invitation, ...unsealed);
      await confirmShare('Maker', (await buyer.types('fleet', 'add', 'lathes', invitation, '--as', 'SN-1')).code);
      await expectInFleet(0);
    });

  if (release === 'c9ea441')
    test('refuse more periods than the storage nodes of c9ea441 hold', async () => {
      const add = ['feed', 'add', 'Fast', '--source', 'press', '--columns', 'press.heat', '--period', '15min', '--price', '1'];
      const { errors } = await vouchsafe([...add, '--home', owner.home], programOf(ownerProgram));
      expect(errors).toMatch(/FEED_TOO_MANY_PERIODS.*at most 71/s);
    });

  test('deliver an added column at the old price, after the operator has updated', async () => {
    await owner.types('feed', 'change', 'Press', '--add-columns', 'press.force=force', '--price', '2');
    await startNetwork(current);
    await deliver(1, ['heat,force', '20,', '21,1']);
    expect(await buyer.types('subscription', 'stop', subscriptionId)).toMatchObject({ state: 'stopped', paid: 2, spent: '1' });
    expect(await owner.types('feed', 'show', 'Press')).toMatchObject({ earned: '1' });
  });

  if (hasShares)
    test('continue the share through the updated services, until the owner ends it', async () => {
      await sendMinutes('lathe', 1, 1);
      await expectInFleet(0, 1);
      await owner.types('share', 'end', 'Maker');
      const ended = expect.objectContaining({ kind: 'feed', state: 'ended', delivered: 2 });
      for (const side of [owner, buyer]) await expect.poll(() => side.types('share', 'list'), patiently).toContainEqual(ended);
    });

  // c9ea441 can neither promise coverage nor add a chart later.
  if (ownerProgram !== 'c9ea441')
    test('deliver only the periods that have the promised coverage, also after the promise is lowered', async () => {
      await sendMinutes('oven', 2, 40);
      await sendMinutes('oven', 3, 60);
      const columns = ['--source', 'press', '--columns', 'oven.heat=heat', '--coverage', '95', '--max-gap', '5m'];
      const { link } = await owner.types('feed', 'add', 'Oven', ...columns, '--period', '1h', '--grace', '1s', '--price', '0.5');
      const into = join(folder, 'oven.csv');
      const added = await buyer.types('subscription', 'add', link, '--budget', '5', '--from', from, '--until', until, '--into', into);
      const hours = () => [...new Set(readFileSync(into, 'utf8').match(/(?<=,)\d+/g))];
      await expect.poll(hours, patiently).toEqual(['3']);

      await owner.types('feed', 'change', 'Oven', '--coverage', '60', '--no-max-gap');
      await sendMinutes('oven', 4, 58);
      await expect.poll(hours, patiently).toEqual(['3', '4']);
      expect(await buyer.types('subscription', 'stop', added.subscriptionId)).toMatchObject({ paid: 2, spent: '1' });
    });

  if (ownerProgram !== 'c9ea441')
    test('go on delivering after the feed has added its chart', async () => {
      await sendMinutes('kiln', 5, 3);
      const columns = ['--source', 'press', '--columns', 'kiln.heat=heat', '--chart-later'];
      const { link } = await owner.types('feed', 'add', 'Kiln', ...columns, '--period', '1h', '--grace', '1s', '--price', '0.5');
      const into = join(folder, 'kiln.csv');
      const added = await buyer.types('subscription', 'add', link, '--budget', '5', '--from', from, '--until', until, '--into', into);
      const hours = () => [...new Set(readFileSync(into, 'utf8').match(/(?<=,)\d+/g))];
      await expect.poll(hours, patiently).toEqual(['5']);
      await sendMinutes('kiln', 6, 60);
      await expect.poll(() => buyer.types('catalogue', 'show', link), patiently).toMatchObject({ version: 2 });
      await sendMinutes('kiln', 7, 60);
      await expect.poll(hours, patiently).toEqual(['5', '6', '7']);
      expect(await buyer.types('subscription', 'stop', added.subscriptionId)).toMatchObject({ paid: 3, spent: '1.5' });
    });

  test('trade a listed dataset with a preview', async () => {
    const { datasetId } = await draft(owner);
    const { link } = await owner.types('catalogue', 'add', datasetId, '--price', '1', '--preview', 'chart', '--check-on-delivery');
    const { offerId, order } = await buyer.types('catalogue', 'buy', link, '--price', '1', '--wait', '600');
    expect(order).toBe('paid');
    expect(await buyer.types('purchase', 'received')).toContainEqual(expect.objectContaining({ offerId, rows: 40 }));
  });

  test('trade a listed part whose import counted an outlier as missing', async () => {
    const file = join(folder, 'meter.csv');
    writeFileSync(file, 'level\n1.5\n2.5\n-1.8e17\n3.5\n4.5\n');
    const { datasetId } = await owner.types('dataset', 'import', file);
    const { link, outliers = [] } = await owner.types(
      'catalogue',
      'add',
      datasetId,
      '--price',
      '1',
      '--no-original',
      '--check-on-delivery',
    );
    expect(outliers.join().includes('"level" (cells: 1)')).toBe(ownerProgram !== 'c9ea441');
    expect(await buyer.types('catalogue', 'buy', link, '--price', '1', '--wait', '600')).toMatchObject({ order: 'paid' });
  });
});
