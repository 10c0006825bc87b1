/** The screen on which an owner browses buyers' open requests and makes offers. */
import { useRoute } from 'wouter';
import { RequestList } from './request-list.tsx';

/** Routes: `/open-requirements/:requestId?`, and `/open-requirements/for/:datasetId/:requestId?` to match requests against one dataset. */
export default function OpenRequests() {
  const [, chosen] = useRoute('/open-requirements/:requestId');
  const [, filtered] = useRoute<{ datasetId: string; requestId?: string }>('/open-requirements/for/:datasetId/:requestId?');
  return (
    <RequestList key={filtered?.datasetId} datasetId={filtered?.datasetId ?? null} selected={(filtered ?? chosen)?.requestId ?? null} />
  );
}
