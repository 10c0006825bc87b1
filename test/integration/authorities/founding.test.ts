/**
 * Tests how three companies found a network over HTTPS, including bad input and interruptions.
 * The tests run in order on the same network.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519 } from '@noble/curves/ed25519.js';
import canonicalize from 'canonicalize';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { assert } from '../../../core/base/assert.ts';
import { toHex, utf8 } from '../../../core/base/bytes.ts';
import { english, type Sentence } from '../../../core/base/sentence.ts';
import { createMclEngine } from '../../../core/crypto/mcl-engine.ts';
import { requestKeyFrom } from '../../../core/crypto/request-key.ts';
import { invitationSchema } from '../../../core/network/authority/changes/seats.ts';
import { createAuthorityHome, hasJoined } from '../../../core/network/authority/home.ts';
import { Shares } from '../../../core/network/authority/keeper/shares.ts';
import { openAuthorityKeys } from '../../../core/network/authority/keys.ts';
import { ownNodeOf, setOwnNode } from '../../../core/network/authority/own-node.ts';
import { cardAt } from '../../../core/network/company/authority-cards.ts';
import { withHash } from '../../../core/network/rules/founding-file.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { authorityConnection } from '../../../core/platform/clients/authority.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { keySigner } from '../../../core/platform/http/request-signature.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import type { NetworkContent } from '../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { surveyAuthorities } from '../../../core/program/operator/inspection/authorities.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { startAnvil, vouchsafe } from '../../kit/commands/command-line.ts';
import {
  type AuthoritiesNetwork,
  approveAll,
  type Company,
  createCompany,
  found,
  runFounded,
  startCompany,
} from '../../kit/networks/authorities-network.ts';
import { operatorKey, paperNetwork, repeated } from '../../kit/networks/network-file.ts';
import { type Site, startSite, writeReadings } from '../../kit/networks/trade-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const backupPassphrase = 'the passphrase of a backup';
let site: Site;
let alder: Company;
let birch: Company;
let cedar: Company;
let world: AuthoritiesNetwork | undefined;

beforeAll(async () => {
  const local = await startSite(() => undefined);
  site = { ...local, plan: { ...local.plan, reach: { host: 'localhost' } } };
  birch = await startCompany(site, 'Birch');
  cedar = await startCompany(site, 'Cedar');
  alder = await createCompany(site, 'Alder', site.plan.home);
});
afterAll(() => (world ?? site).end());

/** Starts a founding, and cancels it as soon as it waits for approvals. */
async function invite(...companies: Company[]) {
  const cancelled = new AbortController();
  let waiting = { names: [] as readonly string[], code: '' };
  const onWaiting = (names: readonly string[], code: string) => {
    waiting = { names, code };
    cancelled.abort(new Error('cancelled'));
  };
  const founding = { founders: companies.map(({ address }) => address), onWaiting };
  await expect(createNetwork({ ...site.plan, founding, signal: cancelled.signal })).rejects.toThrow('cancelled');
  return waiting;
}

async function save({ home }: Company): Promise<string> {
  const file = join(site.folder, 'company.vouchsafe-backup');
  await saveBackup(await openForBackup(home, site.plan.lock), file, backupPassphrase, { cost: cheapCost });
  return file;
}

test('returns the same address if an authority is created again, and refuses changed or invalid settings', async () => {
  const plan = { ...site.plan, home: birch.home, name: 'Birch', port: 0 };
  expect((await createAuthorityHome(plan)).address).toBe(birch.address);
  const home = join(site.folder, 'unused');
  for (const change of [{ name: 'Beech' }, { reach: undefined }, { home, name: 'two\nlines' }, { home, name: '' }, { home, port: 70_000 }])
    await expect(createAuthorityHome({ ...plan, ...change })).rejects.toMatchObject({ code: 'AUTHORITY_PLAN_INVALID' });
  expect(existsSync(home)).toBe(false);
});

test('trusts the private certificate of an authority only if the address has the right fingerprint', async () => {
  expect(await cardAt(birch.address)).toEqual(birch.card);
  await expect(cardAt(birch.card.url)).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  for (const address of [birch.card.url + new URL(cedar.address).hash, birch.address.slice(0, -1), `${birch.card.url}/path`, 'Birch'])
    await expect(cardAt(address)).rejects.toMatchObject({ code: 'AUTHORITY_ADDRESS_INVALID' });
});

test('refuses invalid founders before it creates a folder', async () => {
  const { reach: _, ...local } = { ...site.plan, home: join(site.folder, 'unused') };
  const create = (founders: string[], company = 'Alder') => createNetwork({ ...local, founding: { founders, company } });
  await expect(create([])).rejects.toThrow('1 to 14 other founders');
  await expect(create([birch.address, birch.address])).rejects.toThrow('of another authority');
  await expect(create([birch.address], 'birch')).rejects.toThrow('Two founders have the name');
  await expect(create([birch.address])).rejects.toThrow('needs a host name');
  expect(existsSync(local.home)).toBe(false);
});

test('while a company waits for an invitation, it can neither create a network alone nor save a backup', async () => {
  await expect(createNetwork(site.plan)).rejects.toThrow('add at least one other company as a founder');
  await expect(save(birch)).rejects.toMatchObject({ code: 'BACKUP_BEFORE_JOINING' });
});

test('shows the founding code to an invited operator, and reports which company refuses', async () => {
  const { code } = await invite(birch);
  const authority = await openOwnAuthority(birch.home, site.plan.lock);
  const [invitation] = await authority.approvals();
  assert(invitation !== undefined, 'the invitation must be listed');
  expect(english(invitation.words)).toContain(code);
  await authority.decide(invitation.id, 'refused');
  await expect(found(site, [birch])).rejects.toThrow('Birch refused');
});

test('keeps the founding code and the approvals when a founding is repeated', async () => {
  const { names, code } = await invite(birch, cedar);
  expect(names).toEqual(['Birch', 'Cedar']);
  await approveAll(site, [birch]);
  expect(await invite(birch, cedar)).toEqual({ names: ['Cedar'], code });
});

test('refuses the first network file if it has a wrong sender, unapproved settings or wrong contracts', async () => {
  const onStep = (step: Sentence) => {
    if (english(step).startsWith('shared secret')) throw new Error('interrupted');
  };
  await expect(found({ ...site, plan: { ...site.plan, onStep } }, [birch, cedar])).rejects.toThrow('interrupted');
  const { content, requestKey } = await fileWithoutContracts();
  const send = (change: object, key = requestKey, padding = '') => {
    // `signNetworkFile` would drop an unknown field.
    const network = { ...content, ...change };
    const signature = toHex(ed25519.sign(utf8(`vouchsafe:network-file:1\n${canonicalize(network)}`), operatorKey));
    const file = JSON.stringify({ network, signer: toHex(ed25519.getPublicKey(operatorKey)), signature }, null, 2);
    const value = { version: 3, file: `${file}\n${padding}`, until: 1 };
    return authorityConnection(birch.card).sendJson({ method: 'POST', path: '/v3/founding', value, signer: keySigner(key) });
  };
  await expect(send({}, requestKeyFrom(operatorKey))).rejects.toThrow('The sender has not founded');
  const changes = [
    { name: 'Another network' },
    { development: false },
    { unknown: true },
    { contracts: { ...content.contracts, unknown: true } },
    { authorities: { ...content.authorities, members: [alder.card, birch.card] } },
    { pkg: { ...content.pkg, parameters: '0x00' } },
    { pkg: { ...content.pkg, enrolmentAddress: alder.card.account } },
  ];
  for (const change of changes)
    await expect(send(change)).rejects.toThrow('does not describe the network that the operator agreed to create');
  await expect(send({}, requestKey, ' ')).rejects.toThrow('does not describe the network');
  await expect(send({})).rejects.toMatchObject({ code: 'NETWORK_CHAIN_MISMATCH' });
  expect(hasJoined(birch.home)).toBe(false);
});

test('completes an interrupted founding, and gives the treasury to the founders', async () => {
  const network = await found(site, [birch, cedar]);
  for (const { home } of [birch, cedar]) expect((await networkIn(home)).network).toEqual(network);
  const provider = providerOf(network);
  expect(await provider.getBalance(network.pkg.enrolmentAddress).finally(() => provider.destroy())).toBeGreaterThan(990n * 10n ** 18n);
});

test('does not deploy the contracts again if the founding was interrupted in its last step', async () => {
  const { network } = await networkIn(alder.home);
  for (const file of ['network.json', 'proxy-4/network.json', 'proxy-4/service.json']) rmSync(join(alder.home, file));
  await expect(found(site, [birch])).rejects.toThrow('settings cannot change');
  expect(await found(site, [birch, cedar])).toEqual(network);
  world = await runFounded(site, network, [alder, birch, cedar]);
  expect(await surveyAuthorities(cedar.home)).toMatchObject({ threshold: 2, mayFail: 1, handOverPending: false });
});

test('lets an authority use its own node only if that node serves the chain of this network', async () => {
  await expect(setOwnNode(cedar.home, 'my node')).rejects.toMatchObject({ code: 'AUTHORITY_NODE_INVALID' });
  const other = await startAnvil();
  await expect(setOwnNode(cedar.home, other.url).finally(() => other.stop())).rejects.toMatchObject({ code: 'NETWORK_CHAIN_MISMATCH' });
  await setOwnNode(cedar.home, site.anvil.url);
  expect(await ownNodeOf(cedar.home)).toBe(site.anvil.url);
});

test('adds no key for quality tests if no storage node would serve the key', async () => {
  const add = () =>
    vouchsafe(['network', 'quality-key', '--add', '--home', cedar.home], {
      passphrase: (site.plan.lock as { passphrase: string }).passphrase,
    });
  expect((await add()).errors).toMatch(/QUALITY_KEY_REFUSED.*No running storage node/s);
});

test('after a restore from a backup, a company helps to issue an identity key while the first founder is offline', async () => {
  assert(world !== undefined, 'the network must be running');
  const backup = await save(cedar);
  await site.stop(cedar.pkg);
  rmSync(cedar.home, { recursive: true });
  await restoreBackup(backup, backupPassphrase, cedar.home, site.plan.lock);
  await site.start(cedar.pkg);
  await site.stop(alder.pkg);
  expect(await world.withOperator((operator) => operator.applications(), cedar)).toHaveLength(2);
  const readings = writeReadings(join(site.folder, 'readings.csv'), 10);
  const { datasetId } = await importTable(world.owner, readings, { pseudonymIndex: 0, units: new Map() });
  expect((await advanceTable(world.owner, datasetId)).state).toBe('ready');
});

/** Returns the first founder's request key, and a network file with the approved settings but wrong contract addresses. */
async function fileWithoutContracts() {
  const engine = await createMclEngine();
  const store = await HomeStore.open(alder.pkg, site.plan.lock);
  const { requestKey } = await openAuthorityKeys(homeDocuments(store), systemRandom);
  const [share] = await new Shares(homeDocuments(store), engine).pending();
  const invitation = invitationSchema.parse(share?.invitation);
  await store.close();
  assert(invitation.proposal.kind === 'founding', 'the first founder must hold a share');
  const { network, contract, next } = invitation.proposal;
  const proxies = paperNetwork.proxies.map((proxy) => ({ ...proxy, url: alder.card.url, account: repeated('09', 20) }));
  const market = { version: 2 as const, address: contract, verifier: contract, circuits: {}, threshold: 1, proxies };
  const content = {
    ...network,
    format: 'vouchsafe-network',
    version: 2,
    serial: 1,
    development: true,
    pkg: { url: alder.card.url, enrolmentAddress: contract, ...withHash(engine, invitation.parameters) },
    authorities: { contract, members: next },
    contracts: { entityRegistry: repeated('01', 20), dataRecords: contract, markets: [market] },
  } satisfies NetworkContent;
  return { content, requestKey };
}
