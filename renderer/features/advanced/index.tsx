/**
 * The operator's Advanced screen. Its tabs show blocks, throughput, and services with their logs.
 * In further tabs, the operator can send coins or create a network.
 */

import type { ReactNode } from 'react';
import { useLocation, useRoute } from 'wouter';
import { useNextScreen } from '../../app/next-screen.ts';
import { useTexts } from '../../app/texts.ts';
import { Page, PageHeader, Stack, Tabs } from '../../ui/index.ts';
import { RunNetwork } from '../first-start/run-network.tsx';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { BlockPage } from './block.tsx';
import { Blocks } from './blocks.tsx';
import { Certificates } from './certificates.tsx';
import { Funding } from './funding.tsx';
import { Logs } from './logs.tsx';
import { Pace } from './pace.tsx';
import { Revocation } from './revocation.tsx';
import { Services } from './services.tsx';

export default function Advanced() {
  const t = useTexts('network');
  const ofRestore = useTexts('restore');
  const { network, choice } = useOwnNetwork();
  const [, navigate] = useLocation();
  const openNext = useNextScreen();
  const [, params] = useRoute<{ view: string; block?: string }>('/advanced/:view/:block?');
  const networkId = network?.id ?? '';
  const running = (content: ReactNode) => (
    <WhileRunning key={networkId} network={network}>
      {() => content}
    </WhileRunning>
  );
  const blocks = /^\d{1,15}$/.test(params?.block ?? '') ? (
    <BlockPage networkId={networkId} number={Number(params?.block)} />
  ) : (
    <Blocks networkId={networkId} />
  );
  const services = (
    <Stack gap={8}>
      <Services networkId={networkId} />
      {network?.stage === 'ready' && !network.isNode && <Certificates key={networkId} networkId={networkId} />}
      <Logs networkId={networkId} />
    </Stack>
  );
  const ofNetwork = [
    { id: 'blocks', label: t('blocks'), content: running(blocks) },
    { id: 'pace', label: t('pace'), content: running(<Pace networkId={networkId} />) },
    { id: 'services', label: t('services'), content: services },
    { id: 'coins', label: t('fund'), content: running(<Funding networkId={networkId} />) },
    { id: 'revoke', label: ofRestore('revoke'), content: running(<Revocation networkId={networkId} />) },
  ];
  const tabs = [
    ...(network === null ? [] : ofNetwork),
    { id: 'new', label: t('new'), content: <RunNetwork onDone={(to = '/') => openNext(to)} /> },
  ];
  const selected = (tabs.find(({ id }) => id === params?.view) ?? tabs[0])?.id ?? '';
  return (
    <Page>
      <PageHeader title={t('advanced')} actions={choice} />
      <Tabs label={t('advanced')} selected={selected} onSelect={(view) => navigate(`/advanced/${view}`)} tabs={tabs} />
    </Page>
  );
}
