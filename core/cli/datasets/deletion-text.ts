/** Describes how far each storage node has deleted a dataset. */
import { english } from '../../base/sentence.ts';
import type { DeletionView, NodeDeletionView } from '../../operations/deletions.ts';
import { command } from '../command-hints.ts';
import { formatSeconds } from '../output.ts';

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
    outdated: 'not deleted: its operator must update Vouchsafe',
    'file-deleted': 'the encrypted file is deleted; for the rest, its operator must update Vouchsafe',
  }[state];
}

export function repeatLine({ datasetId }: Pick<DeletionView, 'datasetId'>, home: string): string {
  return `The app and "vouchsafe run" finish the deletion automatically. To ask the storage nodes again now, run: ${command(`dataset delete ${datasetId}`, home)}`;
}
