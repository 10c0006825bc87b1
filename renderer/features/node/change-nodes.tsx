/**
 * The dialog in which an operator proposes to add or remove nodes. A node is the set of services that one company runs for the network.
 * The dialog shows which companies will run the network afterwards, and the limits of that setup.
 * If the operator's own services are not a node yet, they are converted to one first.
 */
import { useState } from 'react';
import type { AuthoritiesView } from '../../../core/network/operations/operator-views.ts';
import { layoutChangeFault, layoutLimits } from '../../../core/network/rules/nodes/layout.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Checkbox, Notice, Text } from '../../ui/index.ts';
import { useNodeStatus } from './node-status.ts';
import { PlanDialog } from './plan-dialog.tsx';
import { freePorts, PortFields, parsePorts } from './port-fields.tsx';

interface ChangeProps {
  readonly network: OwnNetworkView;
  readonly seen: AuthoritiesView;
  readonly title: string;
  /** The names of the companies that stay and of those that are added. A name can appear twice. */
  readonly names: readonly string[];
  readonly change: { readonly add: string[]; readonly remove: string[]; readonly name?: string };
  readonly onClose: () => void;
}

export function ChangeNodes({ network, seen, title, names, change: { add, remove, name }, onClose }: ChangeProps) {
  const t = useTexts('authorities');
  const localize = useLocalizedText();
  const [typed, setTyped] = useState(freePorts);
  const [handsOver, setHandsOver] = useState(false);
  const isSole = seen.members.length === 1;
  const ports = parsePorts(typed);
  const { id: networkId, isNode } = network;
  // In the hand-over, the network's creator passes control to the authorities.
  // If the network file already lists nodes, the hand-over has taken place.
  const needsHandOver = !useCall('ownNetwork.file', { networkId }).data?.hasNodes && isSole;
  // The change renames a network's first authority after its node, so show the node's name for the operator's own company.
  const status = useNodeStatus(network).data;
  const listedName = seen.members.find(({ isOwn }) => isOwn)?.name;
  const next = [...new Set(names.map((each) => (each === listedName ? (status?.name ?? each) : each)))];
  const fault = layoutChangeFault(seen.members.length, next.length);
  if (fault !== null || seen.needsSplit)
    return (
      <PlanDialog title={title} onPropose={null} onClose={onClose}>
        <Notice kind="warning">{fault === null ? t('split.first') : t('impossible', { reason: localize(fault) })}</Notice>
      </PlanDialog>
    );
  const propose =
    ports &&
    (async () => {
      if (!isNode) await call('ownNetwork.becomeNode', { networkId, ...ports, ...(name !== undefined && { name }) });
      return call('ownNetwork.changeNodes', { networkId, add, remove, handsOver });
    });
  const limits = layoutLimits(next.length).map((limit) => localize(limit));
  return (
    <PlanDialog title={title} onPropose={needsHandOver && !handsOver ? null : propose} onClose={onClose} isDanger={add.length === 0}>
      <Text strong>{t('next', { count: next.length, names: next.join(', ') })}</Text>
      <Text>
        {t('next.majority')} {t('next.text')}
      </Text>
      {limits.length > 0 && <Notice kind="warning">{limits.join(' ')}</Notice>}
      {isSole && <Text>{t('next.backups')}</Text>}
      {isSole && status !== undefined && <Text>{t('next.port', { port: String(status.validatorPort) })}</Text>}
      {needsHandOver && (
        <Checkbox isSelected={handsOver} onChange={setHandsOver}>
          {t('next.handOver')}
        </Checkbox>
      )}
      {!isNode && (
        <>
          <Text>{t('next.node')}</Text>
          <PortFields value={typed} onChange={setTyped} />
        </>
      )}
    </PlanDialog>
  );
}
