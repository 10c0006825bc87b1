/** Lets a maker choose whether late or corrected readings of its invited machines replace their period in the table. */
import { useState } from 'react';
import { type FleetView, replacedPeriodsNote } from '../../../core/features/fleets/operations/fleets.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ButtonRow, Section, TaskProgress, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useSaving } from '../subscriptions/table-holder.ts';

export function ReplacedPeriods({ fleet }: { readonly fleet: FleetView }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const saving = useSaving(fleet);
  const [isOpen, setOpen] = useState(false);
  const { name, replacesPeriods } = fleet;
  const label = t(replacesPeriods ? 'replaces.stop' : 'replaces.start');
  const change = () => saving.run({ name, replacesPeriods: !replacesPeriods });
  return (
    <Section title={t('replaces')} gap={3}>
      <Text>{t(replacesPeriods ? 'replaces.on' : 'replaces.off')}</Text>
      <ButtonRow size="small" onPress={() => setOpen(true)}>
        {label}
      </ButtonRow>
      {isOpen && (
        <DecisionDialog title={label} confirmLabel={t('records.confirm')} onConfirm={change} onClose={() => setOpen(false)}>
          {saving.running && <TaskProgress task={saving} />}
          <Text>{replacesPeriods ? t('replaces.off') : localize(replacedPeriodsNote)}</Text>
        </DecisionDialog>
      )}
    </Section>
  );
}
