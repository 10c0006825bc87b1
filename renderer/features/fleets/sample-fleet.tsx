/** The button that adds a simulated fleet to "Try with sample data", and opens it as its maker. Other networks get no button. */
import { FlaskConical } from 'lucide-react';
import { sampleFleet, sampleNetworkName } from '../../../electron/views.ts';
import { call, useCall } from '../../api/client.ts';
import { fleetRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, toast, toastError } from '../../ui/index.ts';

export function SampleFleetButton() {
  const t = useTexts('fleet-machines');
  const profile = useProfile();
  const maker = useApp().profiles.find(({ networkId, roles }) => networkId === profile?.networkId && roles.includes('consumer'));
  const openNext = useNextScreen();
  // Switching the profile can unmount this button, so its state comes from the list of tasks.
  const isRunning = useCall('app.tasks', {}).data?.some(({ kind, state }) => kind === 'profile.addSampleFleet' && state === 'running');
  if (!maker?.networkId || maker.networkName !== sampleNetworkName) return null;
  const start = async () => {
    if (maker.id !== profile?.id) await call('profile.switch', { profileId: maker.id });
    await call('profile.addSampleFleet', {});
    openNext(fleetRoute(sampleFleet.name));
    toast({ text: t('sample.started', { maker: maker.name }), kind: 'success' });
  };
  return (
    <Button icon={<FlaskConical />} busy={isRunning === true} onPress={() => void start().catch(toastError)}>
      {t(isRunning ? 'sample.running' : 'sample')}
    </Button>
  );
}
