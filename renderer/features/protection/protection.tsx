/** Shows an owner or a buyer how one trade was protected: the parties, the steps and the limits. Core supplies the sentences. */
import { ShieldCheck } from 'lucide-react';
import { useEffect } from 'react';
import type { ProtectionView, TradeRef } from '../../../core/operations/protection.ts';
import { sampleNetworkName } from '../../../electron/views.ts';
import { call, useCall, useTask } from '../../api/client.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, Query, Section, Stack, TaskProgress, toastError } from '../../ui/index.ts';
import { SaveEvidence } from '../evidence/save-evidence.tsx';
import { SentenceList } from '../evidence/sentence-list.tsx';
import { CheckResults } from './check-results.tsx';
import { PartyDiagram } from './party-diagram.tsx';
import { Steps } from './steps.tsx';

/** No event announces a delegate's steps, or that the network is back. */
const REFRESH_MS = 15_000;

export function Protection({ trade }: { readonly trade: TradeRef }) {
  const result = useCall('protection.get', trade, { everyMs: REFRESH_MS });
  return <Query result={result}>{(view) => <Explanation trade={trade} view={view} />}</Query>;
}

function Explanation({ trade, view }: { readonly trade: TradeRef; readonly view: ProtectionView }) {
  const t = useTexts('protection');
  const checking = useTask('protection.check');
  useChecklistStep(view);
  const actions = (
    <>
      {view.hasEvidence && <SaveEvidence trade={trade} />}
      <Button icon={<ShieldCheck />} busy={checking.running} onPress={() => checking.start(trade)}>
        {t(checking.value === undefined ? 'checkNow' : 'checkAgain')}
      </Button>
    </>
  );
  return (
    <Section title={t('title')} actions={actions}>
      <Stack gap={4}>
        {view.isOffline && <Notice kind="info">{t('offline')}</Notice>}
        <TaskProgress task={checking} title={t('checking')} />
        {checking.value !== undefined && <CheckResults {...checking.value} />}
        <PartyDiagram view={view} />
        <Steps view={view} />
        <Notice kind="info" title={t('limits')}>
          <SentenceList sentences={view.limits} />
        </Notice>
      </Stack>
    </Section>
  );
}

/** Ticks the last step of the sample's checklist once the user sees a paid trade of the sample. */
function useChecklistStep({ steps }: ProtectionView): void {
  const { hasSeenProtection } = useApp().settings;
  const isSample = useProfile()?.networkName === sampleNetworkName;
  const isPaid = steps.some(({ id, state }) => id === 'payment' && state === 'done');
  useEffect(() => {
    if (isSample && isPaid && !hasSeenProtection) call('app.settings', { hasSeenProtection: true }).catch(toastError);
  }, [isSample, isPaid, hasSeenProtection]);
}
