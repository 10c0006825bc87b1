/**
 * A sole operator holds ceremonies in a network with a key for quality tests. Rita runs 0.5.0, and the others run this program.
 * The ceremonies use circuits without constraints. The tests build on each other.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { servedFiles } from '../../../core/platform/ceremony/key-copies.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { admit, type CliMember, draft, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { type Run, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { enableTinyCeremonies } from '../../kit/crypto/tiny-ceremony.ts';
import { createStoryNetwork, storyServices } from '../../kit/networks/story-network.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';

await enableQuickProofs();

const passphrase = 'a passphrase of a test';
const patiently = { timeout: 600_000, interval: 2000 };
const current: Run = { passphrase };
const released: Run = { passphrase, checkout: await releasedCheckout('f609027') };
const folder = mkdtempSync(join(tmpdir(), 'released-ceremony-'));
const { publicFile } = await enableTinyCeremonies(folder, { forTrades: true });
const operator = memberAt(join(folder, 'network'), current);
let services: Service | undefined;
let rita: CliMember;
let nina: CliMember;

const network = async () => (await networkIn(operator.home)).network;
const contribute = (member: CliMember, name: string) => member.cli('ceremony', 'contribute', '--name', name);
const run = ({ home }: CliMember, program: Run, ...args: string[]) => vouchsafe(['ceremony', ...args, '--home', home], program);
const checkBy = (member: CliMember) => expect.poll(() => member.cli('ceremony', 'check'), patiently);

beforeAll(async () => {
  await createStoryNetwork(folder, passphrase, { withQualityKey: true });
  services = await serve(['network', 'start', '--home', operator.home], storyServices, current);
  rita = await admit(operator.home, current, 'Rita', released);
  nina = await admit(operator.home, current, 'Nina', current);
});

afterAll(async () => {
  await services?.stop();
  rmSync(folder, { recursive: true, force: true });
});

test('a ceremony to which only a member of 0.5.0 contributes makes no key for quality tests, and says so', async () => {
  expect((await run(operator, current, 'begin', '--quality')).errors).toContain('QUALITY_KEY_REFUSED');
  await operator.cli('ceremony', 'begin', publicFile);
  const { contributor } = await contribute(rita, 'Rita');
  expect((await run(operator, current, 'finish')).output).toMatch(/checked on delivery.*ceremony begin --quality/);
  expect((await network()).quality).toHaveLength(1);
  await checkBy(nina).toEqual({ keys: { kind: 'ceremony', contributors: [contributor] }, open: null, mine: [], dropped: false });
});

test('that key gets a ceremony of its own, which 0.5.0 overlooks', async () => {
  const { markets } = await network();
  expect(await operator.cli('ceremony', 'begin', '--quality')).toMatchObject({ phase: 2, qualityOnly: true });
  await checkBy(rita).toMatchObject({ keys: { kind: 'ceremony' }, open: null });
  const { contributor } = await contribute(nina, 'Nina');
  await operator.cli('ceremony', 'finish');
  expect(await network()).toMatchObject({ markets, quality: [{}, { ceremony: { powers: markets.at(-1)?.ceremony?.powers } }] });
  await checkBy(nina).toMatchObject({ qualityContributors: [contributor], open: null, dropped: false });
});

test('one ceremony replaces all three keys, and the member of 0.5.0 contributes to those of the market', async () => {
  await operator.cli('ceremony', 'begin', publicFile);
  const ninas = await contribute(nina, 'Nina');
  const ritas = await contribute(rita, 'Rita');
  expect(await contribute(nina, 'Nina')).toEqual(ninas);
  await operator.cli('ceremony', 'finish');
  const checked = { keys: { contributors: [ninas.contributor, ritas.contributor] }, open: null, dropped: false };
  await checkBy(rita).toMatchObject(checked);
  await checkBy(nina).toMatchObject({ ...checked, qualityContributors: [{ name: 'Nina', code: ninas.qualityCode }] });

  const copies = servedFiles(await network()).map(({ sha256 }) => join(operator.home, 'artifacts', sha256.slice(2)));
  await expect.poll(() => copies.filter((path) => !existsSync(path)), patiently).toEqual([]);
});

test('the member of 0.5.0 sells and buys with the new keys', async () => {
  await sell(rita, nina, await draft(rita));
  await sell(nina, rita, await draft(nina));
});

test('a quality test is proved with the newest key', async () => {
  const bob = await admit(operator.home, current, 'Bob', current);
  await sell(nina, bob, await draft(nina), { asking: ['--max-flat', '5'] });
  const [{ requestId }] = await bob.cli('request', 'list');
  const offers = await bob.cli('request', 'offers', requestId);
  expect(offers).toMatchObject([{ tests: 'proved' }]);
});
