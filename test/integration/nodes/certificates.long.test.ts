/** Replaces the TLS certificates of a network with twelve validators, first with one authority and then with three. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { createAuthorityHome, hasJoined } from '../../../core/network/authority/home.ts';
import { probeCertificate } from '../../../core/platform/http/certificates/certificate-probe.ts';
import { networkFolders, smallestGroups } from '../../../core/platform/network-file/folders.ts';
import { type HeldNetwork, networkIn, renewedNetwork } from '../../../core/platform/network-file/renewal.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { certifiedUrls } from '../../../core/platform/rules/network/network-certificates.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { createMemberHome, unlockMemberHome, withLatestNetwork } from '../../../core/program/home/home-opening.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { runMember } from '../../../core/program/member/run/server.ts';
import { asOperator } from '../../../core/program/operator/as-operator.ts';
import { changeAuthorities } from '../../../core/program/operator/changes/authorities.ts';
import { waitForServiceUpdates } from '../../../core/program/operator/changes/proxies.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { codeOf } from '../../kit/services/services-scene.ts';

const patient = { timeout: 120_000, interval: 2000 };
const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
const reach = { host: 'localhost' };
const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
const alder = join(folder, 'alder');
const birch = join(folder, 'birch');
const cedar = join(folder, 'cedar');
const shape = { proxies: 3, groups: smallestGroups };
const folders = networkFolders(alder, shape);
const running = new Map<string, Running>();
let first: HeldNetwork;

const start = async (home: string) => void running.set(home, await startService(home, lock, () => undefined));
const renew = (home: string) => vouchsafe(['network', 'certificates', 'renew', '--json', '--home', home], lock);

async function probes({ authority }: Network): Promise<string[]> {
  return [...new Set(await Promise.all(certifiedUrls(first.network).map((url) => probeCertificate({ url, authority }))))];
}

/** Waits for a proposal whose description contains `text`, and approves it. */
async function approve(home: string, text: string): Promise<void> {
  const authority = await openOwnAuthority(home, lock);
  const find = async () =>
    (await authority.approvals()).findLast(({ state, words }) => state === 'waiting' && english(words).includes(text));
  await expect.poll(find, patient).toBeDefined();
  await authority.decide((await find())?.id as Hex, 'approved');
}

/** Joins with the network's first file, and enrols a pseudonym. That needs the authorities and the chain. */
async function enrol(name: string, companies: readonly string[]): Promise<void> {
  const config = { home: join(folder, name), lock, artifactFolder: folders.artifacts };
  await (await createMemberHome({ ...config, networkFile: first.text })).openHome.close();
  const member = await withLatestNetwork(await unlockMemberHome(config), config, (error) => expect.fail(error.message));
  try {
    const { applicationId } = await member.membership.apply({ name, contact: name, roles: entityRoles.owner });
    for (const networkHome of companies)
      await asOperator({ networkHome, lock }, (operator) => operator.decide(applicationId, 'approve', ''));
    await member.membership.enrol(1);
    expect(await member.reachableServices()).toEqual({ pkg: true, proxies: [true, true, true] });
  } finally {
    await member.close();
  }
}

beforeAll(async () => {
  await createNetwork({ ...shape, home: alder, lock, name: 'Alder', chainId: 7333, threshold: 2, firstPort: 0, reach });
  for (const home of [...folders.validators.flat(), folders.pkg, ...folders.proxies]) await start(home);
  first = await networkIn(alder);
  copyFileSync(join(folders.pkg, 'certificate.sealed'), join(folder, 'backup.sealed'));
}, 600_000);

afterAll(async () => {
  for (const service of [...running.values()].reverse()) await service.stop();
  rmSync(folder, { recursive: true, force: true });
}, 120_000);

test('a single operator renews the certificates, and a member with the old network file can still enrol', {
  timeout: 300_000,
}, async () => {
  expect(JSON.parse((await renew(alder)).output)).toEqual({ code: expect.any(String), resumed: false, needRestart: [], behind: [] });
  expect(await probes(first.network)).toEqual(['untrusted']);
  await enrol('ada', [alder]);
});

test('with three authorities, everybody switches after the second approval, while the operator is away', { timeout: 600_000 }, async () => {
  const add: string[] = [];
  for (const [name, home] of Object.entries({ Birch: birch, Cedar: cedar })) {
    add.push((await createAuthorityHome({ home, lock, name, port: 0, reach })).address);
    await start(join(home, 'pkg'));
  }
  expect(await codeOf(changeAuthorities(alder, lock, { add, remove: [] }))).toBe('AUTHORITIES_WAITING');
  for (const home of [birch, cedar]) await approve(home, 'Cedar');
  await expect.poll(() => hasJoined(birch) && hasJoined(cedar), patient).toBe(true);
  await expect.poll(async () => waitForServiceUpdates((await renewedNetwork(alder)).network), patient).toEqual([]);
  const before = (await networkIn(alder)).network;
  expect(JSON.stringify(await renew(birch))).toContain('No service in this folder');

  // The operator proposes through its own authority, which comes from a backup with the first certificate.
  await running.get(folders.pkg)?.stop();
  copyFileSync(join(folder, 'backup.sealed'), join(folders.pkg, 'certificate.sealed'));
  rmSync(join(folders.pkg, 'next-certificate.sealed'));
  await start(folders.pkg);
  const waiting = JSON.stringify(await renew(alder));
  expect(waiting).toContain('AUTHORITIES_WAITING');
  const [, code = 'no code'] = /the code ([\dA-F-]+)/.exec(waiting) ?? [];

  const ada = await runMember({ home: join(folder, 'ada'), lock }, vi.fn(), vi.fn());
  try {
    const absent = [join(birch, 'pkg'), folders.validators[3]?.[2] as string];
    expect(await probes(before)).toEqual(['trusted']);
    for (const home of absent) await running.get(home)?.stop();
    await approve(cedar, code);
    const { network } = await renewedNetwork(cedar);
    expect(network.serial).toBe(before.serial + 1);
    await expect.poll(() => probes(network), patient).toEqual(['trusted', 'unreachable']);
    for (const home of absent) await start(home);
    await expect.poll(() => probes(network), patient).toEqual(['trusted']);
    await expect.poll(async () => (await networkIn(join(folder, 'ada'))).network.serial, patient).toBe(network.serial);
  } finally {
    await ada.stop();
  }
  expect(JSON.parse((await renew(alder)).output)).toEqual({ code, resumed: true, needRestart: [], behind: [] });
  await enrol('bob', [birch, cedar]);
});
