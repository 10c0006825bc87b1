/** Loads the readings and the periods of a range that may change with each turn of the wheel. */
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { ViewerSubject } from '../../../core/operations/viewer.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { call } from '../../api/client.ts';
import { keyOf } from './lines.ts';
import type { Range } from './ranges.ts';

/** Readings arrive without an event. */
export const REFRESH_MS = 5000;
const CONTINUE_MS = 20;

/** Makes one call at a time, and skips the requests that were replaced meanwhile. It repeats a call whose result is not complete. */
function useLatest<Request, Value extends { readonly isComplete: boolean }>(
  name: string,
  request: Request,
  polls: boolean,
  load: (request: Request) => Promise<Value>,
) {
  const [sent, setSent] = useState(request);
  const result = useQuery({
    queryKey: [name, sent],
    queryFn: () => load(sent),
    placeholderData: keepPreviousData,
    gcTime: 0,
    refetchInterval: ({ state }) => (state.error === null && state.data?.isComplete === false ? CONTINUE_MS : polls && REFRESH_MS),
  });
  const isSent = JSON.stringify(sent) === JSON.stringify(request);
  if (!isSent && !result.isFetching) setSent(request);
  return { result, isLoading: !isSent || result.isPlaceholderData || !(result.isError || result.data?.isComplete) };
}

/** A subject that fails hides no other. */
export function useReadings(requests: readonly RequestOf<'viewer.read'>[], polls: boolean) {
  return useLatest('readings', requests, polls, async (sent) => {
    const results = await Promise.allSettled(
      sent.map(async (request) => ({ subject: request.subject, ...(await call('viewer.read', request)) })),
    );
    const all = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    const error: Error | undefined = results.find((result) => result.status === 'rejected')?.reason;
    if (error !== undefined && all.length === 0) throw error;
    return {
      traces: all.flatMap(({ subject, series }) => series.map((trace) => ({ ...trace, key: keyOf(subject, trace.id) }))),
      warnings: Object.fromEntries(all.map(({ subject, warnings }) => [keyOf(subject), warnings])),
      error,
      isComplete: all.every(({ progress }) => progress === null),
      progress: Math.min(1, ...all.map(({ progress }) => progress ?? 1)),
    };
  });
}

/** `machines` are those that a fleet's viewer shows. They have only findings. */
export function usePeriods(subject: ViewerSubject, machines: readonly ViewerSubject[], range: Range) {
  const subjects = subject.kind === 'feed' || subject.kind === 'subscription' ? [subject] : machines;
  const requests = subjects.map((each) => ({ subject: each, ...range }));
  return useLatest('periods', requests, requests.length > 0, async (sent) => {
    const all = await Promise.all(
      sent.map(async (request) => ({ key: keyOf(request.subject), ...(await call('viewer.periods', request)) })),
    );
    return {
      items: all.flatMap(({ items }) => items),
      findings: Object.fromEntries(all.map(({ key, findings = [] }) => [key, findings])),
      isComplete: all.every(({ isComplete }) => isComplete),
    };
  });
}
