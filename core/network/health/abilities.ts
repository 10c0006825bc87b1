/**
 * Turns a survey of a network's services (survey.ts) into an *ability* for each validator, chain endpoint, authority and storage node: able
 * to work, unable, or unknown, with the problem that explains it (docs/spec/health.md#health-of-a-network).
 * The rules do no input or output. "Node" alone means all services of one company, which members reach through one port.
 */

import type { Hex } from '../../base/bytes.ts';
import { lagMax } from '../../ledger/limits.ts';
import { signatureWindowMs } from '../../platform/http/request-signature.ts';
import { median, type ValidatorHealth } from '../../platform/network-file/validator-survey.ts';
import type { CopyStatus } from '../../platform/rules/messages/copies.ts';
import type { Readiness } from '../../platform/rules/messages/readiness.ts';
import type { AuthorityCard, Network, NetworkNode } from '../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../platform/rules/nodes/urls.ts';
import type { Finding, OutsideReach } from '../operations/network-health.ts';
import { type Problem, problems } from './problems.ts';
import { type Attempt, loneNodeOf, type ReachFault, reachOfOther, reachOfOwn } from './reach.ts';

type SurveyedValidator = Pick<ValidatorHealth, 'key' | 'url' | 'state' | 'blocker' | 'isConfirmed' | 'clockSkewSeconds'>;

export interface Endpoint {
  /** The key of the validator behind the endpoint. */
  readonly key: Hex;
  readonly height: number;
  /** The endpoint's version of Vouchsafe. Only endpoints that belong to a company's node are asked for it. */
  readonly release: string | null;
}

/** The responses of a network's services to one health check. The maps contain only the services that responded. */
export interface ServiceSurvey {
  /** Whether each authority has its share of the master secret, keyed by its account. */
  readonly authorities: ReadonlyMap<Hex, boolean>;
  /** The authorities and storage nodes whose protocol number differs from ours, keyed by account or signing key. */
  readonly otherProtocols?: ReadonlyMap<Hex, 'older' | 'newer'>;
  /** The chain endpoints, by URL. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /**
   * The replication status of the newest market's storage nodes, keyed by signing key.
   * Null if a storage node makes no copies.
   */
  readonly storage: ReadonlyMap<Hex, CopyStatus | null>;
  /** The readiness reports of authorities and storage nodes, keyed by URL. */
  readonly readiness: ReadonlyMap<string, Readiness>;
  /** The validators, by consensus group. Empty if no validator responds. */
  readonly groups: readonly (readonly SurveyedValidator[])[];
  readonly waitingMs: number | null;
  /**
   * Set if the survey is run by a node that the network file lists.
   * `reachedBy` says, by account, which other authorities could connect to that node. Those that did not answer are missing.
   */
  readonly own?: { readonly account: Hex; readonly reachedBy: ReadonlyMap<Hex, boolean> } | undefined;
  /** Whether other computers have reached our node. Set only if the survey is run by the network's only node. */
  readonly reach?: OutsideReach | undefined;
}

interface Ability {
  readonly ability: 'able' | 'unknown' | 'unable';
  readonly problem: Problem | null;
}

export interface Service extends Ability {
  /**
   * Identifies the service: the validator's key for a validator or its endpoint, the account for an authority, or the signing key for a
   * storage node.
   */
  readonly key: Hex | null;
  readonly company: Finding['company'];
}

export interface Abilities {
  readonly groups: readonly (readonly Service[])[];
  readonly endpoints: readonly (Service & { readonly url: string })[];
  readonly authorities: readonly Service[];
  readonly storage: readonly Service[];
}

const able: Ability = { ability: 'able', problem: null };
const unknown = (problem: Problem): Ability => ({ ability: 'unknown', problem });
const unable = (problem: Problem | null): Ability => ({ ability: 'unable', problem });

export type ListedAuthority = Pick<AuthorityCard, 'name' | 'url' | 'account' | 'authority'>;

/** Lists the network's authorities. If the network file lists none, its single key service (PKG) is the only authority. */
export function authoritiesOf({ name, pkg, authorities }: Network): readonly ListedAuthority[] {
  return authorities?.members ?? [{ name, url: pkg.url, account: pkg.enrolmentAddress }];
}

export function abilitiesOf(network: Network, survey: ServiceSurvey): Abilities {
  const reported = withProtocols(reportedAbilities(network, survey), survey);
  // Skip the check of ports if the network has only one node.
  // That node surveys itself over loopback, which says nothing about its public port.
  if (loneNodeOf(network) !== undefined) return reported;
  const faults = new Map<Service['company'], ReachFault | null>();
  for (const node of network.nodes ?? []) faults.set(node.name, reachOf(node, network, survey, reported));
  const withReach = <Each extends Service>(service: Each): Each => {
    const fault = faults.get(service.company);
    if (!fault || (fault.kind === 'unconfirmed' && service.ability !== 'able')) return service;
    return { ...service, ...(fault.kind === 'closed' ? unable : unknown)(fault.problem) };
  };
  // If a node's port is closed, its validators still vote, but their reports cannot be fetched. Name the port as the cause.
  const withCause = (validator: Service): Service => {
    const fault = faults.get(validator.company);
    const isSilenced = fault && fault.kind !== 'unconfirmed' && validator.problem === problems.unreported;
    return isSilenced ? { ...validator, problem: fault.problem } : validator;
  };
  return {
    groups: reported.groups.map((group) => group.map(withCause)),
    endpoints: reported.endpoints.map(withReach),
    authorities: reported.authorities.map(withReach),
    storage: reported.storage.map(withReach),
  };
}

/** A company runs one program for all its services. So if one of them has another protocol number, none of them can work with us. */
function withProtocols(abilities: Abilities, { otherProtocols }: ServiceSurvey): Abilities {
  const differing = [...abilities.authorities, ...abilities.storage].filter(({ key }) => otherProtocols?.has(key as Hex));
  const rate = <Each extends Service>(service: Each): Each => {
    const cause = differing.find(({ key, company }) => (company === null ? key === service.key : company === service.company));
    const age = cause && otherProtocols?.get(cause.key as Hex);
    return age === undefined ? service : { ...service, ...unable(problems.otherProtocol[age]) };
  };
  return {
    groups: abilities.groups.map((group) => group.map(rate)),
    endpoints: abilities.endpoints.map(rate),
    authorities: abilities.authorities.map(rate),
    storage: abilities.storage.map(rate),
  };
}

function reachOf(node: NetworkNode, network: Network, survey: ServiceSurvey, reported: Abilities): ReachFault | null {
  const { groups, endpoints, authorities, storage } = reported;
  const isOfNode = ({ company }: Service) => company === node.name;
  const behindPort = [...endpoints, ...authorities, ...storage].filter(isOfNode);
  // A node that is joining or leaving may have only its validators listed, so there is nothing to check behind its port.
  if (behindPort.length === 0) return null;
  const seen = {
    url: node.url,
    answers: behindPort.some(({ problem }) => problem?.code !== 'service-offline'),
    hasRunningValidators: groups.flat().some((validator) => isOfNode(validator) && validator.problem?.code !== 'service-offline'),
  };
  if (node.account !== survey.own?.account) return reachOfOther(seen);
  const { reachedBy } = survey.own;
  const attempts = authoritiesOf(network)
    .filter(({ account }) => account !== node.account)
    .flatMap(({ name, account }): Attempt[] => {
      const hasSucceeded = reachedBy.get(account);
      return hasSucceeded === undefined ? [] : [{ company: name, hasSucceeded }];
    });
  return reachOfOwn(seen, attempts);
}

function reportedAbilities(network: Network, survey: ServiceSurvey): Abilities {
  const { nodes = [] } = network;
  const listed = authoritiesOf(network);
  const companyWith = (has: (node: NetworkNode) => boolean) => nodes.find(has)?.name ?? null;
  // A network can begin with separately run validators, and only later combine its services into a node.
  // The node's entry in the network file does not list those validators. But if there is only one company, all validators must be its own.
  const soleCompany = listed.length === 1 ? companyWith(({ account }) => account === listed[0]?.account) : null;
  // The reference time is the median of the authorities' clocks. Each company has one authority, so each counts once.
  const referenceTimeMs = median(listed.flatMap(({ url }) => survey.readiness.get(url)?.nowMs ?? []));
  const groups = survey.groups.map((group) =>
    group.map((validator) => {
      const node = companyWith(({ validators }) => validators.includes(validator.key));
      return { key: validator.key, company: node ?? soleCompany, ...validatorAbility(validator, node !== null) };
    }),
  );
  const endpoints = (network.chain.genesisHash === null ? [] : network.chain.rpcUrls).map((url) => {
    const company = companyWith((node) => nodeUrls(node.url).chain === url);
    return { url, key: survey.endpoints.get(url)?.key ?? null, company, ...endpointAbility(url, survey, company !== null) };
  });
  const authorities = listed.map(({ name, url, account }) => {
    const node = nodes.find((each) => each.account === account);
    const isCutOff = node !== undefined && endpoints.find((each) => each.url === nodeUrls(node.url).chain)?.ability === 'unable';
    const ability = authorityAbility(survey.authorities.get(account), survey.readiness.get(url), referenceTimeMs, isCutOff);
    return { key: account, company: listed.length > 1 || nodes.length > 0 ? name : null, ...ability };
  });
  const storage = network.proxies.map(({ signingKey, url }) => {
    const company = companyWith((node) => node.storage.includes(signingKey));
    const ability = storageAbility(url, survey.storage.has(signingKey), survey.readiness.get(url), referenceTimeMs);
    return { key: signingKey, company, ...ability };
  });
  return { groups, endpoints, authorities, storage };
}

export function everyService({ groups, endpoints, authorities, storage }: Abilities): Service[] {
  return [...groups.flat(), ...endpoints, ...authorities, ...storage];
}

export function validatorAbility({ url, state, blocker, isConfirmed, clockSkewSeconds }: SurveyedValidator, isOfNode: boolean): Ability {
  const clock = clockSkewSeconds === null ? null : problems.clock(clockSkewSeconds);
  if (blocker?.code === 'clock') return unable(clock ?? { ...blocker, code: 'clock' });
  if (blocker !== null) return (state === 'running' ? unknown : unable)({ ...blocker, code: 'cannot-vote' });
  if (state !== 'running') return unable(problems.validatorOffline);
  // If two clocks differ slightly, the validator with the slower clock refuses the other's blocks.
  // Whether that matters depends on the current leader, so the ability is unknown.
  if (clock !== null) return unknown(clock);
  if (isConfirmed) return able;
  return unknown(isOfNode || url !== null ? problems.unreported : problems.validatorUnlisted);
}

/** An endpoint need not vote, but it must follow the chain and pass transactions on. */
function endpointAbility(url: string, { endpoints, groups }: ServiceSurvey, isOfNode: boolean): Ability {
  const endpoint = endpoints.get(url);
  if (endpoint === undefined) return unable(isOfNode ? problems.endpointOffline : null);
  const validator = groups.flat().find(({ key }) => key === endpoint.key);
  const isBehind = [...endpoints.values()].some(({ height }) => height > endpoint.height + lagMax);
  return isBehind || validator?.state === 'alone' ? unable(null) : able;
}

/**
 * Rates an authority. `isCutOff` means that the chain endpoint of its own node does not work.
 * A node's authority reads the chain only through that endpoint.
 */
function authorityAbility(
  hasShare: boolean | undefined,
  readiness: Readiness | undefined,
  referenceTimeMs: number | undefined,
  isCutOff: boolean,
) {
  if (readiness?.blocker) return unable(problems.authorityBlocked(readiness.blocker));
  if (hasShare === undefined) return unable(readiness === undefined ? problems.authorityOffline : problems.authorityBlocked('chain'));
  if (isCutOff) return unable(problems.authorityBlocked('chain'));
  return hasShare ? clockAbility(readiness, referenceTimeMs) : unable(problems.shareMissing);
}

function storageAbility(url: string, answers: boolean, readiness: Readiness | undefined, referenceTimeMs: number | undefined): Ability {
  if (!answers) return unable(problems.storageOffline);
  if (readiness?.blocker) return unable(problems.storageBlocked(readiness.blocker, url));
  return clockAbility(readiness, referenceTimeMs);
}

/** Rates a service by its clock, because a service refuses every signed request whose time is too far from its own. */
function clockAbility(readiness: Readiness | undefined, referenceTimeMs: number | undefined): Ability {
  if (readiness === undefined) return unknown(problems.unreported);
  const skewMs = readiness.nowMs - (referenceTimeMs ?? readiness.nowMs);
  if (Math.abs(skewMs) > signatureWindowMs) return unable(problems.clock(Math.round(skewMs / 1000)));
  return able;
}
