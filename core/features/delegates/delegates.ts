/**
 * Handles the operations on a member's delegates, and runs their background work. A home is a folder with one installation's keys and data.
 * A delegate is a separate home that trades unattended for the member, with one pseudonym (blockchain account) and a limited *working
 * balance* of coins. The member's home renews each delegate's enrolment and tops up its coins.
 * A delegate's own home watches its enrolment and pays out its earnings (docs/spec/delegates.md).
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { most } from '../../platform/chain/transactions/fees.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import { VALID_MS } from '../../platform/member/home/connection-rules.ts';
import { reportedDelegatesDocument } from '../../platform/member/home/member-authorities.ts';
import { delegateWarning } from '../../platform/member/home/membership-errors.ts';
import { LastRead } from '../../platform/member/home/node-news.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { type DelegateRecord, delegatesIn, requireDelegate } from '../../platform/member/membership/delegate-records.ts';
import type { Feature } from '../../platform/member/work/feature.ts';
import { aboutMembership, type Handlers, type MemberContext, secondsView } from '../../platform/member/work/member-context.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { depositOf } from '../../platform/rules/market/market.ts';
import type { NextRun, Task } from '../../platform/scheduler/task.ts';
import { endDelegate } from './ending.ts';
import {
  changeWorkingBalance,
  delegateEnded,
  renewIfDue,
  reserveDelegate,
  topUp,
  topUpsOf,
  totalBalance,
  withMutex,
} from './maintenance.ts';
import type { DelegateView } from './operations/delegates.ts';
import { payOutEarnings, pricesOf } from './own-work.ts';

const DELIVERIES_SHOWN = 5;
const POLL_MS = 60_000;
/** The least time between two payments of earnings. */
const PAYOUT_INTERVAL_MS = 60 * 60_000;

/** Starts a background task, unless one with this name exists. `title` is the title of the notice that reports a failure. */
type StartTask = (name: string, title: Sentence, run: () => Promise<NextRun>) => void;

export function openDelegates(member: MemberContext): Feature<'delegate.'> {
  const { openHome, scheduler, changed } = member;
  const { documents } = openHome;
  const tasks = new Map<string, Task>();
  const startTask: StartTask = (name, title, run) => {
    const notice = { about: aboutMembership, title };
    if (!tasks.has(name)) tasks.set(name, scheduler.add({ name, run, notice, topics: ['delegates', 'identity'] }).start());
  };
  const supervisor = scheduler.add({ name: 'delegates', run: () => supervise(member, startTask) });

  const view = (record: DelegateRecord) => delegateView(openHome, record, tasks.get(`delegate ${record.number}`));
  const all = async () => Promise.all((await delegatesIn(documents)).map(view));
  const update = async (number: number, step: (record: DelegateRecord) => Promise<void>) => {
    await withMutex(openHome, async () => step(await requireDelegate(documents, number))).finally(() => changed('delegates', 'identity'));
    tasks.get(`delegate ${number}`)?.reset();
    return view(await requireDelegate(documents, number));
  };

  const handlers: Handlers<'delegate.'> = {
    'delegate.list': all,
    'delegate.deliveries': async ({ number }) => {
      const { address } = await requireDelegate(documents, number);
      const { items } = await openHome.index.offers({ parties: [address], states: ['paid'] }, { limit: DELIVERIES_SHOWN });
      return items.map(({ offerId, owner, buyer, price, atSeconds }) => ({
        offerId: String(offerId),
        side: owner === address ? 'owner' : 'consumer',
        partner: owner === address ? buyer : owner,
        price: String(price),
        atSeconds,
      }));
    },
    'delegate.add': async ({ name, workingBalance, pseudonymIndex, payout }) => {
      const settings = { name, coins: BigInt(workingBalance), pseudonymIndex, payout: payout as Hex | undefined };
      return view(await withMutex(openHome, () => reserveDelegate(openHome, settings)));
    },
    'delegate.change': ({ number, workingBalance }, { signal }) =>
      update(number, (record) => changeWorkingBalance(openHome, record, BigInt(workingBalance), signal)),
    'delegate.renew': async (_, { signal }) => {
      await withMutex(openHome, async () => {
        for (const record of await delegatesIn(documents)) if (record.state === 'working') await renewIfDue(openHome, record, signal);
      });
      return all();
    },
    'delegate.end': ({ number }, { signal }) => update(number, (record) => endDelegate(openHome, record, signal)),
  };
  return { handlers, begin: () => void supervisor.start() };
}

/** Gives each delegate a task, and reports the delegates to the authorities. In a delegate's home, it starts that delegate's tasks. */
async function supervise(member: MemberContext, startTask: StartTask): Promise<NextRun> {
  const { openHome } = member;
  const { documents, pkg, membership, delegateKeys, clock } = openHome;
  if (openHome.delegate !== undefined) {
    startTask('enrolment', say`Feeds and subscriptions need you`, () => checkEnrolment(openHome));
    const lastPayout = new LastRead<NextRun>(clock);
    startTask('earnings', say`Earnings were not passed on`, () => lastPayout.get(chainMarker(openHome), () => passOnEarnings(member)));
    return null;
  }

  const records = await delegatesIn(documents);
  for (const { number, name } of records) {
    const lastCheck = new LastRead(clock);
    startTask(`delegate ${number}`, say`The delegate ${name} needs you`, async () => {
      await withMutex(openHome, async () => {
        const record = await requireDelegate(documents, number);
        const marker = chainMarker(openHome);
        await lastCheck.get(marker && JSON.stringify([marker, record]), () => maintainDelegate(member, record));
      });
      return POLL_MS;
    });
  }

  // Report the delegates, because an authority that revokes a member can revoke only the pseudonyms that it knows.
  const count = (records.findLast(({ state }) => state === 'working')?.number ?? -1) + 1;
  if (count > 0) await pkg.report(await membership.ownApplication(), count, delegateKeys, clock.nowMs(), reportedDelegatesDocument);
  return POLL_MS;
}

/** Balances and enrolments change only with a new block. */
function chainMarker({ news, index }: OpenHome): string | undefined {
  return news.commonHead(index.provider.urls)?.hash;
}

/** Renews and tops up a working delegate, or continues the shutdown of a delegate that is being ended. */
async function maintainDelegate({ openHome, closing: signal, changed }: MemberContext, record: DelegateRecord): Promise<void> {
  if (record.state === 'starting') return;
  const entity = await openHome.chain.entity(record.address);
  // Also end an `ended` delegate again if it is not revoked, because a pending enrolment can become final after the end.
  if (record.state === 'ending' || (record.state === 'ended' && entity?.revoked === false))
    return endDelegate(openHome, record, signal).finally(() => changed('delegates'));
  if (record.state === 'ended') return;
  if (entity?.revoked) throw delegateEnded(record.name);

  await renewIfDue(openHome, record, signal);
  const payments = topUpsOf(openHome, record.number);
  const before = await payments.paid();
  const isEnough = await topUp(openHome, record, 'if-low', signal);
  if ((await payments.paid()) !== before) changed('delegates', 'identity');
  if (!isEnough) throw topUpsUsed(record.name);
}

async function checkEnrolment({ membership, index, clock }: OpenHome): Promise<NextRun> {
  const terms = await index.reading(() => membership.terms(), { freshMs: VALID_MS.chain });
  const warning = delegateWarning(terms, clock.nowMs());
  if (warning !== undefined) throw warning;
  return POLL_MS;
}

async function passOnEarnings({ openHome, closing, changed }: MemberContext): Promise<NextRun> {
  if (!(await payOutEarnings(openHome, closing))) return POLL_MS;
  changed('identity');
  return PAYOUT_INTERVAL_MS;
}

async function delegateView(openHome: OpenHome, record: DelegateRecord, task: Task | undefined): Promise<DelegateView> {
  const { number, name, address, state, workingBalance, payout } = record;
  const earned = await pricesOf(openHome, 'to', address);
  const spent = await pricesOf(openHome, 'from', address);
  const entity = await openHome.chain.entity(address);
  const balance = await whileOnline(() => totalBalance(openHome, address), null);
  const bought = await openHome.index.offers({ buyers: [address], states: ['sold'] });
  const offered = await openHome.index.offers({ owners: [address], states: ['open', 'sold'] });
  const paid = await openHome.index.offers({ parties: [address], states: ['paid'] }, { limit: 1 });
  const toppedUp = await topUpsOf(openHome, number).paid();

  const left = state === 'working' ? most(0n, BigInt(record.topUpsMax) - toppedUp) : 0n;
  const isStarved = state === 'working' && left === 0n && balance !== null && 2n * balance < BigInt(workingBalance);
  const isRevoked = state === 'working' && entity?.revoked === true;
  const failure = task?.blockingError;
  // Omit this error, because the app and the commands already report an unreachable chain.
  const shown = failure?.code === 'CHAIN_UNREACHABLE' ? null : failure;
  return {
    number,
    name,
    address,
    state,
    workingBalance,
    payout,
    balance: balance === null ? null : String(balance),
    toppedUp: String(toppedUp),
    topUpsLeft: String(left),
    earned: String(earned.wei),
    sales: earned.count,
    spent: String(spent.wei),
    purchases: spent.count,
    locked: String(bought.items.reduce((sum, { price }) => sum + price, 0n)),
    deposits: String(offered.items.reduce((sum, offer) => sum + depositOf(offer), 0n)),
    lastTradeSeconds: paid.items[0]?.atSeconds ?? null,
    expires: entity === null || entity.revoked ? null : secondsView(entity.expiry),
    obstacle: isRevoked ? viewOfError(delegateEnded(name)) : (shown ?? (isStarved ? viewOfError(topUpsUsed(name)) : null)),
  };
}

function topUpsUsed(name: string): AppError {
  return new AppError('DELEGATE_TOP_UPS_USED', {
    what: say`The delegate ${name} is low on coins, and has used all top-ups that you allowed.`,
    consequence: 'It gets no more coins, so its purchases and offers may stop.',
    remedy:
      "If you expected this spending, set the delegate's working balance again to allow more top-ups. Otherwise end the delegate, because its keys may be stolen.",
  });
}
