/**
 * Opens all outgoing HTTP connections, including those for service requests, uploads and JSON-RPC.
 * Invariant: we trust a network's own certificate authority (CA) only for that network's host, and never for the whole process.
 */
import { existsSync, readFileSync } from 'node:fs';
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { createSecureContext, getCACertificates, type SecureContext, setDefaultCACertificates } from 'node:tls';
import type { NetworkAuthority } from '../../rules/network/network-file.ts';
import { guardsOf, refusal } from './address-guard.ts';
import { WebProxyAgent } from './web-proxy-agent.ts';

/** A URL, and the certificate authority of the network that the URL belongs to. */
export interface Destination {
  readonly url: string;
  readonly authority?: NetworkAuthority | undefined;
  /**
   * Skips the certificate check. Use it only to fetch public data whose hash is already known.
   * Behind a web proxy, a network's new address is checked anyway, so pass `authority` too.
   */
  readonly acceptsAnyCertificate?: boolean | undefined;
}

interface OutgoingRequest {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Aborts the request, and also the reading of the response. */
  readonly signal: AbortSignal;
  /** A pool from {@link newAgent}, instead of the shared one. */
  readonly agent?: HttpAgent | undefined;
}

/**
 * A request that waits sends a TCP keep-alive probe after this silence, which keeps its entry in a NAT.
 * The default of one second would cost 270 MB a month (docs/spec/background-work.md#traffic-at-rest).
 */
const KEEP_ALIVE_MS = 15_000;
/** An idle connection is kept for `timeout`, or a second less than its server announces. */
const pooling = { keepAlive: true, keepAliveMsecs: KEEP_ALIVE_MS, timeout: 25_000 };
const sharedAgents = new Map<string, HttpAgent>();
/** Caches one TLS context per CA certificate. Creating a context is slow, because it parses every trusted certificate. */
const contexts = new Map<string, SecureContext>();
/** When a request over a new connection has last succeeded, by origin. */
const connectedAtMs = new Map<string, number>();
let trustsSystem = false;

/** A network file allows plain HTTP only on this computer, so a guarded address needs no name lookup here. */
class LoopbackAgent extends HttpAgent {
  override createConnection(...[options, done]: Parameters<HttpAgent['createConnection']>) {
    const endpoint = { host: options.host ?? '', port: Number(options.port) };
    const guards = guardsOf(endpoint, { checksCertificate: false });
    if (guards.length === 0) return super.createConnection(options, done);
    done?.(refusal(endpoint, guards), undefined as never);
    return undefined;
  }
}

/** Creates a pool of connections to one destination. The caller must destroy the pool. */
export function newAgent({ url, authority, acceptsAnyCertificate }: Destination): HttpAgent {
  const address = URL.parse(url);
  if (address?.protocol !== 'https:') return new LoopbackAgent(pooling);
  trustSystem();
  const options = acceptsAnyCertificate ? { rejectUnauthorized: false } : pooling;
  if (authority?.host !== address.hostname) return new WebProxyAgent(options);
  const { certificate } = authority;
  const secureContext = contexts.getOrInsertComputed(certificate, () =>
    createSecureContext({ ca: [certificate, ...getCACertificates('default')] }),
  );
  return new WebProxyAgent({ ...options, secureContext });
}

/** Returns the pool that all clients of a destination share. Never destroy it. */
export function sharedAgent(destination: Destination): HttpAgent {
  const pool = JSON.stringify([new URL(destination.url).origin, destination.authority, destination.acceptsAnyCertificate ?? false]);
  return sharedAgents.getOrInsertComputed(pool, () => newAgent(destination));
}

/** Sends a request through a shared connection pool. Resolves when the response headers arrive. Does not follow redirects. */
export function send(destination: Destination, outgoing: OutgoingRequest): Promise<IncomingMessage> {
  const { method, headers, body, signal, agent = sharedAgent(destination) } = outgoing;
  const url = new URL(destination.url);
  const request = url.protocol === 'https:' ? httpsRequest : httpRequest;
  const length = body?.length ? { 'content-length': body.length } : {};
  return new Promise((resolve, reject) => {
    const sent = request(url, { method, headers: { ...headers, ...length }, agent, signal }, (response) => {
      const isSuccess = response.statusCode !== undefined && response.statusCode < 300;
      if (isSuccess && !sent.reusedSocket && !destination.acceptsAnyCertificate) connectedAtMs.set(url.origin, performance.now());
      resolve(response);
    });
    sent
      // Through a web proxy, and on an older Node.js, a pool turns the probes on only after a connection's first response.
      .on('socket', (socket) => socket.setKeepAlive(true, KEEP_ALIVE_MS))
      .on('error', reject)
      .on('close', () => reject(new Error('the connection ended without an answer')))
      .end(body);
  });
}

/** Returns the time since a request over a new connection to this URL's origin has last succeeded. It is infinite if none has. */
export function msSinceNewConnection(url: string): number {
  return performance.now() - (connectedAtMs.get(new URL(url).origin) ?? -Infinity);
}

/**
 * Makes this process trust the certificate authorities that are installed in the operating system, such as a company's CA.
 * Reading their certificates is slow, so we call this function only when the first TLS connection is needed.
 */
export function trustSystem(): void {
  if (trustsSystem) return;
  trustsSystem = true;
  // Read SSL_CERT_FILE ourselves, because Node.js uses this variable only on Linux. Like OpenSSL, we ignore a missing file.
  const file = process.env.SSL_CERT_FILE ?? '';
  const named = existsSync(file) ? readFileSync(file, 'utf8').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) : null;
  setDefaultCACertificates([...new Set([...getCACertificates('default'), ...getCACertificates('system'), ...(named ?? [])])]);
}
