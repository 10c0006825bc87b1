/**
 * Decides whether other computers can connect to the port on which a company's node serves members (docs/spec/health.md).
 * Only connections from other computers count, because a node's calls to itself pass no firewall, and many routers do not route them back.
 * This module does no input or output.
 */

import { bareHost, loopbackHosts } from '../../base/hosts.ts';
import type { Network, NetworkNode } from '../../platform/rules/network/network-file.ts';
import type { OutsideReach } from '../operations/network-health.ts';
import type { Reached } from './outside-reach.ts';
import { type Problem, problems } from './problems.ts';

/** A connection counts as recent for this long. A running member's program connects every few seconds. */
const RECENT_MS = 15 * 60_000;

/** A recent attempt of another computer to connect to our node. */
export interface Attempt {
  readonly company: string;
  readonly hasSucceeded: boolean;
}

interface SeenNode {
  readonly url: string;
  /** Whether any service behind the node's port has responded to this computer. */
  readonly answers: boolean;
  /** Whether the node's validators run. They also open outgoing connections, so they stay connected behind a firewall. */
  readonly hasRunningValidators: boolean;
}

/**
 * A problem with a node's port. With `closed`, connections to it have failed. With `unconfirmed`, no other company has tested it.
 * With `unseen`, other companies reach it, but this computer does not. The last two leave open whether members can use the node.
 */
export interface ReachFault {
  readonly kind: 'closed' | 'unconfirmed' | 'unseen';
  readonly problem: Problem;
}

export function reachOfOther({ url, answers, hasRunningValidators }: SeenNode): ReachFault | null {
  return !answers && hasRunningValidators ? { kind: 'closed', problem: problems.portClosed(...hostAndPortOf(url)) } : null;
}

export function reachOfOwn({ url, answers, hasRunningValidators }: SeenNode, attempts: readonly Attempt[]): ReachFault | null {
  if (!answers && !hasRunningValidators) return null;
  if (attempts.some(({ hasSucceeded }) => hasSucceeded))
    return answers ? null : { kind: 'unseen', problem: problems.ownAddressClosed(...hostAndPortOf(url)) };
  if (attempts.length === 0) return { kind: 'unconfirmed', problem: problems.reachUnconfirmed(...hostAndPortOf(url)) };
  const companies = attempts.map(({ company }) => company).join(', ');
  return { kind: 'closed', problem: problems.unreachable(...hostAndPortOf(url), companies) };
}

/** Returns the network's node if no other company takes part. */
export function loneNodeOf({ nodes = [], authorities }: Network): NetworkNode | undefined {
  return nodes.length === 1 && (authorities?.members.length ?? 1) === 1 ? nodes[0] : undefined;
}

/** Reports when another computer last reached the node at `url`. A connection to a former address does not count. */
export function outsideReachOf(url: string, reached: Reached | undefined, nowMs: number): OutsideReach {
  if (loopbackHosts.includes(new URL(url).hostname)) return { state: 'local', lastAtMs: null };
  if (reached?.url !== url) return { state: 'never', lastAtMs: null };
  return { state: Math.abs(nowMs - reached.atMs) < RECENT_MS ? 'recent' : 'earlier', lastAtMs: reached.atMs };
}

export function notReached(url: string): Problem {
  return problems.notReached(...hostAndPortOf(url));
}

/** Returns a URL's host and port for a message. The port is a string, because the app would format a number with thousands separators. */
function hostAndPortOf(url: string): [host: string, port: string] {
  const { hostname, port, protocol } = new URL(url);
  return [bareHost(hostname), port || (protocol === 'https:' ? '443' : '80')];
}
