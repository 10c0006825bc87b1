/**
 * Tests changes to the list of validators, over real sockets. A transaction that changes this list is called a membership order.
 * The network starts with twelve validators, and new validators join during the tests.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Wallet } from 'ethers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../core/base/bytes.ts';
import { encodeMembershipOrder, membershipAddress } from '../../../core/ledger/system-transactions.ts';
import type { ListedValidator, ValidatorList } from '../../../core/ledger/validators.ts';
import { setOwnNode } from '../../../core/network/authority/own-node.ts';
import { openOperatorKeys } from '../../../core/network/company/operator-keys.ts';
import { chainAt, createValidator } from '../../../core/network/validator/creation.ts';
import { PeerTransport } from '../../../core/network/validator/ports/peer-transport.ts';
import { openValidatorKeys } from '../../../core/network/validator/state.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { BlockClient } from '../../../core/platform/chain/validators/block-client.ts';
import { sendOrder } from '../../../core/platform/chain/validators/membership-orders.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { readGenesisFile } from '../../../core/platform/ledger/genesis-file.ts';
import { verifyBlock } from '../../../core/platform/network-file/block-verification.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { companyNetwork } from '../../../core/platform/network-file/renewal.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { Metrics } from '../../../core/program/launch/metrics.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { type NetworkOperator, openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { voteTwice } from '../../kit/consensus/double-voter.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-members-'));
const shape = { proxies: 1, groups: [3, 3, 3, 3] };
const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
const chainId = 76_403;
const account: Hex = `0x${'ab'.repeat(20)}`;

/** The number of ports that the network needs: one for the PKG, one for the proxy, and two for each validator. */
const networkPorts = 26;

let network: Network;
let nextPort: number;
let operator: NetworkOperator;
let treasury: Wallet;
const running = new Map<string, Running>();
const failures: unknown[] = [];

const homes = networkFolders(folder, shape).validators;
const homeOf = (group: number, member: number): string => homes[group]?.[member] as string;

async function start(...validatorHomes: readonly string[]): Promise<void> {
  const started = await Promise.all(
    validatorHomes.map((home) =>
      startService(
        home,
        lock,
        () => undefined,
        (error) => failures.push(error),
      ),
    ),
  );
  for (const [index, home] of validatorHomes.entries()) running.set(home, started[index] as Running);
}

async function stop(...validatorHomes: readonly string[]): Promise<void> {
  await Promise.all(validatorHomes.map((home) => running.get(home)?.stop()));
  for (const home of validatorHomes) running.delete(home);
}

/** Sends a JSON-RPC request to the validator that runs in `home`. */
async function ask<Result>(home: string, method: string, ...params: unknown[]): Promise<Result> {
  const provider = new ChainProvider([running.get(home)?.url as string], chainId);
  try {
    return (await provider.send(method, params)) as Result;
  } finally {
    provider.destroy();
  }
}

const heightOf = async (home: string): Promise<number> => Number(await ask<Hex>(home, 'eth_blockNumber'));

async function reached(home: string, height: number): Promise<void> {
  while ((await heightOf(home)) < height) await delay(50);
}

/** Sends a transfer through one validator, waits until the transfer is final, and returns the height of its block. */
async function transfer(home: string): Promise<number> {
  const nonce = Number(await ask<Hex>(home, 'eth_getTransactionCount', treasury.address, 'pending'));
  const raw = await treasury.signTransaction({ type: 0, chainId, gasPrice: 0n, gasLimit: 21_000n, to: account, nonce, value: 1n });
  const hash = await ask<Hex>(home, 'eth_sendRawTransaction', raw);
  for (;;) {
    const receipt = await ask<{ blockNumber: Hex } | null>(home, 'eth_getTransactionReceipt', hash);
    if (receipt !== null) return Number(receipt.blockNumber);
    await delay(50);
  }
}

async function makeValidator(
  name: string,
  changes: Partial<Parameters<typeof createValidator>[0]> = {},
): Promise<{ home: string; listed: ListedValidator }> {
  const home = join(folder, name);
  const listed = await createValidator({
    home,
    lock,
    ...(await chainAt(join(folder, 'network.json'))),
    ...changes,
    host: '127.0.0.1',
    port: nextPort++,
    rpcPort: 0,
  });
  expect(JSON.parse(readFileSync(join(home, 'validator.json'), 'utf8'))).toEqual(listed);
  return { home, listed };
}

beforeAll(async () => {
  // Avoid ephemeral ports, which the system could reuse while a validator is stopped.
  nextPort = (await freePortsInARow(networkPorts + 19)) + networkPorts;
  network = await createNetwork({
    home: folder,
    lock,
    name: 'Network whose members change',
    chainId,
    groups: shape.groups,
    proxies: 1,
    threshold: 1,
    firstPort: nextPort - networkPorts,
  });
  await start(...homes.flat());
  const store = await HomeStore.open(networkFolders(folder, shape).operator, lock);
  treasury = new Wallet((await openOperatorKeys(store)).treasuryKey);
  await store.close();
  operator = await openNetworkOperator(folder, network, lock);
});

afterAll(async () => {
  await operator.close();
  await stop(...running.keys());
  rmSync(folder, { recursive: true });
  expect(failures).toEqual([]);
});

describe('an invalid membership order', () => {
  const order = (validators: ValidatorList, changes: object = {}): Hex =>
    toHex(encodeMembershipOrder({ genesisHash: network.chain.genesisHash as Hex, epoch: 0, validators, ...changes }));
  const send = async (data: Hex, wallet = treasury, value = 0n): Promise<string> => {
    const home = homeOf(0, 0);
    const nonce = Number(await ask<Hex>(home, 'eth_getTransactionCount', wallet.address, 'pending'));
    const raw = await wallet.signTransaction({
      type: 0,
      chainId,
      gasPrice: 0n,
      gasLimit: 1_000_000n,
      to: membershipAddress,
      nonce,
      value,
      data,
    });
    return ask<string>(home, 'eth_sendRawTransaction', raw).catch((error: Error) => error.message);
  };

  test('is refused at submission, with the reason', async () => {
    const { validators } = await operator.validators();
    const newcomer: ListedValidator = { key: `0x${'01'.repeat(32)}`, transportKey: `0x${'02'.repeat(32)}`, host: '127.0.0.1', port: 9 };
    const [[first, ...others], ...rest] = validators as [ListedValidator[], ...ListedValidator[][]];
    const replaced = [[newcomer, ...others], ...rest];
    expect(await send(order(replaced), Wallet.createRandom() as unknown as Wallet)).toContain(
      'is not the operator account of the genesis document',
    );
    expect(await send('0x1234')).toContain('its data is not a list of validators');
    expect(await send(order(replaced), treasury, 1n)).toContain('it sends coins');
    expect(await send(order(replaced, { epoch: 1 }))).toContain('it is for epoch 1, but the current epoch is 0');
    expect(await send(order(replaced, { genesisHash: `0x${'03'.repeat(32)}` }))).toContain('it is for another network');
    expect(await send(order(validators))).toContain('it changes nothing');
    expect(await send(order([others, ...rest]))).toContain('a group must have 3 to 64 validators');
    expect(await send(order(rest))).toContain('a network must have 4 to 64 groups');
    expect(await send(order([[newcomer, newcomer, ...others], ...rest]))).toContain('every key must be unique');
    expect(await send(order([[...others, newcomer], ...rest]))).toContain('remaining validators must keep their group and position');
    expect(await send(order([[newcomer, { ...(others[0] as ListedValidator), port: 1 }, ...others.slice(1)], ...rest]))).toContain(
      'only one validator may be changed at a time',
    );
    expect(
      await send(
        order([[first as ListedValidator, ...others, { ...newcomer, transportKey: (first as ListedValidator).transportKey }], ...rest]),
      ),
    ).toContain('every transport key must be unique');
    expect((await operator.validators()).number).toBe(0);
  });

  test("is never signed, because the operator's own program refuses it", async () => {
    const { validators } = await operator.validators();
    const key = validators[0]?.[0]?.key as Hex;
    await expect(operator.changeValidators({ kind: 'remove', key })).rejects.toMatchObject({
      code: 'MEMBERSHIP_CHANGE_REFUSED',
      message: expect.stringContaining('a group must have 3 to 64 validators'),
    });
    await expect(operator.changeValidators({ kind: 'remove', key: `0x${'09'.repeat(32)}` })).rejects.toMatchObject({
      code: 'MEMBERSHIP_CHANGE_REFUSED',
    });
  });
});

test('the chain refuses a membership order from someone other than its operator, and the reason can be translated', async () => {
  const elsewhere = mkdtempSync(join(tmpdir(), 'vouchsafe-members-elsewhere-'));
  await (await HomeStore.create(join(elsewhere, 'operator'), lock)).close();
  const stranger = await openNetworkOperator(elsewhere, network, lock);
  const { validators } = await operator.validators();
  const first = validators[0]?.[0] as ListedValidator;
  const refusal = await stranger
    .changeValidators({ kind: 'replace', key: first.key as Hex, by: { ...first, port: 1 } })
    .catch((error) => error);
  await stranger.close();
  rmSync(elsewhere, { recursive: true });
  expect(refusal).toMatchObject({
    code: 'MEMBERSHIP_CHANGE_REFUSED',
    sentences: { what: { values: [{ template: 'account {0} is not the operator account of the genesis document' }] } },
  });
});

describe('a validator that is replaced', () => {
  let joined: string;

  test('hands its position to a new validator that already follows the chain', async () => {
    const { home, listed } = await makeValidator('joining');
    await start(home);
    joined = home;
    await reached(home, await transfer(homeOf(0, 0)));
    const { validators } = await operator.validators();
    const leaving = validators[1]?.[0]?.key as Hex;
    const epoch = await operator.changeValidators({ kind: 'replace', key: leaving, by: listed });
    expect(epoch.number).toBe(1);
    expect(epoch.validators[1]?.[0]).toEqual(listed);
    expect(await operator.changeValidators({ kind: 'replace', key: leaving, by: listed }), 'repeated').toEqual(epoch);
    await reached(home, await transfer(homeOf(0, 0)));
    expect(await ask(home, 'vouchsafe_validators')).toEqual(epoch);
    const document = await readGenesisFile(join(folder, 'genesis.json'));
    const node = new BlockClient(async ({ method, params }) => [{ result: await ask(home, method, ...(params as unknown[])) }]);
    expect((await verifyBlock(document, node, epoch.startHeight))?.committee.epoch).toBe(0);
    expect((await verifyBlock(document, node, epoch.startHeight + 1))?.committee.epoch).toBe(1);
  });

  test('still follows the chain and answers clients, but its vote is not needed', async () => {
    const removed = homeOf(1, 0);
    await reached(removed, await transfer(homeOf(0, 0)));
    // The removed validator still forwards transactions to the active validators.
    const height = await transfer(removed);
    await stop(removed);
    expect(await transfer(homeOf(2, 0))).toBeGreaterThan(height);
  });

  test('has a successor whose vote counts towards the quorum', async () => {
    // Stop one whole group, and one validator in the successor's group. A quorum now needs the successor.
    await stop(...(homes[3] as string[]), homeOf(1, 1));
    const height = await transfer(homeOf(0, 0));
    await reached(joined, height);
    // The next change would swap a running validator for one that is not running. The chain would then lose its quorum and halt.
    // No later membership order could undo the change, because an order takes effect only in a new block.
    const { validators } = await operator.validators();
    const { listed } = await makeValidator('not started');
    await expect(operator.changeValidators({ kind: 'replace', key: validators[1]?.[2]?.key as Hex, by: listed })).rejects.toMatchObject({
      code: 'MEMBERSHIP_CHANGE_REFUSED',
      message: expect.stringContaining('would be too few to make blocks'),
    });
  });

  test('stays replaced after all validators restart', async () => {
    const known = await heightOf(homeOf(0, 0));
    const all = [...homes.flat(), joined];
    await stop(...running.keys());
    await start(...all);
    await reached(homeOf(3, 2), known);
    const epoch = await ask<{ number: number }>(homeOf(3, 2), 'vouchsafe_validators');
    const height = await transfer(homeOf(3, 2));
    expect(height).toBeGreaterThan(known);
    for (const home of all) await reached(home, height);
    expect(epoch.number).toBe(1);
    expect(await ask(homeOf(1, 0), 'vouchsafe_validators')).toEqual(await ask(joined, 'vouchsafe_validators'));
  });

  test('can rejoin, and another validator can be added and removed', async () => {
    const { home, listed } = await makeValidator('fourth of its group');
    await start(home);
    expect((await operator.changeValidators({ kind: 'add', group: 0, validator: listed })).number).toBe(2);
    expect((await operator.changeValidators({ kind: 'remove', key: listed.key as Hex })).number).toBe(3);
    const document = await readGenesisFile(join(folder, 'genesis.json'));
    const [place] = (await operator.validators()).validators[1] as [ListedValidator];
    const first = JSON.parse(readFileSync(join(homeOf(1, 0), 'validator.json'), 'utf8')) as ListedValidator;
    expect((await operator.changeValidators({ kind: 'replace', key: place.key as Hex, by: first })).validators).toEqual(
      document.validators,
    );
    await stop(...(homes[2] as string[]), homeOf(1, 2)); // A quorum now needs the validator that rejoined.
    const height = await transfer(homeOf(0, 0));
    await reached(home, height);
    await reached(joined, height);
    await start(...(homes[2] as string[]), homeOf(1, 2));
  });
});

test('a new validator catches up although a chain node gave it false seeds', async () => {
  const validators = (await operator.validators()).validators.map((group) => group.map((listed) => ({ ...listed, port: 9 })));
  const { home } = await makeValidator('misled', { seeds: { number: 999, validators } });
  await start(home);
  await expect.poll(() => running.get(home)?.status?.().isCaughtUp, { timeout: 120_000 }).toBe(true);
  await stop(home);
});

describe('a validator that votes twice', () => {
  test('is reported by the other validators, even if their accounts have no coins, and its misbehaviour is recorded once', async () => {
    const home = homeOf(3, 0);
    await stop(home);
    const store = await HomeStore.open(home, lock);
    const keys = await openValidatorKeys(homeDocuments(store), home);
    await store.close();
    const { number: epoch, validators } = await operator.validators();
    await voteTwice(network, keys);
    const [record, ...more] = await operator.misbehaviour();
    expect(record).toMatchObject({ accused: validators[3]?.[0]?.key, kind: 'two-prepares', epoch: BigInt(epoch) });
    await transfer(homeOf(0, 0));
    expect(more.filter(({ height }) => height === record?.height)).toEqual([]);
  });
});

describe('after all validators of the genesis document are gone', () => {
  const patient = { timeout: 120_000 };
  const states = async () => (await operator.survey()).groups.flat().map(({ state }) => state);
  const keyAt = async (group: number, member: number) => (await operator.validators()).validators[group]?.[member]?.key as Hex;
  /** The home of the company's own node. */
  let own: string;

  test("the operator works through the company's own node", async () => {
    await start(homeOf(3, 0));
    const earlier = [...running.keys()];
    const successors = await Promise.all(homes.flat().map((_, position) => makeValidator(`successor-${position}`)));
    await start(...successors.map(({ home }) => home));
    own = successors[0]?.home as string;
    await reached(own, await heightOf(homeOf(0, 0)));
    await setOwnNode(folder, running.get(own)?.url as string);
    await operator.close();
    operator = await openNetworkOperator(folder, (await companyNetwork(folder)).network, lock);
    for (const [position, { listed }] of successors.entries()) {
      await expect.poll(states, patient).toEqual(Array(12).fill('running'));
      await operator.changeValidators({ kind: 'replace', key: await keyAt(Math.floor(position / 3), position % 3), by: listed });
    }
    await transfer(own);
    await stop(...earlier);
    await expect.poll(states, patient).toEqual(Array(12).fill('running'));
  });

  test('two new validators find the present ones, and their votes keep the chain going', async () => {
    for (const member of [0, 1]) {
      const { home, listed } = await makeValidator(`late-${member}`);
      await start(home);
      await expect.poll(() => running.get(home)?.status?.().isCaughtUp, patient).toBe(true);
      await expect.poll(states, patient).toEqual(Array(12).fill('running'));
      await operator.changeValidators({ kind: 'replace', key: await keyAt(1, member), by: listed });
    }
    const stopped = [5, 6, 7].map((position) => join(folder, `successor-${position}`));
    await stop(...stopped);
    const height = await heightOf(own);
    expect(await transfer(own)).toBeGreaterThan(height);
    await start(...stopped);
  });

  describe('a validator that knows only the genesis document', () => {
    let stuck: Awaited<ReturnType<typeof makeValidator>>;

    test('is not voted in', async () => {
      stuck = await makeValidator('stuck', { seeds: undefined });
      await start(stuck.home);
      await expect(operator.changeValidators({ kind: 'replace', key: await keyAt(3, 0), by: stuck.listed })).rejects.toMatchObject({
        code: 'MEMBERSHIP_CHANGE_REFUSED',
        message: expect.stringContaining('has not caught up'),
      });
      expect(running.get(stuck.home)?.status?.()).toMatchObject({ height: 0, isCaughtUp: false });
      await stop(stuck.home);
    });

    test('does not count as running if it was voted in anyway', async () => {
      const metrics = new Metrics();
      await metrics.add(own, running.get(own) as Running);
      const page = await metrics.listen('127.0.0.1', 0);
      const spare = async () => Number(/^vouchsafe_spare_validators\S* (\S+)/m.exec(await (await fetch(page)).text())?.[1]);
      await expect.poll(spare, patient).toBe(3);

      // This validator accepts connections and sends nothing.
      const store = await HomeStore.open(stuck.home, lock);
      const { transport: privateKey } = await openValidatorKeys(homeDocuments(store), stuck.home).finally(() => store.close());
      const genesisHash = network.chain.genesisHash as Hex;
      const name = stuck.listed.key as Hex;
      const mute = await PeerTransport.start({
        ...stuck.listed,
        name,
        privateKey,
        genesisHash,
        onEnvelope: () => undefined,
        random: () => 0,
      });
      const { number: epoch, validators } = await operator.validators();
      const changed = validators.map((group, position) => (position === 3 ? group.with(0, stuck.listed) : group));
      const provider = new ChainProvider([running.get(own)?.url as string], chainId);
      await sendOrder(provider, treasury.privateKey as Hex, encodeMembershipOrder({ genesisHash, epoch, validators: changed }));
      provider.destroy();

      await expect.poll(states, patient).toEqual(Array(12).fill('running').with(9, 'behind'));
      expect(await spare()).toBe(2);
      metrics.close();
      await mute.close();
    });

    test('then gets its blocks from the validators that call it', async () => {
      await start(stuck.home);
      await reached(stuck.home, await heightOf(own));
      await expect.poll(states, patient).toEqual(Array(12).fill('running'));
    });
  });
});
