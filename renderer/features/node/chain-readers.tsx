/** Says who can read the network's chain. */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice } from '../../ui/index.ts';
import { useNodeStatus } from './node-status.ts';

export function ChainReaders({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const { data, error } = useNodeStatus(network);
  // The table of companies shows the error.
  if (error !== null || !data?.chain) return null;
  return (
    <Notice kind="info" title={t(`chain.${data.chain}`)}>
      {t(`chain.${data.chain}.text`)}
    </Notice>
  );
}
