/**
 * "Collect data from your customers' machines" sets up a machine maker. The maker continues with a profile that it has, or gets a new one
 * with the buyer's role. Either way, that profile's Home then shows the checklist of the first fleet.
 */
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { isStandalone, sampleNetworkName } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Row, Stack, Text } from '../../ui/index.ts';
import { ProfileForm } from './profile-form.tsx';
import { MakerWays, type Way } from './ways.tsx';

export function CollectData({ onChoose, onDone }: { readonly onChoose: (way: Way) => void; readonly onDone: () => void }) {
  const t = useTexts('first-start');
  const app = useApp();
  const [ownNetwork, setOwnNetwork] = useState<string | null>(null);
  const continuing = useMutation({
    mutationFn: async (profileId: string) => {
      if (profileId !== app.activeProfile) await call('profile.switch', { profileId });
      await call('app.settings', { firstFleetProfile: profileId });
      onDone();
    },
  });
  if (ownNetwork !== null) return <ProfileForm network={{ own: ownNetwork }} restore={false} onDone={onDone} />;
  // No customer can reach the sample network.
  const profiles = app.profiles.filter((profile) => profile.networkName !== sampleNetworkName && !isStandalone(profile));
  const networks = app.networks
    .filter(({ name, stage, state }) => name !== sampleNetworkName && stage === 'ready' && state !== 'stopped')
    .filter(({ id }) => !profiles.some(({ networkId }) => networkId === id));
  return (
    <Stack gap={4}>
      <ErrorPanel error={continuing.error} />
      {profiles.length + networks.length > 0 && (
        <>
          <Text>{t('collect.member')}</Text>
          <Row wrap>
            {profiles.map(({ id, name, networkName }) => (
              <Button key={id} busy={continuing.isPending} onPress={() => continuing.mutate(id)}>
                {t('collect.continue', { name, network: networkName })}
              </Button>
            ))}
            {networks.map(({ id, name }) => (
              <Button key={id} onPress={() => setOwnNetwork(id)}>
                {t('join.own', { name })}
              </Button>
            ))}
          </Row>
        </>
      )}
      <MakerWays onChoose={onChoose} />
      <Text tone="quiet">{t('collect.hint')}</Text>
    </Stack>
  );
}
