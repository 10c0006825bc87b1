/** Offers to fill the catalogue of "Try with sample data" with an example feed and listing, and shows the progress of that. */
import { call, useCall } from '../../api/client.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, ProgressBar, toastError } from '../../ui/index.ts';

export function SampleStart() {
  const t = useTexts('listings');
  const profile = useProfile();
  const owner = useApp().profiles.find(({ networkId, canStartSampleMachine }) => canStartSampleMachine && networkId === profile?.networkId);
  // The user may have started the task on another screen, so its state comes from the list of tasks.
  const isStarting = useCall('app.tasks', {}).data?.some(({ kind, state }) => kind === 'profile.startSampleMachine' && state === 'running');
  if (owner === undefined) return null;
  if (isStarting) return <ProgressBar label={t('sampleStarts')} value={null} />;
  const start = () => void call('profile.startSampleMachine', {}).catch(toastError);
  return <Notice action={<Button onPress={start}>{t('sampleStart')}</Button>}>{t('sampleStart.text', { name: owner.name })}</Notice>;
}
