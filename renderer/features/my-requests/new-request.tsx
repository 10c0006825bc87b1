/**
 * The page for a new request.
 * If the route refers to an existing request or a catalogue entry, the form starts with the values of that request or entry.
 */
import { useCall } from '../../api/client.ts';
import { useLanguage } from '../../app/texts.ts';
import { Query } from '../../ui/index.ts';
import { decimalMarkOf } from './decimal-input.ts';
import { listedFilter, startFromListing, startFromRequest } from './draft-sources.ts';
import { RequestBuilder } from './request-builder.tsx';

export function NewRequest({ source, id }: { readonly source: string; readonly id: string }) {
  const mark = decimalMarkOf(useLanguage());
  const request = useCall('requirement.get', { requestId: id }, { enabled: source === 'request' });
  const listed = source === 'catalogue' ? listedFilter(id) : null;
  const catalogue = useCall('catalogue.list', listed ?? {}, { enabled: listed !== null });
  if (source === 'request')
    return <Query result={request}>{({ words, terms }) => <RequestBuilder first={words && startFromRequest(words, terms, mark)} />}</Query>;
  if (listed === null) return <RequestBuilder first={null} />;
  const entry = catalogue.data?.items[0];
  return <Query result={catalogue}>{() => <RequestBuilder first={entry === undefined ? null : startFromListing(entry)} />}</Query>;
}
