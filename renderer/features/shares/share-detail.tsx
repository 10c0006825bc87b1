/**
 * The detail pane of a share, as its owner sees it. A share gives data to one partner: the owner sends an invitation file, and then
 * confirms the partner by entering a code that the partner reads out on the phone. The pane guides the owner through these steps, lists who
 * has tried to use the invitation, and lets the owner end the share.
 */
import { useState } from 'react';
import { Link } from 'wouter';
import type { ShareView } from '../../../core/features/shares/operations/shares.ts';
import { signerCode } from '../../../core/platform/rules/network/signer-code.ts';
import { type Action, call, useAction, useCall } from '../../api/client.ts';
import { feedRoute } from '../../app/item-routes.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  ButtonRow,
  ConfirmButton,
  ConfirmDialog,
  ConfirmedName,
  DetailPane,
  ErrorPanel,
  Form,
  formatCount,
  Hint,
  KeyValueList,
  LinkButton,
  Notice,
  PersonName,
  Section,
  Stack,
  Text,
  TextField,
  Time,
} from '../../ui/index.ts';
import { Lines } from '../listings/facts.tsx';
import styles from '../listings/listings.module.css';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Party } from '../names/party.tsx';
import { DeliveryNotice, refOf, ShareBadge, useShareFormat } from './facts.tsx';
import { InvitationMail } from './invitation-mail.tsx';
import { useSealFacts } from './readers.tsx';
import { useSinceBackup } from './since-backup.tsx';
import { isOver, nameOfShare } from './use-shares.ts';

const STRETCHES_SHOWN = 5;

interface ShareProps {
  readonly share: ShareView;
}

interface Confirming extends ShareProps {
  readonly confirming: Action<'share.confirm'>;
  readonly sinceBackup: boolean;
}

export function EndShare({ share }: ShareProps) {
  const t = useTexts('shares');
  const name = useShareFormat().party(share);
  return (
    <ConfirmButton label={t('end')} title={t('end.title', { name })} danger onConfirm={() => call('share.end', refOf(share))}>
      <p>{t('end.text')}</p>
      <p>{t('end.stays')}</p>
      <KeyValueList items={[{ label: t('delivered'), value: <Delivered share={share} /> }]} />
    </ConfirmButton>
  );
}

export function ShareDetail({ share, onClose }: ShareProps & { readonly onClose: () => void }) {
  const t = useTexts('shares');
  const name = useShareFormat().party(share);
  const confirming = useAction('share.confirm');
  const { sinceBackup, field } = useSinceBackup([share]);
  const { state } = share;
  const needsPartner = share.partner === null && !isOver(share);
  const again = share.partner !== null && (
    <Button kind="primary" busy={confirming.running} onPress={() => confirming.start({ ...refOf(share), again: true, sinceBackup })}>
      {t('confirm.again')}
    </Button>
  );
  return (
    <DetailPane
      title={nameOfShare(share)}
      lead={t('to', { name })}
      badge={<ShareBadge share={share} />}
      actions={!isOver(share) && <EndShare share={share} />}
      onClose={onClose}
      gap={5}
    >
      <DeliveryNotice share={share} />
      {share.kind === 'feed' && !isOver(share) && <PausedFeed share={share} />}
      {state === 'restored' && (
        <Notice kind="warning" action={again}>
          {t('restored')}
        </Notice>
      )}
      {field}
      {isOver(share) && <Notice kind={state === 'ending' ? 'warning' : 'info'}>{`${t(state, { name })} ${t('end.stays')}`}</Notice>}
      {state === 'invited' && <InvitationMail share={share} />}
      {needsPartner && <PhoneCall share={share} confirming={confirming} sinceBackup={sinceBackup} />}
      {share.isVouched && state === 'active' && (
        <Section title={t('vouched')} lead={t('vouched.text', { name })}>
          <CodeForm share={share} confirming={confirming} sinceBackup={sinceBackup} />
        </Section>
      )}
      <ErrorPanel error={confirming.error} compact />
      {share.attempts.length > 0 && (
        <Attempts share={share} confirming={confirming} sinceBackup={sinceBackup} needsPartner={needsPartner} />
      )}
      <Facts share={share} />
      {needsPartner && state !== 'invited' && <InvitationMail share={share} />}
    </DetailPane>
  );
}

function PausedFeed({ share }: ShareProps) {
  const t = useTexts('shares');
  const feed = useCall('feed.list', {}).data?.find(({ listingId }) => listingId === share.listingId);
  if (feed?.state !== 'paused') return null;
  const action = <LinkButton to={feedRoute(feed.name)}>{t('show')}</LinkButton>;
  return (
    <Notice kind="warning" action={action}>
      {t('paused')}
    </Notice>
  );
}

/** The section for the phone call with the partner. The owner reads out the network's code, and enters the partner's code. */
function PhoneCall({ share, confirming, sinceBackup }: Confirming) {
  const t = useTexts('shares');
  const name = useShareFormat().party(share);
  return (
    <Section title={t('call', { name })} gap={4}>
      <NetworkCode share={share} />
      <CodeForm share={share} confirming={confirming} sinceBackup={sinceBackup} />
    </Section>
  );
}

/**
 * Shows the network's code, which the partner compares with its invitation.
 * The code may have changed since then, so the codes of the saved invitations take priority over the current one.
 */
function NetworkCode({ share: { shareId } }: ShareProps) {
  const t = useTexts('shares');
  const saved = useCall('share.networkCodes', { shareId });
  const network = useCall('network.file', {}, { enabled: saved.data?.length === 0 });
  if (saved.data === undefined) return <ErrorPanel error={saved.error} compact />;
  const [code = network.data && signerCode(network.data.signer), ...earlier] = saved.data;
  if (code === undefined) return <ErrorPanel error={network.error} compact />;
  return (
    <Stack gap={1}>
      <Text>{t('call.network')}</Text>
      <Text size="large" strong>
        {code}
      </Text>
      {earlier.length > 0 && <Text tone="quiet">{t('call.earlier', { codes: earlier.join(', ') })}</Text>}
      {saved.data.length === 0 && <Text tone="quiet">{t('call.unknown')}</Text>}
    </Stack>
  );
}

function CodeForm({ share, confirming, sinceBackup }: Confirming) {
  const t = useTexts('shares');
  const name = useShareFormat().party(share);
  const [code, setCode] = useState('');
  const submit = () => {
    if (code.trim() !== '') confirming.start({ ...refOf(share), code, sinceBackup });
  };
  if (share.state === 'invited') return <Notice>{t('invited', { name })}</Notice>;
  return (
    <Form onSubmit={submit} gap={3}>
      <TextField
        label={t('code')}
        value={code}
        onChange={setCode}
        help={t('code.help', { name })}
        maxLength={100}
        autoFocus={share.partner === null}
      />
      <ButtonRow kind="primary" type="submit" busy={confirming.running} isDisabled={code.trim() === ''}>
        {t('confirm')}
      </ButtonRow>
    </Form>
  );
}

/**
 * Lists the members who have tried to use the invitation.
 * The owner can choose one with a confirmed company name as the partner, without a code.
 */
function Attempts({ share, confirming, sinceBackup, needsPartner }: Confirming & { readonly needsPartner: boolean }) {
  const t = useTexts('shares');
  const [vouchedFor, setVouchedFor] = useState<string | null>(null);
  const confirmName = (name: string) => (share.sealed ? setVouchedFor(name) : confirming.start({ ...refOf(share), name, sinceBackup }));
  const key = needsPartner ? 'asking' : 'attempts';
  // Refresh the confirmed names. Cached names can be ten minutes old, and a new member gets its name just before it uses the invitation.
  const addresses = share.attempts.filter(({ name, canBeConfirmed }) => canBeConfirmed && name === null).map(({ address }) => address);
  const fresh = useCall('person.confirmed', { addresses, refresh: true }, { enabled: needsPartner && addresses.length > 0 }).data;
  const attempts = share.attempts.map((attempt) => ({
    ...attempt,
    name: attempt.name ?? fresh?.find(({ address }) => address === attempt.address) ?? null,
  }));
  return (
    <Section title={t(key)} lead={t(`${key}.text`)}>
      <ul aria-label={t(key)} className={styles.entries}>
        {attempts.map(({ address, name, atMs, canBeConfirmed }) => (
          <li key={address}>
            <div>
              {name === null ? <PersonName address={address} /> : <ConfirmedName name={name.name} />}
              <Hint>
                <Time ms={atMs} />
              </Hint>
            </div>
            {needsPartner && canBeConfirmed && name !== null && (
              <Button isDisabled={confirming.running} onPress={() => confirmName(name.name)}>
                {t('confirm.name')}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {vouchedFor !== null && (
        <ConfirmDialog
          isOpen
          onClose={() => setVouchedFor(null)}
          title={t('byName.title', { name: vouchedFor })}
          confirmLabel={t('byName')}
          onConfirm={() => call('share.confirm', { ...refOf(share), name: vouchedFor, sinceBackup })}
        >
          <p>{t('byName.text')}</p>
          {share.kind === 'feed' && <p>{t('byName.feed')}</p>}
          <p>{t('byName.later')}</p>
        </ConfirmDialog>
      )}
    </Section>
  );
}

function Facts({ share }: ShareProps) {
  const t = useTexts('shares');
  const format = useShareFormat();
  const seal = useSealFacts();
  const { partner, datasetId, feed, title } = share;
  const route = feed === null ? datasetId && `/datasets/${datasetId}` : feedRoute(share.listingId);
  return (
    <KeyValueList
      items={[
        partner !== null && { label: t('partner'), value: <Party address={partner.address} side="consumer" /> },
        seal.folded(share),
        { label: t('data'), value: route === null ? title : <Link to={route}>{feed ?? title}</Link> },
        { label: t('time'), value: format.time(share) },
        { label: t('price'), value: format.price(share) },
        { label: t('delivered'), value: <Delivered share={share} /> },
      ]}
    />
  );
}

function Delivered({ share: { kind, delivered, stretches } }: ShareProps) {
  const t = useTexts('shares');
  const language = useLanguage();
  const { time } = useShareFormat();
  if (delivered === 0) return t('delivered.nothing');
  if (kind === 'dataset') return t('delivered.dataset');
  const title = t('delivered.periods', { count: delivered, periods: formatCount(delivered, language) });
  return (
    <Disclosure title={title} isOpen={stretches.length <= STRETCHES_SHOWN}>
      <Lines lines={stretches.map(time)} />
    </Disclosure>
  );
}
