/** A notice that tells an operator whether the company's node can be shut down now without stopping the network, and gives the reasons. */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ErrorPanel, Notice, Skeleton } from '../../ui/index.ts';
import { useNodeStatus } from './node-status.ts';

export function SwitchOff({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const localize = useLocalizedText();
  const { data, error, isFetchedAfterMount } = useNodeStatus(network);
  // Never show a cached result, because it might say that shutting down is safe when that has since changed.
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (data === undefined || !isFetchedAfterMount) return <Skeleton lines={2} />;
  const { answer } = data.switchOff;
  const reasons = data.switchOff.reasons.map((reason) => localize(reason));
  return (
    <Notice kind={answer === 'no' ? 'warning' : 'info'} title={t(`switchOff.${answer}`)} gap={1}>
      {reasons.map((reason) => (
        <p key={reason}>{reason}</p>
      ))}
    </Notice>
  );
}
