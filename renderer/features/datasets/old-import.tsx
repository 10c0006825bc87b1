/** Warns the owner about a dataset that an old version may have misread, and offers the original file for a new import. */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Row, Text } from '../../ui/index.ts';
import { useSaveOriginal } from './save-original.ts';

export function OldImport({ dataset: { datasetId, name, hasOriginal, isOldImport } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const saving = useSaveOriginal(datasetId);
  const confirm = useAction('dataset.confirm-import');
  if (!isOldImport) return null;
  return (
    <Notice kind="warning" title={t('old-import.title', { name })} gap={2}>
      <Text>{t('old-import.help')}</Text>
      <Row wrap>
        {hasOriginal && (
          <Button size="small" busy={saving.running} onPress={saving.save}>
            {t('original.save')}
          </Button>
        )}
        <Button size="small" busy={confirm.running} onPress={() => confirm.start({ datasetId })}>
          {t('old-import.confirm')}
        </Button>
      </Row>
      <ErrorPanel error={confirm.error} compact />
    </Notice>
  );
}
