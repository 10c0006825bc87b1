/** A request with quality tests meets version 0.5.0, which ignores them. Rita runs 0.5.0, and Nina this program. The tests build on each other. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TESTS_KEYWORD } from '../../../core/proofs/conditions/requirement.ts';
import { admit, type CliMember, draft, memberAt } from '../../kit/commands/cli-member.ts';
import { type Run, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { createStoryNetwork, storyServices } from '../../kit/networks/story-network.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';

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
