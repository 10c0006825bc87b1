/**
 * The page for a new request.
 * If the route refers to an existing request, a catalogue entry or the sample, the form starts with its values.
 */
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Query } from '../../ui/index.ts';
import { decimalMarkOf } from './decimal-input.ts';
import { listedFilter, startFromListing, startFromRequest, startFromSample } from './draft-sources.ts';
import { RequestBuilder } from './request-builder.tsx';

export function NewRequest({ source, id }: { readonly source: string; readonly id: string }) {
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
