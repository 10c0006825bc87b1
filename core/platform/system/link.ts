/**
 * What this process has measured about its *link*, the way to the network's hosts (docs/spec/poor-links.md).
 * Time limits follow these measurements (timeout.ts), so that a slow or interrupted link does not look like a service that is off.
 */
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { sleep } from './polling.ts';
import { beginWait } from './waits.ts';

// If a name has several addresses, Node.js abandons each but the last after 250 ms, which is less than one round trip by satellite.
setDefaultAutoSelectFamilyAttemptTimeout(3_000);

/** A host can delay its handshake on purpose, so this bounds how far it can stretch our limits. */
const ROUND_TRIP_MS_MAX = 2_000;
/** A new connection needs three round trips for its first answer, and a lost packet or a full queue costs several more. */
const EXTRA_ROUND_TRIPS = 8;
/** The link counts as cut after this silence and two round trips. */
const CUT_BEGINS_MS = 2_000;
/** We wait this long for a cut to end. The far links are the ones that drop out, so a near host is given up quickly. */
const cutWait = { roundTrips: 200, msMax: 60_000 };
const RECONNECT_MS = 1_000;
const linkDownCodes: readonly unknown[] = ['ETIMEDOUT', 'ENETDOWN', 'ENETUNREACH', 'EHOSTUNREACH', 'EAI_AGAIN'];

/**
 * The hosts on other computers, by name. A host is `answering` from its first TLS handshake or response on.
 * It is `silent` once we have waited in vain for a cut to end, and until its next response.
 */
const hosts = new Map<string, { roundTripMs: number; state: 'new' | 'answering' | 'silent' }>();
/** The open requests whose hosts owe a quick answer. */
const waiting = new Set<{ readonly host: string }>();
let silentSinceMs = 0;
let bytes = 0;
let hasFixedLimits = false;

/**
 * Stops the measurements in a process that runs a service. Its clients cannot know that its limits have grown or paused.
 * They would give up on a healthy service while it waits for another company that is off.
 */
export function keepLimitsFixed(): void {
  hasFixedLimits = true;
  hosts.clear();
}

/** Notes how long a TCP handshake took. This is the first estimate for a new host. */
export function noteConnected(host: string, ms: number): void {
  if (!hasFixedLimits && !hosts.has(host)) hosts.set(host, { roundTripMs: Math.min(ms, ROUND_TRIP_MS_MAX), state: 'new' });
}

/** Notes how long a TLS handshake took. Unlike a TCP handshake, it cannot be answered early by a satellite modem or a web proxy. */
export function noteRoundTrip(host: string, ms: number): void {
  if (hasFixedLimits) return;
  const state = hosts.get(host)?.state === 'silent' ? 'silent' : 'answering';
  hosts.set(host, { roundTripMs: Math.min(ms, ROUND_TRIP_MS_MAX), state });
  silentSinceMs = performance.now();
}

export function noteReceived(host: string, count: number): void {
  bytes += count;
  const known = hosts.get(host);
  if (known === undefined) return;
  known.state = 'answering';
  silentSinceMs = performance.now();
}

/** Returns the size of all responses so far. */
export function receivedBytes(): number {
  return bytes;
}

/** Returns the round trip to the farthest host. It is 0 until this process has connected to another computer. */
export function roundTripMs(): number {
  return Math.max(0, ...Array.from(hosts.values(), (host) => host.roundTripMs));
}

/** Returns the time that the link adds to each time limit. */
export function linkDelayMs(): number {
  return EXTRA_ROUND_TRIPS * roundTripMs();
}

/** Whether all hosts have fallen silent a short while ago, although one of them owes an answer. Time limits pause meanwhile. */
export function isLinkCut(): boolean {
  return cutForMs() > 0 && cutForMs() < cutWaitMs() && isAnswerOwed();
}

function isAnswerOwed(): boolean {
  return waiting.values().some(({ host }) => isAnswering(host));
}

function isAnswering(host: string): boolean {
  return hosts.get(host)?.state === 'answering';
}

function cutForMs(): number {
  return performance.now() - silentSinceMs - CUT_BEGINS_MS - 2 * roundTripMs();
}

function cutWaitMs(): number {
  return Math.min(cutWait.roundTrips * roundTripMs(), cutWait.msMax);
}

interface CutOptions {
  readonly signal?: AbortSignal | undefined;
  /** Whether the host takes its time on purpose, so that its silence says nothing about the link. */
  readonly isSlow?: boolean | undefined;
}

/** Runs a request that is safe to repeat. If the host has answered before, the request outlasts a cut of the link. */
export async function despiteCut<Result>(host: string, request: () => Promise<Result>, { signal, isSlow }: CutOptions): Promise<Result> {
  const begunMs = performance.now();
  const entry = { host };
  if (!isSlow && isAnswering(host) && !isAnswerOwed()) silentSinceMs = begunMs;
  if (!isSlow) waiting.add(entry);
  let wait: Disposable | undefined;
  try {
    for (;;) {
      try {
        return await request();
      } catch (error) {
        const isLinkDown = linkDownCodes.includes((error as NodeJS.ErrnoException | null)?.code);
        if (!isLinkDown || !isAnswering(host) || performance.now() > begunMs + cutWaitMs()) throw error;
        wait ??= beginWait(`the connection to ${host} to come back`);
        await sleep(RECONNECT_MS, { signal });
        if (signal?.aborted) throw error;
      }
    }
  } finally {
    waiting.delete(entry);
    wait?.[Symbol.dispose]();
    // Otherwise each further request to a host that is off would wait as long. A request that was given up early proves nothing.
    const known = hosts.get(host);
    if (known?.state === 'answering' && !isSlow && cutForMs() > 0 && performance.now() - silentSinceMs >= cutWaitMs())
      known.state = 'silent';
  }
}
