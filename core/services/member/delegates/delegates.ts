/** The part of a member's program that looks after its delegates. In a delegate's home, it does that delegate's own work. */
import { most } from '../../../adapters/chain/fees.ts';
import { keepDoing } from '../../../adapters/system/polling.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import type { DelegateView } from '../../../operations/delegates.ts';
import { viewOfError } from '../../hosting/link.ts';
import { type Answers, type Member, secondsView } from '../member.ts';
import type { OnFault, Part } from '../part.ts';
import { end } from './ending.ts';
import { change, delegateEnded, holdings, inTurn, renewIfDue, reserve, topUp, topUpsOf } from './keeping.ts';
import { ownWarning, passOn, pricesOf } from './own-work.ts';
import { type DelegateRecord, delegateNumbered, delegatesIn } from './records.ts';

const LOOK_MS = 60_000;
/** The least time between two payments of earnings. */
const PASS_ON_MS = 60 * 60_000;

export function openDelegates(member: Member, onFault: OnFault): Part<'delegate.'> {
  const delegates = new Delegates(member);
  let work: Promise<void> | undefined;
  return {
    answers: delegates.answers(),
    begin() {
      const { closing: signal } = member;
      // Closing the home interrupts a step. The next start repeats it.
      const report = (error: unknown) => void (signal.aborted || onFault(error));
      work = keepDoing(() => delegates.look(), report, { everyMs: LOOK_MS, signal });
    },
    close: async () => work,
  };
}

class Delegates {
  readonly #member: Member;
  /** The last failure of each subject of background work. */
  readonly #obstacles = new Map<number | 'enrolment' | 'earnings', AppError>();
  #passedAtMs = Number.NEGATIVE_INFINITY;

  constructor(member: Member) {
    this.#member = member;
  }

  answers(): Answers<'delegate.'> {
    const { participant, changed } = this.#member;
    const { documents } = participant;
    const all = async () => Promise.all((await delegatesIn(documents)).map((record) => this.#view(record)));
    const act = async (number: number, step: (record: DelegateRecord) => Promise<void>) => {
      await inTurn(participant, async () => step(await delegateNumbered(documents, number))).finally(() =>
        changed('delegates', 'identity'),
      );
      this.#obstacles.delete(number);
      return this.#view(await delegateNumbered(documents, number));
    };
    return {
      'delegate.list': all,
      'delegate.add': async ({ name, workingBalance, pseudonymIndex, payout }) => {
        const wanted = { name, coins: BigInt(workingBalance), pseudonymIndex, payout: payout?.toLowerCase() as Hex | undefined };
        return this.#view(await inTurn(participant, () => reserve(participant, wanted)));
      },
      'delegate.change': ({ number, workingBalance }, { signal }) =>
        act(number, (record) => change(participant, record, BigInt(workingBalance), signal)),
      'delegate.renew': async (_, { signal }) => {
        await inTurn(participant, async () => {
          for (const record of await delegatesIn(documents)) if (record.state === 'working') await renewIfDue(participant, record, signal);
        });
        return all();
      },
      'delegate.end': ({ number }, { signal }) => act(number, (record) => end(participant, record, signal)),
    };
  }

  /** One round of the background work. */
  async look(): Promise<void> {
    const { participant } = this.#member;
    if (participant.delegate !== undefined) return this.#lookAtSelf();
    const records = await delegatesIn(participant.documents);
    for (const { number, name } of records)
      await this.#attempt(number, say`The delegate ${name} needs you`, () =>
        inTurn(participant, async () => this.#tend(await delegateNumbered(participant.documents, number))),
      );
    // An authority revokes only those of a member's pseudonyms that it knows.
    const count = (records.findLast(({ state }) => state === 'working')?.number ?? -1) + 1;
    const { pkg, membership, delegateKeys, clock } = participant;
    if (count > 0) await pkg.report(await membership.ownApplication(), count, delegateKeys, clock.nowMs(), 'delegates-reported');
  }

  async #tend(record: DelegateRecord): Promise<void> {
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

  async #lookAtSelf(): Promise<void> {
    const { participant, closing: signal, changed } = this.#member;
    await this.#attempt('enrolment', say`Feeds and subscriptions need you`, async () => {
      const warning = await ownWarning(participant);
      if (warning !== undefined) throw warning;
    });
    if (performance.now() - this.#passedAtMs < PASS_ON_MS) return;
    await this.#attempt('earnings', say`Earnings were not passed on`, async () => {
      if (!(await passOn(participant, signal))) return;
      this.#passedAtMs = performance.now();
      changed('identity');
    });
  }

  /** Keeps a failure for the views. Only a new kind of failure causes a notification. */
  async #attempt(subject: number | 'enrolment' | 'earnings', title: Sentence, step: () => Promise<void>): Promise<void> {
    const { host, changed, closing } = this.#member;
    try {
      await step();
      if (this.#obstacles.delete(subject)) changed('delegates');
    } catch (error) {
      if (!isAppError(error) || closing.aborted) throw error;
      // Screens and commands report a chain that cannot be read.
      if (error.code === 'CHAIN_UNREACHABLE') return;
      const isNew = this.#obstacles.get(subject)?.code !== error.code;
      this.#obstacles.set(subject, error);
      if (!isNew) return;
      changed('delegates', 'identity');
      host.log(`${error.code} ${error.message}`);
      const body = listed([error.sentences.what, error.sentences.remedy], ' ');
      host.tell('notice', { about: { kind: 'membership', id: '', side: 'owner' }, title, body });
    }
  }

  async #view(record: DelegateRecord): Promise<DelegateView> {
    const { participant } = this.#member;
    const { number, name, address, state, workingBalance, payout } = record;
    const [earned, spent] = [await pricesOf(participant, 'to', address), await pricesOf(participant, 'from', address)];
    const [entity, balance] = [await participant.chain.entity(address), await holdings(participant, address)];
    const bought = await participant.index.offers({ buyers: [address], states: ['sold'] });
    const toppedUp = await topUpsOf(participant, number).paid();
    const left = state === 'working' ? most(0n, BigInt(record.topUpsMax) - toppedUp) : 0n;
    const isStarved = state === 'working' && left === 0n && 2n * balance < BigInt(workingBalance);
    const isRevoked = state === 'working' && entity?.revoked === true;
    const obstacle = isRevoked ? delegateEnded(name) : (this.#obstacles.get(number) ?? (isStarved ? topUpsUsed(name) : undefined));
    return {
      ...{ number, name, address, state, workingBalance, payout },
      ...{ balance: String(balance), toppedUp: String(toppedUp), topUpsLeft: String(left) },
      ...{ earned: String(earned.wei), sales: earned.count, spent: String(spent.wei), purchases: spent.count },
      locked: String(bought.items.reduce((sum, { price }) => sum + price, 0n)),
      expires: entity === null || entity.revoked ? null : secondsView(entity.expiry),
      obstacle: obstacle === undefined ? null : viewOfError(obstacle),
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
