/**
 * Tests whether this computer can reach enough of a network's services, and explains the likely cause if it cannot, such as a firewall
 * (docs/spec/health.md#the-connection-test). The test needs only the network file, which lists those services, so a new user can run it
 * before creating any keys. It sends no name, token or key.
 */
import { setMaxListeners } from 'node:events';
import { hostsAndPorts } from '../../base/hosts.ts';
import type { Clock } from '../../base/ports.ts';
import { majorityOf } from '../../base/quorums.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { addressGuards } from '../http/connection/address-guard.ts';
import { type ProbedHost, probeConnection } from '../http/connection/connection-probe.ts';
import type { ConnectionFault } from '../http/connection/connection-reason.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import type { ConnectionProblemView, ConnectionTestView } from '../operations/connection.ts';
import { firstRecord } from '../rules/network/network-addresses.ts';
import { issuerAt } from '../rules/network/network-certificates.ts';
import type { Network } from '../rules/network/network-file.ts';
import { systemClock } from '../system/system-clock.ts';
import { AddressRules } from './address-rules.ts';

/** Longer than the timeout for a web proxy's tunnel, so that an unresponsive proxy is reported as the cause. */
const TIMEOUT_MS = 10_000;

interface TestOptions {
  readonly clock?: Clock;
  readonly timeoutMs?: number;
}

/** One kind of service (authorities, storage nodes or chain nodes), and how many of them must be reachable. */
interface ServiceGroup {
  readonly hosts: readonly ProbedHost[];
  readonly needed: number;
}

/**
 * Probes all hosts in parallel. Returns as soon as enough of them have responded, so a blocked port that no member needs causes no delay.
 */
export async function testConnection(network: Network, options: TestOptions = {}): Promise<ConnectionTestView> {
  const { clock = systemClock, timeoutMs = TIMEOUT_MS } = options;
  const groups = serviceGroupsOf(network);
  const ended = new AbortController();
  const { signal } = ended;
  setMaxListeners(0, signal);
  const outcomes = new Map<string, ConnectionFault | null>();
  const lacking = () => groups.filter(({ hosts, needed }) => hosts.filter((host) => outcomes.get(originOf(host)) === null).length < needed);
  const passed = Promise.withResolvers<void>();
  // A company can run all its services behind one port, so send only one request to each port.
  const ports = Map.groupBy(
    groups.flatMap(({ hosts }) => hosts),
    originOf,
  );
  const probes = [...ports].map(async ([origin, [host]]) => {
    outcomes.set(origin, await probeConnection(host as ProbedHost, { clock, signal, timeoutMs }));
    if (lacking().length === 0) passed.resolve();
  });
  await Promise.race([passed.promise, Promise.all(probes)]).finally(() => ended.abort());
  const failed = lacking().flatMap(({ hosts }) => hosts.map((host) => ({ url: host.url, fault: outcomes.get(originOf(host)) })));
  const fault = failed.find((host) => host.fault)?.fault;
  if (!fault) return { problem: null };
  const urls = failed.filter((host) => host.fault?.cause === fault.cause).map(({ url }) => url);
  return { problem: describeProblem(fault, urls) };
}

/** Runs the test under a new home's rules for addresses. */
export function testAsMember(network: Network): Promise<ConnectionTestView> {
  return withAddressRules(network, () => testConnection(network));
}

/** Runs `work` under a new home's rules for addresses, although no home is open. */
export async function withAddressRules<Result>(network: Network, work: () => Promise<Result>): Promise<Result> {
  const key = Symbol('no open home');
  addressGuards.set(key, new AddressRules(network, firstRecord(network)));
  return work().finally(() => addressGuards.delete(key));
}

function originOf({ url }: Destination): string {
  return new URL(url).origin;
}

function serviceGroupsOf(network: Network): ServiceGroup[] {
  const service = ({ url, authority = network.authority }: Destination): ProbedHost => ({
    url: `${url.replace(/\/+$/, '')}/v1/info`,
    authority,
    isService: true,
  });
  // Use only the origin, because the rest of a chain node's URL can contain the API key of a hosted service.
  const chainNode = (url: string): ProbedHost => ({ url: originOf({ url }), authority: issuerAt(network, url), isService: false });
  const authorities = network.authorities?.members ?? [network.pkg];
  return [
    { hosts: authorities.map(service), needed: majorityOf(authorities.length) },
    { hosts: network.proxies.map(service), needed: network.threshold },
    { hosts: network.chain.rpcUrls.map(chainNode), needed: network.agreement ?? 1 },
  ];
}

function describeProblem(fault: ConnectionFault, urls: readonly string[]): ConnectionProblemView {
  const { cause, reason, remedy } = fault;
  const addresses = hostsAndPorts(urls).join(', ');
  return { cause, why: say`The connection to ${addresses} fails: ${reason}.`, remedy, forIt: requestToItDepartment(fault, addresses) };
}

function requestToItDepartment({ cause, reason, forIt }: ConnectionFault, addresses: string): Sentence | null {
  if (forIt !== undefined) return forIt(addresses);
  switch (cause) {
    case 'name-lookup':
      return say`Please let my computer look up (DNS) and reach ${addresses}, or tell me which web proxy to use.`;
    case 'blocked-port':
      return say`Please allow outgoing TCP connections from my computer to ${addresses}, or tell me which web proxy to use.`;
    case 'web-proxy':
      return say`Please let my computer open HTTPS connections to ${addresses} through the web proxy; at present, ${reason}.`;
    case 'inspected-tls':
      return say`Please exempt ${addresses} from TLS inspection, because the program Vouchsafe checks that server's own certificate.`;
    case 'wrong-clock':
      return say`Please synchronise my computer's clock (NTP), because it differs from that of ${addresses} by more than five minutes.`;
    case 'server':
      return null;
  }
}
