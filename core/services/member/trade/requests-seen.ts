/** Reads the requests of all buyers from the index of the chain, and checks the words of each request against its hash. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';
import { ifWritable } from '../../../adapters/system/atomic-file.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { readPublishedRequirement } from '../../../proofs/conditions/encoding.ts';
import type { Requirement } from '../../../proofs/conditions/words.ts';
import type { TradeRequest } from '../../../sharing/trade/market.ts';
import { requirementOf } from '../../../sharing/trade/request-workflow.ts';
import type { Participant } from '../home/participant.ts';
import { copiedRequest } from './request-copies.ts';

/** A request on the chain, with its decoded conditions. */
export interface KnownRequest {
  readonly request: TradeRequest;
  readonly requirement: Requirement;
}
export type PublishedRequest = TradeRequest & { readonly words: string };

/** Runs `read` on the current index. If the chain is unreachable, runs it on the stored index. @throws AppError `CHAIN_UNREACHABLE` */
export async function orStored<Value>({ index }: Participant, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read();
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    return index.reading(read, { orOld: true });
  }
}

/**
 * Reads a request. It also works offline, so an owner can still check data against the request and make proofs.
 * @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`, `CHAIN_UNREACHABLE`
 */
export async function requestNamed(participant: Participant, requestId: Hex): Promise<KnownRequest> {
  const request = await publishedRequest(participant, requestId);
  const requirement = await checkedWords(request);
  if (requirement !== null) return { request, requirement };
  throw new AppError(
    'REQUIREMENT_CONTRADICTS_CHAIN',
    {
      what: 'The text of this request does not match its recorded conditions.',
      consequence: 'Nothing was proved, offered or sent for it.',
      remedy: 'Ignore this request, or fetch it through another node.',
    },
    { data: { requestId } },
  );
}

async function publishedRequest(participant: Participant, requestId: Hex): Promise<PublishedRequest> {
  const { trade } = participant;
  let outage: AppError | undefined;
  const noteOutage = (error: unknown) => {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    outage = error;
    return null;
  };
  const read = async () => {
    const request = await trade.request(requestId);
    return request && { ...request, words: await trade.requestWords(requestId) };
  };
  let found = await read().catch(noteOutage);
  if (outage !== undefined) found = await participant.index.reading(read, { orOld: true }).catch(noteOutage);
  found ??= await copiedRequest(participant, requestId);
  if (found !== null) return found;
  throw (
    outage ??
    new AppError(
      'REQUIREMENT_UNKNOWN',
      {
        what: say`There is no ${say`request`} ${requestId}.`,
        consequence: 'Nothing was changed.',
        remedy: 'Look up the id in the list, and try again.',
      },
      { data: { id: requestId } },
    )
  );
}

/** The results of the latest checks, by {@link digestOf}. One check takes some milliseconds. */
const checked = new Map<string, Requirement | null>();
const CHECKED_MAX = 10_000;

const digestOf = ({ requirementHash, words }: PublishedRequest) =>
  createHash('sha256').update(`${requirementHash} ${words}`).digest('base64');

/** Returns the conditions of a request, or null if its words do not match its hash. `passed` has the digests of earlier good checks. */
export async function checkedWords(request: PublishedRequest, passed?: ReadonlySet<string>): Promise<Requirement | null> {
  const digest = digestOf(request);
  const known = checked.get(digest);
  if (known !== undefined) return known;
  const requirement = passed?.has(digest)
    ? requirementOf(request)
    : readPublishedRequirement(request.words, request.requirementHash, await loadPoseidon());
  if (checked.size >= CHECKED_MAX) checked.delete(checked.keys().next().value as string);
  checked.set(digest, requirement);
  return requirement;
}

const passedDocument = 'checked-requests';
const passedSchema = z.strictObject({ version: z.literal(1), digests: z.array(z.string()) });

/** Like {@link checkedWords}, for all open requests. One record of the home lists those that passed, which saves the next start the work. */
export async function checkedOpen(
  participant: Participant,
  open: readonly PublishedRequest[],
): Promise<{ readonly request: PublishedRequest; readonly requirement: Requirement | null }[]> {
  const passed = new Set((await participant.records(passedDocument, passedSchema))[0]?.digests);
  const all = [];
  for (const request of open) all.push({ request, requirement: await checkedWords(request, passed) });
  const digests = all.flatMap(({ request, requirement }) => (requirement === null ? [] : digestOf(request)));
  if (digests.some((digest) => !passed.has(digest)))
    await ifWritable(() => participant.documents.save(passedDocument, passedSchema, { version: 1, digests }));
  return all;
}
