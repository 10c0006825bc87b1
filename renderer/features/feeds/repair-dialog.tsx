/**
 * The dialogs with which an owner fixes a problem in a source, the connection that collects a machine's readings.
 * The owner can answer a question about doubtful readings, edit the rule by which a series (sensor) is read, reset a series, or continue it
 * with the readings of another one.
 */
import { useState } from 'react';
import { continuationNote, type ProblemView, type SourceView } from '../../../core/features/sources/operations/sources.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Checkbox, ConfirmDialog, Notice, Pager, Query, RadioCards, SearchField, Text, usePage } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { ListenerRuleDialog, RuleDialog } from '../machines/rule-dialog.tsx';
import styles from './feeds.module.css';
import { lastValueText, SERIES_REFRESH_MS } from './series-picker.tsx';

interface Answer {
  readonly kind: 'keep' | 'split' | 'replace';
  readonly problem: ProblemView;
}

export type Repair =
  Answer | { readonly kind: 'rule' | 'reset' | 'continue' | 'undo'; readonly series: string } | { readonly kind: 'rebirth' | 'noRebirth' };

interface RepairProps {
  readonly source: SourceView;
  readonly onClose: () => void;
}

export function RepairDialog({ source, repair, onClose }: RepairProps & { readonly repair: Repair }) {
  const t = useTexts('repairs');
  const { name } = source;
  const confirm = (step: () => Promise<unknown>) => (
    <ConfirmDialog
      isOpen
      onClose={onClose}
      title={t(repair.kind)}
      confirmLabel={t(repair.kind)}
      danger={repair.kind === 'reset'}
      onConfirm={step}
    >
      {'series' in repair && <p className={styles.seriesName}>{repair.series}</p>}
      <p>{t(`${repair.kind}.text`)}</p>
    </ConfirmDialog>
  );
  switch (repair.kind) {
    case 'keep':
    case 'split':
    case 'replace':
      return <AnswerDialog source={source} {...repair} onClose={onClose} />;
    case 'rule':
      if (source.kind === 'influx') return <ListenerRuleDialog source={source} id={repair.series} onClose={onClose} />;
      return <RuleDialog source={source} id={repair.series} onClose={onClose} />;
    case 'continue':
      return <ContinueDialog source={source} series={repair.series} onClose={onClose} />;
    case 'undo':
      return confirm(() => call('source.continueSeries', { name, series: repair.series, from: null }));
    case 'reset':
      return confirm(() => call('source.resetSeries', { name, series: repair.series }));
    case 'rebirth':
    case 'noRebirth':
      return confirm(() => call('source.change', { name, rebirth: repair.kind === 'rebirth' }));
  }
}

function AnswerDialog({ source, kind, problem: { code, series, isStored }, onClose }: RepairProps & Answer) {
  const t = useTexts('repairs');
  const [isForAll, setForAll] = useState(false);
  const isFile = code === 'same-stretch';
  const title = (isFile || code === 'other-name') && kind === 'split' ? 'splitFiles' : kind;
  const kept = keepTextOf(code, isStored);
  const hasOthers =
    title !== 'splitFiles' && source.problems.some((other) => other.isOpen && other.code === code && other.series !== series);
  const answer = () =>
    call('source.answer', { name: source.name, code, series: isForAll || series === null ? undefined : series, answer: kind });
  return (
    <ConfirmDialog isOpen onClose={onClose} title={t(title)} confirmLabel={t(title)} onConfirm={answer}>
      {series !== null && <p className={styles.seriesName}>{series}</p>}
      <p>{t(kind === 'keep' ? kept : `${title}.text`)}</p>
      {hasOthers && series !== null && (
        <Checkbox isSelected={isForAll} onChange={setForAll}>
          {t(isFile ? 'forAll.files' : 'forAll')}
        </Checkbox>
      )}
    </ConfirmDialog>
  );
}

function keepTextOf(code: string, isStored: boolean): string {
  if (['stored-bad', 'stored-dates', 'changed-row'].includes(code)) return 'keep.past';
  if (code === 'changed-file') return 'keep.changed';
  if (code === 'other-name') return 'keep.name';
  if (isStored) return 'keep.stored';
  if (code === 'unclear-column') return 'keep.column';
  return code === 'same-stretch' ? 'keep.file' : 'keep.setAside';
}

function ContinueDialog({ source: { name, machine }, series, onClose }: RepairProps & { readonly series: string }) {
  const t = useTexts('repairs');
  const ofFeeds = useTexts('feeds');
  const language = useLanguage();
  const [search, setSearch] = useState('');
  const [chosen, setChosen] = useState<string | null>(null);
  const { result, pager } = usePage('source.series', { name, search }, { limit: 5, everyMs: SERIES_REFRESH_MS });
  const options = (result.data?.items ?? [])
    .filter((each) => each.name !== series)
    .map((each) => ({ id: each.name, title: each.name, detail: lastValueText(each, language) }));
  const from = options.some(({ id }) => id === chosen) ? chosen : null;
  const localize = useLocalizedText();
  const known = useCall('source.series', { name }).data?.items.find((each) => each.name === series);
  const store = () => call('source.continueSeries', { name, series, from });
  return (
    <DecisionDialog title={t('continue')} confirmLabel={t('continue')} onConfirm={from === null ? null : store} onClose={onClose}>
      <div className={styles.problem}>
        <Text strong>{series}</Text>
        <Text>{t('continue.text')}</Text>
        <SearchField label={ofFeeds('series.search')} value={search} onChange={setSearch} />
        <Query result={result}>{() => <RadioCards label={t('continue.from')} value={from} onChange={setChosen} options={options} />}</Query>
        <Pager {...pager} />
        {known && from !== null && <Notice>{localize(continuationNote(known, from))}</Notice>}
        <Text tone="quiet">{t(machine?.picks.length ? 'continue.tick' : 'continue.wait')}</Text>
      </div>
    </DecisionDialog>
  );
}
