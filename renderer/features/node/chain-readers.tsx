/**
 * A notice on the operator's Overview screen.
 * It says whether anybody can read the network's blockchain, or whether the network is closed to outsiders.
 */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice } from '../../ui/index.ts';
import { useNodeStatus } from './node-status.ts';

export function ChainReaders({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const { data, error } = useNodeStatus(network);
  // Show nothing on an error, because `CompanyTable` uses the same query and displays the error.
  if (error !== null || !data?.chain) return null;
  return <Notice title={t(`chain.${data.chain}`)}>{t(`chain.${data.chain}.text`)}</Notice>;
}
