/**
 * The dialog in which a buyer creates a fleet, one table that collects the readings of many similar machines.
 * The table's columns come from a template file or from an existing feed. The buyer also chooses where the table is stored.
 */
import { useState } from 'react';
import { fleetOnChain } from '../../../core/operations/fleets.ts';
import { type Template, templateText } from '../../../core/sharing/listings/template.ts';
import { useTask } from '../../api/client.ts';
import { fleetRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Row, TaskProgress, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useTemplateFile } from '../feeds/template-fields.tsx';
import { deltaKinds, useDestinationChoice } from '../subscriptions/destination.tsx';
import { useFeedChoice } from './feed-choice.tsx';

export function NewFleetDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const openNext = useNextScreen();
  const creating = useTask('fleet.create');
  const [name, setName] = useState('');
  const [template, setTemplate] = useState<Template | null>(null);
  const reading = useTemplateFile(setTemplate);
  const field = (
    <>
      <Row wrap>
        {template?.name}
        <Button size="small" busy={reading.isPending} onPress={() => reading.mutate()}>
          {t('file.choose')}
        </Button>
      </Row>
      <ErrorPanel error={reading.error} compact />
    </>
  );
  const feed = useFeedChoice(t('new.like'), { label: t('by.template'), field });
  const destination = useDestinationChoice({ into: null, bucket: null }, deltaKinds);
  const shape = feed.way === 'file' ? template && { template: templateText(template) } : feed.listing && { like: feed.listing };
  const create = async () => {
    const fleet = await creating.run({ name, ...shape, compact: false, ...destination.request });
    if (fleet !== null) openNext(fleetRoute(fleet.name));
  };
  const isComplete = name.trim() !== '' && shape !== null && destination.isComplete;
  return (
    <DecisionDialog title={t('new')} confirmLabel={destination.confirmLabel} onConfirm={isComplete ? create : null} onClose={onClose}>
      {creating.running && <TaskProgress task={creating} />}
      <Notice>{localize(fleetOnChain)}</Notice>
      <TextField label={t('name')} value={name} onChange={setName} maxLength={80} help={t('new.help')} autoFocus />
      {feed.fields}
      {destination.fields}
    </DecisionDialog>
  );
}
