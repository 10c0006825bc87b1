/**
 * Remembers which input a request was drafted from, until the user has seen its publication succeed.
 * A user who repeats a failed or interrupted step therefore gets the same request, even if it was published in the background meanwhile.
 */

import { z } from 'zod';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily, hexIdsIn } from '../../../platform/rules/documents/documents.ts';
import { isPast } from '../../rules/deadline.ts';
import { type RequestWork, requestDocument } from '../../rules/request-workflow.ts';
import { isMarketClosed } from './publish-request.ts';

/** `input` is the JSON of the conditions and terms that the user has entered. */
export const unreportedDocument = documentFamily('unreported-request-', z.strictObject({ version: z.literal(1), input: z.string() }));

/** Returns the unreported request that was drafted from `input`. Forgets the requests that can get no more offers. */
export async function findUnreported(openHome: LocalHome, input: string, now: bigint): Promise<RequestWork | undefined> {
  const { documents } = openHome;
  for (const requestId of await hexIdsIn(documents, unreportedDocument)) {
    const work = await documents.load(requestDocument(requestId));
    if (work === undefined || hasEnded(openHome, work, now)) await documents.remove(unreportedDocument(requestId));
    else if ((await documents.load(unreportedDocument(requestId)))?.input === input) return work;
  }
  return undefined;
}

function hasEnded(openHome: LocalHome, work: RequestWork, now: bigint): boolean {
  return (work.state === 'published' && work.isClosed) || isPast(work.terms.deadline, now) || isMarketClosed(openHome, work);
}
