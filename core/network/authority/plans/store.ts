/**
 * Stores the plans that an authority (one company's key service) knows, and asks its operator to approve each. A plan is a change to the
 * network with several steps, such as adding or removing a company. It is stored with its consents, the companies' signed approvals.
 * Invariants: the authority consents only after its operator has approved. A consent is on disk before another authority gets it.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { REVOKED_ACCESS_MS } from '../../../platform/rules/chain/chain-access.ts';
import { documentFamily, loadAll } from '../../../platform/rules/documents/documents.ts';
import { isSignedPiece, signPiece } from '../../rules/changes/document.ts';
import { type Consents, consentsSchema, lastSecondOf, planCode, planId, planSchema } from '../../rules/nodes/plan.ts';
import { effectsOf, type PlanEffects, withAccount } from '../../rules/nodes/plan-effects.ts';
import type { PlanProgress } from '../../rules/nodes/plan-progress.ts';
import { approversOf, missingApprovals } from '../../rules/nodes/plan-steps.ts';
import { describePlan, proposerOf } from '../../rules/nodes/plan-text.ts';
import { type Approvals, approvalsFull, otherApproverNames } from '../approvals.ts';
import type { AuthorityBase } from '../context.ts';

/**
 * Limits on the open plans that the operator has not approved: per proposer, and in total.
 * Even fifteen companies, the most that a network can have, cannot reach the total.
 */
const PROPOSER_WAITING_MAX = 4;
const WAITING_MAX = 64;
const ENDED_MAX = 16;

const recordSchema = z.strictObject({
  version: z.literal(1),
  plan: planSchema,
  receivedAtMs: z.int(),
  consents: consentsSchema,
  /** The market that this authority has deployed for the plan. */
  market: hexOfLength(20).optional(),
  ending: z.enum(['done', 'overtaken', 'expired', 'cancelled']).optional(),
});
const planDocument = documentFamily('plan-', recordSchema);
type PlanRecord = z.infer<typeof recordSchema>;

const dropReasons = {
  overtaken: say`Another change took effect first.`,
  expired: say`The change was not completed in time.`,
  cancelled: say`A company gave up the ceremony.`,
};

export interface StoredPlan {
  readonly id: Hex;
  readonly effects: PlanEffects;
  record: PlanRecord;
  /** The remaining fields serve only the operator's view, and are not saved. */
  step?: Sentence | undefined;
  stepFailure?: Sentence | undefined;
  /** The failures that delay the companies' nodes during a ceremony for new proving keys. */
  nodeFailures?: Sentence | undefined;
  readonly peerFailures: Map<Hex, Sentence>;
}

type StoreBase = Pick<AuthorityBase, 'documents' | 'keys' | 'clock' | 'log'>;

export class PlanStore {
  readonly onAdded: (() => void)[] = [];
  readonly #base: StoreBase;
  readonly #approvals: Approvals;
  readonly #plans = new Map<Hex, StoredPlan>();
  readonly #mutex = createQueue();

  private constructor(base: StoreBase, approvals: Approvals) {
    this.#base = base;
    this.#approvals = approvals;
  }

  static async open(base: StoreBase, approvals: Approvals): Promise<PlanStore> {
    const store = new PlanStore(base, approvals);
    for (const record of await loadAll(base.documents, planDocument)) {
      const stored = storedPlan(effectsOf(record.plan), record);
      store.#plans.set(stored.id, stored);
    }
    return store;
  }

  /** Oldest first. */
  all(): StoredPlan[] {
    return [...this.#plans.values()].sort((left, right) => left.record.receivedAtMs - right.record.receivedAtMs);
  }

  unfinished(): StoredPlan[] {
    return this.all().filter((stored) => stored.record.ending === undefined && !this.#hasExpired(stored));
  }

  /** Returns the unfinished plans that have all necessary approvals, even if this authority's operator has not approved them. */
  running(): StoredPlan[] {
    return this.unfinished().filter(isAgreed);
  }

  find(id: Hex): StoredPlan | undefined {
    return this.#plans.get(id);
  }

  isApproved({ record }: StoredPlan): boolean {
    return record.consents.some(({ author }) => author === this.#base.keys.account.address);
  }

  async isRefused({ id }: StoredPlan): Promise<boolean> {
    return (await this.#approvals.find(id))?.state === 'refused';
  }

  /** Stores a plan that the caller has checked, and shows it to the operator. @throws AppError `APPROVALS_FULL` */
  add(effects: PlanEffects): Promise<StoredPlan> {
    return this.#mutex(async () => {
      const added = storedPlan(effects, { version: 1, plan: effects.plan, receivedAtMs: this.#base.clock.nowMs(), consents: [] });
      const known = this.find(added.id);
      if (known !== undefined) return known;
      await this.#makeRoom(effects.plan.proposer);
      await this.#ask(added);
      await this.#save(added, {});
      this.#plans.set(added.id, added);
      for (const listener of this.onAdded) listener();
      return added;
    });
  }

  async approve(stored: StoredPlan): Promise<void> {
    if (this.isApproved(stored)) return;
    await this.#approvals.decide(stored.id, 'approved');
    await this.addConsents(stored, []);
  }

  /** Stores those of the received consents that are valid. Also adds this authority's own consent once the operator has approved. */
  addConsents(stored: StoredPlan, received: Consents): Promise<void> {
    const { id, effects } = stored;
    const { keys, clock } = this.#base;
    return this.#mutex(async () => {
      if (!this.unfinished().includes(stored) || clock.nowMs() >= effects.plan.until * 1000) return;
      const consents = [...stored.record.consents];
      if (!this.isApproved(stored) && (await this.#approvals.find(id))?.state === 'approved')
        consents.push({ ...signPiece(keys.account, id, '0x'), content: '0x' });
      for (const consent of received) {
        const isNew = consents.every(({ author }) => author !== consent.author);
        if (isNew && withAccount(approversOf(effects), consent.author) && isSignedPiece(consent, id)) consents.push(consent);
      }
      if (consents.length === stored.record.consents.length) return;
      await this.#save(stored, { consents });
      await this.#ask(stored);
    });
  }

  saveMarket(stored: StoredPlan, market: Hex): Promise<void> {
    return this.#mutex(() => this.#save(stored, { market }));
  }

  end(stored: StoredPlan, ending: NonNullable<PlanRecord['ending']>): Promise<void> {
    const { id } = stored;
    return this.#mutex(async () => {
      if (stored.record.ending !== undefined) return;
      if (ending === 'done') await this.#approvals.finish(id);
      else await this.#approvals.drop(id, dropReasons[ending]);
      await this.#save(stored, { ending });
      this.#base.log({ event: 'plan-ended', data: { id, ending } });
      const ended = this.all().filter(({ record }) => record.ending !== undefined);
      for (const old of ended.slice(0, -ENDED_MAX)) await this.#remove(old);
    });
  }

  async endExpired(): Promise<void> {
    for (const stored of this.all()) if (stored.record.ending === undefined && this.#hasExpired(stored)) await this.end(stored, 'expired');
  }

  #hasExpired(stored: StoredPlan): boolean {
    const { plan } = stored.effects;
    return this.#base.clock.nowMs() >= 1000 * (isAgreed(stored) ? lastSecondOf(plan) : plan.until);
  }

  /**
   * Makes room for another plan if a limit is reached, by deleting one plan that the operator has refused. Throws if there is no such plan.
   */
  async #makeRoom(proposer: Hex): Promise<void> {
    if (proposer === this.#base.keys.account.address) return;
    const waiting = this.unfinished().filter((stored) => !this.isApproved(stored));
    const own = waiting.filter(({ effects }) => effects.plan.proposer === proposer);
    if (own.length < PROPOSER_WAITING_MAX && waiting.length < WAITING_MAX) return;
    for (const stored of own.length < PROPOSER_WAITING_MAX ? waiting : own) if (await this.isRefused(stored)) return this.#remove(stored);
    throw approvalsFull();
  }

  /** Shows the plan to the operator as a proposal, or updates that proposal. `words` is the description that the operator reads. */
  async #ask({ id, effects, record: { consents } }: StoredPlan): Promise<void> {
    await this.#approvals.ask({
      id,
      words: describePlan(effects),
      proposer: proposerOf(effects),
      signed: consents.flatMap(({ author }) => withAccount(approversOf(effects), author)?.name ?? []),
      awaited: otherApproverNames(missingApprovals(effects, consents).companies, this.#base),
      needed: consents.length + missingApprovals(effects, consents).count,
      untilMs: effects.plan.until * 1000,
    });
  }

  async #save(stored: StoredPlan, change: Partial<PlanRecord>): Promise<void> {
    const record = { ...stored.record, ...change };
    await this.#base.documents.save(planDocument(stored.id), record);
    stored.record = record;
  }

  async #remove(stored: StoredPlan): Promise<void> {
    await this.#base.documents.remove(planDocument(stored.id));
    this.#plans.delete(stored.id);
  }
}

/** Whether the plan has all necessary approvals. In contrast, `PlanStore.isApproved` says only whether our own company has approved it. */
export function isAgreed({ effects, record }: StoredPlan): boolean {
  return missingApprovals(effects, record.consents).count === 0;
}

/**
 * In a closed network, outsiders cannot read the chain, but a company needs that access while it joins or leaves.
 * Returns the keys that therefore get temporary access: the request keys and storage keys of the companies in approved plans.
 */
export function temporaryChainReaders(store: PlanStore): { key: Hex; untilMs: number }[] {
  return store
    .all()
    .filter(isAgreed)
    .flatMap(({ effects: { start, listed: withCards, authorities }, record }) => {
      const requestKeys = [...start.authorities.members, ...authorities].map(({ requestKey }) => requestKey);
      const storageKeys = (withCards.nodes ?? []).flatMap(({ storage }) => storage);
      return [...new Set([...requestKeys, ...storageKeys])].map((key) => ({ key, untilMs: record.receivedAtMs + REVOKED_ACCESS_MS }));
    });
}

export function progressOf(stored: StoredPlan): PlanProgress {
  const { id, effects, record, step = null, stepFailure = null, peerFailures } = stored;
  const isCeremony = effects.plan.ceremony !== undefined;
  const view = { id, code: planCode(id), words: describePlan(effects), isCeremony, missing: [], step: null, error: null };
  if (record.ending === 'done') return { ...view, state: 'done' };
  if (record.ending !== undefined) return { ...view, state: 'dropped', error: dropReasons[record.ending] };
  if (isAgreed(stored)) return { ...view, state: 'running', step, error: stored.nodeFailures ?? stepFailure };
  const { companies } = missingApprovals(effects, record.consents);
  const failures = companies.flatMap(({ account }) => peerFailures.get(account) ?? []);
  const error = failures.length === 0 ? null : listed(failures, ' ');
  return { ...view, state: 'approvals', missing: companies.map(({ name }) => name), error };
}

function storedPlan(effects: PlanEffects, record: PlanRecord): StoredPlan {
  return { id: planId(effects.plan), effects, record, peerFailures: new Map() };
}
