/** The chart of one column in the tab Quality. It marks the column's faults, and a list below it zooms to each. */
import { useState } from 'react';
import type { ViewerOutline } from '../../../core/platform/operations/viewer.ts';
import { type ColumnReport, describeFinding, type ReportedFault } from '../../../core/proofs/quality-report/report.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, formatCount, Hint, ProgressBar, Row } from '../../ui/index.ts';
import type { NamedSubject } from '../viewer/lines.ts';
import { RangePicker } from '../viewer/range-picker.tsx';
import { between, type Range } from '../viewer/ranges.ts';
import { useViewFormat } from '../viewer/use-text.ts';
import { useView } from '../viewer/use-view.ts';
import { Charts } from '../viewer/viewer.tsx';
import styles from './quality.module.css';

/** A zoom shows at least about this many rows on each side of a fault. */
const CONTEXT_ROWS = 30;

interface FaultsProps extends NamedSubject {
  readonly outline: ViewerOutline;
  readonly column: ColumnReport;
  readonly rows: number;
}

export function ColumnFaults({ outline, column, rows, ...named }: FaultsProps) {
  const t = useTexts('quality');
  const ofViewer = useTexts('viewer');
  const language = useLanguage();
  const localize = useLocalizedText();
  const rangeOf = ({ firstRow, lastRow, period }: ReportedFault): Range | null =>
    outline.axis === 'row' ? { from: firstRow, to: lastRow } : period && { from: period.firstMs, to: period.lastMs };
  const faults = column.findings.flatMap(({ kind, faults: ofKind }) => ofKind.map((fault) => ({ ...fault, kind, range: rangeOf(fault) })));
  const marks = faults.flatMap(({ range }) => range ?? []);
  const [nowMs] = useState(Date.now);
  const view = useView({ ...named, focus: { id: String(column.position), marks } }, outline, nowMs);
  const format = useViewFormat(view);
  const zoomTo = ({ from, to }: Range) => {
    const margin = Math.max((to - from) / 2, (CONTEXT_ROWS * (view.extent.to - view.extent.from)) / rows);
    view.change({ choice: between(Math.max(view.extent.from, from - margin), Math.min(view.extent.to, to + margin)) });
  };
  const placeOf = ({ range, firstRow, lastRow }: (typeof faults)[number]) =>
    range === null || outline.axis === 'row'
      ? t('rows', { count: lastRow - firstRow + 1, first: formatCount(firstRow, language), last: formatCount(lastRow, language) })
      : format.range(range);
  return (
    <div className={styles.side}>
      <Row>
        <RangePicker view={view} />
      </Row>
      <ErrorPanel error={view.failed?.error} compact onRetry={() => void view.failed?.refetch()} />
      {view.readings?.isComplete === false && <ProgressBar label={ofViewer('preparing')} value={view.readings.progress} />}
      <Charts view={view} heading={`${format.range(view.range)}${outline.axis === 'time' ? ` (${view.zoneLabel})` : ''}`} />
      {faults.length > 0 && (
        <ul data-scrolls aria-label={t('faults')} className={styles.faults}>
          {faults.map((fault) => (
            <li key={`${fault.kind} ${fault.firstRow}`}>
              <span>{`${placeOf(fault)}: ${localize(describeFinding(fault.kind))}`}</span>
              <Button size="small" isDisabled={fault.range === null} onPress={() => fault.range && zoomTo(fault.range)}>
                {t('zoom')}
              </Button>
            </li>
          ))}
        </ul>
      )}
      {column.findings.some(({ hasMore }) => hasMore) && <Hint>{t('more')}</Hint>}
    </div>
  );
}
