/**
 * Diagnoses why this computer cannot use one of the network's hosts, for example because of a firewall, a web proxy, TLS inspection or a
 * wrong clock.
 * Invariant: the probe is an unsigned GET without a body.
 * A response that arrives without a certificate check is used only for the diagnosis.
 */

import { lookup } from 'node:dns/promises';
import { TLSSocket } from 'node:tls';
import { aborted } from 'node:util';
import { bareHost } from '../../../base/hosts.ts';
import type { Clock } from '../../../base/ports.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { responseTimeout } from '../../system/timeout.ts';
import { beginWait } from '../../system/waits.ts';
import { authorityName } from '../certificates/certificate-authority.ts';
import { signatureWindowMs } from '../request-signature.ts';
import { type ConnectionFault, connectionFault, firewallRemedy, isUnknownIssuer, nameLookupFault } from './connection-reason.ts';
import { type Destination, newAgent, send } from './outgoing.ts';
import { parseHttpDate } from './time-headers.ts';
import { webProxyFor } from './web-proxy-settings.ts';

export interface ProbedHost extends Destination {
  /**
   * True for a key service or a storage server. These must respond with JSON, and they refuse requests that were signed with a wrong clock.
   * False for a blockchain server, where any response is fine.
   */
  readonly isService: boolean;
}

export interface ProbeOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

interface ProbeResponse {
  readonly status: number;
  readonly isJson: boolean;
  /** The host's clock. NaN if the answer has no date. */
  readonly dateMs: number;
  /** The issuer of the certificate. Null without TLS. */
  readonly issuer: string | null;
}

const tellOperator = say`Tell the operator of the network, and try again later.`;
const outdatedCertificate = /^CERT_(?:NOT_YET_VALID|HAS_EXPIRED)$/;

/** Returns the problem with the connection, or null if there is none. */
export async function probeConnection(host: ProbedHost, options: ProbeOptions): Promise<ConnectionFault | null> {
  const response = await sendProbe(host, options);
  if (response instanceof Error) return diagnoseError(response, host, options);
  if (!host.isService) return null;
  return response.isJson ? clockFault(response, options.clock) : diagnoseForeignResponse(response, host);
}

/** Sends the probe over a new connection, because a firewall may block new connections while existing ones still work. */
async function sendProbe(destination: Destination, { signal, timeoutMs }: ProbeOptions): Promise<ProbeResponse | Error> {
  using _wait = beginWait(`${URL.parse(destination.url)?.host} to answer the connection test`);
  const agent = newAgent(destination);
  try {
    const limited = AbortSignal.any([signal, responseTimeout(timeoutMs)]);
    const { statusCode = 0, headers, socket } = (await send(destination, { method: 'GET', signal: limited, agent })).resume();
    return {
      status: statusCode,
      isJson: headers['content-type']?.startsWith('application/json') === true,
      dateMs: parseHttpDate(headers.date),
      issuer: socket instanceof TLSSocket ? issuerAt(socket) : null,
    };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof Error) return error;
    throw error;
  } finally {
    agent.destroy();
  }
}

function issuerAt(socket: TLSSocket): string {
  const { issuer } = socket.getPeerCertificate();
  return visibleLine(String(issuer?.CN ?? issuer?.O ?? '?').slice(0, 64));
}

async function diagnoseError(error: NodeJS.ErrnoException, host: ProbedHost, options: ProbeOptions): Promise<ConnectionFault> {
  const fault = connectionFault(error);
  if (fault === null) return diagnoseNoResponse(error, new URL(host.url), options);
  if (!isUnknownIssuer(error) && !outdatedCertificate.test(error.code ?? '')) return fault;
  const unchecked = await sendProbe({ url: host.url, acceptsAnyCertificate: true }, options);
  if (unchecked instanceof Error) return fault;
  if (!isUnknownIssuer(error)) return clockFault(unchecked, options.clock) ?? fault;
  if (unchecked.issuer !== authorityName) return inspectionFault(unchecked);
  return {
    cause: 'server',
    reason: say`the certificate there belongs to another network, or the network has renewed its certificates`,
    remedy: say`Ask the operator for a new network file.`,
  };
}

async function diagnoseNoResponse({ code }: NodeJS.ErrnoException, url: URL, { timeoutMs }: ProbeOptions): Promise<ConnectionFault> {
  const name = bareHost(url.hostname);
  const blocked = (reason: Sentence): ConnectionFault => ({ cause: 'blocked-port', reason, remedy: firewallRemedy });
  // This address is local, because only a network that runs on a single computer has addresses without TLS.
  if (code === 'ECONNREFUSED' && (url.protocol === 'http:' || ['127.0.0.1', 'localhost', '::1'].includes(name)))
    return {
      cause: 'server',
      reason: say`this address points to your own computer, and the network does not run here`,
      remedy: say`If the network is yours, start it. Otherwise ask its operator for a file with an address that other computers reach.`,
    };
  if (code === 'ECONNREFUSED') return blocked(say`the connection is refused, either by a firewall or because the server is off`);
  if (code === 'ECONNRESET' || code === 'EPIPE') return blocked(say`the connection is cut, probably by a firewall`);
  // Check DNS separately, because an unresponsive name server looks like an unresponsive host.
  // Skip this behind a web proxy, which looks up the name itself.
  const isDirect = (await webProxyFor(name, Number(url.port || 443))) === null;
  if (isDirect && !(await isKnownName(name, responseTimeout(timeoutMs / 5)))) return nameLookupFault;
  return blocked(say`no answer arrives, so a firewall blocks the port or the server is off`);
}

function isKnownName(name: string, signal: AbortSignal): Promise<boolean> {
  const found = lookup(name).then(
    () => true,
    () => false,
  );
  return Promise.race([found, aborted(signal, found).then(() => false)]);
}

/** Explains a response that has a trusted certificate, but does not come from one of our services. */
function diagnoseForeignResponse(response: ProbeResponse, { url, authority }: ProbedHost): ConnectionFault {
  const { status, issuer } = response;
  // A network can issue its own TLS certificates, with the certificate authority in `authority`.
  // Another issuer then points to a proxy that inspects TLS. Such a proxy refuses the network's certificate, and sends its own error page.
  const isInspected = authority?.host === new URL(url).hostname && issuer !== null && issuer !== authorityName;
  // Status 502 is no sign of inspection, because the operator's reverse proxy sends it while the server behind it is down.
  if (isInspected && status !== 502) return inspectionFault(response);
  if (status >= 500 || status === 404)
    return {
      cause: 'server',
      reason: say`the server answers, but the network does not run there (status ${status})`,
      remedy: tellOperator,
    };
  return {
    cause: 'web-proxy',
    reason: say`a web filter or a login page answers instead of the network (status ${status})`,
    remedy: say`If this connection needs a login, log in with your browser. Otherwise ask your IT department.`,
  };
}

function inspectionFault({ issuer }: ProbeResponse): ConnectionFault {
  return {
    cause: 'inspected-tls',
    reason: say`the certificate comes from “${issuer ?? '?'}”, so something on the way inspects encrypted connections`,
    remedy: say`Ask your IT department to exempt these connections from TLS inspection. If your IT department does not know the issuer of the certificate, tell the network operator.`,
  };
}

function clockFault({ dateMs }: ProbeResponse, clock: Clock): ConnectionFault | null {
  const nowMs = clock.nowMs();
  if (Number.isNaN(dateMs) || Math.abs(nowMs - dateMs) <= signatureWindowMs) return null;
  return {
    cause: 'wrong-clock',
    reason: say`this computer's clock says ${new Date(nowMs)}, and the server's says ${new Date(dateMs)}`,
    remedy: say`Correct this computer's date, time and time zone. If they are right, tell the operator.`,
  };
}
