/**
 * The detail pane of a share, as the invited partner who receives the data sees it. It shows the partner's next step, such as joining the
 * network, agreeing to the price and terms, or telling the owner a code by phone. Once data has arrived, it shows the readings.
 */
import { Pencil } from 'lucide-react';
import { useState } from 'react';
import type { InvitationView } from '../../../core/features/shares/operations/shares.ts';
import { call, useCall, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  ButtonRow,
  Card,
  ConfirmDialog,
  DetailPane,
  ErrorPanel,
  IconButton,
  KeyValueList,
  LinkButton,
  Menu,
  Notice,
  Row,
  TaskProgress,
  Text,
  usePerson,
} from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { Agreement } from '../listings/agreement.tsx';
import { CoinsField } from '../listings/fields.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { typedCoins, weiOf } from '../listings/typed.ts';
import { Party } from '../names/party.tsx';
import { Naming } from '../people/naming.tsx';
import { MissingRole } from '../roles/add-role.tsx';
import { BudgetSum, useUsualBudget } from '../subscriptions/fleet-budget.tsx';
import { Viewer } from '../viewer/viewer.tsx';
import { DeliveryNotice, refOf, ShareBadge, useShareFormat } from './facts.tsx';
import { useSealFacts } from './readers.tsx';
import { isTaken, useHandOver } from './use-shares.ts';

interface InvitationProps {
  readonly invitation: InvitationView;
}

/** Returns the viewer's subject for the received data, and its route on the "Purchases" screen. Returns null if nothing has arrived. */
function receivedOf({ delivered, offerId, subscriptionId }: InvitationView) {
  if (delivered === 0) return null;
  if (subscriptionId !== null)
    return { subject: { kind: 'subscription', id: subscriptionId }, route: `/subscriptions/${subscriptionId}` } as const;
  return offerId === null ? null : ({ subject: { kind: 'purchase', id: offerId }, route: `/received/${offerId}` } as const);
}

export function InvitationDetail({ invitation, onClose }: InvitationProps & { readonly onClose: () => void }) {
  const t = useTexts('shares');
  const [isRemoving, setRemoving] = useState(false);
  const { title, kind, state } = invitation;
  const received = receivedOf(invitation);
  const actions = (
    <>
      {received && <LinkButton to={received.route}>{t('received')}</LinkButton>}
      <Menu label={t('more')} items={[{ label: t('remove'), danger: true, onAction: () => setRemoving(true) }]} />
    </>
  );
  return (
    <DetailPane wide title={title} badge={<ShareBadge share={invitation} />} actions={actions} onClose={onClose} gap={5}>
      <InvitationStep invitation={invitation} />
      {received && <Viewer subject={received.subject} name={title} />}
      <InvitationFacts invitation={invitation} />
      {kind === 'feed' && (state === 'waiting' || state === 'receiving') && !isTaken(invitation) && <KeepRunning />}
      <ConfirmDialog
        isOpen={isRemoving}
        onClose={() => setRemoving(false)}
        title={t('remove.title')}
        confirmLabel={t('remove')}
        danger
        onConfirm={() => call('invitation.remove', refOf(invitation)).then(onClose)}
      >
        {t('remove.text')}
      </ConfirmDialog>
    </DetailPane>
  );
}

export function InvitationFacts({ invitation }: InvitationProps) {
  const t = useTexts('shares');
  const ofCatalogue = useTexts('catalogue');
  const format = useShareFormat();
  const seal = useSealFacts();
  const { terms, code, sealed, isConfirmed, isVouched, state } = invitation;
  // Keep showing the code after the confirmation.
  // An attacker who swapped the invitation could confirm without a phone call, so the real owner may still call and ask for the code.
  const keepsCode = code !== null && sealed && isConfirmed && !isVouched && state !== 'ended';
  return (
    <KeyValueList
      items={[
        { label: t('owner'), value: <Owner invitation={invitation} /> },
        seal.folded(invitation),
        keepsCode && { label: t('code.own'), value: code },
        { label: t('time'), value: format.time(invitation) },
        { label: t('price'), value: format.price(invitation) },
        terms !== null && { label: ofCatalogue('terms.title'), value: <TermsName terms={terms} /> },
      ]}
    />
  );
}

function Owner({ invitation: { owner, ownerLabel } }: InvitationProps) {
  const { address } = owner;
  const localize = useLocalizedText();
  const t = useTexts('people');
  const [isNaming, setNaming] = useState(false);
  const { label: who, hasPrivateName } = usePerson()(address, 'owner');
  if (isNaming) return <Naming address={address} side="owner" onDone={() => setNaming(false)} />;
  return (
    <Row wrap>
      {ownerLabel !== null && !hasPrivateName && owner.name === null && <Text>{localize(ownerLabel)}</Text>}
      <Party address={address} side="owner" />
      <IconButton label={t(hasPrivateName ? 'changeName' : 'giveName', { who })} icon={<Pencil />} onPress={() => setNaming(true)} />
    </Row>
  );
}

export function InvitationStep({ invitation }: InvitationProps) {
  const handOverError = useHandOver();
  return (
    <>
      <DeliveryNotice share={invitation} />
      {invitation.state === 'needs-delegate' && invitation.obstacle === null && <ErrorPanel error={handOverError} compact />}
      <NextStep invitation={invitation} />
      {invitation.isVouched && invitation.code !== null && <Code code={invitation.code} why="vouched" />}
    </>
  );
}

function NextStep({ invitation }: InvitationProps) {
  const t = useTexts('shares');
  const { state, code, price, terms, isConfirmed, delivery, delivered } = invitation;
  if (isTaken(invitation)) return null;
  switch (state) {
    case 'joining':
      return <Joining />;
    case 'needs-role':
      return <MissingRole wanted="consumer" />;
    case 'needs-consent':
      return <Consent key={`${price} ${terms?.hash}`} invitation={invitation} />;
    case 'needs-delegate':
    case 'waiting':
      if (code === null) return <Notice>{t('next.preparing')}</Notice>;
      return isConfirmed ? null : <Code code={code} why="unconfirmed" />;
    case 'receiving':
      return <NewVersion invitation={invitation} />;
    case 'delivered':
      return null;
    case 'ended':
    case 'stopped':
      return delivery === null && <Notice>{t(delivered > 0 ? `next.${state}` : `next.${state}.empty`)}</Notice>;
  }
}

export function Joining() {
  const t = useTexts('shares');
  const ofSettings = useTexts('settings');
  const state = useCall('identity.get', {}).data?.state ?? 'pending';
  if (state === 'pending') return <Notice>{t('next.joining')}</Notice>;
  if (state === 'approved' || state === 'enrolled') return <Notice>{t('next.preparing')}</Notice>;
  const action = <LinkButton to="/settings/identity">{t('show')}</LinkButton>;
  return (
    <Notice kind="warning" action={action}>
      {ofSettings(`identity.${state}`)}
    </Notice>
  );
}

function Code({ code, why }: { readonly code: string; readonly why: 'unconfirmed' | 'vouched' }) {
  const t = useTexts('shares');
  return (
    <Card title={t('next.code')} gap={3}>
      <Text size="title" strong>
        {code}
      </Text>
      <Text tone="quiet">{t(`next.code.${why}`)}</Text>
    </Card>
  );
}

function Consent({ invitation }: InvitationProps) {
  const t = useTexts('shares');
  const language = useLanguage();
  const format = useShareFormat();
  const consenting = useTask('invitation.consent');
  const { kind, price, terms } = invitation;
  const [isAgreed, setAgreed] = useState(terms === null);
  const needsBudget = kind === 'feed' && price !== '0';
  const usual = useUsualBudget(BigInt(price));
  const [typed, setTyped] = useState(needsBudget && usual !== null ? typedCoins(usual, language) : '');
  const budget = weiOf(typed, language);
  const isCovered = !needsBudget || BigInt(budget ?? 0) >= BigInt(price);
  const consent = { ...refOf(invitation), price, ...(terms !== null && { terms: terms.hash }), ...(budget !== null && { budget }) };
  return (
    <Card title={price === '0' ? t('consent.terms') : t('consent.price', { price: format.price(invitation) })} gap={3}>
      {terms !== null && <Agreement terms={terms} isAgreed={isAgreed} onChange={setAgreed} />}
      {needsBudget && <CoinsField label={t('budget')} value={typed} onChange={setTyped} help={t('budget.help')} autoFocus />}
      {needsBudget && <BudgetSum budget={budget} />}
      <TaskProgress task={consenting} />
      <ButtonRow kind="primary" busy={consenting.running} isDisabled={!isAgreed || !isCovered} onPress={() => consenting.start(consent)}>
        {t(price === '0' ? 'accept' : 'consent')}
      </ButtonRow>
    </Card>
  );
}

/** Shows a notice if the owner has set a new price, which needs the partner's consent. */
function NewVersion({ invitation: { subscriptionId, listingId } }: InvitationProps) {
  const t = useTexts('subscriptions');
  const subscription = useCall('subscription.list', { listingId }).data?.find((each) => each.subscriptionId === subscriptionId);
  if (!subscription?.newVersion) return null;
  const review = <LinkButton to={`/subscriptions/${subscriptionId}`}>{t('accept.review')}</LinkButton>;
  return (
    <Notice title={t('accept.notice')} action={review}>
      {t('accept.notice.text')}
    </Notice>
  );
}
