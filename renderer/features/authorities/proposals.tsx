/**
 * Lists the proposed actions in a network that several companies run together. Each company has one authority, and a proposal needs the
 * approval of a majority of them. The operator can approve or refuse each proposal for their own company.
 */

import { useState } from 'react';
import type { ProposalView } from '../../../core/network/operations/operator-views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, Button, Card, ConfirmDialog, Copyable, ErrorPanel, formatTime, Row, Stack, Text, TextField } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './authorities.module.css';

const tones = {
  waiting: 'warning',
  approved: 'accent',
  refused: 'danger',
  done: 'success',
  dropped: 'neutral',
  expired: 'neutral',
} as const;

export function Proposals({ networkId }: { readonly networkId: string }) {
  const t = useTexts('authorities');
  const { data = [], error } = useCall('ownNetwork.proposals', { networkId }, { everyMs: 3_000 });
  if (data.length === 0) return <ErrorPanel error={error} compact />;
  const cards = (...states: ProposalView['state'][]) =>
    data
      .filter(({ state }) => states.includes(state))
      .map((proposal) => <Proposal key={proposal.id} networkId={networkId} proposal={proposal} />);
  const closed = cards('refused', 'done', 'dropped', 'expired').reverse();
  return (
    <Stack gap={3}>
      <ErrorPanel error={error} compact />
      {cards('waiting', 'approved')}
      {closed.length > 0 && (
        <Disclosure title={t('proposals.closed', { number: closed.length })} gap={3}>
          {closed}
        </Disclosure>
      )}
    </Stack>
  );
}

function Proposal({ networkId, proposal }: { readonly networkId: string; readonly proposal: ProposalView }) {
  const t = useTexts('authorities');
  const language = useLanguage();
  const localize = useLocalizedText();
  const deciding = useTask('ownNetwork.decideProposal');
  const [asked, setAsked] = useState<'approve' | 'refuse' | 'explain' | null>(null);
  const [reason, setReason] = useState('');
  const { id, state, proposer, signed, waitsFor, needed, untilMs, remarks } = proposal;
  const isOpen = state === 'waiting' || state === 'approved' || state === 'refused';
  const awaited = state === 'waiting' ? [t('proposal.you'), ...waitsFor] : waitsFor;
  const description = <p className={styles.words}>{localize(proposal.words)}</p>;
  const askButton = (step: NonNullable<typeof asked>) => (
    <Button kind={step === 'approve' ? 'secondary' : 'quiet'} onPress={() => setAsked(step)}>
      {t(step)}
    </Button>
  );
  const close = () => {
    setAsked(null);
    setReason('');
  };
  const decide = () => {
    const decision = { networkId, id, outcome: asked === 'refuse' ? 'refused' : 'approved' } as const;
    return deciding.run(reason.trim() === '' ? decision : { ...decision, reason: reason.trim() });
  };
  return (
    <Card gap={3}>
      <Row justify="between" wrap>
        <Text as="h2" strong>
          {t('proposal', { proposer })}
        </Text>
        <Badge tone={tones[state]}>{t(`proposal.${state}`)}</Badge>
      </Row>
      {description}
      {remarks.length > 0 && <p className={styles.words}>{remarks.map((remark) => localize(remark)).join('\n')}</p>}
      {awaited.length > 0 && <Text>{t('proposal.waitsFor', { names: awaited.join(', ') })}</Text>}
      {isOpen && (
        <Text tone="quiet">
          {signed.length > 0 && t('proposal.signed', { names: signed.join(', ') })}{' '}
          {t('proposal.needs', { count: needed, time: formatTime(untilMs, language) })}
        </Text>
      )}
      <Row justify="between" wrap>
        <Row wrap>
          {(state === 'waiting' || state === 'refused') && askButton('approve')}
          {state === 'waiting' && askButton('refuse')}
          {state === 'approved' && askButton('explain')}
        </Row>
        <Copyable text={id} label={t('proposal.id')} />
      </Row>
      {asked !== null && (
        <ConfirmDialog isOpen onClose={close} title={t(`${asked}.title`)} confirmLabel={t(asked)} onConfirm={decide}>
          {description}
          {asked === 'approve' && <p>{t('approve.text')}</p>}
          <TextField label={t('reason')} value={reason} onChange={setReason} maxLength={500} help={t('reason.help')} />
        </ConfirmDialog>
      )}
    </Card>
  );
}
