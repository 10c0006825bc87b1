/** A recovering validator submits an empty transaction to a real ledger, unless it doubts its clock. */
import { expect, test } from 'vitest';
import { fromHex, type Hex } from '../../../../../../core/base/bytes.ts';
import { DAY_MS } from '../../../../../../core/base/durations.ts';
import type { BootDate } from '../../../../../../core/base/ports.ts';
import { tickMs } from '../../../../../../core/consensus/limits.ts';
import { createRecoverySender } from '../../../../../../core/network/validator/ports/recovery-transactions.ts';
import { ValidatorClock } from '../../../../../../core/network/validator/ports/validator-clock.ts';
import { confirmClock } from '../../../../../../core/platform/hosting/clock-jumps.ts';
import { openLedger } from '../../../../../kit/ledger/copied-chain.ts';
import { memoryStore, testWallet, withFolder } from '../../../../../kit/ledger/ledger-network.ts';

/** Makes the senders of three validators that share a ledger, and whose accounts have no coins. */
async function scene(folder: string) {
  const ledger = await openLedger(memoryStore());
  const computer = { nowMs: Date.now(), bootId: 'first', bootDate: 'set' as BootDate };
  const clock = { nowMs: () => computer.nowMs, uptimeMs: () => 1_000, bootId: () => computer.bootId, bootDate: () => computer.bootDate };
  const time = new ValidatorClock(folder, ledger, clock);
  await time.save();
  const runtime = {
    get needsTransaction() {
      return !ledger.hasExecutable();
    },
  };
  const onFailure = (error: unknown) => expect.unreachable(String(error));
  const senders = [101, 102, 103].map((index) =>
    createRecoverySender({ ledger, runtime, time, key: fromHex(testWallet(index).privateKey as Hex), onFailure }),
  );
  const pendingAfterOneSecond = () => {
    for (let tick = 0; tick < 1_000 / tickMs; tick++) for (const send of senders) send();
    return [...ledger.waitingTransactions()];
  };
  return { ledger, computer, clock, pendingAfterOneSecond };
}

test('validators that share a ledger submit one transaction, which a peer accepts and executes', () =>
  withFolder(async (folder) => {
    const pending = (await scene(folder)).pendingAfterOneSecond();
    const peer = await openLedger(memoryStore());
    expect(pending.map((raw) => peer.take(raw))).toEqual([true]);
    const account = testWallet(101).address.toLowerCase();
    expect((await peer.propose({ view: 0 })).transactions).toMatchObject([{ sender: account, to: account, value: 0n }]);
  }));

test.each([
  ['a boot without the date', { bootId: 'second', bootDate: 'unset' }],
  ['a jump of three days', { nowMs: Date.now() + 3 * DAY_MS }],
  ['a jump of a year', { nowMs: Date.now() + 365 * DAY_MS }],
])('after %s, a validator submits nothing until the date is confirmed', (_, fault) =>
  withFolder(async (folder) => {
    const { computer, clock, pendingAfterOneSecond } = await scene(folder);
    Object.assign(computer, fault);
    expect(pendingAfterOneSecond()).toEqual([]);
    await confirmClock(folder, clock);
    expect(pendingAfterOneSecond()).toHaveLength(1);
  }),
);
