/**
 * If several companies run a network, each has an authority (its key service), and changes such as a payment from the treasury need their
 * operators' approval. This file stores the proposals that this authority's operator must approve or refuse, and serves them over HTTP.
 * It also works before the authority has joined a network.
 * Invariants: a proposal's description (`words`) never changes. An approval is on disk before the authority acts on it.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { DAY_MS } from '../../base/durations.ts';
import { listed, type Sentence, say, sentenceOf } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import {
  APPROVAL_SECONDS,
  type Approval,
  approvalDecisionSchema,
  approvalSchema,
  type Comment,
  supportSchema,
} from '../../platform/rules/authorities/approvals.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import type { AuthorityCard } from '../../platform/rules/network/network-file.ts';
import type { AuthorityBase } from './context.ts';

/** The next two limits apply to each proposing company. One company therefore cannot fill the store and block the others' proposals. */
const PROPOSER_OPEN_MAX = 64;
const PROPOSER_BYTES_MAX = 1_000_000;
const OPEN_MAX = 1024;
/** The number of closed proposals to keep in each state, and for how long after their deadline. */
const CLOSED_MAX = 256;
const HISTORY_MS = 30 * DAY_MS;

/** A stored proposal. `support` is a text that comes with it, such as a proposed network file. */
const storedSchema = approvalSchema.extend({ support: supportSchema });
const document = singleDocument('authority-approvals', z.strictObject({ version: z.literal(1), approvals: z.array(storedSchema) }));
export type StoredApproval = z.infer<typeof storedSchema>;

type ApprovalsBase = Pick<AuthorityBase, 'documents' | 'clock' | 'log' | 'operatorRoutes'>;

export function isOpen({ state }: Approval): boolean {
  return state === 'waiting' || state === 'approved';
}

/** Returns the names of the other companies that can approve a proposal. They are stored in the proposal's field `awaited`. */
export function otherApproverNames(approvers: readonly AuthorityCard[], { keys }: Pick<AuthorityBase, 'keys'>): string[] {
  const names = new Map(approvers.toReversed().map(({ account, name }) => [account, name]));
  names.delete(keys.account.address);
  return [...names.values()].sort();
}

export class Approvals {
  readonly #base: ApprovalsBase;
  readonly #mutex = createQueue();
  readonly #listeners: ((approval: StoredApproval) => void)[] = [];
  readonly #decisionListeners: (() => void)[] = [];

  constructor(base: ApprovalsBase) {
    this.#base = base;
  }

  /** Returns the proposals that have neither expired nor been dropped, oldest first. */
  async list(): Promise<StoredApproval[]> {
    return (await this.history()).filter((approval) => this.#isCurrent(approval));
  }

  /** Returns all stored proposals, oldest first. */
  async history(): Promise<StoredApproval[]> {
    const stored = await this.#base.documents.load(document);
    const nowMs = this.#base.clock.nowMs();
    return (stored?.approvals ?? [])
      .filter(({ untilMs }) => untilMs + HISTORY_MS > nowMs)
      .map((approval) => {
        if (approval.untilMs > nowMs || approval.state === 'done' || approval.state === 'dropped') return approval;
        return { ...approval, support: undefined, state: 'expired' };
      });
  }

  async find(id: Hex): Promise<StoredApproval | undefined> {
    return (await this.list()).find((approval) => approval.id === id);
  }

  /**
   * Stores a new proposal. If the proposal is already stored, adds the new signers to it. Returns the proposal's state.
   * A proposal that expired or was dropped starts again, and needs a new decision.
   * @throws AppError `APPROVALS_FULL`
   */
  async ask(proposal: Omit<StoredApproval, 'state'>): Promise<Approval['state']> {
    const { state } = await this.#update(proposal.id, (known, all) => {
      const { needed, awaited } = proposal;
      if (known !== undefined && this.#isCurrent(known))
        return { ...known, needed, ...(awaited && { awaited }), signed: [...new Set([...known.signed, ...proposal.signed])] };
      const added = { ...proposal, untilMs: this.#deadlineOf(proposal), state: 'waiting' as const };
      const others = all.filter((other) => other !== known && other.untilMs > this.#base.clock.nowMs());
      requireRoom([...others, added], added.proposer);
      this.#base.log({ event: 'approval-needed', data: { id: added.id } });
      return added;
    });
    return state;
  }

  /**
   * Stores the operator's decision. A refusal can be reversed, but an approval cannot. A repeated decision can change the reason.
   * @throws AppError `APPROVAL_UNKNOWN`, `APPROVAL_FINAL`
   */
  async decide(id: Hex, outcome: 'approved' | 'refused', reason?: string): Promise<StoredApproval> {
    let isChanged = false;
    const decided = await this.#update(id, (known) => {
      if (known === undefined) throw approvalUnknown(id);
      if (known.state === 'dropped' || known.state === 'expired') throw approvalEnded(known);
      isChanged = known.state === 'waiting' || known.state === 'refused';
      // The other companies learn of a refusal, or of its reversal, only from the comment that this authority sends them.
      // A comment needs a reason, so store an empty reason if the operator gave none.
      const noReason = outcome === 'refused' || known.state === 'refused' ? '' : undefined;
      if (isChanged) return { ...known, state: outcome, reason: reason ?? noReason };
      if (outcome === 'approved') return reason === undefined ? known : { ...known, reason };
      throw new AppError('APPROVAL_FINAL', {
        what: 'The proposal is already approved.',
        consequence:
          'Your approval stays valid, because your authority service may already have sent the signed approval to other companies.',
        remedy: 'If the proposal has no majority yet, ask the other operators to refuse it.',
      });
    });
    if (isChanged && outcome === 'approved') for (const listener of this.#listeners) listener(decided);
    for (const listener of this.#decisionListeners) listener();
    return decided;
  }

  /** Marks a proposal as carried out. Ignores an unknown id. */
  finish(id: Hex): Promise<void> {
    return this.#change((known) => (known.id === id ? { ...known, support: undefined, outcome: undefined, state: 'done' } : known));
  }

  /** Closes a proposal that cannot be carried out. `outcome` tells the operator why, in a whole sentence. */
  drop(id: Hex, outcome: Sentence = say`Another change took effect first.`): Promise<void> {
    return this.#change((known) =>
      known.id === id && known.state !== 'done' ? { ...known, support: undefined, outcome, state: 'dropped' } : known,
    );
  }

  /** Stores a proposal that this authority cannot sign, in the state `dropped`. Does nothing if the proposal is already stored. */
  async addDropped(proposal: Omit<Approval, 'state'>): Promise<void> {
    await this.#update(proposal.id, (known) => known ?? { ...proposal, untilMs: this.#deadlineOf(proposal), state: 'dropped' });
  }

  /** Stores another company's comments in place of its earlier ones. Ignores unknown ids. */
  addComments(company: string, comments: readonly Comment[]): Promise<void> {
    const byProposal = new Map(comments.map(({ id, ...comment }) => [id, { ...comment, company }]));
    return this.#change((known) => {
      const added = byProposal.get(known.id);
      if (added === undefined) return known;
      const byCompany = new Map([...(known.comments ?? []), added].map((comment) => [comment.company, comment]));
      return { ...known, comments: [...byCompany.values()] };
    });
  }

  onDecided(listener: () => void): void {
    this.#decisionListeners.push(listener);
  }

  onApproved(listener: (approval: StoredApproval) => void): void {
    this.#listeners.push(listener);
  }

  addRoutes(): void {
    this.#base.operatorRoutes.get('/v3/approvals', async () => {
      const all = (await this.history()).map(({ support: _, ...approval }) => approval);
      const { approvals = [], past = [] } = Object.groupBy(all, (approval) => (this.#isCurrent(approval) ? 'approvals' : 'past'));
      return { version: 3, approvals, past };
    });
    this.#base.operatorRoutes.post('/v3/approvals', approvalDecisionSchema, async ({ id, outcome, reason }) => {
      return { version: 3, ...(await this.decide(id, outcome, reason)), support: undefined };
    });
  }

  #deadlineOf({ untilMs }: Pick<Approval, 'untilMs'>): number {
    return Math.min(untilMs, this.#base.clock.nowMs() + APPROVAL_SECONDS * 1000);
  }

  #isCurrent({ state, untilMs }: Approval): boolean {
    return state !== 'dropped' && state !== 'expired' && untilMs > this.#base.clock.nowMs();
  }

  #update(id: Hex, next: (known: StoredApproval | undefined, all: StoredApproval[]) => StoredApproval): Promise<StoredApproval> {
    return this.#mutex(async () => {
      const all = await this.history();
      const position = all.findIndex((approval) => approval.id === id);
      const updated = next(all[position], all);
      if (!isDeepStrictEqual(updated, all[position])) await this.#save(position < 0 ? [...all, updated] : all.with(position, updated));
      return updated;
    });
  }

  #change(next: (known: StoredApproval) => StoredApproval): Promise<void> {
    return this.#mutex(async () => {
      const all = await this.history();
      const changed = all.map(next);
      if (!isDeepStrictEqual(changed, all)) await this.#save(changed);
    });
  }

  #save(all: StoredApproval[]): Promise<void> {
    // Limit the closed proposals separately for each state.
    // One company can let any number of proposals expire, and these must not evict the record of a refusal or a payment.
    const closed = all.filter((approval) => !isOpen(approval));
    const byState = Map.groupBy(closed, ({ state }) => state);
    const forgotten = new Set([...byState.values()].flatMap((same) => same.slice(0, -CLOSED_MAX)));
    return this.#base.documents.save(document, { version: 1, approvals: all.filter((entry) => !forgotten.has(entry)) });
  }
}

function requireRoom(all: readonly StoredApproval[], proposer: string): void {
  // Comments come from other companies, so they do not count against the proposer's size limit.
  const own = all.filter((approval) => approval.proposer === proposer).map(({ comments: _, ...approval }) => approval);
  const isWithinCountLimits = all.filter(isOpen).length <= OPEN_MAX && own.filter(isOpen).length <= PROPOSER_OPEN_MAX;
  if (isWithinCountLimits && utf8(JSON.stringify(own)).length <= PROPOSER_BYTES_MAX) return;
  throw approvalsFull();
}

export function approvalsFull(): AppError {
  return new AppError('APPROVALS_FULL', {
    what: 'Too many proposals are waiting for approval.',
    consequence: 'The new proposal was not saved.',
    remedy: 'Ask the operators to decide the waiting proposals, then try again.',
  });
}

function approvalEnded({ outcome, proposer, untilMs }: Approval): AppError {
  return new AppError('APPROVAL_UNKNOWN', {
    what:
      outcome === undefined
        ? say`The proposal expired at ${new Date(untilMs)}.`
        : listed([say`The proposal was dropped.`, sentenceOf(outcome)], ' '),
    consequence: 'Nothing was changed.',
    remedy: say`If it is still needed, ${proposer} must propose it again.`,
  });
}

function approvalUnknown(id: string): AppError {
  return new AppError('APPROVAL_UNKNOWN', {
    what: say`Your authority service has no proposal with the id ${id}.`,
    consequence: 'Nothing was changed.',
    remedy:
      "Compare the id with the list of proposals. If the proposal is new, wait a minute for it to arrive. It arrives only while the proposing company's authority service is running.",
  });
}
