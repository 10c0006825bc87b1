/** A node of 0.2.0 upgrades its ledger under kills and a full disk, and repairs damaged files. The tests build on each other. */
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Hex, toBigEndian, toHex } from '../../../core/base/bytes.ts';
import { topicKey } from '../../../core/ledger/ledger-store.ts';
import { emptySummary, tally, totalKey, withChecksum } from '../../../core/platform/ledger/entry-checksums.ts';
import { openLevel } from '../../../core/platform/ledger/level-ledger-store.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { unpack } from '../../kit/released/archive.ts';
import { passphrase } from '../../kit/released/released-homes.ts';
import { lockPortsOf } from '../../kit/released/released-ports.ts';
import { setClock } from '../../kit/runner/shifted-clock.ts';
import { type SmallDisk, smallDisk } from '../../soak/small-disk.ts';

const archive = 'homes-61c4464.tar.zst';
const patiently = { timeout: 300_000, interval: 2_000 };
const folder = mkdtempSync(join(tmpdir(), 'released-ledger-'));
const home = join(folder, 'disk', 'alder');
const ledger = join(home, 'validators', 'validator-1', 'ledger');
let disk: SmallDisk;
let birch: TestNode;
let alder: ReturnType<typeof begin>;
let unlockPorts: () => void;

const ledgers = () => globSync('validators/*/ledger*', { cwd: home });
const percents = () => [...alder.transcript().matchAll(/"percent":(\d+)/g)].map(([, percent]) => Number(percent));
const statusOf = async (node: string) => JSON.parse((await vouchsafe(['node', 'status', '--home', node, '--json'], { passphrase })).output);
const findings = async () => (await statusOf(home)).findings.map(({ code }: { code: string }) => code);

function startAlder(): void {
  alder = begin(['node', 'up', '--home', home, '--json'], { passphrase });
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

/**
 * Adds topics that nobody asks for, so the upgrade takes some seconds.
 * A ledger of 0.2.0 has a checksum in each entry and the sum of all checksums. Without them, the enlarged ledger would be damaged.
 */
async function enlargeLedger(): Promise<void> {
  const store = await openLevel(ledger);
  const sum = { ...emptySummary(), total: Buffer.from(store.get(totalKey) as Uint8Array).readUInt32BE() };
  for (let batch = 0n; batch < 20n; batch++) {
    const topic: Hex = toHex(toBigEndian(batch << 128n, 32));
    const entries = Array.from({ length: 10_000 }, (_, index) => ({ key: topicKey(9, topic, index), value: new Uint8Array(0) }));
    for (const { key, value } of entries) tally(sum, key, value);
    await store.write([...entries, { key: totalKey, value: toBigEndian(BigInt(sum.total), 4) }].map(withChecksum));
  }
  await store.close();
}

beforeAll(async () => {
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
