/** Validators of two shared ledgers stop and start during commits, and miss changes of the epoch. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type TransactionRequest, Wallet } from 'ethers';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { genesisHash } from '../../../core/ledger/genesis.ts';
import { encodeMembershipOrder, membershipAddress } from '../../../core/ledger/system-transactions.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { sendAndWait } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { makeValidators } from '../../kit/consensus/validators.ts';
import { testWallet } from '../../kit/ledger/ledger-network.ts';

const lock = { key: new Uint8Array(32).fill(7) };
const faultEvents = ['misbehaviour', 'votes-lost', 'invalid-block', 'ledger-damaged', 'ledger-refilling'];
const choices = await fc.sample<number>(fc.nat(), { seed: 20_261_230, numRuns: 24, plugins: [fc.unbiased()] });

test('no validator votes twice, loses votes or stays behind', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shared-ledger-'));
  const { genesis, rpcUrls, ...network } = await makeValidators({ folder, groups: [3, 3, 3, 4], lock, wallets: [testWallet(0)] });
  const homes = network.homes.flat();
  const running = new Map<string, Running>();
  const faults: unknown[] = [];
  const provider = new ChainProvider(rpcUrls.slice(0, 1), genesis.chainId);
  const send = (call: TransactionRequest) => sendAndWait(provider, new Wallet(testWallet(0).privateKey, provider), call, 0);
  const transfer = () => send({ to: testWallet(1).address, value: 1n });
  const start = async (home: string) => {
    const log = (entry: { event: string }) => faultEvents.includes(entry.event) && faults.push(entry);
    running.set(home, await startService(home, lock, log, (error) => faults.push(error), homes));
  };
  const stop = async (home: string) => {
    await running.get(home)?.stop();
    running.delete(home);
  };
  onTestFinished(async () => {
    provider.destroy();
    for (const home of homes) await stop(home);
    rmSync(folder, { recursive: true });
  });
  for (const home of homes) await start(home);

  let epoch = 0;
  /** Removes the thirteenth validator, or adds it again. */
  const changeEpoch = () => {
    const validators = genesis.validators.map((group) => (epoch % 2 === 0 ? group.slice(0, 3) : group));
    const order = encodeMembershipOrder({ genesisHash: genesisHash(genesis), epoch: epoch++, validators });
    return send({ to: membershipAddress, data: toHex(order), gasLimit: 1_000_000n });
  };
  const [, sleeper = '', ...others] = homes;
  await stop(sleeper);
  for (const [round, choice] of choices.entries()) {
    const home = others[choice % others.length] as string;
    const sent = round % 4 === 3 ? changeEpoch() : transfer();
    await sleep(choice % 200);
    await stop(home);
    if (round % 3 === 0) await sent;
    await Promise.all([start(home), sent]);
  }
  await start(sleeper);
  // The quorum now needs the validator that has missed all epochs.
  for (const home of homes.slice(2, 6)) await stop(home);
  const { blockNumber } = await transfer();
  for (const home of homes.slice(2, 6)) await start(home);
  for (const { status } of running.values()) {
    await expect.poll(() => status?.().height, { timeout: 120_000 }).toBeGreaterThanOrEqual(blockNumber);
    expect(status?.()).toMatchObject({ epoch: 6, isMute: false });
  }
  expect(faults).toEqual([]);
});
