/**
 * A maker of 0.4.0 or later invites a customer who runs this program, and the reverse. Each maker hosts the network with its own program.
 * With 0.4.0, each hour is a sale. Since 0.5.0, the hours go through a channel. The tests of each direction build on each other.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { begin, type Run, type Service, serve } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const current: Run = { passphrase: 'a passphrase of a test' };
const version4: Run = { ...current, checkout: await releasedCheckout('502106e') };
const version5: Run = { ...current, checkout: await releasedCheckout('f609027') };
const version6: Run = { ...current, checkout: await releasedCheckout('b475e34') };
const patiently = { timeout: 600_000, interval: 1000 };
const firstSeconds = (Math.floor(Date.now() / 3_600_000) - 10) * 3600;
const template = {
  format: 'vouchsafe-template-2',
  name: 'presses',
  columns: [
    { title: 'temperature', unit: 'Cel', kind: 'number' },
    { title: 'pressure', unit: 'bar', kind: 'number', optional: true },
  ],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'temperature', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

describe.each([
  ['a maker of 0.4.0 and a new customer', version4, current],
  ['a new maker and a customer of 0.4.0', current, version4],
  ['a maker of 0.5.0 and a new customer', version5, current],
  ['a new maker and a customer of 0.5.0', current, version5],
  ['a maker of 0.6.0 and a new customer', version6, current],
  ['a new maker and a customer of 0.6.0', current, version6],
])('%s', (_, makerProgram, customerProgram) => {
  const folder = mkdtempSync(join(tmpdir(), 'released-makers-'));
  const at = (name: string) => join(folder, name);
  const server = memberAt(at('server'), makerProgram);
  const maker = memberAt(at('maker'), makerProgram);
  const customer = memberAt(at('acme'), customerProgram);
  const running: Service[] = [];
  let node: ReturnType<typeof begin> | undefined;
  let source: InfluxSource;

  const listCustomers = () => maker.cli('fleet', 'customers', 'presses');
  const listSupplies = () => customer.cli('fleet', 'supplied', 'list');
  const readTable = () => rowsInTable(at('table'));

  beforeAll(async () => {
    const port = await freePortsInARow(2);
    const address = ['--host', '127.0.0.1', '--port', `${port}`, '--validator-port', `${port + 1}`];
    node = begin(['node', 'up', '--found', '--name', 'Maker', ...address, '--home', server.home], makerProgram);
    await node.says('node invite');
    const invitation = at('maker.vouchsafe-invitation');
    const { networkCode } = await server.cli('node', 'invite', '--for', 'Maker', '--out', invitation);
    await maker.cli('join', '--network', invitation, '--network-code', networkCode);
    writeFileSync(at('presses.json'), JSON.stringify(template));
    await maker.cli('fleet', 'create', 'presses', '--template', at('presses.json'), '--into', at('table'));
  });
  afterAll(async () => {
    await Promise.all(running.map((member) => member.stop()));
    await node?.end('SIGTERM');
    rmSync(folder, { recursive: true, force: true });
  });

  test('the invitation admits the customer to the network and the fleet', async () => {
    const { code, invitations } = await maker.cli('fleet', 'invite', 'presses', 'Acme', '--network-home', server.home, '--out', at('out'));
    await customer.cli('fleet', 'supply', invitations[0].file, '--code', code);
    await expect.poll(listCustomers, patiently).toMatchObject([{ customer: 'Acme', state: 'bound' }]);
    await expect.poll(listSupplies, patiently).toMatchObject([{ fleet: 'presses', state: 'bound' }]);
  });

  test("a machine delivers a sealed hour in the maker's unit, and declines a column", async () => {
    running.push(await serve(['run', '--home', customer.home], 1, customerProgram));
    const port = await freePortsInARow(1);
    source = { port, token: (await customer.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`)).token };
    await sendLines(source, `press oil=149,speed=40 ${firstSeconds}`);
    const columns = ['--columns', 'press.oil=temperature', '--unit', 'temperature=°F', '--without', 'pressure'];
    const { machines } = await customer.cli(
      'fleet',
      'supply',
      'presses',
      '--source',
      'hall',
      '--machine',
      'press1',
      ...columns,
      '--past',
      '--yes',
    );
    await customer.cli('feed', 'change', machines[0].feed, '--grace', '1s');
    await expect.poll(listCustomers, patiently).toMatchObject([{ machines: [{ state: 'running', declined: ['pressure'] }] }]);
    running.push(await serve(['run', '--home', maker.home], 1, makerProgram));
    await expect
      .poll(readTable, patiently)
      .toMatchObject([{ time: new Date(firstSeconds * 1000), machine: 'Acme/press1', temperature: 65 }]);
    expect(await customer.cli('share', 'list')).toMatchObject([{ sealed: true }]);
    if (customerProgram === version4) return;
    const isRecorded = makerProgram === version4;
    expect(await customer.cli('fleet', 'supplied', 'sent', 'presses')).toMatchObject([{ isRecorded }]);
  });

  test('the customer fills an added column, and the maker sees an hour that is out of range', async () => {
    await maker.cli('fleet', 'change', 'presses', '--add-column', 'speed');
    await expect.poll(listSupplies, patiently).toMatchObject([{ machines: [{ unanswered: ['speed'] }] }]);
    // The readings of this test lie in the past.
    const start = customerProgram === version4 ? [] : ['--from', new Date(firstSeconds * 1000).toISOString()];
    await customer.cli('fleet', 'supplied', 'answer', 'presses', '--columns', 'press.speed=speed', ...start, '--yes');
    await expect.poll(listCustomers, patiently).toMatchObject([{ machines: [{ unanswered: [] }] }]);
    await sendLines(source, `press oil=266,speed=41 ${firstSeconds + 3600}`);
    await expect.poll(readTable, patiently).toMatchObject([{ temperature: 65 }, { temperature: 130, speed: 41 }]);
    const machines = [{ paid: 2, findings: [{ kind: 'outside' }], conversions: [{ title: 'temperature', from: '[degF]' }] }];
    await expect.poll(() => maker.cli('fleet', 'show', 'presses'), patiently).toMatchObject({ machines });
  });

  if (![makerProgram, customerProgram].includes(version4))
    test('the maker reads a status message, also one that names a missing column', async () => {
      const send = (oil: number) => sendLines(source, `press oil=${oil},speed=41 ${Math.floor(Date.now() / 1000)}`);
      const status = async () => (await maker.cli('fleet', 'show', 'presses')).machines[0].status;
      await send(302);
      await expect.poll(async () => (await status())?.values[0], patiently).toMatchObject({ latest: { value: 150 } });
      if (customerProgram === version5) return;
      await send(3.4e38);
      await expect.poll(status, patiently).toMatchObject({ state: 'silent' });
    });

  test('the maker learns that the customer has ended the machine', async () => {
    await customer.cli('fleet', 'supplied', 'end', 'presses', 'press1');
    await expect.poll(listCustomers, patiently).toMatchObject([{ machines: [{ state: 'ended' }] }]);
  });
});
