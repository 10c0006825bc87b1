/** The network settings: the status of the profile's network, and a link to the operator's screens. */

import { operatorPath } from '../../app/routes.tsx';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { LinkButton, Row } from '../../ui/index.ts';
import { JoinedNetwork } from '../network/joined-network.tsx';
import { WebhookSection } from '../network/webhook.tsx';
import { MovedNetwork } from './moved-network.tsx';

export function NetworkSettings() {
  const t = useTexts('settings');
  const { networks } = useApp();
  const profile = useProfile();
  return (
    <>
      <JoinedNetwork isOwn={networks.some(({ id, groups }) => id === profile?.networkId && groups.length > 0)} />
      <MovedNetwork />
      {profile?.delegate && <WebhookSection />}
      <Row>
        <LinkButton to={operatorPath}>{t('network.operate')}</LinkButton>
      </Row>
    </>
  );
}
