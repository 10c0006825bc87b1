/**
 * Two companies, whose network began without a key for quality tests, make that key in ceremonies. The circuits are tiny.
 * The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import type { Ceremony } from '../../../core/platform/rules/network/ceremony.ts';
import type { CliMember } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { enableTinyCeremonies } from '../../kit/crypto/tiny-ceremony.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { admitAtNodes, agree, approve, type Company, cli, expectWorking } from '../../kit/released/released-nodes.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';

await enableQuickProofs();

const patiently = { timeout: 600_000, interval: 1000 };
const folder = mkdtempSync(join(tmpdir(), 'quality-ceremony-'));
const { publicFile } = await enableTinyCeremonies(folder);
const program = { passphrase: nodePassphrase };
const alder: Company = { home: join(folder, 'alder'), program };
const birch: Company = { home: join(folder, 'birch'), program };
const nodes: TestNode[] = [];
let nina: CliMember;

const namesIn = ({ ceremony }: { readonly ceremony?: Ceremony | undefined }) =>
  ceremony?.contributors.map(({ phase, name }) => `${phase} ${name}`).sort();

/** Waits until both companies follow a network file with these contributors to the newest market, and to each key for quality tests. */
async function expectContributors(market: string[], ...quality: string[][]): Promise<void> {
  const listed = async ({ home }: Company) => {
    const { network } = await networkIn(join(home, 'pkg'));
    return [...network.markets.slice(-1), ...(network.quality ?? [])].map(namesIn);
  };
  for (const company of [alder, birch]) await expect.poll(() => listed(company), patiently).toEqual([market, ...quality]);
}

/** Nina contributes, Alder finishes, and Birch approves. Returns the text of the proposal. */
async function holdWithNina(...beginning: string[]): Promise<string> {
  await cli(alder, 'ceremony', 'begin', ...beginning);
  await expect.poll(() => nina.cli('ceremony', 'check'), patiently).toMatchObject({ open: { phase: 2 } });
  await nina.cli('ceremony', 'contribute', '--name', 'Nina');
  const { errors } = await vouchsafe(['ceremony', 'finish', '--home', alder.home], program);
  expect(errors).toContain('AUTHORITIES_WAITING');
  const id = /authorities approve (0x\w{64})/.exec(errors)?.[1] as string;
  const proposals = async () => JSON.stringify(await cli(birch, 'authorities', 'approve'));
  await expect.poll(proposals, patiently).toContain(id);
  const text = await proposals();
  await approve(id, birch);
  return text;
}

afterAll(async () => {
  await Promise.all(nodes.map(({ stop }) => stop()));
  rmSync(folder, { recursive: true, force: true });
});

const bothPhases = ['1 Alder', '1 Birch', '2 Alder', '2 Birch'];
const firstKey = [...bothPhases, '2 Nina'];
const ofNodes = ['2 Alder', '2 Birch'];

test('a ceremony makes no key for quality tests in a network that has none', async () => {
  for (const name of ['Alder', 'Birch']) nodes.push(await startTestNode(folder, name));
  await agree(['node', 'found', nodes[1]?.address as string], alder, birch);
  await expectWorking(alder, release, release);
  nina = await admitAtNodes([alder, birch], 'Nina', program);
  await agree(['node', 'ceremony'], alder, birch);
  await expectContributors(bothPhases);
});

test("the key then gets its own phase 2 on that ceremony's phase 1", async () => {
  expect(await holdWithNina('--quality')).toContain('Use a key for quality tests from a ceremony');
  await expectContributors(bothPhases, firstKey);
});

test('a ceremony among the nodes then replaces all three keys with one approval', async () => {
  const { id, words } = await cli(birch, 'node', 'ceremony', publicFile, '--again', '--no-wait');
  expect(words).toContain('The key for quality tests is replaced');
  await approve(id, alder);
  await expectContributors(ofNodes, firstKey, ofNodes);
  for (const company of [alder, birch]) await expect.poll(() => cli(company, 'node', 'status'), patiently).toMatchObject({ changes: [] });
});

test('so does a ceremony with members', async () => {
  expect(await holdWithNina(publicFile)).toMatch(/Use the proving keys of a ceremony.*Use a key for quality tests/);
  const withNina = [...ofNodes, '2 Nina'];
  await expectContributors(withNina, firstKey, ofNodes, withNina);
  const checked = { qualityContributors: [{ name: 'Nina' }, {}, {}], open: null, dropped: false };
  await expect.poll(() => nina.cli('ceremony', 'check'), patiently).toMatchObject(checked);
});
