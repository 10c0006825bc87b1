/**
 * The viewer, the app's interactive chart of readings (docs/manual/import.md). The same component shows every kind of subject: a source,
 * feed, dataset, purchase, subscription or fleet. The user can zoom, choose series, compare other data, read statistics and rows, and
 * export. An owner can also sell or share the visible selection.
 */
import { useQuery } from '@tanstack/react-query';
import { ChartLine, Plus, Share2, Tag } from 'lucide-react';
import { type CSSProperties, type ReactNode, useRef, useState } from 'react';
import type { ViewerOutline, ViewerSeries } from '../../../core/platform/operations/viewer.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import {
  Button,
  ButtonRow,
  Checkbox,
  ErrorPanel,
  formatCount,
  LocalizedLines,
  Notice,
  ProgressBar,
  Query,
  Row,
  Tabs,
  Text,
} from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';
import { Cursor } from './cursor.tsx';
import { Distributions } from './distribution.tsx';
import { keyOf, panelOf } from './lines.ts';
import { Panel, SharedAxis } from './panel.tsx';
import { Findings, PeriodLane, PeriodNotice } from './periods.tsx';
import { MARGIN } from './plot.ts';
import { RangePicker } from './range-picker.tsx';
import type { Range } from './ranges.ts';
import { type FilteredRows, Rows } from './rows.tsx';
import { CompareDialog, SeriesDialog } from './series-dialog.tsx';
import { Statistics } from './statistics.tsx';
import { useExport } from './use-export.tsx';
import { useViewFormat } from './use-text.ts';
import { outlineQuery, useReport, useView, type View, type ViewOptions } from './use-view.ts';
import styles from './viewer.module.css';

/**
 * The selection that "Sell this view" and "Share this view" pass to their dialogs.
 * It never includes series that are only shown for comparison.
 */
export interface ViewForSale {
  readonly series: readonly ViewerSeries[];
  readonly range: Range;
  /** True if the whole data is selected, or if its rows have no times and so cannot be limited by a range. */
  readonly hasAllRows: boolean;
}

/** A selection that leaves out some series or rows. `description` names what it has. */
export interface PartialView extends ViewForSale {
  readonly description: string;
}

interface ViewerProps extends ViewOptions {
  /** Reports the selection to a page that has its own buttons for selling and sharing. It gets null while nothing is left out. */
  readonly onPartialView?: (view: PartialView | null) => void;
  /** Returns the dialog of "Sell this view". Only an owner has one. */
  readonly sell?: ((view: ViewForSale, onClose: () => void) => ReactNode) | undefined;
  /** The same for "Share this view". */
  readonly share?: ViewerProps['sell'];
  /** Replaces the buttons that choose series and compared data. */
  readonly seriesChoice?: (view: View) => ReactNode;
}

export function Viewer(props: ViewerProps) {
  const t = useTexts('viewer');
  const result = useQuery(outlineQuery(props.subject));
  return (
    <Query result={result}>
      {(outline) =>
        outline.extent === null && !props.recent?.length && !props.firstCompared ? (
          <Text tone="quiet">{t('empty')}</Text>
        ) : (
          <OpenViewer key={keyOf(props.subject)} {...props} outline={outline} nowMs={Math.ceil(result.dataUpdatedAt / 1000) * 1000} />
        )
      }
    </Query>
  );
}

function OpenViewer({
  outline,
  nowMs,
  sell,
  share,
  onPartialView,
  seriesChoice,
  ...options
}: ViewerProps & { readonly outline: ViewerOutline; readonly nowMs: number }) {
  const t = useTexts('viewer');
  const ofShares = useTexts('shares');
  const language = useLanguage();
  const view = useView(options, outline, nowMs);
  const { own, range, lines, readings, period, failed } = view;
  const element = useRef<HTMLElement>(null);
  const [dialog, setDialog] = useState<'series' | 'compare' | 'sell' | 'share' | null>(null);
  const [tab, setTab] = useState('statistics');
  const close = () => setDialog(null);
  const rangeText = `${useViewFormat(view).range(range)}${outline.axis === 'time' ? ` (${view.zoneLabel})` : ''}`;
  const heading = view.isFleet && lines[0] ? `${columnName(lines[0])} · ${rangeText}` : rangeText;
  const [filtered, setFiltered] = useState<FilteredRows | null>(null);
  const exporting = useExport(view, element, heading, filtered);
  const numbers = own.all.filter(({ kind }) => kind === 'number').length;
  const coversAll = !own.extent || (range.from <= own.extent.from && range.to >= own.extent.to);
  const shown = { series: own.shown, range, hasAllRows: view.choice === 'all' || outline.axis === 'row' || coversAll };
  const isPartial = own.ids.length > 0 && (!shown.hasAllRows || own.ids.length < numbers);
  const seriesText = t('series', { shown: own.ids.length, all: formatCount(numbers, language) });
  const description = shown.hasAllRows ? seriesText : `${seriesText} · ${rangeText}`;
  useReport(onPartialView, isPartial ? { ...shown, description } : null);
  const rows = <Rows view={view} onFilter={setFiltered} />;
  return (
    <section ref={element} aria-label={t('viewer')} aria-busy={view.isLoading} className={styles.viewer}>
      <Row wrap justify="between">
        <RangePicker view={view} />
        <Row wrap>
          {seriesChoice?.(view) ?? (
            <>
              {(numbers > 1 || own.ids.length < numbers) && (
                <Button icon={<ChartLine />} onPress={() => setDialog('series')}>
                  {seriesText}
                </Button>
              )}
              <Button icon={<Plus />} onPress={() => setDialog('compare')}>
                {t('compare')}
              </Button>
            </>
          )}
          {exporting.menu}
          {share && (
            <Button icon={<Share2 />} isDisabled={own.ids.length === 0} onPress={() => setDialog('share')}>
              {ofShares('share.view')}
            </Button>
          )}
          {sell && (
            <Button icon={<Tag />} isDisabled={own.ids.length === 0} onPress={() => setDialog('sell')}>
              {t('sell')}
            </Button>
          )}
        </Row>
      </Row>
      {view.canAlign && (
        <Checkbox isSelected={view.isAligned} onChange={(alignsStarts) => view.change({ alignsStarts, choice: 'all' })}>
          {t('compare.align')}
        </Checkbox>
      )}
      {exporting.status}
      <ErrorPanel error={failed?.error} compact onRetry={() => void failed?.refetch()} />
      {failed && !view.isFleet && view.compared.length > 0 && (
        <ButtonRow onPress={() => view.change({ compared: [] })}>{t('compare.end')}</ButtonRow>
      )}
      {readings?.isComplete === false && <ProgressBar label={t('preparing')} value={readings.progress} />}
      <Warnings view={view} />
      <Charts view={view} heading={heading} />
      <Findings view={view} />
      <div aria-live="polite" className={styles.explanation}>
        {period && <PeriodNotice key={period.startMs} view={view} period={period} />}
      </div>
      {lines.length === 0 ? (
        !view.isLoading && rows
      ) : (
        <Tabs
          label={t('viewer')}
          selected={tab}
          onSelect={setTab}
          tabs={[
            { id: 'statistics', label: t('statistics'), content: <Statistics view={view} /> },
            { id: 'distribution', label: t('distribution'), content: <Distributions view={view} /> },
            { id: 'rows', label: t('rows'), content: <div ref={reveal}>{rows}</div> },
          ]}
        />
      )}
      {dialog === 'series' && <SeriesDialog view={view} of={own} onClose={close} />}
      {dialog === 'compare' && <CompareDialog view={view} onClose={close} />}
      {dialog === 'sell' && sell?.(shown, close)}
      {dialog === 'share' && share?.(shown, close)}
    </section>
  );
}

function Warnings({ view: { selections, compared, readings } }: { readonly view: View }) {
  return selections.map(({ subject, name }) => {
    const lines = readings?.warnings[keyOf(subject)] ?? [];
    if (lines.length === 0) return null;
    return (
      <Notice key={keyOf(subject)} kind="warning" {...(compared.length > 0 && { title: name })}>
        <LocalizedLines lines={lines} />
      </Notice>
    );
  });
}

export function Charts({ view, heading }: { readonly view: View; readonly heading: string }) {
  const t = useTexts('viewer');
  const [gutter, setGutter] = useState(MARGIN);
  const widen = (needed: number) => setGutter((width) => Math.max(width, needed));
  const panels = [...Map.groupBy(view.lines, panelOf)];
  const sizes = { '--gutter': `${gutter}px`, '--margin': `${MARGIN}px`, '--panels': panels.length } as CSSProperties;
  return (
    <div className={styles.charts} style={sizes}>
      <div className={styles.heading}>
        <p>{heading}</p>
        <span className={styles.loading}>{t('loading')}</span>
        {panels.length > 0 && <span className={styles.mouseHint}>{t('hint.mouse')}</span>}
        <span className={styles.keysHint}>{t('hint.keys')}</span>
      </div>
      {panels.length > 0 && (
        <div className={styles.panels}>
          {panels.map(([key, lines]) => (
            <Panel key={key} view={view} lines={lines} gutter={gutter} onGutter={widen} />
          ))}
          <SharedAxis view={view} gutter={gutter} onGutter={widen} />
          <Cursor view={view} />
        </div>
      )}
      {view.periods.length > 0 && <PeriodLane view={view} />}
    </div>
  );
}
