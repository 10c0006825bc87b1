/**
 * The dialogs in which a customer adds a machine to its maker's fleet, or decides on columns that the maker has added.
 * The fleet's template lists the columns that the maker wants.
 * The customer matches each column to a series (one sensor's readings), reviews what will be sent, and agrees.
 */

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { extremesOf, type Template, type TemplateColumn } from '../../../core/features/feeds/rules/template.ts';
import type {
  MachineChoice,
  MatchedColumn,
  SuppliedMachineView,
  SupplyView,
} from '../../../core/features/fleets/operations/invited-fleets.ts';
import { MACHINE_NAME_MAX } from '../../../core/features/fleets/rules/limits.ts';
import type { SharePlanView } from '../../../core/features/shares/operations/shares.ts';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { useIsSample } from '../../app/trader.ts';
import { Checkbox, ErrorPanel, KeyValueList, LinesNotice, RadioCards, Skeleton, Text, TextField, useSettled } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { type FeedDraft, type Match, matchedColumns } from '../feeds/feed-draft.ts';
import { Conversions, TemplateMatches, useSentSeriesFact } from '../feeds/template-fields.tsx';
import { Lines } from '../listings/facts.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { useRestartChoice } from '../restart/restart-choice.tsx';
import { useShareFormat } from '../shares/facts.tsx';
import { SealDetails, useSealFacts } from '../shares/readers.tsx';
import { useSupplyFacts } from './facts.tsx';
import { useDownloadFacts } from './key-download.tsx';

type MachineRef = Pick<MachineChoice, 'supply' | 'machine' | 'source'>;

/** Loads the series that the backend suggests for each column, keyed by the column's title. */
async function suggestedMatches(machine: MachineRef): Promise<Map<string, Match>> {
  return loadMatches(machine.source, await call('supply.suggest', machine));
}

/** Looks up the series of each column, keyed by the column's title. Omits a column whose series has no readings. */
export async function loadMatches(source: string, columns: readonly MatchedColumn[]): Promise<Map<string, Match>> {
  const { items } = await call('source.series', { name: source });
  return new Map(
    columns.flatMap(({ title, series: name, unit, isDifference }) => {
      const series = name === null ? null : items.find((each) => each.name === name);
      return series === undefined ? [] : [[title, { series, unit, isDifference }] as const];
    }),
  );
}

/**
 * Holds which series is matched to each column. A column uses the suggested series until the user chooses another.
 * `matched` is null while the suggestions load, or while any column's match is incomplete.
 */
function useMatching(machine: MachineRef, template: Template, declined: readonly string[] = [], fixed: readonly string[] = []) {
  const { columns } = template;
  const settled = useSettled(machine);
  const suggesting = useQuery({
    queryKey: ['supply.suggest', settled],
    queryFn: () => suggestedMatches(settled),
    enabled: settled.machine !== '',
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const [chosen, setChosen] = useState(() => new Map<string, Match | undefined>(declined.map((title) => [title, { series: null }])));
  const matches = columns.map(({ title }) => chosen.get(title) ?? suggesting.data?.get(title));
  const change = (next: FeedDraft['matches']) => {
    const changed = columns.flatMap(({ title }, index) => (next[index] === matches[index] ? [] : [[title, next[index]] as const]));
    setChosen(new Map([...chosen, ...changed]));
  };
  const isCurrent = !suggesting.isPending && !suggesting.isPlaceholderData && JSON.stringify(settled) === JSON.stringify(machine);
  const matched = matchedColumns(columns, matches)?.map(
    ({ title = '', series, unit, isDifference }): MatchedColumn => ({ title, series, unit, isDifference }),
  );
  const { source } = machine;
  // A fixed column keeps its field if its stored choice cannot be repeated, because the user could not finish otherwise.
  const hidden = columns.filter((column) => fixed.includes(column.title) && matchedColumns([column], [suggesting.data?.get(column.title)]));
  const fields = (
    <>
      <TemplateMatches
        key={source}
        source={source}
        template={template}
        fixed={hidden.map(({ title }) => title)}
        matches={matches}
        onChange={change}
        suggests={false}
      />
      <ErrorPanel error={suggesting.error} compact />
    </>
  );
  return { fields, matches, matched: isCurrent ? (matched ?? null) : null, reset: () => setChosen(new Map()) };
}

interface DialogProps {
  readonly supply: SupplyView;
  readonly onClose: () => void;
}

/** Adds a machine to the fleet. `sources` names the machine connections that already have readings. */
export function AddMachineDialog({ supply, sources, onClose }: DialogProps & { readonly sources: readonly string[] }) {
  const t = useTexts('supplies');
  const ofFeeds = useTexts('feeds');
  const keep = useKeepRunningChoice();
  const { supplyId, template, machines } = supply;
  // Only the first machine suggests it, so a further machine does not undo the customer's refusal.
  const restart = useRestartChoice(!useIsSample() && machines.length === 0);
  const [name, setName] = useState('');
  const [source, setSource] = useState(sources.find((each) => each === machines.at(-1)?.source) ?? sources[0] ?? '');
  const [sendsPast, setSendsPast] = useState(false);
  const [taken] = useState(() => machines.flatMap((each) => (each.state === 'ended' ? [] : each.name.toLowerCase())));
  const machine = { supply: supplyId, machine: name.trim(), source };
  const isTaken = taken.includes(machine.machine.toLowerCase());
  const { fields, matches, matched, reset } = useMatching(machine, template);
  const isComplete = machine.machine !== '' && !isTaken && matched !== null;
  const choice = { ...machine, columns: matched ?? [], ...(sendsPast && { fromMs: 0 }) };
  const plan = useCall('supply.plan', choice, { enabled: isComplete });
  const changes = isComplete ? (plan.data?.changes ?? []) : [];
  // The tick counts only for the changes that were shown when it was set.
  const [accepted, setAccepted] = useState<string | null>(null);
  const acceptChanges = accepted === JSON.stringify(changes);
  const add = async () => {
    await call('supply.add', { ...choice, acceptChanges });
    restart.save();
    keep.save();
  };
  const changeSource = (next: string) => {
    setSource(next);
    reset();
  };
  return (
    <DecisionDialog
      size="large"
      title={t('add')}
      confirmLabel={t('agree')}
      onConfirm={isComplete && plan.isSuccess && (changes.length === 0 || acceptChanges) ? add : null}
      onClose={onClose}
    >
      <TextField
        label={t('name')}
        value={name}
        onChange={setName}
        maxLength={MACHINE_NAME_MAX}
        help={t('name.help')}
        problem={isTaken ? t('name.taken') : null}
        autoFocus
      />
      {sources.length > 1 && (
        <RadioCards
          label={ofFeeds('source')}
          columns={3}
          value={source}
          onChange={changeSource}
          options={sources.map((id) => ({ id, title: id }))}
        />
      )}
      {fields}
      <Checkbox isSelected={sendsPast} onChange={setSendsPast}>
        {t('past')}
      </Checkbox>
      {restart.field}
      {!restart.keepsRunning && keep.field}
      {!isComplete && <Text tone="quiet">{ofFeeds('template.incomplete')}</Text>}
      {isComplete && <ErrorPanel error={plan.error} compact />}
      {isComplete && plan.isPending && <Skeleton lines={4} />}
      {changes.length > 0 && (
        <>
          <LinesNotice kind="warning" title={t('changes')} lines={changes} />
          <Checkbox isSelected={acceptChanges} onChange={(isOn) => setAccepted(isOn ? JSON.stringify(changes) : null)}>
            {t('changes.accept')}
          </Checkbox>
        </>
      )}
      {isComplete && plan.isSuccess && <Plan supply={supply} matches={matches} plan={plan.data} />}
    </DecisionDialog>
  );
}

function Plan({ supply, matches, plan }: Pick<FeedDraft, 'matches'> & { readonly supply: SupplyView; readonly plan: SharePlanView }) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const format = useShareFormat();
  const seal = useSealFacts();
  const facts = useSupplyFacts();
  const filled = supply.template.columns.filter((_, index) => matches[index]?.series);
  const downloadFacts = useDownloadFacts(supply);
  const describeSentData = useSentSeriesFact();
  return (
    <>
      <LinesNotice lines={plan.warnings} />
      <KeyValueList
        items={[
          describeSentData({ template: supply.template, matches }),
          seal.readers(plan),
          facts.stop,
          { label: t('time'), value: format.time(plan) },
          { label: t('price'), value: format.price(plan) },
          ...facts.rhythm({ ...supply, template: { ...supply.template, columns: filled } }),
          ...downloadFacts,
          facts.terms(supply),
          { label: t('public'), value: <Lines lines={plan.becomesPublic.map(localize)} /> },
        ]}
      />
      {plan.sealed && <SealDetails />}
    </>
  );
}

/** Lets the customer match or decline the template's new columns for one machine, and match the columns that were declined earlier. */
export function ColumnsDialog({ supply, machine, onClose }: DialogProps & { readonly machine: SuppliedMachineView }) {
  const t = useTexts('supplies');
  const ofFeeds = useTexts('feeds');
  const describeSentData = useSentSeriesFact();
  const { readers, stop } = useSupplyFacts();
  const declined = machine.columns.flatMap(({ title, series }) => (series === null ? title : []));
  const isOpen = ({ title }: TemplateColumn) => declined.includes(title) || machine.unanswered.includes(title);
  const columns = supply.template.columns.filter((column) => isOpen(column) || extremesOf(supply.template, column).some(isOpen));
  const fixed = columns.filter((column) => !isOpen(column)).map(({ title }) => title);
  const template = { ...supply.template, columns };
  const ref = { supply: supply.supplyId, machine: machine.name };
  const { fields, matches, matched } = useMatching({ ...ref, source: machine.source }, template, declined, fixed);
  const answers = matched?.filter(({ title, series }) => !fixed.includes(title) && (series !== null || !declined.includes(title))) ?? [];
  const sends = answers.some(({ series }) => series !== null);
  return (
    <DecisionDialog
      title={t('columns.title', { machine: machine.name })}
      confirmLabel={t(sends || answers.length === 0 ? 'agree' : 'columns.decline')}
      onConfirm={answers.length === 0 ? null : () => call('supply.answer', { ...ref, columns: answers })}
      onClose={onClose}
    >
      {fields}
      <Conversions template={template} matches={matches} />
      {sends && <KeyValueList items={[{ ...describeSentData({ template, matches }), help: ofFeeds('supply.text') }, readers, stop]} />}
    </DecisionDialog>
  );
}
