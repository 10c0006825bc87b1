/**
 * Decides whether other computers can connect to a node's port for members (docs/spec/network-health.md). It is pure.
 * A node's calls to itself prove nothing: they pass no firewall, and many routers do not send them back.
 */
import { loopbackHosts } from '../../adapters/http/server/http-service.ts';
import { bareHost } from '../../base/hosts.ts';
import type { OutsideReach } from '../../operations/network-health.ts';
import type { Network, NetworkNode } from '../../sharing/network-file.ts';
import type { Reached } from './outside-reach.ts';
import { type Problem, problems } from './problems.ts';

/** A running member asks every few seconds. */
const RECENT_MS = 15 * 60_000;

/** A recent attempt of another computer to connect to our node. */
export interface Attempt {
  readonly company: string;
  readonly hasSucceeded: boolean;
}

interface SeenNode {
  readonly url: string;
  /** Whether any service behind its port has answered the computer that asks. */
  readonly answers: boolean;
  /** Validators also dial out, so they stay connected behind a firewall. */
  readonly hasRunningValidators: boolean;
}

/** `unconfirmed` and `unseen` leave open whether members can use the node. */
export interface ReachFault {
  readonly kind: 'closed' | 'unconfirmed' | 'unseen';
  readonly problem: Problem;
}

export function reachOfOther({ url, answers, hasRunningValidators }: SeenNode): ReachFault | null {
  return !answers && hasRunningValidators ? { kind: 'closed', problem: problems.portClosed(...placeOf(url)) } : null;
}

export function reachOfOwn({ url, answers, hasRunningValidators }: SeenNode, attempts: readonly Attempt[]): ReachFault | null {
  if (!answers && !hasRunningValidators) return null;
  if (attempts.some(({ hasSucceeded }) => hasSucceeded))
    return answers ? null : { kind: 'unseen', problem: problems.ownAddressClosed(...placeOf(url)) };
  if (attempts.length === 0) return { kind: 'unconfirmed', problem: problems.reachUnconfirmed(...placeOf(url)) };
  const companies = attempts.map(({ company }) => company).join(', ');
  return { kind: 'closed', problem: problems.unreachable(...placeOf(url), companies) };
}

/** Returns the network's node if no other company takes part. */
export function loneNodeOf({ nodes = [], authorities }: Network): NetworkNode | undefined {
  return nodes.length === 1 && (authorities?.members.length ?? 1) === 1 ? nodes[0] : undefined;
}

/** A request to a former address says nothing about the present one. */
export function outsideReachOf(url: string, reached: Reached | undefined, nowMs: number): OutsideReach {
  if (loopbackHosts.includes(new URL(url).hostname)) return { state: 'local', lastAtMs: null };
  if (reached?.url !== url) return { state: 'never', lastAtMs: null };
  return { state: Math.abs(nowMs - reached.atMs) < RECENT_MS ? 'recent' : 'earlier', lastAtMs: reached.atMs };
}

export function notReached(url: string): Problem {
  return problems.notReached(...placeOf(url));
}

/** The port is a text, because the app would group the digits of a number. */
function placeOf(url: string): [host: string, port: string] {
  const { hostname, port, protocol } = new URL(url);
  return [bareHost(hostname), port || (protocol === 'https:' ? '443' : '80')];
}
