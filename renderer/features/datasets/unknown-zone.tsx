/** Asks for the time zone of a dataset that a command has imported without one. Until then, the dataset cannot be sent. */
import { useState } from 'react';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { errorViewOf, useCall, useTask } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Notice, Row, TaskProgress, toast } from '../../ui/index.ts';
import { ZoneSelect } from './how-it-was-read.tsx';
import { proposedZone, useLastZone } from './proposed-zone.ts';

export function UnknownZone({ dataset: { datasetId } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const setting = useTask('dataset.setZone');
  const presets = useCall('preset.list', {});
  const [lastZone, rememberZone] = useLastZone();
  const [chosen, setChosen] = useState<string>();
  const zone = chosen ?? proposedZone(lastZone, presets.data ?? []);
  const choose = (next: string) => {
    setChosen(next);
    setting.reset();
  };
  const set = (repeatedHour?: 'summer' | 'standard') =>
    setting.run({ datasetId, zone, repeatedHour }).then(
      ({ notes }) => {
        rememberZone(zone);
        toast({ kind: notes.length > 0 ? 'info' : 'success', text: [t('zone.done', { zone }), ...notes.map(localize)].join(' ') });
      },
      () => undefined, // the notice shows the error
    );
  const asksHour = setting.error !== null && errorViewOf(setting.error).code === 'DATASET_HOUR_UNCLEAR';
  return (
    <Notice kind="warning" title={t('zone.title')} gap={3}>
      <p>{t(asksHour ? 'zone.hour' : 'zone.help')}</p>
      <Row align="end" wrap>
        <ZoneSelect zone={zone} isDisabled={setting.running} onChange={choose} />
        {asksHour ? (
          (['summer', 'standard'] as const).map((hour) => (
            <Button key={hour} onPress={() => void set(hour)}>
              {t(`zone.${hour}`)}
            </Button>
          ))
        ) : (
          <Button kind="primary" busy={setting.running} onPress={() => void set()}>
            {t('zone.set')}
          </Button>
        )}
      </Row>
      {!asksHour && <TaskProgress task={setting} />}
    </Notice>
  );
}
