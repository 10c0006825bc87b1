/**
 * Brings home every coin that the first market holds for a member (docs/spec/version-1.md, "The market").
 * It ends each trade as soon as the contract allows that, and withdraws the credit to the member's own account.
 * The steps follow from the chain, so they are safe to repeat, and a home that was restored from its phrase gets its coins too.
 * Invariant: the buyer pays by choice only for data that it has received and checked, or if the price is lost either way.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { isPast } from '../../base/durations.ts';
import type { IndexTables } from '../../platform/chain/index/index-tables.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { MethodCall } from '../../platform/rules/chain/chain.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { type FirstOffer, firstCredit, firstOffers, fundedRequests } from './chain-state.ts';

/** A step can wait for a year, and the other party can change a trade meanwhile. */
const POLL_MS = 10 * 60_000;

interface Step {
  /** The transaction's name in the outbox. */
  readonly name: string;
  readonly pseudonymIndex: number;
  readonly call: MethodCall<'sharingMarket'>;
  /** The deadline that must have passed, in Unix seconds. Null if the step is possible at once. */
  readonly after: bigint | null;
}

/** Returns how a party ends an offer, or undefined if the offer holds none of that party's coins. */
export function endingOf(offer: Pick<FirstOffer, 'state' | 'dueAt' | 'wasReportedMissing'>, party: 'owner' | 'buyer' | 'buyer-with-data') {
  const { state, dueAt, wasReportedMissing } = offer;
  if (state === 'paid' || state === 'ended') return undefined;
  if (state === 'open') return party === 'owner' ? ({ method: 'revoke', after: null } as const) : undefined;
  if (state !== 'accepted' && party === 'buyer-with-data') return { method: 'confirm', after: null } as const;
  // The owner gets the price of a delivered offer in any case. Its claim would also take the buyer's deposit, which a confirmation returns.
  if (state === 'delivered' && party === 'buyer') return wasReportedMissing ? ({ method: 'confirm', after: null } as const) : undefined;
  return { method: state === 'delivered' ? 'claim' : 'refund', after: dueAt } as const;
}

function tradeSteps(openHome: OpenHome, tables: IndexTables): Step[] {
  const steps: Step[] = [];
  for (const { index: pseudonymIndex, address } of openHome.pseudonyms) {
    for (const offer of firstOffers(tables, [address])) {
      const offerId = String(offer.offerId);
      const hasData = offer.buyer === address && hasReceived(openHome, offerId);
      const ending = endingOf(offer, hasData ? 'buyer-with-data' : offer.owner === address ? 'owner' : 'buyer');
      if (ending === undefined) continue;
      const { method, after } = ending;
      steps.push({ name: `${method}-${offerId}`, pseudonymIndex, call: { method, arguments: [offerId] }, after });
    }
    for (const { requestId, deadline } of fundedRequests(tables, address)) {
      const call = { method: 'reclaim', arguments: [requestId] } as const;
      steps.push({ name: `reclaim-${requestId.slice(2)}`, pseudonymIndex, call, after: deadline });
    }
  }
  // A home can be both parties of a trade. Its confirmation must then come before its refund.
  return steps.sort((left, right) => Number(left.after !== null) - Number(right.after !== null));
}

function withdrawals({ pseudonyms }: OpenHome, tables: IndexTables): Step[] {
  const hasCredit = ({ address }: { readonly address: Hex }) => firstCredit(tables, address) > 0n;
  return pseudonyms.filter(hasCredit).map(({ index, address }) => ({
    name: `withdraw-${address.slice(2)}`,
    pseudonymIndex: index,
    call: { method: 'withdraw', arguments: [address] },
    after: null,
  }));
}

function remainingSteps(openHome: OpenHome): Promise<Step[]> {
  return openHome.index.read((tables) => [...tradeSteps(openHome, tables), ...withdrawals(openHome, tables)]);
}

/**
 * Takes every step that is possible now, and returns the pause before the next run, or null if no coin is left.
 * A step that fails does not stop the others.
 * @throws AppError `CHAIN_UNREACHABLE`, or the error of the first failed step that is still needed
 */
export async function windUp({ openHome, changed }: MemberContext, signal: AbortSignal): Promise<number | null> {
  const { index, outbox } = openHome;
  const failures = new Map<string, AppError>();
  for (const plan of [tradeSteps, withdrawals]) {
    const steps = await index.read((tables) => plan(openHome, tables));
    const now = await index.timeSeconds();
    for (const { name, pseudonymIndex, call } of steps.filter(({ after }) => after === null || isPast(after, now))) {
      signal.throwIfAborted();
      const { account } = openHome.keysOf(pseudonymIndex);
      const chainCall = { contract: 'sharingMarket', ...call } as const;
      try {
        // Only a withdrawal can be needed twice.
        await (call.method === 'withdraw'
          ? outbox.performAgain(name, account, chainCall)
          : outbox.perform(name, account, chainCall, signal));
        changed('offers', 'identity');
      } catch (error) {
        if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE') throw error;
        // This computer's clock can be ahead of the chain, and the step then simply waits.
        if (!String(error.data.reason).startsWith('TooEarly')) failures.set(name, error);
      }
    }
  }

  const remaining = await remainingSteps(openHome);
  // The other party may have taken a failed step first.
  const [failure] = remaining.flatMap(({ name }) => failures.get(name) ?? []);
  if (failure !== undefined) throw failure;
  return remaining.length === 0 ? null : POLL_MS;
}

/** Winds up before a command, which has no background work. A failure is only printed, because the command may not need the chain. */
export async function windUpForCommand(member: MemberContext): Promise<void> {
  const { openHome, host, closing } = member;
  try {
    // The stored index answers this without the chain, so a member with no coins there loses no time.
    const steps = await openHome.index.reading(() => remainingSteps(openHome), { orOld: true, freshMs: Number.POSITIVE_INFINITY });
    if (steps.length > 0) await windUp(member, closing);
  } catch (error) {
    if (!isAppError(error)) throw error;
    if (error.code === 'CHAIN_UNREACHABLE') return;
    host.log(`Your coins on the network's first market are safe, but could not be collected. ${error.text.what} ${error.text.remedy}`);
  }
}
