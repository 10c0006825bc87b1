/** The part of a member's program that looks after its delegates. In a delegate's home, it does that delegate's own work. */

import { most } from '../../../../adapters/chain/fees.ts';
import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { DelegateView } from '../../../../operations/delegates.ts';
import { viewOfError } from '../../../hosting/link.ts';
import type { NextRun, Task } from '../../../scheduler/task.ts';
import { reportedDelegatesDocument } from '../../home/member-authorities.ts';
import type { Feature } from '../../work/feature.ts';
import { type Handlers, type Member, secondsView } from '../../work/member.ts';
import { end } from './ending.ts';
import { change, delegateEnded, holdings, renewIfDue, reserve, topUp, topUpsOf, withMutex } from './maintenance.ts';
import { ownWarning, passOn, pricesOf } from './own-work.ts';
import { type DelegateRecord, delegateNumbered, delegatesIn } from './records.ts';

const DELIVERIES_SHOWN = 5;
const POLL_MS = 60_000;
/** The least time between two payments of earnings. */
const PASS_ON_MS = 60 * 60_000;

export function openDelegates(member: Member): Feature<'delegate.'> {
  const delegates = new Delegates(member);
  const task = member.scheduler.add({ name: 'delegates', run: () => delegates.supervise() });
  return { handlers: delegates.handlers(), begin: () => void task.start() };
}

class Delegates {
  readonly #member: Member;
  readonly #tasks = new Map<string, Task>();

  constructor(member: Member) {
    this.#member = member;
  }

  handlers(): Handlers<'delegate.'> {
    const { participant, changed } = this.#member;
    const { documents } = participant;
    const all = async () => Promise.all((await delegatesIn(documents)).map((record) => this.#view(record)));
    const act = async (number: number, step: (record: DelegateRecord) => Promise<void>) => {
      await withMutex(participant, async () => step(await delegateNumbered(documents, number))).finally(() =>
        changed('delegates', 'identity'),
      );
      this.#tasks.get(`delegate ${number}`)?.reset();
      return this.#view(await delegateNumbered(documents, number));
    };
    return {
      'delegate.list': all,
      'delegate.deliveries': async ({ number }) => {
        const { address } = await delegateNumbered(documents, number);
        const { items } = await participant.index.offers({ parties: [address], states: ['paid'] }, { limit: DELIVERIES_SHOWN });
        return items.map(({ offerId, owner, buyer, price, atSeconds }) => ({
          offerId: String(offerId),
          side: owner === address ? 'owner' : 'consumer',
          partner: owner === address ? buyer : owner,
          price: String(price),
          atSeconds,
        }));
      },
      'delegate.add': async ({ name, workingBalance, pseudonymIndex, payout }) => {
        const wanted = { name, coins: BigInt(workingBalance), pseudonymIndex, payout: payout?.toLowerCase() as Hex | undefined };
        return this.#view(await withMutex(participant, () => reserve(participant, wanted)));
      },
      'delegate.change': ({ number, workingBalance }, { signal }) =>
        act(number, (record) => change(participant, record, BigInt(workingBalance), signal)),
      'delegate.renew': async (_, { signal }) => {
        await withMutex(participant, async () => {
          for (const record of await delegatesIn(documents)) if (record.state === 'working') await renewIfDue(participant, record, signal);
        });
        return all();
      },
      'delegate.end': ({ number }, { signal }) => act(number, (record) => end(participant, record, signal)),
    };
  }

  /** Gives each delegate a task, and reports the delegates to the authorities. */
  async supervise(): Promise<NextRun> {
    const { participant } = this.#member;
    if (participant.delegate !== undefined) {
      this.#startTask('enrolment', say`Feeds and subscriptions need you`, () => this.#checkEnrolment());
      this.#startTask('earnings', say`Earnings were not passed on`, () => this.#passOnEarnings());
      return null;
    }
    const records = await delegatesIn(participant.documents);
    for (const { number, name } of records)
      this.#startTask(`delegate ${number}`, say`The delegate ${name} needs you`, async () => {
        await withMutex(participant, async () => this.#reconcile(await delegateNumbered(participant.documents, number)));
        return POLL_MS;
      });
    // An authority revokes only those of a member's pseudonyms that it knows.
    const count = (records.findLast(({ state }) => state === 'working')?.number ?? -1) + 1;
    const { pkg, membership, delegateKeys, clock } = participant;
    if (count > 0) await pkg.report(await membership.ownApplication(), count, delegateKeys, clock.nowMs(), reportedDelegatesDocument);
    return POLL_MS;
  }

  async #reconcile(record: DelegateRecord): Promise<void> {
    const { participant, closing: signal, changed } = this.#member;
    if (record.state === 'starting') return;
    const entity = await participant.chain.entity(record.address);
    // An enrolment that was on its way can become final after the end.
    if (record.state === 'ending' || (record.state === 'ended' && entity?.revoked === false))
      return end(participant, record, signal).finally(() => changed('delegates'));
    if (record.state === 'ended') return;
    if (entity?.revoked) throw delegateEnded(record.name);
    await renewIfDue(participant, record, signal);
    const payments = topUpsOf(participant, record.number);
    const before = await payments.paid();
    const isEnough = await topUp(participant, record, 'if-low', signal);
    if ((await payments.paid()) !== before) changed('delegates', 'identity');
    if (!isEnough) throw topUpsUsed(record.name);
  }

  async #checkEnrolment(): Promise<NextRun> {
    const warning = await ownWarning(this.#member.participant);
    if (warning !== undefined) throw warning;
    return POLL_MS;
  }

  async #passOnEarnings(): Promise<NextRun> {
    const { participant, closing, changed } = this.#member;
    if (!(await passOn(participant, closing))) return POLL_MS;
    changed('identity');
    return PASS_ON_MS;
  }

  #startTask(name: string, title: Sentence, run: () => Promise<NextRun>): void {
    if (this.#tasks.has(name)) return;
    const notice = { about: { kind: 'membership', id: '', side: 'owner' }, title } as const;
    this.#tasks.set(name, this.#member.scheduler.add({ name, run, notice, topics: ['delegates', 'identity'] }).start());
  }

  async #view(record: DelegateRecord): Promise<DelegateView> {
    const { participant } = this.#member;
    const { number, name, address, state, workingBalance, payout } = record;
    const earned = await pricesOf(participant, 'to', address);
    const spent = await pricesOf(participant, 'from', address);
    const entity = await participant.chain.entity(address);
    const balance = await holdings(participant, address);
    const bought = await participant.index.offers({ buyers: [address], states: ['sold'] });
    const paid = await participant.index.offers({ parties: [address], states: ['paid'] }, { limit: 1 });
    const toppedUp = await topUpsOf(participant, number).paid();
    const left = state === 'working' ? most(0n, BigInt(record.topUpsMax) - toppedUp) : 0n;
    const isStarved = state === 'working' && left === 0n && 2n * balance < BigInt(workingBalance);
    const isRevoked = state === 'working' && entity?.revoked === true;
    const failure = this.#tasks.get(`delegate ${number}`)?.blockingError;
    // Screens and commands report a chain that cannot be read.
    const shown = failure?.code === 'CHAIN_UNREACHABLE' ? null : failure;
    return {
      number,
      name,
      address,
      state,
      workingBalance,
      payout,
      balance: String(balance),
      toppedUp: String(toppedUp),
      topUpsLeft: String(left),
      earned: String(earned.wei),
      sales: earned.count,
      spent: String(spent.wei),
      purchases: spent.count,
      locked: String(bought.items.reduce((sum, { price }) => sum + price, 0n)),
      lastTradeSeconds: paid.items[0]?.atSeconds ?? null,
      expires: entity === null || entity.revoked ? null : secondsView(entity.expiry),
      obstacle: isRevoked ? viewOfError(delegateEnded(name)) : (shown ?? (isStarved ? viewOfError(topUpsUsed(name)) : null)),
    };
  }
}

function topUpsUsed(name: string): AppError {
  return new AppError('DELEGATE_TOP_UPS_USED', {
    what: say`The delegate ${name} is low on coins, and has used all top-ups that you allowed.`,
    consequence: 'It gets no more coins, so its purchases and offers may stop.',
    remedy: 'If you expected this spending, set its working balance again. Otherwise end the delegate, because its keys may be stolen.',
  });
}
