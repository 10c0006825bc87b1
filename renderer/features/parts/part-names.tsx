/**
 * A part is a dataset that holds chosen columns and a time range of another dataset, its source.
 * These helpers show a part together with its source: as a link, as a cell in the list of datasets, and in a suggested title.
 */
import { CornerDownRight } from 'lucide-react';
import { Link } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useTexts } from '../../app/texts.ts';
import { TitleCell } from '../../ui/index.ts';
import styles from './parts.module.css';

type Part = NonNullable<DatasetView['part']>;

export function SourceLink({ part: { sourceId, sourceName } }: { readonly part: Part }) {
  const t = useTexts('parts');
  return sourceName === null ? t('part.of-deleted') : <Link to={`/datasets/${sourceId}`}>{t('part.of', { name: sourceName })}</Link>;
}

interface PartCellProps {
  readonly name: string;
  readonly part: Part;
  readonly page: readonly DatasetView[];
  readonly notes: readonly string[];
}

/**
 * Shows a part's name in the list of datasets. If its source is on the same page of the list, the part is indented below it.
 * Otherwise the cell names the source.
 */
export function PartCell({ name, part: { sourceId, sourceName, depth, forOffer }, page, notes }: PartCellProps) {
  const t = useTexts('parts');
  const isUnder = page.some(({ versions }) => versions.some(({ datasetId }) => datasetId === sourceId));
  const source = sourceName === null ? t('part.of-deleted') : t('part.of', { name: sourceName });
  return (
    <span className={styles.cell} data-deeper={isUnder && depth > 1}>
      {isUnder && <CornerDownRight aria-hidden />}
      <TitleCell title={name}>{[isUnder ? t(forOffer ? 'part.for-offer' : 'part') : source, ...notes].join(' · ')}</TitleCell>
    </span>
  );
}
