/**
 * Several companies can operate a network, each with its own server (node) and its part of the key service (authority). A plan is a change
 * to these nodes, such as adding a company, which the companies approve once. This file finds a plan's next step: add the new nodes to the
 * network file (`list`), pay them coins for fees (`pay`), change the validators (`order`), publish the resulting network file (`settle`),
 * or change the authorities. The step follows from the network's verified state alone, so any company's authority can resume the plan. The
 * authorities change last, so the majority that approved the plan can sign all its steps.
 */
import canonicalize from 'canonicalize';
import type { Hex } from '../../../base/bytes.ts';
import { majorityOf } from '../../../base/quorums.ts';
import type { ValidatorList } from '../../../ledger/validators.ts';
import { noContract } from '../../../platform/rules/chain/chain.ts';
import { keysId } from '../../../platform/rules/network/ceremony.ts';
import type { AuthorityCard, Checkpoint, TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { withList } from '../changes/list.ts';
import type { Consents, NetworkState } from './plan.ts';
import { type PlanEffects, type SharedContent, sharedContentOf, withAccount } from './plan-effects.ts';

export interface PlanState extends NetworkState {
  /** The last block before the current validators took over. */
  readonly checkpoint: Checkpoint;
  /** The joining companies' accounts that have already received their coin. */
  readonly paid: readonly Hex[];
}

export interface FileStep {
  readonly kind: 'list' | 'settle';
  /** The next network file. */
  readonly content: SharedContent;
  /** If true, the last market contract in `content` is new, and its address must still be filled in. */
  readonly addsMarket: boolean;
}

export type PlanStep =
  | FileStep
  | { readonly kind: 'pay'; readonly account: Hex }
  | { readonly kind: 'order'; readonly epoch: number; readonly validators: ValidatorList }
  | { readonly kind: 'authorities' };

const ceremony = { kind: 'ceremony' } as const;
const done = { kind: 'done' } as const;
const overtaken = { kind: 'overtaken' } as const;

/**
 * Returns the plan's next step, or `done`. Returns `overtaken` if another change has put the network into a state that the plan does not
 * expect, because the approval does not cover undoing that change.
 */
export function nextStep(effects: PlanEffects, state: PlanState): PlanStep | typeof ceremony | typeof done | typeof overtaken {
  const { plan, start, listed, settled, validatorLists, changesShares } = effects;
  const present = sharedContentOf(state.file);
  const matches = (stage: SharedContent) => layoutOf(effects, stage) === layoutOf(effects, present);
  if (plan.ceremony !== undefined) {
    if (newestKeysId(present) !== newestKeysId(start)) return done;
    return matches(start) ? ceremony : overtaken;
  }
  const validatorStepsDone = state.epoch - plan.start.epoch;
  if (canonicalize([plan.start.validators, ...validatorLists][validatorStepsDone]) !== canonicalize(state.validators)) return overtaken;
  const validators = validatorLists[validatorStepsDone];
  if (state.changes !== plan.start.changes) return validators === undefined && isFinalFile(effects, state.file) ? done : overtaken;
  const carriedFields = { serial: present.serial + 1, rates: present.rates, checkpoint: present.checkpoint };
  const isSettled = matches(settled);
  if (!isSettled && !matches(listed))
    return matches(start) ? { kind: 'list', content: { ...listed, ...carriedFields }, addsMarket: false } : overtaken;
  const account = effects.payees.find((payee) => !state.paid.includes(payee));
  if (account !== undefined) return { kind: 'pay', account };
  if (validators !== undefined) return { kind: 'order', epoch: state.epoch, validators };
  const { checkpoint } = state;
  if (!isSettled) return { kind: 'settle', content: { ...settled, ...carriedFields, checkpoint }, addsMarket: effects.market !== null };
  if (validatorStepsDone > 0 && present.checkpoint?.hash !== checkpoint.hash)
    return { kind: 'settle', content: { ...present, ...carriedFields, checkpoint }, addsMarket: false };
  return changesShares ? { kind: 'authorities' } : done;
}

export function newestKeysId({ contracts }: SharedContent): Hex {
  return keysId(contracts.markets.at(-1) as TradeMarket);
}

/** Whether this is the network file at the plan's end. */
export function isFinalFile(effects: PlanEffects, file: string): boolean {
  return layoutOf(effects, sharedContentOf(file)) === layoutOf(effects, withList(effects.settled, effects.authorities));
}

/**
 * Whether the authority with `key` may sign the plan's last network file.
 * New members recognise that file by its signer, so a leaving company may sign it only if no company stays.
 */
export function maySignFinalFile({ plan, start }: PlanEffects, key: Hex): boolean {
  const staying = start.authorities.members.filter(({ account }) => !plan.leaving.includes(account));
  return staying.length === 0 || staying.some(({ requestKey }) => requestKey === key);
}

export function withMarketAt(content: SharedContent, address: Hex): SharedContent {
  const markets = content.contracts.markets.map((market, position, all) => (position === all.length - 1 ? { ...market, address } : market));
  return { ...content, contracts: { ...content.contracts, markets } };
}

/** Returns all companies that may approve the plan, at the addresses that the plan gives them. */
export function approversOf({ listed, authorities }: PlanEffects): AuthorityCard[] {
  const present = listed.authorities.members;
  return [...present, ...authorities.filter(({ account }) => withAccount(present, account) === undefined)];
}

/**
 * Returns how many approvals are missing, and who can give them. A plan needs a majority of the present authorities.
 * It also needs each company whose card (addresses and keys) it holds, because only that company knows whether the card is current.
 * A ceremony for new proving keys needs all companies.
 */
export function missingApprovals(effects: PlanEffects, consents: Consents): { count: number; companies: AuthorityCard[] } {
  const present = effects.listed.authorities.members;
  const undecided = approversOf(effects).filter(({ account }) => consents.every(({ author }) => author !== account));
  if (effects.plan.ceremony !== undefined) return { count: undecided.length, companies: undecided };
  const required = undecided.filter(({ account }) => effects.plan.cards.some(({ authority }) => authority.account === account));
  const givenOrRequired = present.length - (undecided.length - required.length);
  const further = Math.max(0, majorityOf(present.length) - givenOrRequired);
  return { count: required.length + further, companies: further > 0 ? undecided : required };
}

/**
 * Returns the parts of a network file that a plan determines, as a text for comparison.
 * Exchange rates and checkpoints are left out, because they may change independently of the plan.
 */
function layoutOf({ start }: PlanEffects, content: SharedContent): string | undefined {
  const hasNewMarket = content.contracts.markets.length > start.contracts.markets.length;
  return canonicalize({ ...(hasNewMarket ? withMarketAt(content, noContract) : content), serial: 0, rates: null, checkpoint: null });
}
