/**
 * A model of who gets the money of one sale, from the payment to the timeout (docs/spec/trade.md#the-model-of-a-sale).
 * For each day, the search chooses who is online. A day has two phases: its first hour, and the rest. Within a phase, steps happen in any
 * order, and the phase ends only when no honest party has anything left to do. Dishonest parties may act at any time, or never.
 */
import { findRun, type Step } from './search.ts';

const SALE_DAYS = 7;
export const COMPLAINT_DAYS = 3;

export const moneyRules = [
  'the buyer checks the seal before paying',
  'the buyer holds the file before paying',
  'the buyer complains about data beyond the limits',
  'a judge refuses false keys',
  'a judge waits three days',
  'a judge asks the others',
  'a judge asks twice',
  'a judge never pays unseen after a complaint',
] as const;
export type MoneyRule = (typeof moneyRules)[number];

export interface Panel {
  readonly judges: number;
  readonly dishonest: number;
}

export interface Parties {
  /** What the owner sells. Only an honest owner's data is `good`. No judge can finish the check of data that is `too large`. */
  readonly data: 'good' | 'bad' | 'too large' | 'badly sealed';
  readonly buyer: 'honest' | 'dishonest';
}

type Verdict = 'Paid' | 'AtFault';
type End = Verdict | 'NoVerdict' | 'Unsold';

/** An honest judge. */
interface Judge {
  readonly isOnline: boolean;
  readonly complaint: 'none' | 'true keys' | 'false keys';
  /** Whether a majority answered this judge in the previous phase. */
  readonly wasAnswered: boolean;
  readonly verdict: Verdict | null;
}

interface State {
  /** Counts from 0. */
  readonly day: number;
  /** At dawn, nobody is online yet. */
  readonly phase: 'dawn' | 'first hour' | 'rest';
  readonly judges: readonly Judge[];
  /** A program that is locked, or whose disk is full, counts as offline. */
  readonly isBuyerOnline: boolean;
  /** A file that its owner has deleted counts as offline storage. */
  readonly isStorageOnline: boolean;
  /** Whether the dishonest judges answer the other judges, and whether they give the buyer key parts. They never pass on a complaint. */
  readonly liarsAnswer: boolean;
  readonly liarsGiveKeyParts: boolean;
  readonly buyerHasKey: boolean;
  /** Whether the claim's `someDay` has held so far. */
  readonly hadTheDay: boolean;
  readonly end: End | null;
}

/** What a claim can see of a day. Its counts are those of the honest judges. */
export interface Day {
  readonly day: number;
  readonly isBuyerOnline: boolean;
  readonly isStorageOnline: boolean;
  readonly isMajorityOnline: boolean;
  readonly areAllOnline: boolean;
  readonly complaints: number;
  /** Whether the complaint is with a majority, if the dishonest judges say that they have stored it. */
  readonly seemsStored: boolean;
}

/** Says that a sale never has this end, if `everyDay` holds at the start of each day, and `someDay` at the end of at least one. */
export interface Claim {
  readonly parties: readonly Parties[];
  readonly never: End;
  readonly everyDay?: (day: Day) => boolean;
  readonly someDay?: (day: Day) => boolean;
  readonly needsHonestJudges?: true;
}

const nobodyOnline = { isBuyerOnline: false, isStorageOnline: false, liarsAnswer: false, liarsGiveKeyParts: false };
const either = [false, true];

class Sale {
  readonly start: State;
  readonly #parties: Parties;
  readonly #claim: Claim;
  readonly #without: MoneyRule | undefined;
  readonly #liars: number;
  readonly #majority: number;

  constructor({ judges, dishonest }: Panel, parties: Parties, claim: Claim, without: MoneyRule | undefined) {
    this.#parties = parties;
    this.#claim = claim;
    this.#without = without;
    this.#liars = dishonest;
    this.#majority = Math.floor(judges / 2) + 1;
    const judge: Judge = { isOnline: false, complaint: 'none', wasAnswered: false, verdict: null };
    const isRefused = parties.data === 'badly sealed' && this.#follows('the buyer checks the seal before paying');
    this.start = {
      ...nobodyOnline,
      day: 0,
      phase: 'dawn',
      judges: Array.from({ length: judges - dishonest }, () => judge),
      buyerHasKey: false,
      hadTheDay: claim.someDay === undefined,
      end: isRefused ? 'Unsold' : null,
    };
  }

  /** Honest judges are interchangeable, so the key ignores their order. */
  key(state: State): string {
    if (state.end !== null) return `${state.end} ${state.hadTheDay}`;
    const judges = state.judges.map((judge) => `${+judge.isOnline}${+judge.wasAnswered}${judge.complaint[0]}${judge.verdict?.[0]}`);
    const { isBuyerOnline, isStorageOnline, liarsAnswer, liarsGiveKeyParts, buyerHasKey, hadTheDay } = state;
    const flags = `${+isBuyerOnline}${+isStorageOnline}${+liarsAnswer}${+liarsGiveKeyParts}${+buyerHasKey}${+hadTheDay}`;
    return `${state.day}${state.phase}${flags}${judges.sort()}`;
  }

  steps(state: State): Step<State>[] {
    if (state.end !== null) return [];
    if (state.phase === 'dawn') return this.#chooseWhoIsOnline(state);
    const honest = [...this.#honestBuyer(state), ...this.#honestJudges(state), ...this.#verdicts(state)];
    return [...honest, ...this.#dishonestParties(state), ...(honest.length === 0 ? this.#endPhase(state) : [])];
  }

  #follows(rule: MoneyRule): boolean {
    return rule !== this.#without;
  }

  #isMajorityOnline({ judges }: State, withLiars: boolean): boolean {
    return judges.filter((judge) => judge.isOnline).length + (withLiars ? this.#liars : 0) >= this.#majority;
  }

  /** A majority's answers count only once the time for complaints is over. */
  #isAnswered(state: State): boolean {
    const isTime = state.day >= COMPLAINT_DAYS || !this.#follows('a judge waits three days');
    return isTime && this.#isMajorityOnline(state, state.liarsAnswer);
  }

  #describeDay(state: State): Day {
    const complaints = state.judges.filter((judge) => judge.complaint !== 'none').length;
    return {
      day: state.day,
      isBuyerOnline: state.isBuyerOnline,
      isStorageOnline: state.isStorageOnline,
      isMajorityOnline: this.#isMajorityOnline(state, false),
      areAllOnline: state.judges.every((judge) => judge.isOnline),
      complaints,
      seemsStored: complaints + this.#liars >= this.#majority,
    };
  }

  #chooseWhoIsOnline(state: State): Step<State>[] {
    const isHonest = this.#parties.buyer === 'honest';
    const liarsChoices = this.#liars > 0 ? either : [false];
    const steps: Step<State>[] = [];
    for (let online = 0; online < 2 ** state.judges.length; online++) {
      const judges = state.judges.map((judge, index) =>
        online & (1 << index) ? { ...judge, isOnline: true } : { ...judge, wasAnswered: false },
      );
      const names = judges.flatMap((judge, index) => (judge.isOnline ? [`, judge ${index}`] : [])).join('');
      for (const isBuyerOnline of isHonest ? either : [true])
        for (const isStorageOnline of either)
          for (const liarsAnswer of liarsChoices)
            for (const liarsGiveKeyParts of isHonest && !state.buyerHasKey ? liarsChoices : [false]) {
              const label = `day ${state.day}${names}${isBuyerOnline ? ', buyer' : ''}${isStorageOnline ? ', storage' : ''}`;
              steps.push([
                label,
                { ...state, phase: 'first hour', judges, isBuyerOnline, isStorageOnline, liarsAnswer, liarsGiveKeyParts },
              ]);
            }
    }
    return steps.filter(([, next]) => this.#claim.everyDay?.(this.#describeDay(next)) ?? true);
  }

  #honestBuyer(state: State): Step<State>[] {
    const { buyer, data } = this.#parties;
    if (buyer !== 'honest' || !state.isBuyerOnline) return [];
    if (!state.buyerHasKey)
      return this.#isMajorityOnline(state, state.liarsGiveKeyParts) ? [['the buyer gets the key', { ...state, buyerHasKey: true }]] : [];
    if (!this.#follows('the buyer holds the file before paying') && !state.isStorageOnline) return [];
    if (data === 'good') return [['the buyer confirms', { ...state, end: 'Paid' }]];
    // No judge accepts the inner key of a bad seal.
    const complains = data === 'bad' || (data === 'too large' && this.#follows('the buyer complains about data beyond the limits'));
    return complains ? complain(state, 'true keys') : [];
  }

  #honestJudges(state: State): Step<State>[] {
    return state.judges.flatMap((judge, index): Step<State>[] => {
      const step = judge.isOnline && judge.verdict === null ? this.#judge(state, judge) : null;
      return step === null ? [] : [[`judge ${index} ${step[0]}`, { ...state, judges: state.judges.with(index, step[1]) }]];
    });
  }

  #judge(state: State, judge: Judge): Step<Judge> | null {
    const { data } = this.#parties;
    if (judge.complaint !== 'none') {
      if (state.isStorageOnline && data !== 'too large')
        return ['checks', { ...judge, verdict: data === 'good' && judge.complaint === 'true keys' ? 'Paid' : 'AtFault' }];
      if (this.#follows('a judge never pays unseen after a complaint')) return null;
    }
    if (judge.complaint === 'none' && this.#follows('a judge asks the others')) {
      const informed = state.judges.find((other) => other.isOnline && other.complaint !== 'none');
      if (informed !== undefined) return ['learns of the complaint', { ...judge, complaint: informed.complaint }];
    }
    if (!this.#isAnswered(state)) return null;
    return judge.wasAnswered || !this.#follows('a judge asks twice') ? ['pays unseen', { ...judge, verdict: 'Paid' }] : null;
  }

  #verdicts(state: State): Step<State>[] {
    const online = state.judges.filter((judge) => judge.isOnline);
    return signedBy(online, this.#majority).map((end) => [`the honest judges decide: ${end}`, { ...state, end }]);
  }

  /** Dishonest judges sign anything, and keep the signatures of judges who have gone offline. */
  #dishonestParties(state: State): Step<State>[] {
    const verdicts = this.#liars > 0 ? signedBy(state.judges, this.#majority - this.#liars) : [];
    const steps = verdicts.map((end): Step<State> => [`the dishonest judges join the verdict: ${end}`, { ...state, end }]);
    if (this.#parties.buyer === 'honest') return steps;
    return [
      ...steps,
      ...complain(state, 'true keys'),
      ...(this.#follows('a judge refuses false keys') ? [] : complain(state, 'false keys')),
    ];
  }

  #endPhase(state: State): Step<State>[] {
    const isAnswered = this.#isAnswered(state);
    const judges = state.judges.map((judge) => ({ ...judge, wasAnswered: isAnswered && judge.isOnline && judge.verdict === null }));
    if (state.phase === 'first hour') return [['an hour passes', { ...state, phase: 'rest', judges }]];
    const hadTheDay = state.hadTheDay || this.#claim.someDay?.(this.#describeDay(state)) === true;
    if (state.day === SALE_DAYS - 1) return [['the sale times out', { ...state, hadTheDay, end: 'NoVerdict' }]];
    const offline = judges.map((judge) => ({ ...judge, isOnline: false }));
    return [['the day ends', { ...state, ...nobodyOnline, day: state.day + 1, phase: 'dawn', judges: offline, hadTheDay }]];
  }
}

function complain(state: State, complaint: Judge['complaint']): Step<State>[] {
  return state.judges.flatMap((judge, index): Step<State>[] =>
    judge.isOnline && judge.complaint === 'none'
      ? [[`judge ${index} gets a complaint with ${complaint}`, { ...state, judges: state.judges.with(index, { ...judge, complaint }) }]]
      : [],
  );
}

function signedBy(judges: readonly Judge[], signatures: number): Verdict[] {
  return (['Paid', 'AtFault'] as const).filter((verdict) => judges.filter((judge) => judge.verdict === verdict).length >= signatures);
}

/** Returns a run that refutes the claim, or null if there is none. The honest parties follow all rules, except `without`. */
export function refute(claim: Claim, panel: Panel, without?: MoneyRule): string[] | null {
  if (claim.needsHonestJudges && panel.dishonest > 0) return null;
  for (const parties of claim.parties) {
    const run = findRun(new Sale(panel, parties, claim, without), (state) => state.end === claim.never && state.hadTheDay);
    if (run !== null) return [`${parties.data} data, ${parties.buyer} buyer`, ...run];
  }
  return null;
}
