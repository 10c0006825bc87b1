/**
 * Shows how complete the readings are in one period of a feed, such as one hour. For each column, the table gives the share of the expected
 * values that are present, the gaps, and which of these figures are proved. The owner and the buyer see the same table.
 */
import type { ColumnCoverage } from '../../../core/features/feeds/rules/coverage.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { formatCount, Hint, Stack, TableHead, Text } from '../../ui/index.ts';
import { WideTable } from '../datasets/wide-table.tsx';
import styles from './coverage.module.css';

export function percentText(percent: number, language: string): string {
  return new Intl.NumberFormat(language, { style: 'unit', unit: 'percent', maximumFractionDigits: 4 }).format(percent);
}

/** Shows one table row for each column. The first column is the time, so its figures describe the period's rows as a whole. */
export function CoverageTable({ columns = [] }: { readonly columns: readonly ColumnCoverage[] | undefined }) {
  const t = useTexts('listings');
  if (columns.length === 0) return <Text tone="quiet">{t('coverage.gone')}</Text>;
  return (
    <Stack gap={3}>
      <WideTable label={t('coverage')}>
        <table className={styles.table}>
          <TableHead
            titles={['coverage.column', 'coverage', 'coverage.gaps', 'coverage.longest', 'coverage.promise'].map((key) => t(key))}
          />
          <tbody>
            {columns.map((column, index) => (
              <CoverageRow key={column.title} title={index === 0 ? t('rows') : column.title} column={column} />
            ))}
          </tbody>
        </table>
      </WideTable>
      <Hint>{t('coverage.help')}</Hint>
    </Stack>
  );
}

function CoverageRow({ title, column }: { readonly title: string; readonly column: ColumnCoverage }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const { expected, coverage, gaps, longestGapMs, longestGapFromMs, coverageProof, gapProof } = column;
  const values = formatCount(column.values, language);
  const time = new Date(longestGapFromMs).toLocaleTimeString(localeOf[language]);
  return (
    <tr>
      <th scope="row">{title}</th>
      <td>
        {coverage === null ? t('coverage.unsteady') : percentText(coverage, language)}
        <Hint>
          {expected === null ? t('coverage.values', { values }) : t('coverage.of', { values, expected: formatCount(expected, language) })}
        </Hint>
      </td>
      <td>{gaps === null ? '–' : formatCount(gaps, language)}</td>
      <td>
        {localDuration(longestGapMs, language)}
        {gaps !== 0 && <Hint>{t('coverage.from', { time })}</Hint>}
      </td>
      <td>
        {coverageProof !== 'none' && <Text size="small">{t(`coverage.count.${coverageProof}`)}</Text>}
        {gapProof !== 'none' && <Text size="small">{t(`coverage.gap.${gapProof}`)}</Text>}
        {coverageProof === 'none' && gapProof === 'none' && <Hint>{t('coverage.unpromised')}</Hint>}
      </td>
    </tr>
  );
}
