/**
 * Adds the HTTP routes of the judge, the part of an authority that decides sales which the buyer has not confirmed. Buyers send complaints,
 * the other judges ask for them, and the operator asks for the result on an offer. A check may take minutes, so the operator's client polls.
 */

import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { DAY_MS } from '../../../base/durations.ts';
import type { PublicParameters } from '../../../crypto/scheme-algebra.ts';
import { requireSignedBody } from '../../../platform/hosting/request-authentication.ts';
import { pseudonymSigner } from '../../../platform/http/request-signature.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import {
  complaintQuestionSchema,
  complaintRequestSchema,
  type JudgementResponse,
  type JudgeOutcome,
  judgementRequestSchema,
  tradeMessagesVersion,
} from '../../../platform/rules/market/messages.ts';
import { Judge, type JudgePolicy } from '../../../trade/judge/judge.ts';
import type { AuthorityContext } from '../context.ts';
import { JudgeAccess } from '../judge-access.ts';
import type { Signatures } from '../signatures.ts';
import { Verdicts } from '../verdicts.ts';

/** How long a finished result waits for its client. */
const CACHE_MS = 10 * 60 * 1000;

/**
 * Creates the authority's judge and adds the judge's HTTP routes.
 * Also registers the policy that decides whether this authority signs a verdict.
 */
export function addJudge(
  app: FastifyInstance,
  context: AuthorityContext,
  parameters: PublicParameters,
  signatures: Signatures,
  policy: JudgePolicy,
): Judge {
  const verdicts = new Verdicts(context, signatures);
  signatures.addPolicy(verdicts);
  const access = new JudgeAccess(context);
  if (context.authorities === null) context.scheduler.repeat('judge-not-enrolled', DAY_MS, () => access.enrol());
  const signer = pseudonymSigner(context.keys);
  const judge = new Judge({ ...context, policy, parameters, access, signer, verdicts, folder: join(context.home, 'judge') });

  app.post('/v3/complaints', async (request) => {
    const { offerId, box } = readJsonBody(bodyBytes(request), complaintRequestSchema);
    await judge.hear(BigInt(offerId), box);
    return { version: 3 };
  });
  app.post('/v3/complaint-questions', async (request) => {
    const { messageKey } = await signatures.senderOf(request);
    requireSignedBody(request);
    const { offerIds } = readJsonBody(bodyBytes(request), complaintQuestionSchema);
    return { version: 3, complaints: await judge.complaints.passOn(offerIds.map(BigInt), messageKey) };
  });
  const judgements = new SlowResponses<JudgeOutcome>();
  context.operatorRoutes.post('/v2/judgements', judgementRequestSchema, ({ offerId, decide }): JudgementResponse => {
    const judgement = judgements.ask(`${offerId} ${decide}`, () => judge.review(BigInt(offerId), decide));
    return { version: tradeMessagesVersion, judgement };
  });
  return judge;
}

/** Keeps each job until its result is fetched, so that a client can poll by repeating its request. */
class SlowResponses<Result> {
  readonly #asked = new Map<string, { outcome?: PromiseSettledResult<Result> }>();

  /**
   * Starts `work` unless a job with this name is known. Returns the result, or null while the job is still running.
   * @throws the error that `work` threw
   */
  ask(name: string, work: () => Promise<Result>): Result | null {
    const { outcome } = this.#asked.get(name) ?? this.#begin(name, work);
    if (outcome === undefined) return null;
    this.#asked.delete(name);
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  }

  #begin(name: string, work: () => Promise<Result>) {
    const begun: { outcome?: PromiseSettledResult<Result> } = {};
    this.#asked.set(name, begun);
    void Promise.allSettled([work()]).then(([outcome]) => {
      begun.outcome = outcome;
      setTimeout(() => this.#asked.get(name) === begun && this.#asked.delete(name), CACHE_MS).unref();
    });
    return begun;
  }
}
