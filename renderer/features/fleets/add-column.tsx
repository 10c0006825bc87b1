/**
 * Two dialogs that add columns to a fleet's table, which collects the readings of many similar machines. One adds a column for further
 * readings. The other adds the check columns, which say whether the data met the fleet's template, and why not.
 */

import { type ColumnKind, guessKind } from '../../../core/features/feeds/rules/template-draft.ts';
import type { AddedColumn, FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useSaving } from '../subscriptions/table-holder.ts';
import { KindField } from './column-editor.tsx';

interface Props {
  readonly fleet: FleetView;
  readonly onClose: () => void;
}

export function AddColumnDialog({ fleet, onClose }: Props) {
  const t = useTexts('fleets');
  const ofEditor = useTexts('new-fleet');
  const saving = useSaving(fleet);
  const { every } = fleet.template.cadence;
  const [title, setTitle] = useField('column.title', '');
  const [unit, setUnit] = useField('column.unit', '');
  const [chosenKind, setKind] = useField<ColumnKind | undefined>('column.chosenKind', undefined);
  const [wantsExtremes, setWantsExtremes] = useField('column.wantsExtremes', false);
  const kind = chosenKind ?? guessKind(title, unit);
  const offersExtremes = kind === 'measurement' && every !== null;
  const addColumn: AddedColumn = { title, unit: kind === 'text' ? '' : unit, kind, withExtremes: offersExtremes && wantsExtremes };
  const add = () => saving.run({ name: fleet.name, addColumn });
  return (
    <DecisionDialog title={t('column.add')} confirmLabel={t('add.confirm')} onConfirm={title.trim() === '' ? null : add} onClose={onClose}>
      {saving.running && <TaskProgress task={saving} />}
      <Text>{t('column.add.text')}</Text>
      <TextField label={t('column.title')} value={title} onChange={setTitle} maxLength={300} autoFocus />
      <KindField value={kind} onChange={setKind} help={every === null ? undefined : ofEditor(`rule.${kind}`)} />
      {kind !== 'text' && (
        <TextField label={t('column.unit')} value={unit} onChange={setUnit} maxLength={100} help={t('column.unit.help')} />
      )}
      {offersExtremes && (
        <Checkbox isSelected={wantsExtremes} onChange={setWantsExtremes} help={ofEditor('extremes.help')}>
          {ofEditor('extremes')}
        </Checkbox>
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
