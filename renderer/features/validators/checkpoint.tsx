/**
 * A checkpoint is the block, named in the network file, from which members' programs verify the chain. When the network needs a new
 * checkpoint, this notice shows the operator the steps and a button to publish it. Otherwise it renders nothing.
 */
import { useAction, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, Button, ErrorPanel, Notice, Row, Text, toast } from '../../ui/index.ts';
import styles from '../network/network.module.css';

export function CheckpointSteps({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const localize = useLocalizedText();
  // Errors are ignored here, because the health notice on the same screen already reports an unreachable chain.
  const { data } = useCall('ownNetwork.checkpoint', { networkId }, { everyMs: 30_000 });
  const publishing = useAction('ownNetwork.publishCheckpoint');
  if (data === undefined || data.state === 'current') return null;
  const publish = () => publishing.start({ networkId }, () => toast({ kind: 'success', text: t('checkpoint.published') }));
  return (
    <Notice kind="warning" title={localize(data.summary)} gap={3}>
      <ol className={styles.steps}>
        {data.steps.map(({ text, isDone }) => (
          <li key={localize(text)}>
            {localize(text)} {isDone && <Badge tone="success">{t('checkpoint.done')}</Badge>}
          </li>
        ))}
      </ol>
      <Row wrap>
        <Button busy={publishing.running} isDisabled={!data.mayPublish} onPress={publish}>
          {t('checkpoint.publish')}
        </Button>
        {!data.mayPublish && <Text tone="quiet">{t('checkpoint.notYet')}</Text>}
      </Row>
      <ErrorPanel error={publishing.error} compact />
    </Notice>
  );
}
