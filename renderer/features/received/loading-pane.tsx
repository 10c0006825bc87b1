/** The detail pane of an item that is still loading, or that failed to load. */
import type { UseQueryResult } from '@tanstack/react-query';
import { DetailPane, Query } from '../../ui/index.ts';

export function LoadingPane({
  result,
  ...pane
}: {
  readonly title: string;
  readonly result: UseQueryResult;
  readonly onClose: () => void;
}) {
  return (
    <DetailPane wide {...pane}>
      <Query result={result}>{() => null}</Query>
    </DetailPane>
  );
}
