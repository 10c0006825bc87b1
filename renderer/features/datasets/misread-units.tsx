/** Warns the owner about columns whose recorded unit disagrees with the imported file. */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Text } from '../../ui/index.ts';

export function MisreadUnits({ dataset: { datasetId, name, misreadUnits } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const confirm = useAction('dataset.confirm-units');
  if (misreadUnits.length === 0) return null;
  return (
    <Notice kind="warning" title={t('misread.title', { name })} gap={2}>
      {misreadUnits.map(localize).map((line) => (
        <Text key={line}>{line}</Text>
      ))}
      <Text>{t('misread.help')}</Text>
      <div>
        <Button size="small" busy={confirm.running} onPress={() => confirm.start({ datasetId })}>
          {t('misread.confirm')}
        </Button>
      </div>
      <ErrorPanel error={confirm.error} compact />
    </Notice>
  );
}
