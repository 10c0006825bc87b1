/** Shows the first rows of a file, and also the rows that have problems. Each cell shows its original text and its detected type. */
import { VisuallyHidden } from 'react-aria-components';
import type { InspectionView } from '../../../electron/views.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatCount, Row, Stack, Text, useDistinctNames } from '../../ui/index.ts';
import { type CellKind, KindLabel, kindIcons } from './cell-kinds.tsx';
import styles from './file-preview.module.css';
import { WideTable } from './wide-table.tsx';

const kinds: readonly CellKind[] = ['time', 'number', 'text', 'missing', 'odd'];
type PreviewRow = InspectionView['preview']['first'][number];

export function FilePreview({ preview }: { readonly preview: InspectionView['preview'] }) {
  const { columns, hidden, first, troubles } = preview;
  const t = useTexts('datasets');
  const labels = useDistinctNames()(columns);
  return (
    <Stack gap={3}>
      <Text tone="quiet">{t(hidden > 0 ? 'preview.lead-part' : 'preview.lead', { count: hidden })}</Text>
      <Row gap={4} wrap>
        {kinds.map((kind) => (
          <KindLabel key={kind} kind={kind} />
        ))}
      </Row>
      <WideTable label={t('preview.table')}>
        <table className={styles.table}>
          <thead>
            <tr>
              <th scope="col">{t('preview.line')}</th>
              {columns.map(({ number, type }, index) => (
                <th key={number} scope="col" data-kind={type}>
                  {labels[index]}
                  <KindLabel kind={type} />
                </th>
              ))}
            </tr>
          </thead>
          <Rows rows={first} columns={columns} />
          {troubles.length === 0 ? null : <Rows rows={troubles} columns={columns} title={t('preview.troubles')} />}
        </table>
      </WideTable>
    </Stack>
  );
}

interface RowsProps {
  readonly rows: readonly PreviewRow[];
  readonly columns: InspectionView['preview']['columns'];
  readonly title?: string;
}

function Rows({ rows, columns, title }: RowsProps) {
  const t = useTexts('datasets');
  const language = useLanguage();
  return (
    <tbody>
      {title === undefined ? null : (
        <tr>
          <th scope="rowgroup" colSpan={columns.length + 1} className={styles.group}>
            {title}
          </th>
        </tr>
      )}
      {rows.map(({ line, cells }) => (
        <tr key={line}>
          <th scope="row">{formatCount(line, language)}</th>
          {cells.map(({ text, kind }, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: the columns never change their order
            <td key={index} data-kind={kind} data-column={columns[index]?.type}>
              {kind === 'missing' || kind === 'odd' ? (
                <>
                  {kindIcons[kind]}
                  <VisuallyHidden>{t(`type.${kind}`)}</VisuallyHidden>
                </>
              ) : null}
              {text}
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  );
}
