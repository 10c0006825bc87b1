/**
 * Tests three authorities on the network's own chain. Their majority controls the treasury, revocations, the network file and the list of
 * validators.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { fromHex, type Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { addressOfPrivateKey } from '../../../core/crypto/key-derivation.ts';
import { encodeMembershipOrder } from '../../../core/ledger/system-transactions.ts';
import type { ValidatorChange } from '../../../core/ledger/validator-changes.ts';
import type { ListedValidator } from '../../../core/ledger/validators.ts';
import { createAuthorityHome, hasJoined } from '../../../core/network/authority/home.ts';
import { openAuthorityKeys } from '../../../core/network/authority/keys.ts';
import { setOwnNode } from '../../../core/network/authority/own-node.ts';
import { openOperatorKeys } from '../../../core/network/company/operator-keys.ts';
import { handOver } from '../../../core/network/founding/hand-over.ts';
import { chainAt, createValidator } from '../../../core/network/validator/creation.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import {
  type CallEffect,
  nameEffect,
  orderEffect,
  paymentEffect,
  revocationEffect,
} from '../../../core/platform/chain/contracts/call-effects.ts';
import { isRevokedIn } from '../../../core/platform/chain/readers/revocation-check.ts';
import { sendOrder } from '../../../core/platform/chain/validators/membership-orders.ts';
import { authorityConnection } from '../../../core/platform/clients/authority.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import {
  type ListenSettings,
  readServiceDescription,
  writeServiceDescription,
} from '../../../core/platform/hosting/service-description.ts';
import { keySigner, type RequestSigner } from '../../../core/platform/http/request-signature.ts';
import { networkFolders, smallestGroups } from '../../../core/platform/network-file/folders.ts';
import { networkIn, renewedNetwork, renewNetworkFile } from '../../../core/platform/network-file/renewal.ts';
import { deadlineAfter, signatureResponseSchema } from '../../../core/platform/rules/authorities/approvals.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import {
  type AuthorityCard,
  type Network,
  networkFileHash,
  readNetworkFile,
  signNetworkFile,
} from '../../../core/platform/rules/network/network-file.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { changeAuthorities } from '../../../core/program/operator/changes/authorities.ts';
import { changeNodes, currentNetwork } from '../../../core/program/operator/changes/chain-node-change.ts';
import { publishCheckpoint } from '../../../core/program/operator/changes/checkpoint-change.ts';
import { changeProxies, waitForServiceUpdates } from '../../../core/program/operator/changes/proxies.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { type NetworkOperator, openNetworkOperator, openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { repeated } from '../../kit/networks/network-file.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { trustCertificate, writeCertificate } from '../../kit/services/certificate.ts';
import { codeOf, freshKeySigner } from '../../kit/services/services-scene.ts';

const COIN = 10n ** 18n;
const patient = { timeout: 120_000, interval: 500 };
const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
const folder = mkdtempSync(join(tmpdir(), 'majority-'));
const alder = join(folder, 'alder');
const birch = join(folder, 'birch');
const cedar = join(folder, 'cedar');
const running = new Map<string, Running>();
let network: Network;
let provider: ChainProvider;
let contract: Hex;
let firstFile: string;
/** Signs requests as the authority of the company Alder. Tests use this signer to propose calls that an honest authority would not send. */
let liar: RequestSigner;

async function start(home: string): Promise<void> {
  running.set(home, await startService(home, lock, () => undefined));
}

async function stop(home: string): Promise<void> {
  await running.get(home)?.stop();
  running.delete(home);
}

async function inHome<Result>(home: string, work: (store: HomeStore) => Promise<Result>): Promise<Result> {
  const store = await HomeStore.open(home, lock);
  return work(store).finally(() => store.close());
}

async function as<Result>(home: string, work: (operator: NetworkOperator) => Promise<Result>): Promise<Result> {
  const operator = await openNetworkOperator(home, (await networkIn(home)).network, lock);
  return work(operator).finally(() => operator.close());
}

const keysOf = (home: string) => inHome(join(home, 'operator'), openOperatorKeys);
const fund = (home: string, account: Hex) => as(home, (operator) => operator.fund(account, COIN));

/** Waits for a proposal whose description contains `text`, and approves or refuses it. Returns it with the description in English. */
async function decide(home: string, text: string, outcome: 'approved' | 'refused' = 'approved') {
  const authority = await openOwnAuthority(home, lock);
  const find = async () =>
    (await authority.approvals()).findLast(({ state, words }) => state === 'waiting' && english(words).includes(text));
  await expect.poll(find, patient).toBeDefined();
  const decided = await authority.decide((await find())?.id as Hex, outcome);
  return { ...decided, words: english(decided.words) };
}

function askBirch(effect: CallEffect & { until?: number }, support?: string, signer = liar) {
  const card = network.authorities?.members.find(({ name }) => name === 'Birch') as AuthorityCard;
  const value = { version: 3, call: { until: deadlineAfter(Date.now() / 1000), ...effect }, support, signatures: [] };
  return authorityConnection(card).requestJson({ method: 'POST', path: '/v3/signatures', signer, value }, signatureResponseSchema);
}

beforeAll(async () => {
  const shape = { proxies: 4, groups: smallestGroups };
  network = await createNetwork({ ...shape, home: alder, lock, name: 'Alder', chainId: 7331, threshold: 2, firstPort: 0 });
  const { validators, pkg, proxies, networkFile } = networkFolders(alder, shape);
  liar = keySigner((await inHome(pkg, (store) => openAuthorityKeys(homeDocuments(store), systemRandom))).requestKey);
  for (const home of [...validators.flat(), pkg, ...proxies]) await start(home);
  provider = providerOf(network);
  contract = network.authorities?.contract as Hex;
  firstFile = readFileSync(networkFile, 'utf8');
}, 600_000);

afterAll(async () => {
  provider?.destroy();
  for (const home of [...running.keys()].reverse()) await stop(home);
  rmSync(folder, { recursive: true, force: true });
}, 120_000);

describe('one authority', { timeout: 300_000 }, () => {
  test("needs only the operator's signature to remove a chain node", async () => {
    const { rpcUrls } = network.chain;
    const { output } = await vouchsafe(['network', 'chain-nodes', '--home', alder, '--remove', rpcUrls[11] as string, '--json'], lock);
    expect(JSON.parse(output)).toMatchObject({ changed: true, nodes: rpcUrls.slice(0, 11), behind: [] });
  });

  test('takes control of the treasury and the list of validators, and repeating the hand-over does no harm', async () => {
    const keys = await keysOf(alder);
    const operator = addressOfPrivateKey(fromHex(keys.treasuryKey));
    const wei = await provider.getBalance(operator);
    await handOver(alder, keys);
    await handOver(alder, keys);
    await expect.poll(() => provider.getBalance(contract), patient).toBe(wei - COIN);
    const { number: epoch, validators, authorities } = await as(alder, (acting) => acting.validators());
    expect([epoch, authorities]).toEqual([1, contract]);
    const order = encodeMembershipOrder({ genesisHash: network.chain.genesisHash as Hex, epoch, validators });
    await expect(sendOrder(provider, keys.treasuryKey, order)).rejects.toThrow('has not approved it');
  });

  test('pays the same amount twice if its operator asks twice', async () => {
    await fund(alder, repeated('a0', 20));
    await fund(alder, repeated('a0', 20));
    await expect.poll(() => provider.getBalance(repeated('a0', 20)), patient).toBe(2n * COIN);
  });

  test('pays once if its operator repeats a payment whose answer was lost', async () => {
    const account = repeated('b0', 20);
    await as(alder, async (operator) => {
      const propose = operator.authority.propose.bind(operator.authority);
      operator.authority.propose = (call) => propose(call).then(() => Promise.reject(new Error('lost')));
      await expect(operator.fund(account, COIN)).rejects.toThrow('lost');
    });
    expect(await fund(alder, account)).toEqual({ isResumed: true });
    await expect.poll(() => provider.getBalance(account), patient).toBe(COIN);
  });
});

describe('three authorities', { timeout: 300_000 }, () => {
  test('are formed by adding two companies', async () => {
    const add: string[] = [];
    for (const [name, home] of Object.entries({ Birch: birch, Cedar: cedar })) {
      add.push((await createAuthorityHome({ home, lock, name, port: 0 })).address);
      await start(join(home, 'pkg'));
    }
    expect(await codeOf(changeAuthorities(alder, lock, { add, remove: [] }))).toBe('AUTHORITIES_WAITING');
    for (const home of [birch, cedar]) await decide(home, 'Cedar');
    await expect.poll(() => hasJoined(birch) && hasJoined(cedar), patient).toBe(true);
    ({ network } = await renewedNetwork(alder));
    await expect.poll(() => waitForServiceUpdates(network), patient).toEqual([]);
  });

  test('make a payment once two companies have approved, although the third company refuses', async () => {
    const account = repeated('a1', 20);
    await expect(fund(birch, account)).rejects.toMatchObject({ code: 'AUTHORITIES_WAITING', data: { missing: 'Alder, Cedar' } });
    const command = `Pay 1 coin from the treasury to the account ${account}. Your authority has no record of its owner.`;
    expect(await decide(alder, account, 'refused')).toMatchObject({ words: command, proposer: 'Birch', signed: ['Birch'], needed: 2 });
    expect(await codeOf(fund(birch, account))).toBe('AUTHORITIES_WAITING');
    expect(await provider.getBalance(account)).toBe(0n);
    const approve = async (...args: string[]) => (await vouchsafe(['authorities', 'approve', ...args, '--home', cedar], lock)).output;
    const list = await approve();
    expect(list).toContain(`waits for you\n  ${command}\n  Proposed by Birch. It needs 2 approvals`);
    const id = /(0x\w+) {2}waits for you/.exec(list)?.[1] as string;
    expect(JSON.parse(await approve(id, '--json'))).toMatchObject({ state: 'done', signed: ['Birch', 'Cedar'] });
    await expect.poll(() => provider.getBalance(account), patient).toBe(COIN);
  });

  test('finish a payment automatically, even if each approving authority was offline when the other approved', async () => {
    const account = repeated('a2', 20);
    await stop(join(cedar, 'pkg'));
    expect(await codeOf(fund(birch, account))).toBe('AUTHORITIES_WAITING');
    await stop(join(birch, 'pkg'));
    await start(join(cedar, 'pkg'));
    expect(await codeOf(fund(cedar, account))).toBe('AUTHORITIES_WAITING');
    await start(join(birch, 'pkg'));
    await expect.poll(() => provider.getBalance(account), patient).toBe(COIN);
  });

  test('refuse a sender that is not an authority, and refuse calls with hidden effects', async () => {
    const payment = paymentEffect(repeated('a3', 20), 1n);
    const revocation = revocationEffect(network.contracts.entityRegistry, repeated('a3', 20));
    expect(await askBirch(payment)).toMatchObject({ signature: null });
    await expect(askBirch(payment, undefined, freshKeySigner())).rejects.toThrow('is not an authority');
    await expect(askBirch({ ...payment, until: 1 })).rejects.toThrow('has expired');
    await expect(askBirch({ ...payment, value: String(COIN ** 2n) })).rejects.toThrow('does not hold enough');
    const hidden: CallEffect[] = [
      { ...payment, data: '0x00' },
      { ...revocation, value: '1' },
      { ...revocation, target: network.contracts.dataRecords },
      { ...revocation, data: `${revocation.data}00` },
      orderEffect(contract, '0x0102'),
    ];
    for (const effect of hidden) await expect(askBirch(effect)).rejects.toThrow('does not know what the proposal would do');
  });

  test('pay starting coins only once if all promise the same amount, and revoke all of a member’s pseudonyms in one proposal', async () => {
    const { openHome } = await createMemberHome({ home: join(folder, 'mia'), lock, networkFile: (await networkIn(alder)).text });
    const idAt = async (operator: NetworkOperator) => (await operator.applications())[0]?.applicationId as Hex;
    const pseudonyms = [0, 1].map((index) => openHome.keysOf(index).account.address);
    try {
      await openHome.membership.apply({ name: 'Mia', contact: 'mia', roles: entityRoles.owner });
      for (const home of [alder, birch, cedar])
        await as(home, async (operator) => {
          await operator.startingCoins.promise(await idAt(operator), COIN);
          await operator.decide(await idAt(operator), 'approve', '');
        });
      await openHome.membership.enrol(2);
    } finally {
      await openHome.close();
    }
    await expect.poll(() => provider.getBalance(pseudonyms[0] as Hex), patient).toBe(COIN);

    const revoked = () => Promise.all(pseudonyms.map((pseudonym) => isRevokedIn(provider, network.contracts.entityRegistry, pseudonym)));
    expect(await codeOf(as(birch, async (operator) => operator.decide(await idAt(operator), 'revoke', '')))).toBe('AUTHORITIES_WAITING');
    expect(await revoked()).toEqual([false, false]);
    await decide(cedar, 'Revoke the membership of Mia');
    await expect.poll(revoked, patient).toEqual([true, true]);
    await expect.poll(() => as(alder, (operator) => operator.applications()), patient).toMatchObject([{ state: 'revoked' }]);
  });

  test('refuse a network file with a new market if the market is fake or the file has other changes', async () => {
    const known = await networkIn(alder);
    const content = JSON.parse(known.text).network;
    const key = fromHex((await keysOf(alder)).networkKey);
    const file = (market: object, change: object = {}) => {
      const contracts = { ...content.contracts, markets: [...network.markets, { ...network.markets[0], ...market }] };
      return signNetworkFile({ ...content, serial: content.serial + 1, contracts, ...change }, key);
    };
    const propose = (text: string, support = text, previous = known.text) =>
      askBirch(nameEffect(contract, networkFileHash(previous), networkFileHash(text)), support);
    await expect(propose(file({}), known.text)).rejects.toThrow('is missing');
    await expect(propose(file({}), file({}), firstFile)).rejects.toThrow('not based on the current network file');
    for (const change of [{ name: 'Other' }, { serial: 99 }, { chain: { ...content.chain, confirmations: 9 } }])
      await expect(propose(file({}, change))).rejects.toThrow('may only add one market');
    for (const market of [{}, { address: contract }]) await expect(propose(file(market))).rejects.toThrow('was not deployed from code');

    const text = file({}, { contracts: content.contracts });
    const stored = { ...readNetworkFile(text), text };
    for (const held of [known, { ...readNetworkFile(firstFile), text: firstFile }])
      expect(((await renewNetworkFile(folder, held, { stored })) ?? held).text, "the first operator's signature").toBe(known.text);
  });

  test('publish a second operator’s network file, which then replaces the outdated file of the services and of a member', async () => {
    const url = network.proxies[3]?.url as string;
    const retire = () => changeProxies(birch, lock, { join: [], retire: [url] });
    const keys = await keysOf(birch);
    const deployer = addressOfPrivateKey(fromHex(keys.treasuryKey));
    await expect(retire()).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS', data: { account: deployer } });
    expect(await codeOf(fund(birch, deployer))).toBe('AUTHORITIES_WAITING');
    await fund(alder, deployer);
    for (let round = 0; round < 2; round++) expect(await codeOf(retire())).toBe('AUTHORITIES_WAITING');
    expect(await provider.getTransactionCount(deployer)).toBe(1);
    const command = `Open a new market, in which a delivery needs 2 of 3 storage nodes. Remove the storage node at ${url}/.`;
    expect(await decide(cedar, 'new market')).toMatchObject({ words: command, state: 'done' });
    const { network: next, isNew } = await retire();
    expect([isNew, next.proxies.length, await waitForServiceUpdates(next)]).toEqual([false, 3, []]);

    const config = { home: join(folder, 'late'), lock };
    const { openHome } = await createMemberHome({ ...config, networkFile: firstFile });
    expect(await openHome.renewNetwork(true).finally(() => openHome.close())).toBe(true);
    const reopened = await unlockMemberHome(config);
    await reopened.close();
    expect(reopened.network).toEqual(next);
    const content = JSON.parse((await networkIn(birch)).text).network;
    writeFileSync(join(config.home, 'network.json'), signNetworkFile({ ...content, name: 'Other' }, fromHex(keys.networkKey)));
    expect(await codeOf(unlockMemberHome(config))).toBe('NETWORK_FILE_OTHER_SIGNER');
  });

  test('refuse a network file that reorders the chain nodes, adds a fake node, or changes more than the nodes', async () => {
    const known = await renewedNetwork(alder);
    const content = JSON.parse(known.text).network;
    const { rpcUrls } = known.network.chain;
    const key = fromHex((await keysOf(alder)).networkKey);
    const propose = (change: object) => {
      const text = signNetworkFile({ ...content, serial: content.serial + 1, chain: { ...content.chain, ...change } }, key);
      return askBirch(nameEffect(contract, networkFileHash(known.text), networkFileHash(text)), text);
    };
    for (const change of [{ rpcUrls: rpcUrls.toReversed() }, { rpcUrls: rpcUrls.slice(1), confirmations: 9 }])
      await expect(propose(change)).rejects.toThrow('may only add or remove chain nodes');
    await expect(propose({ rpcUrls: [...rpcUrls, network.pkg.url] })).rejects.toThrow('is not available at');
  });

  test('replace a validator after the second approval, and only while the new one runs', async () => {
    const epoch = () => as(cedar, (operator) => operator.validators());
    const gone = (await epoch()).validators[3]?.[2] as ListedValidator;
    const home = join(folder, 'cedar-0');
    const by = await createValidator({ home, lock, ...(await chainAt(cedar)), host: '127.0.0.1', port: 0, rpcPort: 0 });
    await start(home);
    const replace = () => as(cedar, (operator) => operator.changeValidators({ kind: 'replace', key: gone.key as Hex, by }));
    expect(await codeOf(replace())).toBe('AUTHORITIES_WAITING');
    await stop(home);
    await expect(decide(birch, `(key ${gone.key}) from group 4.`)).rejects.toThrow('The new validator does not answer.');
    expect((await epoch()).number).toBe(1);
    await start(home);
    await expect.poll(async () => (await epoch()).validators[3]?.[2], patient).toEqual(by);
    expect(await replace()).toMatchObject({ number: 2, authorities: contract });
  });

  test('add a group and remove it, each after the second approval', async () => {
    const homes = [1, 2, 3].map((number) => join(folder, `fifth-${number}`));
    const validators: ListedValidator[] = [];
    for (const home of homes) {
      validators.push(await createValidator({ home, lock, ...(await chainAt(cedar)), host: '127.0.0.1', port: 0, rpcPort: 0 }));
      await start(home);
    }
    const propose = (change: ValidatorChange) => codeOf(as(cedar, (operator) => operator.changeValidators(change)));
    const groups = async () => (await as(cedar, (operator) => operator.validators())).validators;
    await expect.poll(() => propose({ kind: 'add-group', validators }), patient).toBe('AUTHORITIES_WAITING');
    await decide(birch, 'Change the number of groups from 4 to 5.');
    await expect.poll(groups, patient).toHaveLength(5);
    for (const home of homes) await stop(home);
    expect(await propose({ kind: 'remove-group', group: 4 })).toBe('AUTHORITIES_WAITING');
    await decide(birch, 'Change the number of groups from 5 to 4.');
    await expect.poll(groups, patient).toHaveLength(4);
  });

  test('sign the next checkpoint without their operators', async () => {
    const { startHeight } = await as(cedar, (operator) => operator.validators());
    expect(await publishCheckpoint(cedar, lock)).toEqual({ isNew: true });
    expect((await renewedNetwork(birch)).network.checkpoint?.height).toBe(startHeight);
  });

  test("move services and members to another company's chain node after all listed nodes are lost", async () => {
    const url = await startPublicValidator();
    const config = { home: join(folder, 'offline'), lock };
    await (await createMemberHome({ ...config, networkFile: (await renewedNetwork(alder)).text })).openHome.close();
    for (const home of [birch, cedar]) {
      await expect.poll(() => setOwnNode(home, url), patient).toBeUndefined();
      await stop(join(home, 'pkg'));
      await start(join(home, 'pkg'));
    }
    // Alder's validators keep voting, but stop answering clients at the addresses in the network file.
    for (const home of networkFolders(alder, { proxies: 4, groups: smallestGroups }).validators.flat())
      await restartAt(home, { host: '127.0.0.1', port: 0 });

    const move = () => changeNodes(cedar, lock, { add: [url], remove: network.chain.rpcUrls });
    expect(await codeOf(move())).toBe('AUTHORITIES_WAITING');
    await decide(birch, `Add the chain node at ${url}/.`);
    await expect.poll(async () => (await currentNetwork(cedar)).chain.rpcUrls, patient).toEqual([url]);
    const { network: next, isNew } = await move();
    expect([isNew, await waitForServiceUpdates(next), (await currentNetwork(alder)).chain.rpcUrls]).toEqual([false, [], [url]]);
    // Alder's authority must read the chain before it signs. So its signature shows that it switched to the new node without a restart.
    expect(await codeOf(fund(cedar, repeated('a4', 20)))).toBe('AUTHORITIES_WAITING');
    expect(await decide(alder, repeated('a4', 20))).toMatchObject({ state: 'done' });

    const member = await unlockMemberHome(config);
    expect(await member.renewNetwork(true).finally(() => member.close())).toBe(true);
    const reopened = await unlockMemberHome(config);
    await reopened.checkNetwork().finally(() => reopened.close());
    expect(reopened.network.chain.rpcUrls).toEqual([url]);
  });
});

async function restartAt(home: string, listen: ListenSettings): Promise<void> {
  await stop(home);
  await writeServiceDescription(home, { ...(await readServiceDescription(home)), listen });
  await start(home);
}

/** Replaces the last validator with a new one that serves HTTPS, and returns the new validator's URL. */
async function startPublicValidator(): Promise<string> {
  const home = join(folder, 'cedar-1');
  const [port, rpcPort] = (await freePorts(2)) as [number, number];
  const by = await createValidator({ home, lock, ...(await chainAt(alder)), host: '127.0.0.1', port, rpcPort });
  trustCertificate();
  await restartAt(home, { host: '127.0.0.1', port: rpcPort, publicHosts: [`127.0.0.1:${rpcPort}`], tls: writeCertificate(folder) });
  const key = (await as(cedar, (operator) => operator.validators())).validators[3]?.[2]?.key as Hex;
  expect(await codeOf(as(cedar, (operator) => operator.changeValidators({ kind: 'replace', key, by })))).toBe('AUTHORITIES_WAITING');
  await decide(birch, by.key);
  return `https://127.0.0.1:${rpcPort}`;
}
