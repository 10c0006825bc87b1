/** A maker invites two customers from the command line. One is a newcomer, and one has a gateway. The tests build on each other. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const firstHour = Math.floor(Date.now() / HOUR_MS) - 10;
const patiently = { timeout: 120_000, interval: 500 };
const failure = (code: string) => ({ error: { code } });
const template: Template = {
  name: 'presses',
  columns: [
    { title: 'heat', unit: 'Cel', kind: 'number' },
    { title: 'oil', unit: 'bar', kind: 'number', optional: true },
  ],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'heat', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

let scene: ShareScene;
let maker: Person;
let acme: Person;
let birch: Person;
let gateway: Person;
let code: string;
const sources = new Map<Person, InfluxSource>();

const fileOf = (name: string) => scene.at('out', `${name}.vouchsafe-invitation`);
const invite = (...args: string[]) => maker.cli('fleet', 'invite', 'presses', ...args, '--out', scene.at('out'));
const supplied = async (person: Person) => (await person.cli('fleet', 'supplied', 'list'))[0];
const customer = async (name: string) =>
  (await maker.cli('fleet', 'customers', 'presses')).find((each: { customer: string }) => each.customer === name);

const send = (person: Person, hour: number, ...lines: string[]) =>
  sendLines(sources.get(person) as InfluxSource, lines.map((line) => `${line} ${(firstHour + hour) * 3600}`).join('\n'));

async function connect(person: Person): Promise<void> {
  await person.start();
  const port = await freePortsInARow(1);
  sources.set(person, { port, token: (await person.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`)).token });
}

/** Supplies machines with their past hours. Their periods then close without the usual minute of grace. */
async function supply(person: Person, invitation: string, ...options: string[]) {
  const view = await person.cli('fleet', 'supply', invitation, '--source', 'hall', '--past', '--yes', ...options);
  for (const { feed, state } of view.machines) if (state === 'running') await person.cli('feed', 'change', feed, '--grace', '1s');
  await maker.cli('fleet', 'customers', 'presses');
  return view;
}

/** The table is too small for a compaction, so all its files count. */
async function rows(): Promise<string[]> {
  const names = existsSync(scene.at('table')) ? readdirSync(scene.at('table')).filter((name) => /^[^.].*\.parquet$/.test(name)) : [];
  const files = await Promise.all(
    names.map(async (name) => parquetReadObjects({ file: await asyncBufferFromFile(scene.at('table', name)) })),
  );
  const cell = (row: Record<string, unknown>, title: string) => Object.entries(row).find(([name]) => name.startsWith(title))?.[1] ?? '-';
  const describe = (row: Record<string, unknown>) =>
    [
      row.machine,
      Number(Object.values(row)[0]) / HOUR_MS - firstHour,
      ...['heat', 'oil', 'speed'].map((title) => cell(row, title)),
      row.template_check,
    ].join(' ');
  return files.flat().map(describe).sort();
}

beforeAll(async () => {
  scene = await startShareScene();
  maker = await scene.member('maker');
  birch = await scene.member('birch');
  acme = scene.personAt('acme');
  gateway = scene.personAt('gateway', 'the passphrase of a gateway');
  await maker.start();
});
afterAll(() => scene.end());

test('inviting a list of customers writes one invitation each, and repeating the command changes no file', async () => {
  writeFileSync(scene.at('presses.json'), templateText(template));
  writeFileSync(scene.at('customers.csv'), 'name\nAcme\nBirch\n../a:b\n../A?b\n');
  await maker.cli('fleet', 'create', 'presses', '--template', scene.at('presses.json'), '--into', scene.at('table'));
  const args = ['--list', scene.at('customers.csv'), '--network-home', scene.at('network'), '--machines', '2', '--licence', 'CC-BY-4.0'];
  ({ code } = await invite(...args));
  expect(readdirSync(scene.at('out')).sort()).toEqual(['Acme', 'Birch', '_A_b-2', '_a_b'].map((name) => `${name}.vouchsafe-invitation`));
  const file = readFileSync(fileOf('Acme'), 'utf8');
  expect((await invite(...args)).invitations).toMatchObject(Array(4).fill({ state: 'invited', isNew: false, code }));
  expect(readFileSync(fileOf('Acme'), 'utf8')).toBe(file);
});

test('inviting with --letter adds a letter that has the addresses, but neither the code nor a secret of the invitation', async () => {
  for (const url of ['maker.example', 'http://maker.example', 'https://maker.example@other.example', 'https://maker.example/a b'])
    expect((await maker.tries('fleet', 'invite', 'presses', 'Acme', '--out', scene.at('out'), '--letter', url)).error.what).toContain(
      '--letter',
    );
  const letterFile = scene.at('out', 'Acme.letter.txt');
  expect((await invite('Acme', '--letter', 'https://maker.example/get')).invitations).toMatchObject([{ isNew: false, letterFile }]);
  const letter = readFileSync(letterFile, 'utf8');
  for (const fact of ['https://maker.example/get', '"Acme.vouchsafe-invitation"', 'connections to 127.0.0.1:'])
    expect(letter).toContain(fact);
  expect(letter).not.toContain(code);
  expect(letter).not.toMatch(/\w{20}/);
});

test("a newcomer enters the maker's code once, and its machines deliver in °C, including an overheated hour", async () => {
  expect(await acme.tries('fleet', 'supply', fileOf('Acme'))).toMatchObject(failure('INVITATION_CODE_NEEDED'));
  expect(await acme.tries('fleet', 'supply', fileOf('Acme'), '--code', '1234')).toMatchObject(failure('INVITATION_CODE_DIFFERS'));
  expect(existsSync(acme.home)).toBe(false);
  expect(await acme.cli('fleet', 'supply', fileOf('Acme'), '--code', code)).toMatchObject({
    state: 'waiting',
    phrase: expect.any(String),
  });
  await makeOpeningCheap(acme.home, lock.passphrase);
  await connect(acme);
  await send(acme, 0, 'press1 t=68,p=2,rpm=7', 'press2 t=212,p=3,rpm=8', 'press3 t=32,p=1');
  await send(acme, 1, 'press1 t=302,p=2,rpm=7');

  const first = ['--machine', 'press1', '--columns', 'press1.t=heat', 'press1.p=oil', '--unit', 'heat=°F', 'oil=bar'];
  const asked = ['fleet', 'supply', 'presses', '--source', 'hall', ...first];
  const { plan } = await acme.cli(...asked, '--dry-run');
  expect(Date.parse(plan.from)).toBeGreaterThanOrEqual((firstHour + 10) * HOUR_MS);
  expect(plan.warnings).toContainEqual(expect.stringContaining('°F'));
  expect(await acme.tries(...asked)).toMatchObject(failure('ANSWER_NEEDED'));
  expect(await acme.cli('feed', 'list')).toEqual([]);

  await supply(acme, fileOf('Acme'), ...first, '--machine', 'press2');
  const third = ['fleet', 'supply', 'presses', '--source', 'hall', '--machine', 'press3', '--yes'];
  expect((await acme.tries(...third)).error.what).toContain('limit');
  await expect.poll(rows, patiently).toEqual(['Acme/press1 0 20 2 - met', 'Acme/press1 1 150 2 - outside', 'Acme/press2 0 100 3 - met']);
});

test('the diagnostics of a running member, a stopped member and an operator have their states, but no alarm or token', async () => {
  const bundleOf = async (person: Person) => {
    const { file, failures } = await person.cli('diagnostics', '--out', scene.at('diagnostics.json'));
    expect(failures).toEqual([]);
    const text = readFileSync(file, 'utf8');
    for (const secret of [lock.passphrase, sources.get(acme)?.token, code, '150 °C']) expect(text).not.toContain(secret);
    return JSON.parse(text);
  };
  expect((await bundleOf(acme)).health).toContainEqual(expect.objectContaining({ kind: 'source', name: 'hall' }));
  expect(await bundleOf(maker)).toMatchObject({ member: { isRunning: true }, connectionTest: { passed: true } });
  expect(await bundleOf(birch)).toMatchObject({ member: { isRunning: false }, network: { online: true } });
  expect(await bundleOf(scene.personAt('network'))).toHaveProperty('operator.findings');
});

test("a member's gateway supplies another machine named press1, which lacks the optional sensor", async () => {
  writeFileSync(scene.at('passphrase'), 'the passphrase of a gateway');
  await birch.cli(
    'delegate',
    'create',
    gateway.home,
    '--name',
    'gate',
    '--coins',
    '1',
    '--delegate-passphrase-file',
    scene.at('passphrase'),
  );
  await makeOpeningCheap(gateway.home, 'the passphrase of a gateway');
  const signing = ['fleet', 'supply', fileOf('Birch'), '--delegate', 'gate', '--out', fileOf('gate')];
  expect(await birch.tries(...signing)).toMatchObject(failure('INVITATION_CODE_NEEDED'));
  await birch.cli(...signing, '--code', code);
  await connect(gateway);
  await send(gateway, 0, 'press1 heat=40,speed=5');
  await supply(gateway, fileOf('gate'), '--machine', 'press1', '--columns', 'press1.heat=heat', '--unit', 'heat=°C', '--without', 'oil');
  await expect.poll(rows, patiently).toContain('Birch/press1 0 40 - - met');
  const [{ address }] = (await birch.cli('identity', 'show')).pseudonyms;
  expect(await customer('Birch')).toMatchObject({ bound: address, machines: [{ state: 'running', declined: ['oil'] }] });
  expect(await supplied(birch)).toMatchObject({ machines: [], machinesElsewhere: 1 });
});

test('a second use of an invitation is shown to the maker and the customer, and adds no machine', async () => {
  expect(await birch.tries('fleet', 'supply', fileOf('Acme'))).toMatchObject({ state: 'taken', machinesElsewhere: 0 });
  expect(await customer('Acme')).toMatchObject({ state: 'bound', secondUses: [expect.any(String)], machines: [{}, {}] });
  expect(await supplied(acme)).toMatchObject({ state: 'bound', hasSecondUse: true, machinesElsewhere: 0 });
});

test('a new column is sent only by customers who agree to it', async () => {
  await maker.cli('fleet', 'change', 'presses', '--add-column', 'speed');
  expect((await customer('Birch')).machines).toMatchObject([{ unanswered: ['speed'] }]);
  expect((await supplied(gateway)).machines).toMatchObject([{ unanswered: ['speed'] }]);
  await acme.cli('fleet', 'supplied', 'answer', 'presses', '--columns', 'press1.rpm=speed', '--from', '2020-01-01T00:00Z', '--yes');
  await Promise.all([send(acme, 2, 'press2 t=50,p=3,rpm=8'), send(gateway, 2, 'press1 heat=41,speed=5')]);
  await expect.poll(rows, patiently).toEqual(expect.arrayContaining(['Acme/press2 2 10 3 8 met', 'Birch/press1 2 41 - - met']));
  await gateway.cli('fleet', 'supplied', 'answer', 'presses', '--without', 'speed');
  expect((await customer('Birch')).machines).toMatchObject([{ declined: ['oil', 'speed'], unanswered: [] }]);
});

test('the maker sees that a machine is paused or ended, and an ended machine continues when it is supplied again', async () => {
  await acme.cli('fleet', 'supplied', 'pause', 'presses', 'press1');
  await acme.cli('fleet', 'supplied', 'end', 'presses', 'press2');
  expect((await customer('Acme')).machines).toMatchObject([{ state: 'paused' }, { state: 'ended' }]);
  await acme.cli('fleet', 'supplied', 'resume', 'presses', '--all', '--skip-paused');
  await send(acme, 3, 'press2 t=59,p=3,rpm=9');
  await supply(acme, 'presses', '--machine', 'press2');
  await expect.poll(rows, patiently).toContain('Acme/press2 3 15 3 9 met');
  expect((await rows()).filter((row) => row.startsWith('Acme/press2'))).toHaveLength(3);
});

test('a removed machine stays out until the maker admits it again', async () => {
  await maker.cli('fleet', 'remove', 'presses', 'Birch/press1');
  expect((await customer('Birch')).machines).toMatchObject([{ state: 'removed' }]);
  expect((await supplied(gateway)).machines).toMatchObject([{ hasJoined: false, refusal: expect.stringContaining('removed') }]);
  expect((await maker.cli('fleet', 'readmit', 'presses', 'Birch/press1')).machines).toMatchObject([{ state: 'running' }]);
});

test('the machines of an ended gateway no longer count as being elsewhere', async () => {
  const ownInvitation = async () =>
    (await birch.cli('fleet', 'supplied', 'list')).find(({ invitee }: { invitee: string }) => invitee === 'Birch');
  expect(await ownInvitation()).toMatchObject({ machinesElsewhere: 1 });
  await birch.cli('delegate', 'end', 'gate');
  expect(await ownInvitation()).toMatchObject({ machinesElsewhere: 0 });
});

test('one step confirms all machines of a restored home', async () => {
  // No backup holds this file.
  rmSync(scene.at('acme', 'share-epoch'));
  expect((await supplied(acme)).machines).toMatchObject([{ state: 'restored' }, { state: 'restored' }]);
  expect((await acme.cli('fleet', 'supplied', 'confirm', 'presses')).machines).toMatchObject([{ state: 'running' }, { state: 'running' }]);
});

test("withdrawing an invitation ends the customer's shares, and a new invitation continues its machines", async () => {
  expect(await maker.cli('fleet', 'withdraw', 'presses', 'acme')).toMatchObject({ state: 'withdrawn' });
  expect(await supplied(acme)).toMatchObject({ state: 'withdrawn', machines: [{ state: 'ended' }, { state: 'ended' }] });
  expect(await acme.cli('feed', 'list')).toMatchObject(Array(3).fill({ state: 'ended' }));
  expect((await invite('Acme')).invitations).toMatchObject([{ state: 'withdrawn', file: null }]);

  expect((await invite('Acme', '--again')).invitations).toMatchObject([{ state: 'invited', file: fileOf('Acme'), isNew: true }]);
  await supply(acme, fileOf('Acme'), '--machine', 'press1');
  expect(await customer('Acme')).toMatchObject({
    state: 'bound',
    machines: [{ machine: 'Acme/press1', state: 'running' }, { state: 'ended' }],
  });
  expect((await maker.cli('fleet', 'show', 'presses')).machineCount).toBe(3);
});

test('a withdrawal says that the customer stays a member, and revokes it only on request', async () => {
  const withdraw = ['fleet', 'withdraw', 'presses', 'Acme'];
  const node = ['--network-home', scene.at('network')];
  const revoked = async () => (await scene.withOperator((operator) => operator.members())).filter(({ state }) => state === 'revoked');
  const { bound } = await customer('Acme');
  expect(await maker.tries(...withdraw, '--revoke')).toMatchObject({ error: { code: 'ARGUMENT_INVALID' } });
  expect((await maker.run(...withdraw)).errors).toContain(`ask the operator to revoke the member with the account ${bound}`);
  expect((await maker.run(...withdraw, ...node)).errors).toMatch(/stays a member of the network.*--revoke/s);
  const unused = await maker.tries('fleet', 'withdraw', 'presses', '../a:b', ...node, '--revoke');
  expect(unused).toMatchObject({ error: { code: 'CUSTOMER_MEMBER_UNCLEAR' } });
  expect(await revoked()).toEqual([]);

  const result = await maker.cli(...withdraw, ...node, '--revoke');
  expect(await revoked()).toMatchObject([{ applicationId: result.revoked, addresses: expect.arrayContaining([bound]) }]);
});
