/**
 * Lets a company choose the blockchain node from which its authority reads the chain.
 * Shows a warning if the authority relies on another company's nodes.
 */
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call, useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Row, Section, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

export function OwnNode({ network: { id: networkId, groups } }: { readonly network: OwnNetworkView }) {
  const t = useTexts('authorities');
  const seen = useCall('ownNetwork.authorities', { networkId }).data;
  const [typed, setTyped] = useState<string | null>(null);
  const following = useTask('validator.follow');
  const starting = useMutation({
    mutationFn: async (host: string) => {
      const running = (await call('validator.list', {})).find((each) => each.networkId === networkId && each.state === 'running');
      const validatorId = running?.id ?? (await call('validator.join', { network: { own: networkId }, host })).validatorId;
      const { height } = await call('ownNetwork.validators', { networkId });
      await call('ownNetwork.setNode', { networkId, ...(await following.run({ validatorId, height })) });
    },
  });
  const own = seen?.members.find(({ isOwn }) => isOwn);
  // `groups` is empty unless this computer's company created the network.
  // The network's creator needs no extra node, because it already runs the nodes that the network file lists.
  if (seen === undefined || groups.length > 0) return null;
  const { ownNode } = seen;
  return (
    <Section title={t('node')} gap={3}>
      {ownNode === null ? (
        <Notice kind="warning" title={t('node.none')}>
          {t('node.none.text')}
        </Notice>
      ) : (
        <Text>{t('node.own', { url: ownNode })}</Text>
      )}
      <Row wrap>
        {ownNode === null && own && (
          <Button busy={starting.isPending} onPress={() => starting.mutate(new URL(own.url).hostname)}>
            {t('node.run')}
          </Button>
        )}
        <Button onPress={() => setTyped(ownNode ?? '')}>{t('node.choose')}</Button>
      </Row>
      {following.running && <TaskProgress task={following} />}
      <ErrorPanel error={starting.error} compact />
      {typed !== null && (
        <DecisionDialog
          title={t('node.choose')}
          confirmLabel={t('node.save')}
          onConfirm={() => call('ownNetwork.setNode', { networkId, url: typed.trim() || null })}
          onClose={() => setTyped(null)}
        >
          <TextField label={t('node.url')} help={t('node.url.help')} value={typed} onChange={setTyped} mono maxLength={300} />
        </DecisionDialog>
      )}
    </Section>
  );
}
