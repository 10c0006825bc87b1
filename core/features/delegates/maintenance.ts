/**
 * Creates, enrols, funds and renews a member's delegates (docs/spec/delegates.md). A home is a folder with one installation's keys and
 * data. A delegate is a second home that trades for the member on an unattended computer, with one pseudonym (blockchain account) and
 * without the recovery phrase. This code runs in the member's own home, and tops up each delegate to a chosen amount of coins, its working
 * balance. Invariant: nothing that a delegate does can raise `topUpsMax`, the limit on the sum of its top-ups. Not even its purchases raise
 * the limit, because a thief who controls the delegate could buy from an accomplice.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { formatCoins } from '../../base/coins.ts';
import { say } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import { least, most } from '../../platform/chain/transactions/fees.ts';
import { delegateCannot } from '../../platform/member/home/delegation.ts';
import { clocksDiffer } from '../../platform/member/home/membership-errors.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { renewalSeconds } from '../../platform/member/home/renewal-time.ts';
import {
  DELEGATE_GAP,
  type DelegateRecord,
  delegatesIn,
  findDelegates,
  saveDelegate,
} from '../../platform/member/membership/delegate-records.ts';
import { submitOrAcceptDone } from '../../platform/rules/workflows/workflow.ts';
import { Payments } from './payments.ts';

/** Runs the changes to a home's delegates one at a time. In a delegate's own home, it does the same for the delegate's payments. */
export const delegateMutex = createKeyedQueue<LocalHome>();

/** All changes to a home's delegates run through this function, one at a time. @throws AppError `DELEGATE_CANNOT` */
export async function withMutex<Result>(openHome: OpenHome, work: () => Promise<Result>): Promise<Result> {
  if (openHome.delegate !== undefined) throw delegateCannot();
  return delegateMutex(openHome, work);
}

export const topUpsOf = (openHome: TradingHome, number: number) => new Payments(openHome, `delegate-${number}`);

/** Returns an account's coins together with its balance on the markets. */
export async function totalBalance(openHome: OpenHome, address: Hex): Promise<bigint> {
  return (await openHome.balances([address])).reduce((sum, { coins, credit }) => sum + coins + credit, 0n);
}

export interface NewDelegate {
  readonly name: string;
  readonly coins: bigint;
  /** The pseudonym that pays. By default, it is the one with the most coins. */
  readonly pseudonymIndex?: number | undefined;
  /** By default, earnings go to the pseudonym that pays. */
  readonly payout?: Hex | undefined;
}

/**
 * Stores the record of a new delegate under the next free number, without sending a transaction.
 * If a delegate of this name is already starting or working, returns that delegate instead.
 */
export async function reserveDelegate(openHome: OpenHome, settings: NewDelegate): Promise<DelegateRecord> {
  const { documents } = openHome;
  const isLive = ({ name, state }: DelegateRecord) => name === settings.name && (state === 'starting' || state === 'working');
  const same = (await delegatesIn(documents)).find(isLive);
  if (same !== undefined) return same;

  // A home from an old backup may not know its newest delegate.
  // Keys are derived from the delegate's number, so we search the chain first, to avoid using a number twice.
  const enrolled = await findDelegates(openHome);
  const number = ((await delegatesIn(documents)).at(-1)?.number ?? -1) + 1;
  if (number > (enrolled.at(-1)?.record.number ?? -1) + DELEGATE_GAP)
    throw new AppError('DELEGATES_UNSTARTED', {
      what: say`The last ${DELEGATE_GAP} delegates of this home are unfinished: they were never registered in the network.`,
      consequence:
        'No delegate was added, because after so many unfinished delegates, a restore from your recovery phrase would not find the new one.',
      remedy: 'Finish creating one of them first.',
    });

  const funder = await funderFor(openHome, settings);
  return saveDelegate(documents, {
    number,
    name: settings.name,
    address: openHome.delegateKeys(number).account.address,
    state: 'starting',
    pseudonymIndex: funder.index,
    payout: settings.payout ?? funder.address,
    workingBalance: String(settings.coins),
    topUpsMax: String(2n * settings.coins),
  });
}

/** Chooses the pseudonym that pays for a new delegate. Throws if no pseudonym is enrolled, or if the chosen one has too few coins. */
async function funderFor(openHome: OpenHome, { coins, pseudonymIndex }: NewDelegate) {
  const candidates = openHome.pseudonyms.filter(({ index }) => index === (pseudonymIndex ?? index));
  const balances = await openHome.balances(candidates.map(({ address }) => address));
  const held = balances.map((balance) => balance.coins + balance.credit);
  const best = held.reduce(most, 0n);
  const funder = candidates[held.indexOf(best)];
  if (funder === undefined)
    throw new AppError('IDENTITY_NOT_ENROLLED', {
      what: 'To create a delegate, you need a registered account (pseudonym) from which the delegate gets its coins.',
      consequence: 'No delegate was added.',
      remedy: 'Wait until your membership application is approved. Then register (enrol) an account.',
    });
  if (best < coins) throw insufficientFunds(funder.address, coins, best);
  return funder;
}

function insufficientFunds(account: Hex, needed: bigint, held: bigint): AppError {
  const neededCoins = { decimal: formatCoins(needed) };
  const heldCoins = { decimal: formatCoins(held) };
  return new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`This needs ${neededCoins} coins, but your account (pseudonym) ${account} has ${heldCoins}.`,
      consequence: 'No coins were sent.',
      remedy: 'Choose a smaller amount, or ask the operator to send coins to that address.',
    },
    { data: { account } },
  );
}

export async function startDelegate(openHome: OpenHome, record: DelegateRecord, signal: AbortSignal): Promise<DelegateRecord> {
  if (record.state !== 'starting') return record;
  if ((await openHome.chain.entity(record.address)) === null) await enrolDelegate(openHome, record, signal);
  await topUp(openHome, record, 'always', signal);
  return saveDelegate(openHome.documents, { ...record, state: 'working' });
}

/**
 * Sets a delegate's working balance to `coins`, tops it up now, and allows later top-ups of another `coins` in total.
 * This can raise `topUpsMax`, so call it only when the user asks for it.
 */
export async function changeWorkingBalance(openHome: OpenHome, record: DelegateRecord, coins: bigint, signal: AbortSignal): Promise<void> {
  if (record.state === 'ending' || record.state === 'ended' || (await openHome.chain.entity(record.address))?.revoked)
    throw delegateEnded(record.name);
  const funder = openHome.keysOf(record.pseudonymIndex).account;
  const paid = await topUpsOf(openHome, record.number).settle(funder, signal);
  const missing = most(0n, coins - (await totalBalance(openHome, record.address)));
  const held = await totalBalance(openHome, funder.address);
  if (held < missing) throw insufficientFunds(funder.address, missing, held);

  const changed = { ...record, workingBalance: String(coins), topUpsMax: String(paid + missing + coins) };
  await saveDelegate(openHome.documents, changed);
  if (record.state === 'starting') await startDelegate(openHome, changed, signal);
  else await topUp(openHome, changed, 'always', signal);
}

export function delegateEnded(name: string): AppError {
  return new AppError('DELEGATE_ENDED', {
    what: say`The delegate ${name} was ended or revoked.`,
    consequence: 'It cannot trade, and gets no more coins.',
    remedy: 'Create a new delegate. In the app, end this one under "Identity and coins" in Settings, and choose "Start again".',
  });
}

/**
 * Tops up a delegate to its working balance, as far as `topUpsMax` allows.
 * With `if-low`, it pays only if less than half of that balance is left. Returns false if a top-up is needed but the limit is used up.
 */
export async function topUp(openHome: OpenHome, record: DelegateRecord, when: 'always' | 'if-low', signal: AbortSignal) {
  const { account } = openHome.keysOf(record.pseudonymIndex);
  const payments = topUpsOf(openHome, record.number);
  const left = BigInt(record.topUpsMax) - (await payments.settle(account, signal));
  const target = BigInt(record.workingBalance);
  const held = await totalBalance(openHome, record.address);
  if (held >= target || (when === 'if-low' && 2n * held >= target)) return true;
  const wei = least(target - held, left);
  if (wei <= 0n) return false;

  if ((await openHome.coins(account.address)) <= wei) {
    const available = await totalBalance(openHome, account.address);
    if (available < wei) throw insufficientFunds(account.address, wei, available);
    if ((await openHome.credit(account.address)) > 0n) await openHome.withdraw(account, account.address);
  }
  await payments.pay(account, record.address, wei, signal);
  return true;
}

/**
 * A delegate's enrolment is renewed this much earlier than that of other pseudonyms, so the renewal happens before the delegate warns of
 * its expiry.
 */
const EARLIER_SECONDS = 20 * 86_400;

export async function renewIfDue(openHome: OpenHome, record: DelegateRecord, signal: AbortSignal): Promise<void> {
  const entity = await openHome.chain.entity(record.address);
  if (entity === null || entity.revoked) return;
  const { privateKey } = openHome.keysOf(record.pseudonymIndex).account;
  const nowSeconds = Math.max(openHome.clock.nowMs() / 1000, openHome.index.status().blockSeconds ?? 0);
  if (nowSeconds < renewalSeconds(privateKey, Number(entity.expiry)) - EARLIER_SECONDS) return;
  if (BigInt(await enrolDelegate(openHome, record, signal)) <= entity.expiry) throw clocksDiffer();
}

/**
 * Enrols a delegate or renews its enrolment, and returns the new expiry.
 * The member's pseudonym sends the transaction, because only the delegate may use the nonces of the delegate's account.
 */
export async function enrolDelegate(openHome: OpenHome, record: DelegateRecord, signal: AbortSignal): Promise<number> {
  const { number, address, pseudonymIndex } = record;
  const { pkg, membership, chain, outbox } = openHome;
  const [signed] = await pkg.enrol(await membership.ownApplication(), [openHome.delegateKeys(number)]);
  const { enrolment, signature } = signed as NonNullable<typeof signed>;
  const call = { contract: 'entityRegistry', method: 'enrol', arguments: [enrolment, signature] } as const;
  const isRecorded = async () => ((await chain.entity(address))?.expiry ?? 0n) >= BigInt(enrolment.expiry);
  const { account } = openHome.keysOf(pseudonymIndex);
  await submitOrAcceptDone(isRecorded, () => outbox.perform(`enrol-delegate-${number}-${enrolment.expiry}`, account, call, signal));
  return enrolment.expiry;
}
