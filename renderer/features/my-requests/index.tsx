/** Selects one of the buyer's request screens by route: the list with its detail pane, or the form for a new request. */

import { useLocation, useRoute } from 'wouter';
import { useCall } from '../../api/client.ts';
import { DraftForm } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { LoadingPane, Query, SplitView } from '../../ui/index.ts';
import { decimalMarkOf } from './decimal-input.ts';
import { listedFilter, startFromListing, startFromRequest, startFromSample } from './draft-sources.ts';
import { RequestBuilder } from './request-builder.tsx';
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

/**
 * The page for a new request.
 * If the route refers to an existing request, a catalogue entry or the sample, the form starts with its values.
 */
function NewRequest({ source, id }: { readonly source: string; readonly id: string }) {
  const t = useTexts('my-requests');
  const mark = decimalMarkOf(useLanguage());
  const request = useCall('requirement.get', { requestId: id }, { enabled: source === 'request' });
  const listed = source === 'catalogue' ? listedFilter(id) : null;
  const catalogue = useCall('catalogue.list', listed ?? {}, { enabled: listed !== null });
  if (source === 'sample') return <RequestBuilder first={startFromSample(t('sampleTitle'))} />;
  if (source === 'request')
    return <Query result={request}>{({ words, terms }) => <RequestBuilder first={words && startFromRequest(words, terms, mark)} />}</Query>;
  if (listed === null) return <RequestBuilder first={null} />;
  const entry = catalogue.data?.items[0];
  return <Query result={catalogue}>{() => <RequestBuilder first={entry === undefined ? null : startFromListing(entry)} />}</Query>;
}
