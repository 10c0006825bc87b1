/**
 * Decides which storage nodes the deletion of a dataset must still wait for. Normally every node has to confirm it.
 * But a retired node, which was removed from the network, may be switched off permanently, so the deletion gives up on it after 30 days.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { DAY_MS } from '../../../base/durations.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import type { Deletion } from '../../datasets/deletion-records.ts';
import { hasAccepted } from '../../operations/deletions.ts';

const GIVE_UP_MS = 30 * DAY_MS;

/** The time since which each retired node has accepted no deletion, by the node's signing key. */
const failingSchema = z.strictObject({ version: z.literal(1), sinceMs: z.record(z.string(), z.int()) });
const failingDocument = singleDocument('failing-nodes', failingSchema);

type Nodes = Deletion['nodes'];

const hasFailed = (node: Nodes[number]) => node.retired && !hasAccepted(node);

/**
 * Returns the nodes that a deletion must ask again. All deletions of a home use the same timeout for each retired node.
 * Otherwise each of the many automatic deletions would wait 30 days for that node, even years after its company has left.
 */
export async function awaitedNodes(
  { documents, clock }: Pick<LocalHome, 'documents' | 'clock'>,
  before: Pick<Deletion, 'askedAtMs' | 'nodes'>,
  nodes: Nodes,
  trustedMs: number,
): Promise<Nodes> {
  // Ignore the nodes that confirmed in an earlier attempt, because that does not show that they still run.
  const asked = nodes.filter(
    (node) => !before.nodes.some(({ signingKey, state }) => signingKey === node.signingKey && state === 'deleted'),
  );
  const known = (await documents.load(failingDocument))?.sinceMs ?? {};
  const sinceMs = { ...known };
  // Count failures only if some node has accepted the request. That shows that this computer is online, and that its clock is right.
  for (const node of asked.some(hasAccepted) ? asked : [])
    if (hasFailed(node)) sinceMs[node.signingKey] ??= clock.nowMs();
    else delete sinceMs[node.signingKey];
  if (!isDeepStrictEqual(sinceMs, known)) await documents.save(failingDocument, { version: 1, sinceMs });

  const isGivenUp = (node: Nodes[number]) =>
    hasFailed(node) && trustedMs - Math.min(before.askedAtMs, sinceMs[node.signingKey] ?? Infinity) >= GIVE_UP_MS;
  return nodes.filter((node) => node.state !== 'deleted' && !isGivenUp(node));
}
