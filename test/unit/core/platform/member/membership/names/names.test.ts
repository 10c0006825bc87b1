/** Tests how storage nodes keep and copy confirmed names, and what a member reads from them. Five authorities sign. */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../../../core/base/bytes.ts';
import { english, type Sentence } from '../../../../../../../core/base/sentence.ts';
import { watchTransfers } from '../../../../../../../core/platform/http/connection/transfer-notices.ts';
import type { OpenHome } from '../../../../../../../core/platform/member/home/open-home.ts';
import type { TradingHome } from '../../../../../../../core/platform/member/home/ports.ts';
import { saveDelegate } from '../../../../../../../core/platform/member/membership/delegate-records.ts';
import { requireOwnerName } from '../../../../../../../core/platform/member/membership/names/demands.ts';
import { confirmedNames } from '../../../../../../../core/platform/member/membership/names/directory.ts';
import { nameRecords, restoreNames } from '../../../../../../../core/platform/member/membership/names/own-name-records.ts';
import { publishedEntries } from '../../../../../../../core/platform/member/membership/names/read-names.ts';
import { entityRoles } from '../../../../../../../core/platform/rules/chain/chain-reader.ts';
import { recordReader } from '../../../../../../../core/platform/rules/documents/documents.ts';
import type { CatalogueProxy } from '../../../../../../../core/platform/rules/market/ports.ts';
import type { NameEntry } from '../../../../../../../core/platform/rules/membership/confirmed-name.ts';
import { checkNameAtPayment, demandName, nameAtPayment } from '../../../../../../../core/trade/buyer/origin.ts';
import { signedEntry } from '../../../../../../kit/networks/names.ts';
import { copyScene } from '../../../../../../kit/services/copy-scene.ts';
import { codeOf, freshPseudonym, MemoryDocuments, network as place } from '../../../../../../kit/services/services-scene.ts';

const name = 'Metering Ltd';
const accounts = Array.from({ length: 8 }, () => freshPseudonym().account);
const accountsAt = (positions: readonly number[]) => positions.flatMap((position) => accounts[position] ?? []);

type Node = Pick<CatalogueProxy, 'namePage'>;
const serving = (entries: NameEntry[], next: Hex | null = null): Node => ({ namePage: async () => ({ version: 2, entries, next }) });

async function scene() {
  const { world, network, market, owner, addNode } = await copyScene();
  const appoint = (positions: readonly number[]) =>
    Object.assign(network, { authorities: { members: accountsAt(positions).map(({ address }) => ({ account: address })) } });
  Object.assign(network, { chain: { chainId: Number(place.chainId) }, contracts: { ...place, tradeMarket: market.address } });
  appoint([0, 1, 2, 3, 4]);
  const entry = (signers = [0, 1, 2], text = name, holder = owner) => signedEntry(network, holder.account, text, accountsAt(signers));
  /** Returns a new home. A name is published at one node, so a complete reading needs all. */
  const reader = (nodes: readonly Node[]) => {
    const documents = new MemoryDocuments();
    return {
      network,
      documents,
      clock: world.clock,
      chain: world.chain,
      pseudonyms: [owner],
      keysOf: () => owner,
      trade: { at: () => undefined },
      index: { reading: (work: () => unknown) => work() },
      proxies: (_: unknown, retired?: unknown) => (retired ? [] : nodes),
      ...recordReader(documents, (error) => expect.fail(error.code)),
    } as unknown as TradingHome;
  };
  return { world, network, owner, address: owner.account.address, node: await addNode('first'), addNode, appoint, entry, reader };
}

test('nodes and readers refuse each kind of forged entry', async () => {
  const { world, network, owner, node, entry, reader } = await scene();
  const other = freshPseudonym();
  world.enrolOnChain(other, entityRoles.owner);
  const ofOther = entry([0, 1, 2], name, other);
  const forgeries = {
    name: { ...entry([], 'Another Ltd'), signatures: entry().signatures },
    pseudonym: { ...entry(), signatures: ofOther.signatures },
    network: signedEntry({ ...network, chain: { ...network.chain, chainId: 1 } }, owner.account, name, accounts),
    consent: { ...entry(), consent: ofOther.consent },
    minority: entry([0, 1]),
    twice: entry([0, 1, 1]),
    strangers: entry([5, 6, 7]),
  };
  for (const [kind, forged] of Object.entries(forgeries)) {
    expect(await codeOf(node.client().putName(forged)), kind).toBe('PROXY_NAME_INVALID');
    expect(await confirmedNames(reader([serving([forged])])), kind).toEqual([]);
  }
  expect(await codeOf(node.client().putName(ofOther))).toBe('PROXY_NAME_INVALID');
  expect(await codeOf(node.client().putName(entry([0, 1, 2], 'x'.repeat(201))))).toBe('REQUEST_MALFORMED');
  expect(await node.client().namePage('0x')).toMatchObject({ entries: [] });
});

test('a name and its later signatures stay available after the storage node that received them is retired', async () => {
  const { address, node, addNode, entry, reader } = await scene();
  const second = await addNode('second');
  await node.client().putName(entry());
  await second.round();
  await node.client().putName(entry([2, 3, 4]));
  node.retire();
  expect(await second.round()).toMatchObject({ missing: 0 });
  await node.stop();
  expect(await confirmedNames(reader([second.client()]))).toEqual([{ address, name, confirmedBy: 5, authorities: 5 }]);
});

test('a name stays confirmed while its signers are a majority of the current authorities', async () => {
  const { address, node, addNode, appoint, entry, reader } = await scene();
  const home = reader([node.client()]);
  // The node does not know the last signer yet.
  await node.client().putName(entry([0, 1, 2, 5]));
  expect(await confirmedNames(home)).toMatchObject([{ confirmedBy: 3 }]);
  appoint([1, 2, 3, 4, 5]);
  expect(await confirmedNames(home)).toMatchObject([{ confirmedBy: 3 }]);
  appoint([2, 3, 4, 5, 6]);
  expect(await confirmedNames(home)).toEqual([]);
  expect(await publishedEntries(home, [address])).toMatchObject([{ name }]);
  const second = await addNode('second');
  expect(await second.round()).toMatchObject({ missing: 0 });
  expect(await second.client().namePage('0x')).toMatchObject({ entries: [] });
});

test('a storage node cannot remove a name by hiding entries, forging entries or sending endless pages', async () => {
  const { entry, reader } = await scene();
  const nodes = [serving([]), serving([entry([0], 'Another Ltd')], '0x'), serving([entry()])];
  const home = reader(nodes);
  expect(await confirmedNames(home)).toMatchObject([{ name }]);
  nodes.pop();
  expect(await confirmedNames(home, { refresh: true })).toMatchObject([{ name }]);
});

test('a pseudonym with two validly signed names counts as unnamed', async () => {
  const { node, entry, reader } = await scene();
  await node.client().putName(entry());
  await node.client().putName(entry([2, 3, 4], 'Another Ltd'));
  expect(await confirmedNames(reader([node.client()]))).toEqual([]);
});

test('a reader gets every page, and a storage node stores the same name for at most 100 pseudonyms', async () => {
  const { world, address, node, entry, reader } = await scene();
  const unsigned = entry([]);
  using database = new DatabaseSync(join(node.home, 'proxy.sqlite'));
  const insert = database.prepare('INSERT INTO confirmed_name VALUES (?, ?, 0, ?)');
  for (let count = 1; count < 100; count++) {
    const pseudonym = `0x${String(count).padStart(40, '0')}`;
    insert.run(pseudonym, name, JSON.stringify({ ...unsigned, pseudonym }));
  }
  await node.client().putName(entry());
  expect(await confirmedNames(reader([node.client()]))).toMatchObject([{ address }]);
  const other = freshPseudonym();
  world.enrolOnChain(other, entityRoles.consumer);
  const client = await world.proxyClient(node.listed.url, other);
  expect(await codeOf(client.putName(entry([0, 1, 2], name, other)))).toBe('PROXY_QUOTA_EXCEEDED');
});

test('a reader refreshes the names every ten minutes, and before it refuses an owner as unnamed', async () => {
  const { world, address, entry, reader } = await scene();
  const entries: NameEntry[] = [];
  const namePage = vi.fn(serving(entries).namePage);
  const home = reader([{ namePage }]);
  await confirmedNames(home);
  entries.push(entry());
  expect(await confirmedNames(home)).toEqual([]);
  expect(await requireOwnerName(home, address, { named: true })).toMatchObject({ name });
  await requireOwnerName(home, address, { ownerName: name });
  expect(namePage).toHaveBeenCalledTimes(2);
  world.clock.offsetMs += 10 * 60_000;
  await Promise.all([confirmedNames(home), confirmedNames(home)]);
  expect(namePage).toHaveBeenCalledTimes(3);
});

/** A node with four pages, whose connection breaks after each page. The last page has the entry. */
function interrupted(entry: NameEntry) {
  const pages: number[] = [];
  let calls = 0;
  const namePage: Node['namePage'] = async (from) => {
    if (++calls % 2 === 0) throw new AppError('SERVICE_UNREACHABLE', { what: 'It failed.', consequence: 'None.', remedy: 'None.' });
    const page = Number(from);
    pages.push(page);
    return page === 3
      ? { version: 2, entries: [entry], next: null }
      : { version: 2, entries: [], next: `0x${`${page + 1}`.padStart(40, '0')}` };
  };
  return { pages, namePage };
}

test('a list continues at the page where the last reading ended, and does not read a finished node again', async () => {
  const { world, entry, reader } = await scene();
  const slow = interrupted(entry());
  const namePage = vi.fn(serving([]).namePage);
  const home = reader([slow, { namePage }]);
  for (let round = 0; round < 3; round++) {
    expect(await confirmedNames(home)).toEqual([]);
    world.clock.offsetMs += 60_000;
  }
  expect(await confirmedNames(home)).toMatchObject([{ name }]);
  expect(slow.pages).toEqual([0, 1, 2, 3]);
  expect(namePage).toHaveBeenCalledOnce();
});

test('a long reading reports its size, its progress and the time left', async () => {
  const { world, reader } = await scene();
  const nextDigit: Record<string, string> = { 0: '4', 4: '8', 8: 'c' };
  const namePage: Node['namePage'] = async (from) => {
    world.clock.offsetMs += 8_000;
    const digit = nextDigit[from.charAt(2)];
    return { version: 2, entries: [], next: digit === undefined ? null : `0x${digit.padEnd(40, '0')}` };
  };
  const notices: string[] = [];
  const note = (notice: Sentence) => void notices.push(english(notice));
  await watchTransfers(note, () => confirmedNames(reader([{ namePage }])));
  expect(notices).toEqual([
    'Downloaded 25 % of about 200 confirmed names, about 30 seconds left',
    'Downloaded 50 % of about 200 confirmed names, about 20 seconds left',
    'Downloaded 75 % of about 200 confirmed names, about 10 seconds left',
    'Downloaded 100 % of about 200 confirmed names',
  ]);
  await watchTransfers(note, () => confirmedNames(reader([{ namePage: () => namePage('0xc') }])));
  expect(notices, 'a slow single page is no long list').toHaveLength(4);
});

test('a name check and a restore read on while pages arrive', async () => {
  const { address, entry, reader } = await scene();
  const slow = interrupted(entry());
  expect(await requireOwnerName(reader([slow]), address, { named: true })).toMatchObject({ name });
  expect(slow.pages).toEqual([0, 1, 2, 3]);
  expect(await publishedEntries(reader([interrupted(entry())]), [address])).toMatchObject([{ name }]);
});

test('with all storage nodes offline, a name check passes only if the name is already known', async () => {
  const { address, node, entry, reader } = await scene();
  await node.client().putName(entry());
  const home = reader([node.client()]);
  await confirmedNames(home);
  await node.stop();
  expect(await confirmedNames(home, { refresh: true })).toMatchObject([{ name }]);
  expect(await requireOwnerName(home, address, { ownerName: name })).toMatchObject({ name });
  for (const demand of [{ named: true }, { ownerName: name }])
    expect(await codeOf(requireOwnerName(reader([node.client()]), address, demand))).toBe('NAMES_UNREACHABLE');
});

test('a purchase needs exactly the required owner name, and remembers that name after the owner is revoked', async () => {
  const { world, owner, address, node, entry, reader } = await scene();
  const home = reader([serving([entry()])]);
  await demandName(home, '1', 'METERING Ltd');
  expect(await codeOf(checkNameAtPayment(home, '1', address))).toBe('OWNER_NAME_DIFFERS');
  await demandName(home, '1', name);
  await checkNameAtPayment(home, '1', address);
  world.enrolOnChain(owner, entityRoles.owner, { revoked: true });
  expect(await nameAtPayment(home, '1')).toEqual({ address, name, confirmedBy: 3, authorities: 5 });
  expect(await confirmedNames(home)).toEqual([]);
  expect(await codeOf(checkNameAtPayment(home, '2', address, true))).toBe('OWNER_NOT_NAMED');
  expect(await codeOf(node.client().namePage('0x'))).toMatch(/REVOKED/);
});

test("a restore adopts a delegate's published name only if a majority of the authorities has signed it", async () => {
  const { address, entry, reader } = await scene();
  const entries = [entry([0, 1])];
  const home = reader([serving(entries)]) as OpenHome;
  const funding = { pseudonymIndex: 0, payout: address, workingBalance: '1', topUpsMax: '1' };
  await saveDelegate(home.documents, { number: 0, name: 'gateway', address, state: 'working', ...funding });
  await restoreNames(home);
  expect(await nameRecords(home)).toEqual([]);
  entries.push(entry());
  await restoreNames(home);
  expect(await nameRecords(home)).toMatchObject([{ name, holder: { kind: 'delegate' } }]);
});
