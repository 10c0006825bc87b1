/**
 * Two dialogs that add columns to a fleet's table, which collects the readings of many similar machines. One adds a column for further
 * readings. The other adds the check columns, which say whether the data met the fleet's template, and why not.
 */
import { useState } from 'react';
import { takes } from '../../../core/dataset/table/cut-choice.ts';
import type { AddedColumn, FleetView } from '../../../core/operations/fleets.ts';
import { useTexts } from '../../app/texts.ts';
import { Select, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useSaving } from '../subscriptions/table-holder.ts';

interface Props {
  readonly fleet: FleetView;
  readonly onClose: () => void;
}

const kinds = ['number', 'text'] as const;

export function AddColumnDialog({ fleet, onClose }: Props) {
  const t = useTexts('fleets');
  const ofListings = useTexts('listings');
  const saving = useSaving(fleet);
  const { every } = fleet.template.cadence;
  const [title, setTitle] = useState('');
  const [unit, setUnit] = useState('');
  const [kind, setKind] = useState<AddedColumn['kind']>('number');
  const [take, setTake] = useState<AddedColumn['take']>(every?.take);
  const addColumn: AddedColumn = kind === 'text' ? { title, unit: '', kind } : { title, unit, kind, ...(take && { take }) };
  const add = () => saving.run({ name: fleet.name, addColumn });
  return (
    <DecisionDialog title={t('column.add')} confirmLabel={t('add.confirm')} onConfirm={title.trim() === '' ? null : add} onClose={onClose}>
      {saving.running && <TaskProgress task={saving} />}
      <Text>{t('column.add.text')}</Text>
      <TextField label={t('column.title')} value={title} onChange={setTitle} maxLength={300} autoFocus />
      <Select
        label={t('column.kind')}
        value={kind}
        onChange={(id) => setKind(kinds.find((each) => each === id) ?? kind)}
        options={kinds.map((id) => ({ id, label: t(`column.kind.${id}`) }))}
      />
      {kind === 'number' && (
        <TextField label={t('column.unit')} value={unit} onChange={setUnit} maxLength={100} help={t('column.unit.help')} />
      )}
      {kind === 'number' && take !== undefined && (
        <Select
          label={t('column.take')}
          value={take}
          onChange={(id) => setTake(takes.find((each) => each === id) ?? take)}
          options={takes.map((id) => ({ id, label: ofListings(`take.${id}`) }))}
        />
      )}
    </DecisionDialog>
  );
}

export function CheckColumnsDialog({ fleet, onClose }: Props) {
  const t = useTexts('fleets');
  const saving = useSaving(fleet);
  const add = () => saving.run({ name: fleet.name, checkColumns: true });
  return (
    <DecisionDialog title={t('checks.add')} confirmLabel={t('add.confirm')} onConfirm={add} onClose={onClose}>
      {saving.running && <TaskProgress task={saving} />}
      <Text>{t('checks.add.text')}</Text>
    </DecisionDialog>
  );
}
