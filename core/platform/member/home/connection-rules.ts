/**
 * Rates a member's connection to the three parts of its network: the blockchain, the authorities (which admit members and issue keys) and
 * the storage nodes (which hold the encrypted data). The input is each host's last answer or failure, which connection.ts collects.
 * A part is working, limited, down or unknown, depending on how many of its hosts answer.
 * These functions do no input or output (docs/spec/health.md#the-connection).
 */

import type { AppError } from '../../../base/app-error.ts';
import { hostsAndPorts } from '../../../base/hosts.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { connectionFault, firewallRemedy } from '../../http/connection/connection-reason.ts';
import type { ConnectionPartView, ConnectionView } from '../../operations/connection.ts';
import type { IndexStatus } from '../../rules/chain/chain-index.ts';
import { isProtocolMismatch } from '../../rules/messages/protocol.ts';

/** A success counts for this long. The chain is polled every 10 seconds, and the services are probed every minute. */
export const VALID_MS = { chain: 30_000, service: 120_000 };

/** What is known of one host. A failure counts until the next success. */
export interface Evidence {
  readonly answeredAtMs: number | null;
  readonly failure: AppError | null;
}

interface HostEvidence extends Evidence {
  readonly url: string;
}

export function hasAnswered({ answeredAtMs, failure }: Evidence, nowMs: number, validMs = VALID_MS.service): boolean {
  return failure === null && answeredAtMs !== null && Math.abs(nowMs - answeredAtMs) < validMs;
}

export function answeringPart(answeredAtMs: number | null): ConnectionPartView {
  return { state: 'working', answeredAtMs, failing: [], why: null, remedy: null };
}

export function chainPart(status: IndexStatus, urls: readonly string[], nowMs: number): ConnectionPartView {
  const { answeredAtMs, failure } = status;
  if (failure !== null) {
    const failing = failure.data.isSilent ? hostsAndPorts(urls) : [];
    return { state: 'down', answeredAtMs, failing, why: failure.sentences.what, remedy: failure.sentences.remedy };
  }
  if (hasAnswered(status, nowMs, VALID_MS.chain)) return answeringPart(answeredAtMs);
  const why = say`Vouchsafe is waiting for an answer from the chain at ${hostsAndPorts(urls).join(', ')}.`;
  return { state: 'unknown', answeredAtMs, failing: [], why, remedy: null };
}

export function authoritiesPart(hosts: readonly HostEvidence[], majority: number, nowMs: number): ConnectionPartView {
  const noAnswerMessage = (addresses: string) => say`The operator's service does not answer at ${addresses}.`;
  return rateService(hosts, { working: majority, limited: majority }, noAnswerMessage, nowMs);
}

export function storagePart(hosts: readonly HostEvidence[], threshold: number, nowMs: number): ConnectionPartView {
  // `threshold` storage nodes must work together to deliver data, and making an offer needs `2 * threshold - 1`.
  // A network that was set up for version 1 of the protocol can have fewer nodes than that, so the number is capped.
  const needed = { working: Math.min(storageQuorum(threshold), hosts.length), limited: threshold };
  return rateService(hosts, needed, (addresses) => say`No storage node answers at ${addresses}.`, nowMs);
}

export function connectionOf(parts: Omit<ConnectionView, 'state'>): ConnectionView {
  const states = Object.values(parts).map(({ state }) => state);
  if (parts.chain.state === 'down') return { state: 'offline', ...parts };
  if (states.includes('down') || states.includes('limited')) return { state: 'impaired', ...parts };
  return { state: states.includes('unknown') ? 'unknown' : 'working', ...parts };
}

/** Rates the hosts of one service. `needed` counts the hosts that must answer for each state. */
function rateService(
  hosts: readonly HostEvidence[],
  needed: { readonly working: number; readonly limited: number },
  noAnswerMessage: (addresses: string) => Sentence,
  nowMs: number,
): ConnectionPartView {
  const answering = hosts.filter((host) => hasAnswered(host, nowMs)).length;
  const failed = hosts.filter(({ failure }) => failure !== null);
  const possible = hosts.length - failed.length;
  let state: ConnectionPartView['state'] = 'unknown';
  if (answering >= needed.working) state = 'working';
  else if (possible < needed.limited) state = 'down';
  else if (possible < needed.working && answering >= needed.limited) state = 'limited';

  const times = hosts.flatMap(({ answeredAtMs }) => answeredAtMs ?? []);
  const answeredAtMs = times.length === 0 ? null : Math.max(...times);
  const failing = hostsAndPorts(failed.map(({ url }) => url));
  if (failed.length === 0) {
    const addresses = hostsAndPorts(hosts.filter((host) => !hasAnswered(host, nowMs)).map(({ url }) => url)).join(', ');
    const why = state === 'unknown' ? say`Vouchsafe is waiting for an answer from ${addresses}.` : null;
    return { state, answeredAtMs, failing, why, remedy: null };
  }

  const why = noAnswerMessage(failing.join(', '));
  const failures = failed.flatMap(({ failure }) => failure ?? []);
  const explained = failures.find(isProtocolMismatch) ?? failures.find((failure) => !isSilence(failure));
  if (explained === undefined) return { state, answeredAtMs, failing, why, remedy: firewallRemedy };
  const { what, remedy } = explained.sentences;
  const explainsAll = failed.length === 1 || failures.every(isProtocolMismatch);
  return { state, answeredAtMs, failing, why: explainsAll ? what : listed([why, what], ' '), remedy };
}

function isSilence({ code, cause }: AppError): boolean {
  return code === 'SERVICE_UNREACHABLE' && connectionFault(cause) === null;
}
