/**
 * Tests commands with a full disk, a stopped chain and a lost machine. The tests must run in order, because they share one network. The
 * network is stopped at first and is started later. Finally, a test simulates the loss of the machine that hosts the PKG and operator.
 */
import { chmodSync, cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Hex } from '../../../core/base/bytes.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { openServiceDatabase } from '../../../core/platform/home/service-database.ts';
import { boughtDocument } from '../../../core/trade/rules/purchase-workflow.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { type Service, serve, vouchsafe, withoutSimilarNote } from '../../kit/commands/command-line.ts';
import { smallDisk } from '../../soak/small-disk.ts';

const passphrase = 'the passphrase of a person';
let folder: string;
/** A member's home. The set-up writes a membership application and trade documents directly into this home. */
let home: string;

const hex = (digits: string, bytes: number): Hex => `0x${digits.repeat(bytes)}`;
/** The fields common to all trade documents. */
const facts = { version: 2, requestId: hex('11', 32), datasetId: hex('22', 32), pseudonymIndex: 0 } as const;
const run = (args: readonly string[]) => vouchsafe(args, { passphrase });

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'slips-backups-'));
  expect(await run(['network', 'create', '--home', join(folder, 'net'), '--first-port', '0'])).toMatchObject({ code: 0, errors: '' });
  home = join(folder, 'ada');
  // The PKG is down, so `join` creates the home but cannot apply for membership.
  const joined = await run(['join', '--home', home, '--network', join(folder, 'net', 'network.json'), '--name', 'Ada']);
  expect(joined.errors).toContain('SERVICE_UNREACHABLE');
  const store = await HomeStore.open(home, { passphrase });
  const documents = homeDocuments(store);
  const identity = await store.read('identity', z.looseObject({}));
  const pseudonyms = [{ index: 0, address: hex('33', 20) }];
  await store.write('identity', { ...identity, applicationId: hex('44', 16), roles: 3, pseudonyms });
  for (const offerId of ['7', '8']) {
    await documents.save(boughtDocument(offerId), { ...facts, state: 'found', offerId });
    await documents.save(saleDocument(offerId), { ...facts, state: 'drafted', offerId, positions: [0] });
  }
  await store.close();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('while the chain is down', () => {
  test.each(['purchase', 'offer'])('%s list shows each entry and says which details are unavailable', async (kind) => {
    const { code, output, errors } = await run([kind, 'list', '--home', home]);
    for (const offerId of ['7', '8']) expect(output).toMatch(new RegExp(`^${offerId}  .*\n  The next step is unknown. The chain`, 'm'));
    expect(errors.match(/CHAIN_UNREACHABLE/g)).toHaveLength(1);
    expect(code).toBe(1);
  });

  test('`identity show` prints the application and the pseudonyms', async () => {
    const { code, output, errors } = await run(['identity', 'show', '--home', home]);
    expect(output).toMatch(/state +not known. The operator's service/);
    expect(output).toMatch(/^pseudonym 0 {2}0x(33){20} {2}coins not known. The chain/m);
    expect(errors).toContain('SERVICE_UNREACHABLE');
    expect(errors).toContain('CHAIN_UNREACHABLE');
    expect(code).toBe(1);
  });
});

test('a home can be read when its disk is full or read-only', async () => {
  const place = join(folder, 'small');
  const disk = await smallDisk(place);
  const copy = join(place, 'home');
  cpSync(home, copy, { recursive: true });
  const pkg = join(place, 'pkg');
  cpSync(join(folder, 'net', 'pkg'), pkg, { recursive: true });
  openServiceDatabase(pkg, 'pkg.sqlite', ['CREATE TABLE a (b)']).close();
  try {
    // If the test cannot fill a disk, a read-only folder simulates a full disk.
    if (disk?.kind === 'full') await disk.fill(process.pid);
    else for (const full of [copy, pkg]) chmodSync(full, 0o500);
    for (const args of [
      ['identity', 'phrase'],
      ['dataset', 'list'],
      ['request', 'list'],
    ])
      expect(await run([...args, '--home', copy])).toMatchObject({ code: 0, errors: '' });
    expect((await run(['purchase', 'list', '--home', copy])).output).toContain('The next step is unknown');
    // This command opens the home's dataset folders. They do not exist yet, and the command cannot create them on this disk.
    // The command must still report that the data has not been received, and must not fail with a disk error.
    expect((await run(['purchase', 'save', '7', join(folder, 'saved.csv'), '--home', copy])).errors).toContain('PURCHASE_NOT_RECEIVED');
    for (const full of [copy, pkg]) {
      const args = ['backup', 'save', join(folder, `${basename(full)}.backup`), '--home', full, '--backup-passphrase-fd', '3'];
      expect(await vouchsafe(args, { passphrase: `${passphrase}\nthe passphrase of the backup` })).toMatchObject({ code: 0, errors: '' });
    }
  } finally {
    for (const full of [copy, pkg]) chmodSync(full, 0o700);
    await disk?.remove();
  }
});

describe('a backup', () => {
  const net = () => join(folder, 'net');
  /** Stands for the network's folder on a replacement machine. */
  const other = () => join(folder, 'other');
  const backupOf = (name: string) => join(folder, `${name}.vouchsafe-backup`);
  const running = new Map<string, Service>();

  async function does(args: readonly string[]): Promise<string> {
    const { code, output, errors } = await run(args);
    expect(withoutSimilarNote(errors)).toBe('');
    expect(code).toBe(0);
    return output;
  }
  /** One file descriptor supplies the home's passphrase and the backup's passphrase, one per line, in the order of the prompts. */
  const withBackup = (args: readonly string[], secrets: readonly string[]) =>
    vouchsafe([...args, '--backup-passphrase-fd', '3'], { passphrase: secrets.join('\n') });
  const ofBackup = 'the passphrase of the backup';
  const save = (name: string, place = join(net(), name)) =>
    withBackup(['backup', 'save', backupOf(name), '--home', place], [passphrase, ofBackup]);
  async function start(kind: string, name: string, place: string): Promise<void> {
    running.set(name, await serve([kind, '--home', join(place, name)], 1, { passphrase }));
  }
  async function publishes(person: string): Promise<string> {
    const csv = join(folder, 'data.csv');
    writeFileSync(csv, 'time,value\n2024-01-01T00:00:00Z,1.5\n2024-01-01T00:05:00Z,2.5\n');
    const id = /dataset (0x[0-9a-f]{64})/.exec(await does(['dataset', 'import', csv, '--home', person]))?.[1] as string;
    return does(['dataset', 'publish', id, '--home', person]);
  }

  beforeAll(async () => {
    const validators = readdirSync(net()).filter((name) => name.startsWith('validator-'));
    const homes = validators.map((name) => join(net(), name));
    running.set('validators', await serve(['validator', '--home', ...homes], homes.length, { passphrase }));
    await start('pkg', 'pkg', net());
    for (const name of ['proxy-1', 'proxy-2', 'proxy-3']) await start('storage-node', name, net());
  });
  afterAll(async () => {
    for (const service of running.values()) await service.stop();
  });

  test('restores the PKG, operator and proxy on an empty machine, even if they were running during the backup', async () => {
    const bea = join(folder, 'bea');
    const joined = await does(['join', '--home', bea, '--network', join(net(), 'network.json'), '--name', 'Bea']);
    const application = /application (0x[0-9a-f]{32})/.exec(joined)?.[1] as string;
    await does(['member', 'approve', application, '--network-home', net()]);
    const address = /pseudonym 0 {2}(0x[0-9a-f]{40})/.exec(await does(['identity', 'enrol', '--home', bea]))?.[1] as string;
    await does(['network', 'fund', address, '5', '--home', net()]);
    expect(await publishes(bea)).toContain('ready');

    const names = ['operator', 'pkg', 'proxy-1'];
    for (const name of names) expect(await save(name)).toMatchObject({ code: 0, errors: '' });
    for (const name of ['pkg', 'proxy-1']) await running.get(name)?.stop();
    for (const name of [...names, 'network.json', 'genesis.json', 'artifacts']) rmSync(join(net(), name), { recursive: true });

    for (const name of names) {
      const args = ['backup', 'restore', backupOf(name), '--home', join(other(), name)];
      expect(await withBackup(args, [ofBackup, passphrase])).toMatchObject({ code: 0, errors: '' });
    }
    await start('pkg', 'pkg', other());
    await start('storage-node', 'proxy-1', other());
    expect(await does(['member', 'list', '--network-home', other()])).toContain(`${application}  approved`);
    await does(['network', 'fund', address, '2', '--home', other()]);
    expect(await does(['identity', 'show', '--home', bea])).toMatch(/pseudonym 0 .* 7 coins/);
    // Publishing a dataset shows that both restored services work. `dataset publish` checks a key from the PKG against the network's
    // parameters, and also needs the restored proxy's files.
    expect(await publishes(bea)).toContain('ready');
    expect(readdirSync(join(other(), 'proxy-1', 'ciphertexts'))).toHaveLength(2);
    expect(readdirSync(join(other(), 'proxy-1', 'artifacts')).length).toBeGreaterThan(0);
  });

  test("can be saved while another process uses the person's home", async () => {
    const store = await HomeStore.open(home, { passphrase });
    try {
      expect(await save('ada', home)).toMatchObject({ code: 0, errors: '' });
    } finally {
      await store.close();
    }
  });

  test('is refused for a single validator, and the error suggests `validator init`', async () => {
    const validator = await save('validator-1-1');
    expect(validator.errors).toContain('BACKUP_OF_VALIDATOR');
    expect(validator.errors).toContain('vouchsafe validator init');
  });

  test("a backup of a network's folder restores all the network's homes, and one passphrase unlocks them", async () => {
    expect(await save('net', other())).toMatchObject({ code: 0, errors: '' });
    const third = join(folder, 'third');
    const restored = await withBackup(['backup', 'restore', backupOf('net'), '--home', third], [ofBackup, passphrase]);
    expect(restored).toMatchObject({ code: 0, errors: '' });
    expect(restored.output).toContain(`vouchsafe network start --home ${third}`);
    expect(readdirSync(third).toSorted()).toEqual(['artifacts', 'genesis.json', 'network.json', 'operator', 'pkg', 'proxy-1']);
    expect(await does(['member', 'list', '--network-home', third])).toContain('approved');
  });
});
