/**
 * Saves the evidence of several trades with the command line, across a change of the validators, and verifies it with the network stopped.
 * Two of the trades have quality tests, so their protection is checked too. test/property/evidence*.test.ts try to forge such files.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { type Hex, toHex, utf8 } from '../../../core/base/bytes.ts';
import { licences } from '../../../core/base/licences.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { termsHash } from '../../../core/platform/rules/market/terms-of-use.ts';
import { type CliMember, jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { type LyingNetwork, startLyingNetwork } from '../../kit/ledger/lying/network.ts';
import { addBlock, DAY_MS } from '../../kit/ledger/lying/story.ts';
import { changing, honest } from '../../kit/ledger/lying-node.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { unzip } from '../../kit/tables/zip.ts';

const run = { passphrase: 'a passphrase of a test' };
let net: LyingNetwork;
let ada: CliMember;
let carl: CliMember;
let paid: string;
let refunded: string;

const at = (name: string) => join(net.folder, name);
const withNetwork = () => ['--network', at('network/network.json')];
const verify = (file: string, ...flags: string[]) => jsonCli({})('evidence', 'verify', at(file), ...withNetwork(), ...flags);

async function errorOf(...args: string[]): Promise<{ code: string; what: string }> {
  const { code, output } = await vouchsafe([...args, '--json'], args.includes('save') ? run : {});
  expect(code).toBe(1);
  return JSON.parse(output).error;
}

async function publishDataset(rows: number): Promise<Hex> {
  const { datasetId } = await ada.cli('dataset', 'import', writeReadings(at(`plant-${rows}.csv`), rows));
  await ada.cli('dataset', 'publish', datasetId, '--no-proofs');
  return datasetId;
}

async function publishRequest(...flags: string[]): Promise<Hex> {
  return (await carl.cli('request', 'publish', '--column', 'temperature', '--between', '0', '50', ...flags)).requestId;
}

async function makeOffer(datasetId: Hex, ...flags: string[]): Promise<string> {
  return (await ada.cli('offer', 'make', await publishRequest(...flags), datasetId, '--whole')).offerId;
}

/** Makes an offer with a program that promises the request's tests without evaluating them. */
async function offerUntested(requestId: Hex, datasetId: Hex): Promise<string> {
  const owner = await net.open('Ada Owner');
  try {
    const tables = await owner.tables;
    vi.spyOn(tables, 'tryTests').mockResolvedValue({ slots: [], passing: null });
    vi.spyOn(tables, 'evaluateTests').mockResolvedValue([]);
    const { offerId } = await draftSale(owner, requestId, datasetId);
    await advanceSale(owner, offerId);
    return offerId;
  } finally {
    await owner.close();
  }
}

beforeAll(async () => {
  net = await startLyingNetwork({ withQualityKey: true });
  await net.startServices();
  ada = memberAt((await net.join('Ada Owner', entityRoles.owner)).home, run);
  carl = memberAt((await net.join('Carl Buyer', entityRoles.consumer)).home, run);
  // This closes both homes, so that commands can open them.
  await net.stopPrograms();
  await net.startServices();
  // 3,100 rows need two proofs of readings.
  paid = await makeOffer(await publishDataset(3100), '--price', '5');
  await replaceValidator(net.validator.rpcUrl, net.treasury);
  refunded = await makeOffer(
    await publishDataset(40),
    '--price',
    '2',
    '--check-on-delivery',
    '--exclusive-until',
    new Date(Date.now() + 90 * DAY_MS).toISOString().slice(0, 10),
  );
});
afterAll(() => net.end());

test('refuses a trade that has not ended', async () => {
  const save = () => errorOf('evidence', 'save', paid, at('early.zip'), '--home', carl.home);
  expect(await save()).toMatchObject({ code: 'EVIDENCE_NOT_AVAILABLE', what: expect.stringContaining('Nobody has bought') });
  await carl.cli('purchase', 'accept', paid);
  expect(await save()).toMatchObject({ code: 'EVIDENCE_NOT_AVAILABLE', what: expect.stringContaining('not ended') });
  await carl.cli('purchase', 'confirm', paid);
});

test('says what the file reveals, and replaces no file', async () => {
  const { reveals } = await carl.cli('evidence', 'save', paid, at('paid.zip'), '--with-data', '--dry-run');
  expect(reveals.at(-1)).toContain('Every reading of the table, without encryption (rows: 3100, columns: 3)');
  expect(existsSync(at('paid.zip'))).toBe(false);
  await carl.cli('evidence', 'save', paid, at('paid.zip'), '--with-data');
  expect(await errorOf('evidence', 'save', paid, at('paid.zip'), '--home', carl.home)).toMatchObject({ code: 'FILE_EXISTS' });
});

test('the owner saves the same evidence, although one node sends false certificates', async () => {
  const withoutVotes = (block: { certificate: object }) => ({ ...block, certificate: { ...block.certificate, votes: '0x00' } });
  net.setLies(changing('vouchsafe_certifiedBlock', withoutVotes), honest);
  onTestFinished(() => net.setLies(honest));
  await ada.cli('evidence', 'save', paid, at('owner.zip'), '--with-data');
  expect(await unzip(at('owner.zip'))).toEqual(await unzip(at('paid.zip')));
});

test('by default, the file has no table, seed or name', async () => {
  await carl.cli('evidence', 'save', paid, at('plain.zip'));
  const files = await unzip(at('plain.zip'));
  const [, seed = ''] = /"seed":"0x(\w{64})"/.exec(String((await unzip(at('paid.zip')))['table.bin'])) ?? [];
  expect(files).not.toHaveProperty(['table.bin']);
  for (const secret of [seed, 'Ada Owner', 'Carl Buyer', 'plant-3100', 'running'])
    for (const spelling of [secret, toHex(utf8(secret)).slice(2)]) expect(Object.values(files).join()).not.toContain(spelling);
});

/** Returns what the owner and the buyer see of a trade's protection, after checking it again. */
function protectionsOf(offerId: string) {
  const show = async (noun: string, { home }: CliMember) => {
    const { code, output } = await vouchsafe([noun, 'protection', offerId, '--check', '--json', '--home', home], run);
    return { code, ...JSON.parse(output) };
  };
  return Promise.all([show('offer', ada), show('purchase', carl)]);
}

test('covers quality tests that were proved for an earlier request', async () => {
  // 1,100 rows need two proofs for each test.
  const datasetId = await publishDataset(1100);
  await ada.cli('terms', 'set', datasetId, '--licence', 'CC-BY-4.0');
  const flags = ['--price', '3', '--max-flat', '60', '--min-deviation', '2'];
  await makeOffer(datasetId, ...flags);
  const offerId = await makeOffer(datasetId, ...flags);
  await carl.cli('purchase', 'accept', offerId, '--terms', termsHash(licences['CC-BY-4.0']));
  await carl.cli('purchase', 'confirm', offerId);

  await carl.cli('evidence', 'save', offerId, at('proved.zip'), '--with-data');
  const result = await verify('proved.zip');
  expect(result).toMatchObject({
    outcome: 'paid',
    licence: 'CC-BY-4.0',
    testAssurance: 'proved',
    tests: [{ holds: true }, { holds: true }],
  });
  expect(result.checks.join()).toMatch(/quality tests are complete.*Valid proofs: 4\./);
  for (const view of await protectionsOf(offerId)) {
    expect(view).toMatchObject({ code: 0, testAssurance: 'proved', results: [{}, {}, { subject: 'tests', outcome: 'passed' }] });
    expect(view.steps[5]).toMatchObject({ id: 'tests', state: 'done', certificate: expect.any(Object) });
    expect(view.steps[5].block.number).toBeLessThan(view.steps[0].block.number);
    expect(view.limits.join()).toMatch(/quality tests is a development key.*pose as a buyer.*A buyer who complains/);
    expect(view.parties[3].sees).toBe('Issues keys, but cannot open the seal');
  }
});

test('shows the failed test of a refunded trade', async () => {
  const tests = ['--max-flat', '60', '--min-deviation', '5'];
  const offerId = await offerUntested(await publishRequest('--price', '2', '--check-on-delivery', ...tests), await publishDataset(50));
  await vouchsafe(['purchase', 'accept', offerId, '--home', carl.home], run);
  await net.withOperator((operator) => operator.judge(BigInt(offerId), true));

  await carl.cli('evidence', 'save', offerId, at('failed.zip'), '--with-data');
  await ada.cli('evidence', 'save', offerId, at('failed-owner.zip'), '--with-data');
  expect(await unzip(at('failed-owner.zip'))).toEqual(await unzip(at('failed.zip')));
  const { code, output } = await vouchsafe(['evidence', 'verify', at('failed.zip'), ...withNetwork()], {});
  expect(code).toBe(0);
  expect(output).toContain('a standard deviation of at least 5. The included table FAILS this test.');
  expect(output).toMatch(/The evidence is valid\. The trade was refunded.*fails a quality test that the owner promised/);
  for (const view of await protectionsOf(offerId)) {
    const failure = {
      subject: 'tests',
      outcome: 'failed',
      text: expect.stringMatching(/: temperature: a standard deviation of at least 5\.$/),
    };
    expect(view).toMatchObject({ code: 1, testAssurance: 'on-delivery', results: [{}, { outcome: 'passed' }, failure] });
    expect(view.limits.join()).toContain('The operator could read this data, because it needs');
    expect(view.steps.slice(5).map(({ state }: { state: string }) => state)).toEqual(['skipped', expect.any(String), 'failed', 'skipped']);
  }
});

test('shows a refund, and that the readings were left to the check on delivery', async () => {
  await carl.cli('purchase', 'accept', refunded);
  await net.stopPrograms();
  net.skip(8 * DAY_MS);
  await addBlock(net.ask);
  await carl.cli('purchase', 'refund', refunded);
  await carl.cli('evidence', 'save', refunded, at('refunded.zip'), '--with-data');
  await ada.cli('evidence', 'save', refunded, at('refunded-plain.zip'));
  const { outcome, checks, notProved } = await verify('refunded-plain.zip');
  expect(outcome).toBe('no-verdict');
  expect(checks.join()).not.toMatch(/confirmation|readings|table/);
  expect(notProved.join()).toContain('check the readings on delivery');
});

test('a member verifies with its home’s network file, unless it names another file', async () => {
  const inHome = ['evidence', 'verify', at('paid.zip'), '--home', ada.home];
  expect(await jsonCli({})(...inHome)).toMatchObject({ verdict: 'verified', offerId: paid });
  expect((await errorOf(...inHome, '--network', at('missing.json'))).what).toContain('missing.json');
  expect(await errorOf('evidence', 'verify', at('paid.zip'))).toMatchObject({ code: 'ARGUMENT_INVALID' });
});

test('a stranger verifies the trade without asking the network, and saves the table', async () => {
  const calls: string[] = [];
  net.setLies((call, ask) => {
    calls.push(call.method);
    return ask(call);
  });
  const result = await verify('paid.zip', '--save-data', at('audited.csv'));
  expect(calls).toEqual([]);
  expect(result).toMatchObject({ verdict: 'verified', offerId: paid, outcome: 'paid', price: '5', rows: 3100 });
  expect(result.checks.join()).toMatch(/changes of the validators since then: 1\..*Valid proofs: 2\./);
  expect(result.notProved.join()).toMatch(/One company hosts.*replaced.*no ceremony.*offer carried a seal/);
  await carl.cli('purchase', 'export', paid, at('bought.csv'));
  expect(readFileSync(at('audited.csv'), 'utf8')).toBe(readFileSync(at('bought.csv'), 'utf8'));
  const withoutData = await errorOf('evidence', 'verify', at('plain.zip'), ...withNetwork(), '--save-data', at('none.csv'));
  expect(withoutData.code).toBe('EVIDENCE_WITHOUT_DATA');
});

test('compares the tables of two trades, and says what to do if one was exclusive', async () => {
  const compare = (...files: string[]) => ['evidence', 'compare', ...files.map(at), ...withNetwork()];
  const trades = [
    { file: 'paid.zip', offerId: paid, outcome: 'paid', exclusiveUntil: null },
    { file: 'refunded.zip', offerId: refunded, outcome: 'no-verdict', exclusiveUntil: expect.any(String) },
  ];
  const result = await jsonCli({})(...compare('paid.zip', 'refunded.zip'));
  expect(result).toMatchObject({ trades, rows: [3100, 40], common: 40 });
  expect(result.columns).toContainEqual({ titles: Array(2).fill(expect.stringContaining('temperature')), compared: 40, equal: 40 });
  const { output } = await vouchsafe(compare('paid.zip', 'refunded.zip'), {});
  expect(output).toContain(result.trades[0].owner);
  expect(output).toMatch(/Exclusive:? +no\n.*Exclusive:? +until .*40 of 40 readings are equal.*operator can name the owner/s);
  expect((await jsonCli({})(...compare('paid.zip', 'failed.zip'))).findings.at(-1)).toContain('Neither trade was exclusive');

  const refusal = (code: string, what: RegExp) => ({ code, what: expect.stringMatching(what) });
  expect(await errorOf(...compare('paid.zip', 'owner.zip'))).toMatchObject(refusal('EVIDENCE_NOT_COMPARABLE', /same trade/));
  for (const files of [
    ['plain.zip', 'failed.zip'],
    ['failed.zip', 'plain.zip'],
  ])
    expect(await errorOf(...compare(...files))).toMatchObject(refusal('EVIDENCE_NOT_COMPARABLE', /^plain.zip: .*not include the data/));
  const ofOtherNetwork = await errorOf('evidence', 'compare', at('failed.zip'), withRealProofs, ...withNetwork());
  expect(ofOtherNetwork).toMatchObject(refusal('EVIDENCE_OTHER_NETWORK', /^proved.zip: /));
});

/** The files of this run have proofs for keys without constraints. The proofs of this file are for the real keys. */
const withRealProofs = join(import.meta.dirname, '../../vectors/evidence/version-2/proved.zip');

test.each([
  ['offer', 'requirement', () => at('plain.zip')],
  ['readings-2', 'readings', () => at('plain.zip')],
  ['quality-1', 'quality', () => withRealProofs],
  ['quality-4', 'quality', () => withRealProofs],
])('the command of snarkjs in the report accepts the proof "%s"', async (proof, circuit, path) => {
  const files = await unzip(path());
  const cwd = mkdtempSync(at('unpacked-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), content);
  }
  // The report has one example for the tests, and one for the other proofs.
  const commands = String(files['report.txt']).match(/(?<=^ {2}snarkjs ).*/gm) ?? [];
  const example = commands.find((command) => command.includes('quality') === (circuit === 'quality')) ?? '';
  const command = example.replace(/keys\/\w+/, `keys/${circuit}`).replaceAll(/proofs\/[\w-]+/g, `proofs/${proof}`);
  const snarkjs = fileURLToPath(new URL('build/cli.cjs', import.meta.resolve('snarkjs')));
  const { stdout } = await promisify(execFile)(process.execPath, [snarkjs, ...command.split(' ')], { cwd });
  expect(stdout).toContain('OK!');
});
