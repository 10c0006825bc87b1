/** A progress bar that appears while the network of "Try with sample data" is still creating its example listing and feed. */
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ProgressBar } from '../../ui/index.ts';

export function SampleStart() {
  const t = useTexts('listings');
  const isStarting = useCall('app.tasks', {}).data?.some(({ kind, state }) => kind === 'sample.market' && state === 'running');
  return isStarting === true && <ProgressBar label={t('sampleStarts')} value={null} />;
}
