/**
 * Declares the calls with which the app and the command line rename, archive and delete a member's data. Deleting a published dataset takes
 * several steps, because its open offers must be withdrawn, and each storage node must delete its copy. operation.ts explains the notation.
 */
import { z } from 'zod';
import { standalone } from '../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../platform/operations/page.ts';
import { datasetRef, done, errorView, id32, line, seconds } from '../../platform/operations/shapes.ts';
import { exclusiveSale, keptView, namedParts } from './datasets.ts';

/** One storage node's response to the deletion of a dataset. */
export const nodeDeletionView = z.strictObject({
  number: z.int(),
  url: line(2000),
  /** Whether the node serves only older markets. */
  retired: z.boolean(),
  /** `kept`: a buyer may need the data until `until`. `away`: the node did not answer. `refused`: see `error`. */
  state: z.enum(['deleted', 'kept', 'away', 'refused']),
  until: seconds.nullable(),
  error: errorView.nullable(),
});
export type NodeDeletionView = z.infer<typeof nodeDeletionView>;

export const deletionView = z.strictObject({
  datasetId: id32,
  name: line(200),
  askedAtMs: z.int(),
  /** `deleting` means that the program has yet to ask the storage nodes, or will ask one of them again. */
  state: z.enum(['deleting', 'deleted']),
  /** Empty until the nodes have been asked, and if the dataset never left this computer. */
  nodes: z.array(nodeDeletionView),
  /** The error that keeps the program from taking the offers back or from asking the nodes. */
  obstacle: errorView.nullable(),
});
export type DeletionView = z.infer<typeof deletionView>;

/** Whether a storage node has accepted the deletion. A node that keeps the data for a buyer deletes it later without being asked again. */
export const hasAccepted = ({ state }: Pick<NodeDeletionView, 'state'>): boolean => state === 'deleted' || state === 'kept';

/** Whether a deletion is unfinished only because storage nodes keep the data for a buyer. */
export function isKeptForBuyer({ nodes }: Pick<DeletionView, 'nodes'>): boolean {
  return nodes.every(hasAccepted) && nodes.some(({ state }) => state === 'kept');
}

/** Merges the progress of two deletions that the owner sees as one. A storage node counts as done only when it has deleted both. */
export function mergeDeletions(own: DeletionView, other: DeletionView): DeletionView {
  const nodes = new Map(own.nodes.map((node) => [`${node.number} ${node.url}`, node]));
  for (const node of other.nodes) {
    const key = `${node.number} ${node.url}`;
    const known = nodes.get(key);
    const isBehind = known?.state === 'kept' && (!hasAccepted(node) || (node.until ?? 0) > (known.until ?? 0));
    if (known === undefined || known.state === 'deleted' || isBehind) nodes.set(key, node);
  }
  const isUnasked = [own, other].some((each) => each.state === 'deleting' && each.nodes.length === 0);
  const state = own.state === 'deleted' ? other.state : own.state;
  return { ...own, state, nodes: isUnasked ? [] : [...nodes.values()], obstacle: own.obstacle ?? other.obstacle };
}

/**
 * The parts that the program has cut in order to offer or sell a dataset are deleted with it. `withParts` deletes the owner's parts too.
 * `versions` says whether to delete all versions, or only the given one. A dataset with several versions is refused without it.
 */
const deletionRequest = datasetRef.extend({ withParts: z.boolean().exactOptional(), versions: z.enum(['all', 'only']).exactOptional() });

export const deletionOperations = {
  'dataset.rename': standalone.action(datasetRef.extend({ name: z.string() }), done),
  /**
   * An archived dataset is left out of the list and of the matches for requests. Its offers and its catalogue entry stay.
   * The call covers all versions, and also the datasets in `moreIds`.
   */
  'dataset.archive': standalone.action(datasetRef.extend({ archived: z.boolean(), moreIds: z.array(id32).optional() }), done),
  /**
   * What deleting would affect. `offers` is null while the chain is unreachable. `deletedIds` lists all that this request deletes.
   * `parts` lists those that only `withParts` deletes. It leaves out the parts that the program has cut from them.
   */
  'deletion.plan': standalone.query(
    deletionRequest,
    z.strictObject({
      offers: z.strictObject({ open: z.int(), keptUntil: seconds.nullable() }).nullable(),
      deletedIds: z.array(id32),
      parts: namedParts,
      exclusiveSale,
    }),
    ['datasets', 'offers'],
  ),
  /** Begins or retries a deletion. `parts` lists the deleted parts. A part that the program has cut counts as its dataset. */
  'dataset.delete': standalone.task(deletionRequest, deletionView.extend({ parts: z.array(deletionView), ...keptView.shape }), {
    cancellable: false,
  }),
  /** The unfinished deletions, then the finished ones, each newest first. This query needs no network. */
  'deletion.list': standalone.query(
    searchRequest.extend({ datasetId: id32.optional(), unfinished: z.boolean().exactOptional() }),
    pageView(deletionView),
    ['datasets'],
    { filtersByDataset: true },
  ),
} as const;
