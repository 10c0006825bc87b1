/**
 * The dialog in which a customer corrects a machine of its maker's fleet: which series (one sensor's readings) fills a column, or its unit.
 * It shows the old and the new values before the customer agrees to send the affected hours again.
 */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { CorrectionPlanView, SuppliedMachineView, SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Count, ErrorPanel, KeyValueList, LinesNotice, Select, Skeleton, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { type FeedDraft, matchedColumns } from '../feeds/feed-draft.ts';
import { TemplateMatches } from '../feeds/template-fields.tsx';
import { Lines } from '../listings/facts.tsx';
import { Fields } from '../listings/fields.tsx';
import { readBeginning, typedDay } from '../listings/typed.ts';
import { useShareFormat } from '../shares/facts.tsx';
import { loadMatches } from './machine-dialogs.tsx';

export interface SuppliedMachineProps {
  readonly supply: SupplyView;
  readonly machine: SuppliedMachineView;
  readonly onClose: () => void;
}

export function CorrectionDialog({ supply, machine, onClose }: SuppliedMachineProps) {
  const t = useTexts('supplies');
  const ofFeeds = useTexts('feeds');
  const { fields, columns } = useCorrectedColumns(supply, machine);
  const { field, fromMs } = useStart();
  const isComplete = columns !== null && fromMs !== null;
  const choice = { supply: supply.supplyId, machine: machine.name, columns: columns ?? [], fromMs: fromMs ?? undefined };
  const plan = useCall('supply.planCorrection', choice, { enabled: isComplete });
  const hasChanges = isComplete && plan.isSuccess && plan.data.columns.length > 0;
  return (
    <DecisionDialog
      size="large"
      title={t('correct.title', { machine: machine.name })}
      confirmLabel={t('agree')}
      onConfirm={hasChanges ? () => call('supply.correct', choice) : null}
      onClose={onClose}
    >
      {fields}
      {field}
      {columns === null && <Text tone="quiet">{ofFeeds('template.incomplete')}</Text>}
      {isComplete && <ErrorPanel error={plan.error} compact />}
      {isComplete && plan.isPending && <Skeleton lines={3} />}
      {isComplete && plan.isSuccess && <Plan plan={plan.data} />}
    </DecisionDialog>
  );
}

/**
 * Holds the series and unit of each column. `columns` has those that the user has edited, and is null while one is incomplete.
 * Without an edit, it has all columns, so the user can apply the present choice to earlier hours.
 */
function useCorrectedColumns({ template }: SupplyView, { source, columns: stored }: SuppliedMachineView) {
  const present = useQuery({ queryKey: ['present matches', source, stored], queryFn: () => loadMatches(source, stored), gcTime: 0 });
  const all = template.columns.slice(0, stored.length);
  const [edits, setEdits] = useState<FeedDraft['matches']>([]);
  const matches = all.map(({ title }, index) => edits[index] ?? present.data?.get(title));
  const change = (next: FeedDraft['matches']) => setEdits(next.map((match, index) => (match === matches[index] ? edits[index] : match)));
  const isNamed = (_: unknown, index: number) => edits.length === 0 || edits[index] !== undefined;
  const matched = matchedColumns(all.filter(isNamed), matches.filter(isNamed));
  const fields = (
    <>
      <TemplateMatches source={source} template={{ ...template, columns: all }} matches={matches} onChange={change} suggests={false} />
      <ErrorPanel error={present.error} compact />
    </>
  );
  return { fields, columns: matched?.map(({ title = '', series, unit, isDifference }) => ({ title, series, unit, isDifference })) ?? null };
}

const starts = ['now', 'time', 'past'] as const;
type Start = (typeof starts)[number];

/** Asks from when the correction applies. `fromMs` is undefined for now, and null while the typed time is invalid. */
function useStart() {
  const t = useTexts('supplies');
  const [start, setStart] = useState<Start>('now');
  const [typed, setTyped] = useState(() => `${typedDay(Date.now())} 00:00`);
  const read = readBeginning(typed);
  const options = starts.map((id) => ({ id, label: t(`correct.start.${id}`) }));
  const field = (
    <Fields>
      <Select label={t('correct.start')} value={start} onChange={(id) => setStart(id as Start)} options={options} />
      {start === 'time' && (
        <TextField label={t('correct.time')} value={typed} onChange={setTyped} problem={read.ok ? null : t('correct.time.invalid')} />
      )}
    </Fields>
  );
  return { field, fromMs: { now: undefined, time: read.ok ? Math.max(0, read.value.atMs) : null, past: 0 }[start] };
}

function Plan({ plan: { fromMs, columns, periods, warnings } }: { readonly plan: CorrectionPlanView }) {
  const t = useTexts('supplies');
  const ofShares = useTexts('shares');
  const localize = useLocalizedText();
  const format = useShareFormat();
  const items = [
    ...columns.map(({ title, before, after }) => ({
      label: title,
      value: <Lines lines={[t('correct.old', { text: localize(before) }), t('correct.new', { text: localize(after) })]} />,
    })),
    { label: ofShares('time'), value: format.time({ fromMs, untilMs: null }) },
    { label: t('correct.periods'), value: <Count value={periods} />, help: t('correct.periods.help') },
  ];
  return (
    <>
      <LinesNotice kind="warning" lines={warnings} />
      {columns.length === 0 ? <Text tone="quiet">{t('correct.same')}</Text> : <KeyValueList items={items} />}
    </>
  );
}
