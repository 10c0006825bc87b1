/** Decides how long a deletion waits for retired storage nodes, which may be switched off for good. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { singleDocument } from '../../../../sharing/documents.ts';
import type { Deletion } from '../../data/datasets/deletion-records.ts';
import type { LocalHome } from '../../home/ports.ts';

const PATIENCE_MS = 30 * 24 * 3_600_000;

/** For each signing key, since when that retired node has accepted no deletion. */
const failingSchema = z.strictObject({ version: z.literal(1), sinceMs: z.record(z.string(), z.int()) });
const failingDocument = singleDocument('failing-nodes', failingSchema);

type Nodes = Deletion['nodes'];

const hasAccepted = ({ state }: Nodes[number]) => state === 'deleted' || state === 'kept';
const hasFailed = (node: Nodes[number]) => node.retired && !hasAccepted(node);

/**
 * Returns the nodes that a deletion must ask again. All deletions of a home share the patience for a node.
 * Otherwise each period of a feed would wait for it anew, even years after its company has left.
 */
export async function awaitedNodes(
  { documents, clock }: Pick<LocalHome, 'documents' | 'clock'>,
  before: Pick<Deletion, 'askedAtMs' | 'nodes'>,
  nodes: Nodes,
  trustedMs: number,
): Promise<Nodes> {
  // An earlier confirmation does not show that the node still runs.
  const asked = nodes.filter(
    (node) => !before.nodes.some(({ signingKey, state }) => signingKey === node.signingKey && state === 'deleted'),
  );
  const known = (await documents.load(failingDocument))?.sinceMs ?? {};
  const sinceMs = { ...known };
  // Only an accepted request shows that this computer is online, and that its clock is right.
  for (const node of asked.some(hasAccepted) ? asked : [])
    if (hasFailed(node)) sinceMs[node.signingKey] ??= clock.nowMs();
    else delete sinceMs[node.signingKey];
  if (!isDeepStrictEqual(sinceMs, known)) await documents.save(failingDocument, { version: 1, sinceMs });
  const isGivenUp = (node: Nodes[number]) =>
    hasFailed(node) && trustedMs - Math.min(before.askedAtMs, sinceMs[node.signingKey] ?? Infinity) >= PATIENCE_MS;
  return nodes.filter((node) => node.state !== 'deleted' && !isGivenUp(node));
}
