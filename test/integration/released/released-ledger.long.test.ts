/** A node of 0.2.0 upgrades its ledger under kills and a full disk, repairs damaged files, and goes back. The tests build on each other. */
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Hex, toBigEndian, toHex } from '../../../core/base/bytes.ts';
import { type LedgerStore, topicKey } from '../../../core/ledger/ledger-store.ts';
import { begin, type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { unpack } from '../../kit/released/archive.ts';
import { passphrase } from '../../kit/released/released-homes.ts';
import { lockPortsOf } from '../../kit/released/released-ports.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { setClock } from '../../kit/runner/shifted-clock.ts';
import { type SmallDisk, smallDisk } from '../../soak/small-disk.ts';

const archive = 'homes-61c4464.tar.zst';
const patiently = { timeout: 300_000, interval: 2_000 };
const folder = mkdtempSync(join(tmpdir(), 'released-ledger-'));
const home = join(folder, 'disk', 'alder');
const ledger = join(home, 'validators', 'validator-1', 'ledger');
let checkout: string;
let disk: SmallDisk;
let birch: TestNode;
let alder: ReturnType<typeof begin>;
let unlockPorts: () => void;

const ledgers = () => globSync('validators/*/ledger*', { cwd: home });
const percents = () => [...alder.transcript().matchAll(/"percent":(\d+)/g)].map(([, percent]) => Number(percent));
const statusOf = async (node: string) => JSON.parse((await vouchsafe(['node', 'status', '--home', node, '--json'], { passphrase })).output);
const findings = async () => (await statusOf(home)).findings.map(({ code }: { code: string }) => code);

function startAlder(run: Run = {}): void {
  alder = begin(['node', 'up', '--home', home, '--json'], { passphrase, ...run });
}

/** The validators start last until their ledger is open. */
function newestRole(): number {
  return Number(readFileSync(`/proc/${alder.pid}/task/${alder.pid}/children`, 'utf8').trim().split(' ').at(-1));
}

async function expectWorking(): Promise<void> {
  await alder.says('node-ready');
  const working = { state: 'working', validators: { running: 6 } };
  await expect.poll(() => statusOf(birch.home), patiently).toMatchObject({ companies: [working, working] });
}

/** Lets the released code add topics that nobody asks for. The upgrade then takes some seconds. */
async function enlargeLedger(): Promise<void> {
  const released = await import(pathToFileURL(join(checkout, 'core/adapters/ledger/level-ledger-store.ts')).href);
  const store: LedgerStore = await released.openLevelLedgerStore(ledger);
  for (let batch = 0n; batch < 20n; batch++) {
    const topic: Hex = toHex(toBigEndian(batch << 128n, 32));
    await store.write(Array.from({ length: 10_000 }, (_, index) => ({ key: topicKey(9, topic, index), value: new Uint8Array(0) })));
  }
  await store.close();
}

beforeAll(async () => {
  checkout = await releasedCheckout('61c4464');
  unlockPorts = await lockPortsOf(archive);
  setClock(Date.parse((await unpack<{ archivedAt: string }>(archive, folder)).archivedAt));
  disk = (await smallDisk(join(folder, 'disk'))) as SmallDisk;
  cpSync(join(folder, 'alder'), home, { recursive: true });
  await enlargeLedger();
});

afterAll(async () => {
  await Promise.all([alder?.end('SIGTERM'), birch?.stop()]);
  await disk.remove();
  unlockPorts();
  rmSync(folder, { recursive: true });
});

test('the upgrade shows its progress, and continues after a kill and a full disk', async () => {
  startAlder();
  await alder.says('ledger-upgrading', 2);
  process.kill(newestRole(), 'SIGKILL');
  await alder.end('SIGKILL');
  const reached = Math.max(...percents());
  expect(await findings()).toContain('ledger-upgrading');

  startAlder();
  await alder.says('ledger-upgrading');
  await disk.fill(newestRole());
  expect(percents()[0]).toBeGreaterThanOrEqual(reached);
  await expect.poll(alder.transcript, patiently).toMatch(/LEDGER_DISK_FAILED|LEDGER_FOLDER_UNUSABLE|DISK_FULL/);
  await alder.end('SIGTERM');
  await disk.makeRoom();
  expect(ledgers()).toHaveLength(6);

  startAlder();
  await alder.says('ledger-spare-removed', 5);
  birch = await startTestNode(folder, 'Birch', { lock: { passphrase } });
  await expectWorking();
  expect(ledgers()).toEqual(['validators/validator-1/ledger']);
  expect(await findings()).not.toContain('ledger-upgrading');
});

test('overwritten tables are repaired, and the status names the damaged ledger', async () => {
  await alder.end('SIGTERM');
  for (const table of globSync(join(ledger, '*.ldb'))) writeFileSync(table, readFileSync(table).fill(0, 20, 60));
  startAlder();
  await alder.says('ledger-damaged');
  await expectWorking();
  expect(await findings()).toContain('ledger-damaged');
});

test('validators on 0.2.0 start with the shared ledger, and create the other five ledgers', async () => {
  await alder.end('SIGTERM');
  rmSync(`${ledger}-damaged`, { recursive: true });
  startAlder({ checkout });
  await alder.says('"service":"validator"', 6);
  expect(ledgers()).toHaveLength(6);
  expect(alder.transcript()).not.toContain('ledger-damaged');
});
