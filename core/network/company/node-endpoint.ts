/**
 * Defines and validates the network settings of a company's node: its public host name and ports, the local address on which it listens,
 * and how it provides TLS.
 */
import { isIP } from 'node:net';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { bareHost, loopbackHosts, urlHost } from '../../base/hosts.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { listenSettingsOf } from '../../platform/hosting/listen-settings.ts';
import { ReverseProxies } from '../../platform/http/server/reverse-proxies.ts';
import { ALL_ADDRESSES } from '../../platform/system/ip-addresses.ts';

/** Both ports are above those that `network create` uses, because those stay open if the network's folder later becomes a node. */
export const defaultPorts = { port: 17_800, validatorPort: 17_801 };
export const LOOPBACK = '127.0.0.1';

const port = z.int().min(1).max(65_535);

export const nodeEndpointSchema = z.strictObject({
  /** Without a host, the node serves only this machine, and needs no certificate. */
  host: z.string().max(253).optional(),
  /** The port that members dial. */
  port,
  validatorPort: port,
  /** Where the members' connections arrive, if a router or a reverse proxy forwards them. */
  listen: z.strictObject({ host: z.string().max(255), port }).optional(),
  /** The IP addresses and ranges of reverse proxies, separated by commas. The proxies present their own certificate to members. */
  reverseProxy: z.string().max(2000).optional(),
  /** A TLS certificate that members' computers already trust, so they need not pin the node's own root certificate. */
  tls: z.strictObject({ certificate: z.string().max(4096), privateKey: z.string().max(4096) }).optional(),
});
export type NodeEndpoint = z.infer<typeof nodeEndpointSchema>;

export function originOf({ host, port }: NodeEndpoint): string {
  return new URL(host === undefined ? `http://${LOOPBACK}:${port}` : `https://${urlHost(host)}:${port}`).origin;
}

/** Returns the host as it appears in URLs and beside root certificates. */
export function hostnameOf(endpoint: NodeEndpoint): string {
  return new URL(originOf(endpoint)).hostname;
}

export function listenHostOf(endpoint: NodeEndpoint): string {
  const host = bareHost(hostnameOf(endpoint));
  return host === LOOPBACK || host === '::1' ? host : ALL_ADDRESSES;
}

export function frontListenOf(endpoint: NodeEndpoint): { host: string; port: number } {
  if (endpoint.listen !== undefined) return endpoint.listen;
  return endpoint.reverseProxy === undefined
    ? { host: listenHostOf(endpoint), port: endpoint.port }
    : { host: LOOPBACK, port: defaultPorts.port };
}

/** Whether other computers can reach the node, directly or through a reverse proxy. */
export function servesOthers(endpoint: NodeEndpoint): boolean {
  const listenHosts = [listenHostOf(endpoint), frontListenOf(endpoint).host];
  return endpoint.reverseProxy !== undefined || listenHosts.some((host) => !loopbackHosts.includes(host));
}

/** Whether a reverse proxy on this machine needs `port` for the members' connections. */
export function isLocalProxyPort(endpoint: NodeEndpoint, port: number): boolean {
  const proxies = new ReverseProxies(endpoint.reverseProxy);
  const isLocal = proxies.includes(LOOPBACK) || proxies.includes('::1');
  return isLocal && port === endpoint.port && port !== frontListenOf(endpoint).port;
}

/** Whether clients trust the node through its own root certificate. */
export function isPinned({ host, tls, reverseProxy }: NodeEndpoint): boolean {
  return host !== undefined && tls === undefined && reverseProxy === undefined;
}

/** Throws if the settings are invalid or inconsistent. @throws AppError `NODE_SETTINGS_INVALID`, `SERVICE_CERTIFICATE_UNUSABLE` */
export function checkEndpoint(endpoint: NodeEndpoint): void {
  const { host, tls, listen, reverseProxy, validatorPort } = endpoint;
  const reach = host === undefined ? undefined : { host, ...(tls && { tls }) };
  for (const port of [endpoint.port, validatorPort, listen?.port ?? endpoint.port])
    listenSettingsOf({ port, reach }, 'NODE_SETTINGS_INVALID');
  if (host === undefined && (tls ?? listen ?? reverseProxy) !== undefined)
    throw settingsInvalid(say`The node needs a host name to serve other machines.`);
  if (listen !== undefined && isIP(listen.host) === 0) throw settingsInvalid(say`"${listen.host}" is not an IP address.`);
  const [invalidProxy] = new ReverseProxies(reverseProxy).invalidEntries;
  if (invalidProxy !== undefined)
    throw settingsInvalid(
      say`"${invalidProxy}" is not an IP address or a limited range of addresses.`,
      say`List only your reverse proxies, as in 127.0.0.1,172.30.0.0/24. For a proxy in another container, give the range of the containers' network.`,
    );
  if ([endpoint.port, frontListenOf(endpoint).port].includes(validatorPort))
    throw settingsInvalid(say`The node needs two different ports: one to which members connect, and one to which validators connect.`);
}

export function settingsInvalid(what: Sentence, remedy: Sentence = say`Correct the settings and try again.`): AppError {
  return new AppError('NODE_SETTINGS_INVALID', { what, consequence: 'Nothing was changed.', remedy });
}
