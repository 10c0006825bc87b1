/** Warns the owner about readings that an earlier import removed, and offers the original file for a new import. */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Row, Text } from '../../ui/index.ts';
import { useSaveOriginal } from './save-original.ts';

const COLUMNS_SHOWN = 5;

export function RemovedReadings({ dataset: { datasetId, name, hasOriginal } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const removed = useCall('dataset.removedReadings', { datasetId }, { enabled: hasOriginal });
  const saving = useSaveOriginal(datasetId);
  const confirm = useAction('dataset.confirm-gaps');
  if (!removed.data?.length) return <ErrorPanel error={removed.error} compact />;
  return (
    <Notice kind="warning" title={t('removed.title', { name })} gap={2}>
      {removed.data
        .slice(0, COLUMNS_SHOWN)
        .map(localize)
        .map((line) => (
          <Text key={line}>{line}</Text>
        ))}
      {removed.data.length > COLUMNS_SHOWN && <Text>{t('removed.more', { columns: removed.data.length - COLUMNS_SHOWN })}</Text>}
      <Text>{t('removed.help')}</Text>
      <Row wrap gap={2}>
        <Button size="small" busy={saving.running} onPress={saving.save}>
          {t('original.save')}
        </Button>
        <Button size="small" busy={confirm.running} onPress={() => confirm.start({ datasetId })}>
          {t('removed.confirm')}
        </Button>
      </Row>
      <ErrorPanel error={confirm.error} compact />
    </Notice>
  );
}
