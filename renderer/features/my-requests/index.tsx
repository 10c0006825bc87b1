/** Selects one of the buyer's request screens by route: the list with its detail pane, or the form for a new request. */

import { useLocation, useRoute } from 'wouter';
import { useCall } from '../../api/client.ts';
import { DraftForm } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { LoadingPane, SplitView } from '../../ui/index.ts';
import { NewRequest } from './new-request.tsx';
import { RequestDetail } from './request-detail.tsx';
import { RequestList } from './request-list.tsx';

/**
 * Routes: `/requirements`, `/requirements/new/:source?/:id?` and `/requirements/:requestId`.
 * `/requirements/offers/:offerId` opens the request that an offer belongs to.
 */
export default function MyRequests() {
  const t = useTexts('my-requests');
  const [, navigate] = useLocation();
  const [isNew, from] = useRoute('/requirements/new/:source?/:id?');
  const [, params] = useRoute('/requirements/:requestId');
  const [, offered] = useRoute('/requirements/offers/:offerId');
  const offerId = offered?.offerId ?? null;
  const offer = useCall('offer.get', { offerId: offerId ?? '0' }, { enabled: offerId !== null });
  if (isNew)
    return (
      <DraftForm key={from.id ?? from.source}>
        <NewRequest source={from.source ?? ''} id={from.id ?? ''} />
      </DraftForm>
    );
  const requestId = params?.requestId ?? offer.data?.requestId ?? null;
  const close = () => navigate('/requirements');
  return (
    <SplitView
      list={<RequestList selected={requestId} />}
      detail={
        requestId !== null ? (
          <RequestDetail key={requestId} requestId={requestId} offerId={offerId} onClose={close} />
        ) : offerId !== null ? (
          <LoadingPane title={t('request')} onClose={close} result={offer} />
        ) : null
      }
      detailLabel={t('request')}
      onClose={close}
    />
  );
}
