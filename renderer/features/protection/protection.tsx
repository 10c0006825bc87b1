/**
 * Shows an owner or a buyer how one trade was protected: what each party could see, the steps from request to payment, and the limits of
 * the protection. The user can verify the trade again, and save evidence. The explanatory sentences come from the backend.
 */
import { ShieldCheck } from 'lucide-react';
import { useEffect } from 'react';
import type { ProtectionView, TradeRef } from '../../../core/program/operations/protection.ts';
import { sampleNetworkName } from '../../../electron/views.ts';
import { call, useCall, useTask } from '../../api/client.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, Query, Section, TaskProgress, toastError } from '../../ui/index.ts';
import { SaveEvidence } from '../evidence/save-evidence.tsx';
import { SentenceList } from '../evidence/sentence-list.tsx';
import { CheckResults } from './check-results.tsx';
import { KeyTradeNotice } from './key-trade-notice.tsx';
import { PartyDiagram } from './party-diagram.tsx';
import { Steps } from './steps.tsx';

/**
 * The view is polled, because no event reports that the network is reachable again, or that the profile's delegate (its unattended
 * background program) has advanced the trade.
 */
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
    <Section title={t(view.isOnlySigned ? 'titleOfPeriod' : 'title')} actions={actions} gap={4}>
      <KeyTradeNotice trade={view} />
      {view.isOffline && <Notice>{t('offline')}</Notice>}
      <TaskProgress task={checking} title={t('checking')} />
      {checking.value !== undefined && <CheckResults {...checking.value} />}
      {!view.isOnlySigned && <PartyDiagram view={view} />}
      <Steps view={view} />
      <Notice title={t('limits')}>
        <SentenceList sentences={view.limits} />
      </Notice>
    </Section>
  );
}

/**
 * New users follow a checklist with sample data, whose last step is to view this page for a paid trade. This hook marks that step as done.
 */
function useChecklistStep({ steps }: ProtectionView): void {
  const { hasSeenProtection } = useApp().settings;
  const isSample = useProfile()?.networkName === sampleNetworkName;
  const isPaid = steps.some(({ id, state }) => id === 'payment' && state === 'done');
  useEffect(() => {
    if (isSample && isPaid && !hasSeenProtection) call('app.settings', { hasSeenProtection: true }).catch(toastError);
  }, [isSample, isPaid, hasSeenProtection]);
}
