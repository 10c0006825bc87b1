/**
 * The fields for a feed's working hours, which say when its machine runs (shifts, days off and time zone), and the dialog that changes
 * them.
 */

import { readDaysOff, readShifts } from '../../../core/dataset/typed/hours.ts';
import { readZone } from '../../../core/dataset/typed/zones.ts';
import { type FeedView, readersOfHours } from '../../../core/features/feeds/operations/feeds.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Stack, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Fields, useProblem } from '../listings/fields.tsx';
import { type HoursDraft, hoursDraftOf, parseHoursDraft } from './hours-draft.ts';

const readers = { shifts: readShifts, daysOff: readDaysOff, zone: readZone };

export function HoursFields({ value, onChange }: { readonly value: HoursDraft; readonly onChange: (value: HoursDraft) => void }) {
  const t = useTexts('listings');
  const problemOf = useProblem();
  const field = (name: keyof HoursDraft) => (
    <TextField
      label={t(`hours.${name}`)}
      help={t(`hours.${name}.help`)}
      value={value[name]}
      maxLength={2500}
      onChange={(typed) => onChange({ ...value, [name]: typed })}
      problem={problemOf(readers[name](value[name]), name)}
    />
  );
  return (
    <Stack gap={3}>
      {field('shifts')}
      <Fields>
        {field('daysOff')}
        {field('zone')}
      </Fields>
    </Stack>
  );
}

export function ChangeHours({ feed, onClose }: { readonly feed: FeedView; readonly onClose: () => void }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const localize = useLocalizedText();
  const [draft, setDraft] = useField('hours.draft', () => hoursDraftOf(feed.cadence.hours, language));
  const hours = parseHoursDraft(draft);
  const isChanged = hours !== undefined && JSON.stringify(hours) !== JSON.stringify(feed.cadence.hours);
  const save = () => call('feed.change', { name: feed.name, hours });
  return (
    <DecisionDialog title={t('hours.change')} confirmLabel={ofListings('publish')} onConfirm={isChanged ? save : null} onClose={onClose}>
      <Text tone="quiet">{t('hours.lead')}</Text>
      <HoursFields value={draft} onChange={setDraft} />
      <Text tone="quiet">
        {t('hours.change.text')} {localize(readersOfHours(feed.admits))}
      </Text>
    </DecisionDialog>
  );
}
