/**
 * Drives the founding of a network by several companies. The company that proposes the plan (the network's settings and its founders) is
 * the first founder, and this class runs in its key service (authority). The driver stores the plan, invites the other founders to approve
 * it, and retries the steps in steps.ts until they succeed, even across a restart. `words` is the plan's description for the operators.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { failureLog } from '../../../platform/scheduler/service-scheduler.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { randomChainId } from '../../founding/new-chain.ts';
import { proposalCode } from '../../rules/changes/document.ts';
import { FOUNDING_BODY_BYTES_MAX, planInvalid } from '../../rules/founding-file.ts';
import { nodeAddress } from '../../rules/nodes/card.ts';
import { type FoundingPlan, foundingOrderSchema, foundingPlanSchema } from '../../rules/nodes/founding.ts';
import type { FoundingProgress } from '../../rules/nodes/founding-progress.ts';
import type { Approvals } from '../approvals.ts';
import type { AuthorityBase } from '../context.ts';
import type { BackgroundTask } from '../server.ts';
import { type PlannedNetwork, plannedNetwork } from './planned-network.ts';
import { buildNetwork, type FoundingRun, inviteFounders } from './steps.ts';

const INVITE_MS = 1000;
/**
 * The longest delay between two attempts. The delay grows because each failed attempt can leave an unused share of the network's secret at
 * every founder, and a founder stores only a limited number of those shares.
 */
const RETRY_MS_MAX = 90_000;

const planDocument = singleDocument('authority-founding-plan', z.strictObject({ version: z.literal(1), plan: foundingPlanSchema }));

type DriverParts = Pick<FoundingRun, 'founder' | 'changes'> & { readonly approvals: Approvals };

export class FoundingDriver implements BackgroundTask {
  readonly #base: AuthorityBase;
  readonly #parts: DriverParts;
  readonly #mutex = createQueue();
  #current: { readonly run: FoundingRun; readonly abandon: AbortController; readonly task: Task } | undefined;

  constructor(base: AuthorityBase, parts: DriverParts) {
    this.#base = base;
    this.#parts = parts;
  }

  addRoutes(app: FastifyInstance): void {
    this.#base.operatorRoutes.get('/v3/founding-plan', async () => {
      return { version: 3, progress: (await this.#mutex(() => this.#openRun()))?.progress ?? null };
    });
    app.post('/v3/founding-plan', { bodyLimit: FOUNDING_BODY_BYTES_MAX }, async (request) => {
      await this.#base.requireOperator(request);
      const { settings } = readJsonBody(bodyBytes(request), foundingOrderSchema);
      const run = await this.#mutex(() => this.#propose(settings));
      // Invite the founders before responding, so that their operators can approve as soon as our operator has the proposal's id.
      if (run.progress.stage === 'approvals') await inviteFounders(run);
      return { version: 3, progress: run.progress };
    });
  }

  start(): Promise<void> {
    return this.#mutex(async () => {
      const stored = await this.#base.documents.load(planDocument);
      if (stored !== undefined) this.#begin(plannedNetwork(stored.plan));
    });
  }

  async stop(): Promise<void> {
    this.#current?.abandon.abort();
    await this.#current?.task.stop();
  }

  /** Returns the founding in progress, unless its proposal has expired or was dropped. */
  async #openRun(): Promise<FoundingRun | undefined> {
    const run = this.#current?.run;
    return run !== undefined && (await this.#isApproved(run)) ? run : undefined;
  }

  async #isApproved({ planned }: FoundingRun): Promise<boolean> {
    return (await this.#parts.approvals.find(planned.id))?.state === 'approved';
  }

  /**
   * Starts a founding with these settings, and replaces any earlier plan.
   * If the settings are unchanged, the existing plan is kept, so its approvals stay valid.
   */
  async #propose(settings: FoundingPlan['settings']): Promise<FoundingRun> {
    const { documents, keys, clock, random } = this.#base;
    const { founder, approvals } = this.#parts;
    const known = await this.#openRun();
    if (known !== undefined && isDeepStrictEqual(known.planned.plan.settings, settings)) return known;
    const planned = plannedNetwork({ settings, chainId: randomChainId(random), timestampSeconds: Math.floor(clock.nowMs() / 1000) });
    if (planned.proposer.account !== keys.account.address)
      throw planInvalid(say`Only the first founder, the company that proposed the new network, may send the plan for founding it.`);
    await founder.consent(planned, []);
    await approvals.decide(planned.id, 'approved');
    await documents.save(planDocument, { version: 1, plan: planned.plan });
    await this.stop();
    if (known !== undefined) await approvals.drop(known.planned.id, say`The first founder has proposed another plan.`);
    return this.#begin(planned);
  }

  #begin(planned: PlannedNetwork): FoundingRun {
    const { id, words, proposal } = planned;
    const missing = proposal.next.slice(1).map(({ name }) => name);
    const { name, cards } = planned.plan.settings;
    const addresses = cards.map(nodeAddress);
    const progress: FoundingProgress = {
      id,
      code: proposalCode(proposal),
      name,
      addresses,
      words,
      stage: 'approvals',
      missing,
      error: null,
    };
    const abandon = new AbortController();
    const signal = AbortSignal.any([abandon.signal, this.#base.stopped]);
    const run = { ...this.#parts, base: this.#base, planned, progress, signal, consents: new Map() };
    let failures = 0;
    const task = this.#base.scheduler.repeat('founding-not-made', INVITE_MS, () => this.#attempt(run), {
      retryMs: () => Math.min(INVITE_MS * 2 ** failures++, RETRY_MS_MAX),
      onFailure: (error) => failureLog(this.#base.log, 'founding-not-made', { stage: progress.stage })(error),
    });
    this.#current = { run, abandon, task };
    return run;
  }

  /** Makes one attempt at the founding. Returns the delay until the next attempt, or null if no further attempt is needed. */
  async #attempt(run: FoundingRun): Promise<number | null> {
    try {
      if (!(await this.#isApproved(run))) return null;
      if (!(await inviteFounders(run))) return INVITE_MS;
      await buildNetwork(run);
    } catch (error) {
      run.progress.error = isAppError(error) ? error.sentences.what : String(error);
      if (!run.signal.aborted) throw error;
    }
    return null;
  }
}
