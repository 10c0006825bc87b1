/** Lets a maker choose whether each period of its invited machines is recorded on the chain. */
import { useState } from 'react';
import { type FleetView, recordedPeriodsNote } from '../../../core/features/fleets/operations/fleets.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ButtonRow, TaskProgress, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useSaving } from '../subscriptions/table-holder.ts';

export function RecordedPeriods({ fleet }: { readonly fleet: FleetView }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const saving = useSaving(fleet);
  const [isOpen, setOpen] = useState(false);
  const { name, recordsPeriods } = fleet;
  const label = t(recordsPeriods ? 'records.stop' : 'records.start');
  const change = () => saving.run({ name, recordsPeriods: !recordsPeriods });
  return (
    <>
      {recordsPeriods && <Text>{localize(recordedPeriodsNote)}</Text>}
      <ButtonRow size="small" onPress={() => setOpen(true)}>
        {label}
      </ButtonRow>
      {isOpen && (
        <DecisionDialog title={label} confirmLabel={t('records.confirm')} onConfirm={change} onClose={() => setOpen(false)}>
          {saving.running && <TaskProgress task={saving} />}
          <Text>{recordsPeriods ? t('records.stop.text') : localize(recordedPeriodsNote)}</Text>
        </DecisionDialog>
      )}
    </>
  );
}
