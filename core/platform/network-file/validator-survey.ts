/**
 * Asks the validators, the servers that vote on the blockchain's blocks, for their status, and combines the reports.
 * The result shows which validators are leaders, behind or offline, and how many more failures the network tolerates.
 * Validators form groups, and in this file a "member" is a validator in a group. A "node" is the set of services that one company runs.
 * The *epoch* numbers the list of validators, the *view* selects the group that proposes blocks, and the *term* numbers the Raft elections
 * within a group.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { groupMembersMax, groupMembersMin } from '../../consensus/limits.ts';
import { type Resilience, resilienceOf } from '../../consensus/resilience.ts';
import { clockDriftSecondsMax, clockLagSecondsMax, lagMax } from '../../ledger/limits.ts';
import { companiesOf, recoveryText, type VoteBlocker, voteBlockerText } from '../../ledger/vote-blockers.ts';
import { type ReportedFault, reportedFault, ValidatorClient, type ValidatorStatus } from '../chain/validators/validator-client.ts';
import type { Connections, VotingProgress } from '../chain/validators/voting-status.ts';
import { askAll } from '../http/connection/several-hosts.ts';
import { issuerAt } from '../rules/network/network-certificates.ts';
import { chainNodesOf, type Network } from '../rules/network/network-file.ts';
import { systemClock } from '../system/system-clock.ts';

/** After this timeout a validator counts as unreachable. */
export const timeoutMs = 5_000;

export function validatorAt(network: Network, url: string, signal?: AbortSignal, withinMs = timeoutMs): ValidatorClient {
  return new ValidatorClient(url, withinMs, issuerAt(network, url), signal);
}

/** A validator that the app runs on this computer, and that the network file may not list. */
export interface LocalValidator {
  readonly key: string;
  readonly url: string;
}

/** A validator and its answer to the status query. `key` is the validator's key from the genesis document, or null if unknown. */
export interface AskedValidator {
  readonly key: Hex | null;
  readonly url: string;
  readonly answer: { readonly status: ValidatorStatus } | { readonly fault: ReportedFault };
}

/**
 * The state of a validator.
 * - `alone`: the validator answers, but is disconnected from most other reachable validators.
 * - `mute`: the validator follows the chain, but cannot vote. Its `blocker` says why.
 * The survey cannot query a validator that the network file does not list, unless it is a {@link LocalValidator}.
 * Such a validator counts as `running` if most of the reachable validators are connected to it, and have seen that it has caught up.
 * A node's endpoint also reports the clock, the blockers, the progress and the connections of the node's other validators.
 */
export type MemberState = 'running' | 'behind' | 'alone' | 'mute' | 'unreachable';

/** A connection to a peer, as the validator reports it. */
interface MemberPeer {
  readonly key: Hex;
  readonly address: string;
  readonly isConnected: boolean;
  readonly sent: number;
  readonly received: number;
  readonly dropped: number;
  readonly refused: number;
  readonly fault: ReportedFault | null;
}

export interface ValidatorHealth {
  readonly key: Hex;
  /** The validator's JSON-RPC URL, or null if unknown. */
  readonly url: string | null;
  /** The validator's role in its group. Null if the validator is unreachable, or if its group has no leader. */
  readonly role: 'leader' | 'supervisor' | 'follower' | null;
  readonly state: MemberState;
  /** What prevents the validator from voting, or null. A validator with a nearly full disk has a blocker, but still runs. */
  readonly blocker: ({ readonly code: VoteBlocker } & ReturnType<typeof voteBlockerText>) | null;
  /** Whether the validator's own process has reported that it can vote and write to its disk. */
  readonly isConfirmed: boolean;
  /**
   * How far the validator's clock is ahead of the median of all validators (negative if behind).
   * Null if the difference is within the allowed clock drift.
   */
  readonly clockSkewSeconds: number | null;
  /** The reported height, or null if the validator did not answer. */
  readonly height: number | null;
  /** The number of blocks by which this validator is behind the highest reported height. */
  readonly lag: number | null;
  readonly epoch: number | null;
  readonly view: number | null;
  readonly term: number | null;
  /** How far the validator's clock is ahead of ours (negative if behind). Null if the difference is within the allowed clock drift. */
  readonly clockAheadSeconds: number | null;
  /** Null if neither the validator nor its node reports them. */
  readonly connections: Connections | null;
  /** Empty unless the validator itself has answered. */
  readonly peers: readonly MemberPeer[];
  /** The number of incoming connections that this validator refused because the caller was not a validator of this network. */
  readonly strangersRefused: number;
  /**
   * The reason why the validator does not answer, or an error on one of its connections.
   * If several connections have errors, a connection to a reachable peer takes priority.
   */
  readonly fault: ReportedFault | null;
}

export interface NetworkSurvey {
  readonly epoch: number;
  readonly view: number;
  readonly height: number;
  /**
   * The index of the group that proposes blocks. Null if no blocks can be made, or if it is the turn of a group that cannot vote.
   * The turn passes to the next group only when a transaction is waiting.
   */
  readonly primary: number | null;
  readonly groups: readonly (readonly ValidatorHealth[])[];
  /** The allowed size of a group. */
  readonly groupMembersMin: number;
  readonly groupMembersMax: number;
  readonly resilience: Resilience;
  /** How long the oldest transaction has waited. Null if no validator reports it. */
  readonly waitingMs: number | null;
}

/**
 * Queries all validators that the network file lists, the company's own node, and the `local` validators.
 * The optional `members` holds the validator keys from the genesis document, with one list for each group.
 */
export async function surveyNetwork(
  network: Network,
  members: readonly (readonly Hex[])[] = [],
  local: readonly LocalValidator[] = [],
): Promise<NetworkSurvey> {
  return (await surveyWithResponses(network, members, systemClock, local)).survey;
}

/** Like {@link surveyNetwork}, but also returns the raw responses of the validators that the network file lists. */
export async function surveyWithResponses(
  network: Network,
  members: readonly (readonly Hex[])[],
  clock: Clock,
  local: readonly LocalValidator[],
) {
  const askedMs = clock.nowMs();
  const chainNodes = chainNodesOf(network);
  const unlisted = local.filter(({ url }) => !chainNodes.includes(url));
  const urls = [...chainNodes, ...unlisted.map(({ url }) => url)];
  const outcomes = await askAll(urls, (url, signal) => validatorAt(network, url, signal).status());
  const responseFrom = (url: string): AskedValidator => {
    const outcome = outcomes[urls.indexOf(url)] as (typeof outcomes)[number];
    if (outcome.status === 'fulfilled') return { key: null, url, answer: { status: outcome.value } };
    const error: unknown = outcome.reason;
    if (!isAppError(error)) throw error;
    return { key: null, url, answer: { fault: { code: error.code, ...error.sentences, data: error.data } } };
  };
  const listed = withGenesisKeys(network.chain.rpcUrls.map(responseFrom), members.flat());
  const own = chainNodes.filter((url) => !network.chain.rpcUrls.includes(url)).map(responseFrom);
  const ofLocal = unlisted.map(({ key, url }) => ({ ...responseFrom(url), key: key as Hex }));
  const queried = [...listed, ...own, ...localMembers(ofLocal, [...listed, ...own])];
  return { listed, survey: surveyOf(members, queried, clock.nowMs(), { askedMs, nodes: network.nodes }) };
}

/**
 * Returns the answers of those `local` validators that are members. The `chainNodes` decide that, if any of them has answered.
 * An answer with another key is ignored, because another validator may have taken the port of a stopped one.
 */
export function localMembers(local: readonly AskedValidator[], chainNodes: readonly AskedValidator[]): AskedValidator[] {
  const newest = newestOf(statusesOf(chainNodes));
  return local.filter(({ key, answer }) => {
    if (!('status' in answer) || answer.status.key !== key) return false;
    return (newest ?? answer.status).groups.flat().includes(key);
  });
}

function statusesOf(queried: readonly AskedValidator[]): ValidatorStatus[] {
  return queried.flatMap(({ answer }) => ('status' in answer ? [answer.status] : []));
}

function newestOf(statuses: readonly ValidatorStatus[]): ValidatorStatus | undefined {
  return statuses.toSorted((left, right) => right.epoch - left.epoch || right.height - left.height)[0];
}

/**
 * Assigns the keys of the genesis document to the queried validators: the first key to the first validator, and so on.
 * This works for a new network. Its network file lists all validators on one host, in the order of the genesis document.
 * If the list in the network file has changed since then, the function assigns no keys.
 */
export function withGenesisKeys(queried: readonly AskedValidator[], keys: readonly Hex[]): readonly AskedValidator[] {
  const isOriginal =
    queried.length === keys.length &&
    new Set(queried.map(({ url }) => new URL(url).hostname)).size === 1 &&
    queried.every(({ answer }, position) => 'fault' in answer || answer.status.key === keys[position]);
  return isOriginal ? queried.map((validator, position) => ({ ...validator, key: keys[position] as Hex })) : queried;
}

/**
 * Returns whether the network can make blocks, which is the case if enough groups can vote.
 * Returns null if the network uses an external chain, or if no validator answers.
 */
export async function networkMakesBlocks(network: Network): Promise<boolean | null> {
  if (network.chain.genesisHash === null) return null;
  const { groups, resilience } = await surveyNetwork(network);
  return groups.length === 0 ? null : resilience.makesBlocks;
}

interface SurveyOptions {
  /** When the status queries were sent. Each validator read its clock between then and `nowMs`. */
  readonly askedMs?: number;
  readonly nodes?: readonly { readonly name: string; readonly validators: readonly Hex[] }[] | undefined;
}

/**
 * Combines the validators' answers. `members` holds the validator keys from the genesis document, with one list for each group.
 * The function uses `members` only if no answer lists the current validators.
 */
export function surveyOf(
  members: readonly (readonly Hex[])[],
  queried: readonly AskedValidator[],
  nowMs: number,
  { askedMs = nowMs, nodes = [] }: SurveyOptions = {},
): NetworkSurvey {
  const statuses = statusesOf(queried);
  const newest = newestOf(statuses);
  const epoch = newest?.epoch ?? 0;
  const height = Math.max(0, ...statuses.map((status) => status.height));
  // Use the view number that most validators report, because a single validator may be ahead or stuck.
  const view = commonest(statuses.filter((status) => status.epoch === epoch).map((status) => status.view));
  const responding = new Set(statuses.map(({ key }) => key));
  // Use only reports from the newest epoch, because a validator that is far behind does not know the current list of validators.
  const witnesses = statuses.filter((status) => status.epoch === epoch);
  const voters = [...new Map(statuses.map((status) => [status.key, status])).values()].filter(({ key }) =>
    newest?.groups.flat().includes(key),
  );
  const clocks = { commonMs: median(voters.map((status) => status.nowMs)) ?? nowMs, errorMs: Math.abs(nowMs - askedMs) };
  const progressOf = (key: Hex): VotingProgress | undefined => {
    const reporter = reporterOf(key, statuses, nodes);
    return reporter?.key === key ? reporter : reporter?.colocated.find((each) => each.key === key)?.progress;
  };
  const describeRecovery = (awaitedPeers: readonly Hex[]) => {
    const all = (newest?.groups ?? []).flatMap((keys, group) => keys.map((key) => ({ key, group })));
    const awaited = all.filter(({ key }) => awaitedPeers.includes(key));
    return recoveryText(companiesOf(awaited, nodes));
  };
  const groups = (newest?.groups ?? members).map((group) => {
    const leaderReport = group
      .flatMap((key) => progressOf(key) ?? [])
      .filter(({ leader }) => leader !== null)
      .toSorted((left, right) => right.term - left.term)[0];
    return group.map((key) => {
      const observed = observeMember(key, queried, {
        leads: leaderReport,
        progress: progressOf(key),
        connections: reporterOf(key, statuses, nodes)?.colocated.find((each) => each.key === key)?.connections ?? null,
        height,
        responding,
        seen: stateSeenBy(witnesses, key),
        nowMs,
      });
      return withVotingAbility(observed, reporterOf(key, statuses, nodes), clocks, describeRecovery);
    });
  });
  const strengths = groups.map((group) => ({
    members: group.length,
    able: group.filter(({ state }) => state === 'running').length,
  }));
  const resilience = resilienceOf(strengths);
  // If the chain works, ignore the waiting times at validators that are cut off from it.
  const isRunning = ({ key }: ValidatorStatus) => groups.flat().some((member) => member.key === key && member.state === 'running');
  const waits = (resilience.makesBlocks ? statuses.filter(isRunning) : statuses).map(({ waitingMs }) => waitingMs);
  const waitingMs = waits.length === 0 ? null : Math.max(...waits);
  const turn = view % groups.length;
  const primary = resilience.makesBlocks && resilience.groups[turn]?.canVote ? turn : null;
  return { epoch, view, height, primary, groups, groupMembersMin, groupMembersMax, resilience, waitingMs };
}

/** Returns the median. Of two middle values it takes the lower, because validators tolerate an earlier time far better than a later one. */
export function median(values: readonly number[]): number | undefined {
  return values.toSorted((left, right) => left - right)[(values.length - 1) >> 1];
}

/**
 * Returns the status report that covers a validator: its own, or one from a validator on the same computer.
 * One company's report never counts for another company's node.
 */
function reporterOf(
  key: Hex,
  statuses: readonly ValidatorStatus[],
  nodes: NonNullable<SurveyOptions['nodes']>,
): ValidatorStatus | undefined {
  const node = nodes.find(({ validators }) => validators.includes(key));
  const isNeighbour = (status: ValidatorStatus) =>
    node?.validators.includes(status.key) ?? status.colocated.some((each) => each.key === key);
  return statuses.find((status) => status.key === key) ?? statuses.find(isNeighbour);
}

type Observed = Omit<ValidatorHealth, 'blocker' | 'isConfirmed' | 'clockSkewSeconds'>;

/**
 * Adds whether the validator can vote.
 * On an idle chain, a validator cannot notice that its own clock is wrong, so the clocks are compared here.
 */
function withVotingAbility(
  observed: Observed,
  reporter: ValidatorStatus | undefined,
  clocks: { commonMs: number; errorMs: number },
  describeRecovery: (awaitedPeers: readonly Hex[]) => ReturnType<typeof recoveryText>,
): ValidatorHealth {
  if (reporter === undefined || observed.state === 'unreachable')
    return { ...observed, blocker: null, isConfirmed: false, clockSkewSeconds: null };
  const report = reporter.key === observed.key ? reporter : reporter.colocated.find(({ key }) => key === observed.key);
  const reported = report?.cannotVote;
  const skew = Math.round((reporter.nowMs - clocks.commonMs) / 1000);
  const isFarOff = Math.abs(skew) > clockLagSecondsMax;
  const isOff = Math.abs(skew) > clockDriftSecondsMax + clocks.errorMs / 1000;
  const code = isFarOff && reported !== 'clock-jumped' ? 'clock' : (reported ?? null);
  const isStopped = observed.state === 'running' && code !== null && code !== 'disk';
  return {
    ...observed,
    state: isStopped ? (code === 'behind' ? 'behind' : 'mute') : observed.state,
    blocker: code && { code, ...(code === 'recovering' ? describeRecovery(report?.awaitedPeers ?? []) : voteBlockerText(code)) },
    isConfirmed: reported === null,
    clockSkewSeconds: isFarOff || isOff ? skew : null,
  };
}

interface ObservationContext {
  /** The status report that identifies the group's leader in the newest term. */
  readonly leads: VotingProgress | undefined;
  /** What the validator or its node reports. */
  readonly progress: VotingProgress | undefined;
  readonly connections: Connections | null;
  readonly height: number;
  readonly responding: ReadonlySet<Hex>;
  /** The validator's state according to most of the reachable validators. */
  readonly seen: MemberState;
  readonly nowMs: number;
}

/** Returns the state of the validator with this `key`, as a majority of the `witnesses` see it on their connections. */
function stateSeenBy(witnesses: readonly ValidatorStatus[], key: Hex): MemberState {
  const connections = witnesses.flatMap(({ peers }) => peers.find(({ name, state }) => name === key && state === 'connected') ?? []);
  if (2 * connections.length <= witnesses.length) return 'unreachable';
  return 2 * connections.filter(({ isCaughtUp }) => isCaughtUp).length > connections.length ? 'running' : 'behind';
}

function observeMember(key: Hex, queried: readonly AskedValidator[], context: ObservationContext): Observed {
  const { leads, progress, connections, height, responding, seen, nowMs } = context;
  const role = leads === undefined ? null : leads.leader === key ? 'leader' : leads.supervisor === key ? 'supervisor' : 'follower';
  const found =
    queried.find(({ answer }) => 'status' in answer && answer.status.key === key) ??
    queried.find((validator) => validator.key === key && 'fault' in validator.answer);
  // This validator's URL is unknown, so rely on the reports of its peers and of its node.
  if (found === undefined) {
    const observed: Observed = { ...unreachableDefaults, key, url: null, fault: null, state: seen, role: seen === 'running' ? role : null };
    if (progress === undefined || seen === 'unreachable') return observed;
    const lag = Math.max(0, height - progress.height);
    return { ...observed, height: progress.height, lag, view: progress.view, term: progress.term, connections };
  }
  if (!('status' in found.answer)) return { ...unreachableDefaults, key, url: found.url, fault: found.answer.fault };
  const { status } = found.answer;
  const lag = height - status.height;
  const peers = status.peers.map(({ name, state, fault, ...peer }) => ({
    key: name,
    address: peer.address,
    isConnected: state === 'connected',
    sent: peer.sent,
    received: peer.received,
    dropped: peer.dropped,
    refused: peer.refused,
    fault: fault === null ? null : reportedFault(fault),
  }));
  const others = peers.filter((peer) => responding.has(peer.key));
  const isAlone = 2 * others.filter(({ isConnected }) => isConnected).length < others.length;
  const ahead = Math.round((status.nowMs - nowMs) / 1000);
  return {
    key,
    url: found.url,
    role,
    state: status.isMute ? 'mute' : isAlone ? 'alone' : lag > lagMax ? 'behind' : 'running',
    height: status.height,
    lag,
    epoch: status.epoch,
    view: status.view,
    term: status.term,
    clockAheadSeconds: Math.abs(ahead) > clockDriftSecondsMax ? ahead : null,
    connections: connections ?? { connected: peers.filter(({ isConnected }) => isConnected).length, others: peers.length },
    peers,
    strangersRefused: status.strangers.refused,
    fault:
      (others.find(({ fault }) => fault !== null) ?? peers.find(({ fault }) => fault !== null))?.fault ??
      (status.strangers.fault === null ? null : reportedFault(status.strangers.fault)),
  };
}

const unreachableDefaults = {
  role: null,
  state: 'unreachable',
  height: null,
  lag: null,
  epoch: null,
  view: null,
  term: null,
  clockAheadSeconds: null,
  connections: null,
  peers: [],
  strangersRefused: 0,
} as const;

function commonest(values: readonly number[]): number {
  const counts = new Map<number, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].toSorted(([left, leftCount], [right, rightCount]) => rightCount - leftCount || right - left)[0]?.[0] ?? 0;
}
