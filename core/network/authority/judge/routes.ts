/**
 * Adds the HTTP routes through which the operator calls the judge, the part of an authority that checks sales which the buyer has not
 * confirmed. The operator can have an offer checked or two datasets compared. Either may take minutes, so the client polls for the result.
 */

import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import {
  type ComparisonResponse,
  comparisonRequestSchema,
  type Judgement,
  type JudgementResponse,
  judgementRequestSchema,
  tradeMessagesVersion,
} from '../../../platform/rules/market/messages.ts';
import { Judge } from '../../../trade/judge/judge.ts';
import type { JudgePolicy } from '../../../trade/judge/policy.ts';
import type { AuthorityContext } from '../context.ts';
import { JudgeAccess } from '../judge-access.ts';
import type { KeyIssuer } from '../key-issuer.ts';
import type { Signatures } from '../signatures.ts';
import { Verdicts } from '../verdicts.ts';

/** How long a finished result stays in the cache. */
const CACHE_MS = 10 * 60 * 1000;

/**
 * Creates the authority's judge and adds the judge's HTTP routes.
 * Also registers the policy that decides whether this authority signs a verdict.
 */
export function addJudge(
  app: FastifyInstance,
  context: AuthorityContext,
  issuer: KeyIssuer,
  signatures: Signatures,
  policy: JudgePolicy,
): Judge {
  const { chain, contracts } = context.followed.network;
  const verdicts = new Verdicts(context, signatures);
  signatures.addPolicy(verdicts);
  const judge = new Judge({
    ...context,
    policy,
    parameters: issuer.parameters,
    access: new JudgeAccess(context, issuer),
    verdicts,
    certificateAuthority: () => context.followed.network.authority,
    network: { chainId: BigInt(chain.chainId), ...contracts },
    folder: join(context.home, 'judge'),
  });
  addRoutes(app, judge, context);
  return judge;
}

function addRoutes(app: FastifyInstance, judge: Judge, { requireOperator }: AuthorityContext): void {
  const judgements = new SlowResponses<Judgement>();
  const comparisons = new SlowResponses<NonNullable<ComparisonResponse['comparison']>>();
  app.post('/v2/judgements', async (request): Promise<JudgementResponse> => {
    await requireOperator(request);
    const { offerId, decide } = readJsonBody(bodyBytes(request), judgementRequestSchema);
    const work = () => (decide ? judge.decide(BigInt(offerId)) : judge.judge(BigInt(offerId)));
    return { version: tradeMessagesVersion, judgement: judgements.ask(`${offerId} ${decide}`, work) };
  });
  app.post('/v2/comparisons', async (request): Promise<ComparisonResponse> => {
    await requireOperator(request);
    const { datasets } = readJsonBody(bodyBytes(request), comparisonRequestSchema);
    return { version: tradeMessagesVersion, comparison: comparisons.ask(datasets.join(' '), () => judge.compare(datasets)) };
  });
}

/** Caches running and recently finished jobs, so that a client can poll by repeating its request. */
class SlowResponses<Result> {
  readonly #asked = new Map<string, { result?: Result; error?: unknown }>();

  /**
   * Starts `work` unless a job with this name is cached. Returns the result, or null while the job is still running.
   * @throws the error that `work` threw
   */
  ask(name: string, work: () => Promise<Result>): Result | null {
    const known = this.#asked.get(name) ?? this.#begin(name, work);
    if (known.error === undefined) return known.result ?? null;
    this.#asked.delete(name);
    throw known.error;
  }

  #begin(name: string, work: () => Promise<Result>): { result?: Result; error?: unknown } {
    const begun: { result?: Result; error?: unknown } = {};
    this.#asked.set(name, begun);
    work()
      .then(
        (result) => {
          begun.result = result;
        },
        (error: unknown) => {
          begun.error = error;
        },
      )
      .finally(() => setTimeout(() => this.#asked.delete(name), CACHE_MS).unref());
    return begun;
  }
}
