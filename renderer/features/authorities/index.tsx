/** The operator's Authorities screen: open proposals, the status of each company's authority, and the proving keys. */

import { useTexts } from '../../app/texts.ts';
import { Page, PageHeader, Stack } from '../../ui/index.ts';
import { HostCeremony } from '../ceremony/host-ceremony.tsx';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { NodeChanges } from '../node/node-changes.tsx';
import { YourNode } from '../node/your-node.tsx';
import { Companies } from './companies.tsx';
import { OwnNode } from './own-node.tsx';
import { Proposals } from './proposals.tsx';
import { QualityKey } from './quality-key.tsx';

export default function Authorities() {
  const t = useTexts('authorities');
  const { network, choice } = useOwnNetwork();
  return (
    <Page>
      <PageHeader title={t('title')} lead={t('lead')} actions={choice} />
      <WhileRunning network={network}>
        {(running) => (
          <Stack key={running.id} gap={8}>
            <NodeChanges network={running} />
            <Proposals networkId={running.id} />
            <Companies network={running} />
            <YourNode network={running} />
            {!running.isNode && <OwnNode network={running} />}
            <HostCeremony network={running} />
            <QualityKey networkId={running.id} />
          </Stack>
        )}
      </WhileRunning>
    </Page>
  );
}
