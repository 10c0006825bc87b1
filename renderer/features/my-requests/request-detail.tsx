/** The detail pane of a buyer's own request. It shows the conditions, the terms and the offers that owners have made. */

import { CircleOff, Copy, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { isPast } from '../../../core/base/durations.ts';
import { checksOf } from '../../../core/proofs/conditions/coverage.ts';
import type { RequirementView } from '../../../core/trade/operations/requests.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Amount,
  Button,
  ConfirmDialog,
  Copyable,
  Count,
  DetailPane,
  Due,
  KeyValueList,
  LinkButton,
  LoadingPane,
  Menu,
  Notice,
  PersonName,
  Price,
  Query,
  Stack,
  StateBadge,
  TaskProgress,
  Time,
  toast,
} from '../../ui/index.ts';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { MisreadRequest } from '../open-requests/request-text.tsx';
import { Obstacle, QueuedNotice } from '../queue/notices.tsx';
import { useSavingAll } from '../received/saving.tsx';
import { checkName } from './check-choice.tsx';
import { Disclosure } from './disclosure.tsx';
import { useNowSeconds } from './now.ts';
import { OfferComparison } from './offer-comparison.tsx';
import { useRequestTitle } from './request-text.ts';
import { SimilarPrices } from './similar-prices.tsx';

interface RequestDetailProps {
  readonly requestId: string;
  readonly offerId: string | null;
  readonly onClose: () => void;
}

/** If `offerId` is set, the pane scrolls to that offer. */
export function RequestDetail({ requestId, offerId, onClose }: RequestDetailProps) {
  const requirement = useCall('requirement.get', { requestId });
  const t = useTexts('my-requests');
  return requirement.data === undefined ? (
    <LoadingPane title={t('request')} onClose={onClose} result={requirement} />
  ) : (
    <Loaded requirement={requirement.data} offerId={offerId} onClose={onClose} />
  );
}

interface LoadedProps {
  readonly requirement: RequirementView;
  readonly offerId: string | null;
  readonly onClose: () => void;
}

function Loaded({ requirement, offerId, onClose }: LoadedProps) {
  const t = useTexts('my-requests');
  const titleOf = useRequestTitle();
  const now = useNowSeconds();
  const { words, state, obstacle, marketClosed, isQueued } = requirement;
  const isDraft = state === 'drafted' || state === 'proved';
  const isOver = isPast(requirement.terms.deadline, now);
  const saving = useSavingAll(requirement.requestId, words);
  const purchases = useCall('offer.list', { side: 'consumer', requestId: requirement.requestId });
  return (
    <DetailPane
      title={titleOf(words)}
      badge={<StateBadge state={isQueued ? 'queued' : state} />}
      onClose={onClose}
      wide={requirement.offers > 0}
      actions={
        <>
          {purchases.data?.items.some(({ received }) => received) && saving.menu}
          {words !== null && (
            <LinkButton to={`/requirements/new/request/${requirement.requestId}`} icon={<Copy />}>
              {t('duplicate')}
            </LinkButton>
          )}
          <CloseRequest requirement={requirement} />
        </>
      }
      gap={6}
    >
      {saving.status}
      {marketClosed && !isOver && (
        <Notice kind="warning" title={t('marketClosed')}>
          {t('marketClosedText', { button: t('duplicate') })}
        </Notice>
      )}
      {words === null && <Notice kind="warning">{t('wordsMisleading')}</Notice>}
      {words !== null && isDraft && <ConditionRows words={words} checks={checksOf(words, requirement.terms)} />}
      {!isOver && <MisreadRequest words={words} />}
      {isQueued ? <QueuedNotice subject={requirement.requestId} error={obstacle} /> : <Obstacle error={obstacle} />}
      {isDraft && !isQueued && <Draft requirement={requirement} onDiscarded={onClose} />}
      {!isDraft && <Offers requirement={requirement} offerId={offerId} isOpen={state === 'open' && !isOver && !marketClosed} />}
      <Terms requirement={requirement} />
      {words !== null && <SimilarPrices words={words} />}
      <OnChain requirement={requirement} />
    </DetailPane>
  );
}

/** Lets the buyer publish or discard a request that is not on the chain yet. */
function Draft({
  requirement: { requestId, state },
  onDiscarded,
}: {
  readonly requirement: RequirementView;
  readonly onDiscarded: () => void;
}) {
  const t = useTexts('my-requests');
  const [isAsking, setAsking] = useState(false);
  const publication = useTask('requirement.continue');
  const discarding = useAction('requirement.discard');
  const resume = () =>
    publication.start({ requestId }, ({ publishedInBlock }) => {
      if (publishedInBlock !== null) toast({ kind: 'success', text: t('published') });
    });
  return (
    <Stack gap={3}>
      <Notice
        title={t(state === 'drafted' ? 'draftTitle' : 'provedTitle')}
        action={
          publication.running ? null : (
            <>
              <Button kind="primary" onPress={resume}>
                {t('continue')}
              </Button>
              <Menu
                label={t('moreActions')}
                items={[{ label: t('discard'), icon: <Trash2 />, danger: true, onAction: () => setAsking(true) }]}
              />
            </>
          )
        }
      >
        {t('draftText')}
      </Notice>
      <TaskProgress task={publication} title={t('publishing')} />
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('discardTitle')}
        confirmLabel={t('discard')}
        danger
        onConfirm={async () => {
          await discarding.run({ requestId });
          onDiscarded();
        }}
      >
        {t('discardText')}
      </ConfirmDialog>
    </Stack>
  );
}

interface OffersProps {
  readonly requirement: RequirementView;
  readonly offerId: string | null;
  readonly isOpen: boolean;
}

function Offers({ requirement, offerId, isOpen }: OffersProps) {
  const { requestId, words, terms } = requirement;
  const offers = useCall('requirement.offers', { requestId });
  return (
    <>
      {words !== null && !offers.data?.length && <ConditionRows words={words} checks={checksOf(words, terms)} />}
      <Query result={offers}>{(all) => <OfferComparison offers={all} requirement={requirement} offerId={offerId} isOpen={isOpen} />}</Query>
    </>
  );
}

function Terms({ requirement: { terms, words } }: { readonly requirement: RequirementView }) {
  const t = useTexts('my-requests');
  return (
    <Disclosure title={t('priceTitle')} isOpen={terms.exclusiveUntil > 0}>
      <KeyValueList
        columns={2}
        items={[
          { label: t('price'), value: <Price wei={terms.price} at="now" />, help: t('priceHelp') },
          { label: t('deposit'), value: <Amount wei={terms.deposit} at="now" />, help: t('depositHelp') },
          {
            label: t('deadline'),
            value: (
              <span>
                <Time seconds={terms.deadline} />, <Due seconds={terms.deadline} />
              </span>
            ),
          },
          terms.exclusiveUntil !== 0 && {
            label: t('exclusiveUntil'),
            value: <Time seconds={terms.exclusiveUntil} />,
            help: t('exclusiveUntilHelp'),
          },
          terms.checkOnDelivery !== undefined && {
            label: t('check'),
            value: t(`check.${checkName(terms, words)}`),
            help: t(`check.${checkName(terms, words)}.says`),
          },
          words?.named && { label: t('named.title'), value: t('named') },
          ...(words?.keywords.length ? [{ label: t('keywords'), value: words.keywords.join(', ') }] : []),
        ]}
      />
    </Disclosure>
  );
}

function OnChain({ requirement: { requestId, publisher, requirementHash, publishedInBlock } }: { readonly requirement: RequirementView }) {
  const t = useTexts('my-requests');
  return (
    <Disclosure title={t('details')}>
      <KeyValueList
        items={[
          { label: t('requestId'), value: <Copyable text={requestId} short /> },
          { label: t('publisher'), value: <PersonName address={publisher} side="consumer" /> },
          requirementHash !== null && { label: t('requirementHash'), value: <Copyable text={requirementHash} short /> },
          publishedInBlock !== null && { label: t('publishedInBlock'), value: <Count value={publishedInBlock} /> },
        ]}
      />
    </Disclosure>
  );
}

/** The menu with which a buyer closes one of its open requests for data. A dialog asks for confirmation first. */
function CloseRequest({ requirement: { requestId, closable } }: { readonly requirement: RequirementView }) {
  const t = useTexts('my-requests');
  const [isAsking, setAsking] = useState(false);
  const closing = useAction('requirement.close');
  return (
    <>
      {closable && (
        <Menu
          label={t('moreForRequest')}
          items={[{ label: t('close'), icon: <CircleOff />, danger: true, onAction: () => setAsking(true) }]}
        />
      )}
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('closeTitle')}
        confirmLabel={t('close')}
        danger
        onConfirm={async () => {
          await closing.run({ requestId });
          toast({ kind: 'success', text: t('closed') });
        }}
      >
        <p>{t('closeText')}</p>
        <p>{t('closeConsequence')}</p>
      </ConfirmDialog>
    </>
  );
}
