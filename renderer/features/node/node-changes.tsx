/**
 * Shows an operator the progress of founding a network, or of adding, removing or moving nodes. A node is the set of services that one
 * company runs. If the network lists an outdated address for this node, a warning lets the operator announce the current one.
 */
import { useState } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Notice, Text } from '../../ui/index.ts';
import { useIsAlone, useNodeStatus } from './node-status.ts';
import { PlanDialog } from './plan-dialog.tsx';

export function NodeChanges({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const localize = useLocalizedText();
  const status = useNodeStatus(network).data;
  const isAlone = useIsAlone(network) === true;
  const [isAsked, setAsked] = useState(false);
  if (status === undefined) return null;
  const explanation = t(isAlone ? 'outdated.text.alone' : 'outdated.text');
  const action = t(isAlone ? 'announce.alone' : 'announce');
  const announce = () => call('ownNetwork.changeNodes', { networkId: network.id, add: [status.address], remove: [] });
  return (
    <>
      {status.changes.map(({ id, code, isApproved, step, error }) => (
        <Notice key={id} kind={error === null ? 'info' : 'warning'} title={localize(step)}>
          <p>{isApproved ? t(isAlone ? 'change.running.alone' : 'change.running') : t('change.code', { code })}</p>
          {error !== null && <p>{t('change.error', { reason: localize(error) })}</p>}
        </Notice>
      ))}
      {status.membership === 'outdated' && status.changes.length === 0 && (
        <Notice kind="warning" title={t('outdated')} action={<Button onPress={() => setAsked(true)}>{action}</Button>}>
          {explanation}
        </Notice>
      )}
      {isAsked && (
        <PlanDialog title={action} isAlone={isAlone} onPropose={announce} onClose={() => setAsked(false)}>
          <Text>{explanation}</Text>
        </PlanDialog>
      )}
    </>
  );
}
