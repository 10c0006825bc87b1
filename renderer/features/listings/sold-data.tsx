/**
 * The part of the sale form that tells the owner what buyers will receive.
 * They get the dataset's table, and the original file only if the owner ticks its checkbox.
 */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { OfferContentsView } from '../../../core/trade/operations/parts.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, formatBytes, formatCount, Hint, LinesNotice, Stack, Text } from '../../ui/index.ts';

interface SoldDataProps {
  readonly dataset: DatasetView;
  readonly file: OfferContentsView['original'];
  readonly hasFile: boolean;
  readonly onFile: (isTicked: boolean) => void;
}

export function SoldData({ dataset: { rows, columns }, file, hasFile, onFile }: SoldDataProps) {
  const t = useTexts('listings');
  const ofOffers = useTexts('open-requests');
  const language = useLanguage();
  const isIncluded = file !== null && hasFile;
  return (
    <Stack gap={2}>
      <div>
        <Text strong>{t('sold.title')}</Text>
        <Text>
          {t('rows.count', { count: rows, rows: formatCount(rows, language) })}, {t('sold.columns', { count: columns.length })}
        </Text>
        <Hint>{t('sold.table')}</Hint>
      </div>
      {file !== null && (
        <Checkbox isSelected={hasFile} onChange={onFile}>
          {ofOffers('make.original', { name: file.name, size: formatBytes(file.bytes, language) })}
        </Checkbox>
      )}
      {isIncluded && <LinesNotice kind="warning" title={ofOffers('make.beyond')} lines={file.beyond} />}
    </Stack>
  );
}
