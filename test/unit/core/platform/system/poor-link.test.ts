/** Time limits on a slow or interrupted link, on a virtual clock. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { despiteCut, keepLimitsFixed, noteConnected, noteReceived, noteRoundTrip } from '../../../../../core/platform/system/link.ts';
import { responseTimeout, setFallbackTimeout } from '../../../../../core/platform/system/timeout.ts';

const HOST = 'node.example';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  for (const host of [HOST, 'other.example']) {
    noteRoundTrip(host, 0);
    noteReceived(host, 1);
  }
});
afterEach(() => vi.useRealTimers());

/** Sends a request that gets no answer. Returns a function that ends it. */
function unanswered(host: string, isSlow = false): () => Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const request = despiteCut(host, () => promise, { isSlow });
  const end = () => {
    resolve();
    return request;
  };
  onTestFinished(end);
  return end;
}

/** Returns after how many virtual seconds a limit of ten seconds ends. */
async function secondsUntilTimeout(progress?: () => number): Promise<number> {
  const signal = responseTimeout(10_000, progress);
  let seconds = 0;
  for (; !signal.aborted; seconds++) await vi.advanceTimersByTimeAsync(1000);
  return seconds;
}

test.each([
  [0, 10],
  [600, 15],
  [3_600_000, 26],
])('a round trip of %i ms stretches a limit of 10 s to %i s', async (roundTripMs, seconds) => {
  noteRoundTrip(HOST, roundTripMs);
  expect(await secondsUntilTimeout()).toBe(seconds);
});

test('progress postpones a limit, but a trickle or an endless response does not do so for ever', async () => {
  const begunMs = performance.now();
  expect(await secondsUntilTimeout(() => 100 * Math.min(performance.now() - begunMs, 60_000))).toBe(70);
  expect(await secondsUntilTimeout(() => performance.now())).toBe(20);
  expect(await secondsUntilTimeout(() => 100 * performance.now())).toBe(240);
});

test('limits pause for a minute while a host that has answered before is silent, and only once', async () => {
  noteRoundTrip(HOST, 600);
  const end = unanswered(HOST);
  expect(await secondsUntilTimeout()).toBe(75);
  await end();
  // A hung service still completes its handshakes.
  noteRoundTrip(HOST, 600);
  unanswered(HOST);
  expect(await secondsUntilTimeout()).toBe(15);
});

test('a cut right after the first handshake pauses the limits, also after another request was given up', async () => {
  const end = unanswered('first.example');
  noteRoundTrip('first.example', 600);
  await vi.advanceTimersByTimeAsync(6000);
  await end();
  unanswered('first.example');
  expect(await secondsUntilTimeout()).toBe(75);
  noteRoundTrip('first.example', 0);
});

test('a further host is asked although the silence of the first looks like a cut', async () => {
  noteRoundTrip(HOST, 600);
  unanswered(HOST);
  const askAnother = vi.fn();
  setFallbackTimeout(askAnother, 1250);
  await vi.advanceTimersByTimeAsync(7000);
  expect(askAnother).toHaveBeenCalledOnce();
});

test('a host that sends one byte in each pause cannot hold a limit for ever', async () => {
  noteRoundTrip(HOST, 600);
  unanswered(HOST);
  const signal = responseTimeout(60_000);
  await vi.advanceTimersByTimeAsync(1000);
  setInterval(() => noteReceived(HOST, 1), 60_000);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(signal.aborted).toBe(true);
});

test('limits do not pause for a new host, a held request, or while another host answers', async () => {
  for (const host of [HOST, 'other.example']) noteRoundTrip(host, 600);
  unanswered('new.example');
  unanswered(HOST, true);
  expect(await secondsUntilTimeout()).toBe(15);
  unanswered(HOST);
  setInterval(() => noteReceived('other.example', 100), 1000);
  expect(await secondsUntilTimeout()).toBe(15);
});

test.each([
  ['ENETUNREACH', 20, 'fulfilled'],
  ['ENETUNREACH', 100, 'rejected'],
  ['ECONNREFUSED', 1, 'rejected'],
])('a request that meets %s %i times is %s', async (code, times, status) => {
  noteRoundTrip(HOST, 600);
  let failures = 0;
  const request = async () => {
    if (failures++ < times) throw Object.assign(new Error(code), { code });
  };
  const outcome = Promise.allSettled([despiteCut(HOST, request, {})]);
  await vi.advanceTimersByTimeAsync(200_000);
  expect(await outcome).toMatchObject([{ status }]);
});

// This test comes last, because the limits stay fixed until the process ends.
test("a service's limits neither grow nor pause while another company is silent", async () => {
  noteRoundTrip('other.example', 600);
  keepLimitsFixed();
  noteConnected(HOST, 600);
  noteRoundTrip(HOST, 600);
  unanswered(HOST);
  expect(await secondsUntilTimeout()).toBe(10);
});
