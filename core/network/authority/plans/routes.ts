/**
 * Serves an authority's HTTP routes for plans, and runs their background work (docs/spec/nodes.md).
 * A plan is a change to the network with several steps, such as adding or removing a company.
 * Each company's authority service collects the companies' signed approvals, called consents, and then helps to execute the steps.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { assignDuties } from '../../company/duties.ts';
import { ceremonyRequestSchema } from '../../rules/nodes/ceremony.ts';
import { planRequestSchema } from '../../rules/nodes/plan.ts';
import type { AuthorityBase, AuthorityContext } from '../context.ts';
import type { BackgroundTask } from '../server.ts';
import { CALL_BODY_BYTES_MAX } from '../signatures.ts';
import { addLargeRoute } from '../signed-routes.ts';
import { addConsentRoute, ConsentExchange } from './consents.ts';
import { type DriverParts, PlanDriver } from './driver.ts';
import { propose } from './proposing.ts';
import { verifiedState } from './state.ts';
import { isAgreed, type PlanStore, progressOf, temporaryChainReaders } from './store.ts';

const POLL_MS = 1000;
/** How long the operator's request waits at most for a new plan to reach the other companies. */
const SEND_MS = 3000;

/** Adds the routes for an authority that has no network yet. It only receives plans. */
export function addNewcomerPlans(app: FastifyInstance, base: AuthorityBase, store: PlanStore): void {
  addListRoute(base, store);
  // Accept any signer, because this authority knows no other authority's key yet.
  // The operators authenticate the plan by comparing its short code.
  addConsentRoute(app, base, store, { senderOf: (request) => base.authentication.signer(request, (keyId) => keyId, true) });
  followPlans(base, store, [createUpkeepTask(base, store)]);
}

export function addMemberPlans(app: FastifyInstance, context: AuthorityContext, parts: DriverParts): BackgroundTask {
  const { store, signatures } = parts;
  const exchange = new ConsentExchange(context, store);
  const driver = new PlanDriver(context, parts);
  addListRoute(context, store);
  addConsentRoute(app, context, store, {
    senderOf: (request) => signatures.senderOf(request),
    verifiedState: () => verifiedState(context),
  });
  const send = () => {
    exchange.start();
    return Promise.race([exchange.idle(), delay(SEND_MS, undefined, { ref: false })]);
  };
  const senderOf = (request: FastifyRequest) => context.requireOperator(request, true);
  addLargeRoute(app, '/v3/plans', { schema: planRequestSchema, bodyLimit: CALL_BODY_BYTES_MAX, senderOf }, async (change) => {
    const stored = await propose(context, store, change);
    await send();
    return { version: 3, progress: stored && progressOf(stored) };
  });
  context.operatorRoutes.post('/v3/ceremony/plan', ceremonyRequestSchema, async (request) => {
    const response = await parts.ceremonies.propose(request);
    await send();
    return response;
  });
  followPlans(context, store, [createUpkeepTask(context, store), async () => exchange.start(), () => driver.advance()]);
  return { stop: () => exchange.idle() };
}

function addListRoute({ operatorRoutes }: AuthorityBase, store: PlanStore): void {
  operatorRoutes.get('/v3/plans', () => ({ version: 3, plans: store.all().map(progressOf) }));
}

/**
 * Returns a task that ends expired plans and records the operator's approvals.
 * The task also reports which validators and storage nodes the running plans need, so that the company's server (its node) can start them.
 */
function createUpkeepTask({ home }: AuthorityBase, store: PlanStore): () => Promise<void> {
  let assigned: string | undefined;
  return async () => {
    await store.endExpired();
    for (const stored of store.unfinished()) await store.addConsents(stored, []);
    const running = store.running();
    const ids = running.map(({ id }) => id).join();
    if (ids === assigned || !store.all().some(isAgreed)) return;
    const validators = running.flatMap(({ effects }) => effects.validatorLists.at(-1)?.flat() ?? []).map(({ key }) => key);
    const storage = running.flatMap(({ effects }) => effects.market?.proxies ?? []).map(({ signingKey }) => signingKey);
    const networkFile = running.at(-1)?.effects.plan.start.file;
    const companies = Math.max(0, ...running.map(({ effects }) => effects.authorities.length));
    await assignDuties(home, {
      validators,
      storage,
      companies,
      readers: temporaryChainReaders(store),
      ...(networkFile && { networkFile }),
    });
    assigned = ids;
  };
}

/** Repeats each of `steps` while any plan is open, and once more after the last plan has ended. */
function followPlans({ scheduler }: AuthorityBase, store: PlanStore, steps: readonly (() => Promise<void>)[]): void {
  for (const step of steps) {
    const task = scheduler.repeat('plan-not-followed', POLL_MS, async () => {
      const hasOpen = store.all().some(({ record }) => record.ending === undefined);
      await step();
      return hasOpen ? POLL_MS : null;
    });
    store.onAdded.push(() => task.wake(POLL_MS));
  }
}
