/**
 * Formats the progress of a dataset's deletion for `dataset delete` and `dataset list`. The network's storage nodes hold encrypted copies
 * of the dataset, and each confirms the deletion separately, so there is one line per node.
 */
import { english } from '../../base/sentence.ts';
import { type DeletionView, isKeptForBuyer, type NodeDeletionView } from '../../trade/operations/deletions.ts';
import { command } from '../output/command-hints.ts';
import { formatSeconds } from '../output/output.ts';

export function nodeLines({ nodes }: DeletionView): string[] {
  return nodes.map(
    (node) => `  ${node.retired ? `retired storage node ${node.url}` : `storage node ${node.number}`}: ${describeNodeState(node)}`,
  );
}

function describeNodeState({ state, until, error }: NodeDeletionView): string {
  return {
    deleted: 'deleted',
    kept: `kept for a buyer until ${formatSeconds(until ?? 0)}`,
    away: 'not confirmed: it does not answer',
    refused: `not confirmed. ${english(error?.what ?? '')}`,
  }[state];
}

/** Says how the unfinished ones among the deletions continue. */
export function continuationLines(deletions: readonly DeletionView[], home: string): string[] {
  const lines = deletions
    .filter(({ state }) => state === 'deleting')
    .map((deletion) =>
      isKeptForBuyer(deletion)
        ? 'The storage nodes keep sold data for 30 days after the payment, and then delete it by themselves.'
        : `The app and "vouchsafe run" finish the deletion automatically. To ask the storage nodes again now, run: ${command(`dataset delete ${deletion.datasetId}`, home)}`,
    );
  return [...new Set(lines)];
}
