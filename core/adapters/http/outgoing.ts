/**
 * Opens all outgoing HTTP connections: to services, for uploads and for JSON-RPC.
 * Invariant: a network's own certificate authority is trusted only for that network's host, never process-wide.
 */
import { existsSync, readFileSync } from 'node:fs';
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { createSecureContext, getCACertificates, type SecureContext, setDefaultCACertificates } from 'node:tls';
import type { NetworkAuthority } from '../../sharing/network-file.ts';
import { WebProxyAgent } from './web-proxy-agent.ts';

/** A URL, and the certificate authority of its network. */
export interface Destination {
  readonly url: string;
  readonly authority?: NetworkAuthority | undefined;
  /** Skips the certificate check. Use it only to fetch public data whose hash is already known. */
  readonly acceptsAnyCertificate?: boolean | undefined;
}

interface OutgoingRequest {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Aborts the request, and also the reading of the response. */
  readonly signal: AbortSignal;
}

/** The settings of Node's default agent. */
const pooling = { keepAlive: true, timeout: 5_000 };
const sharedAgents = new Map<string, HttpAgent>();
/** TLS contexts by CA certificate. They are cached, because creating a context parses every trusted certificate. */
const contexts = new Map<string, SecureContext>();
let trustsSystem = false;

/** Creates a pool of connections to one destination. The caller must destroy the pool. */
export function newAgent({ url, authority, acceptsAnyCertificate }: Destination): HttpAgent {
  const address = URL.parse(url);
  if (address?.protocol !== 'https:') return new HttpAgent(pooling);
  trustSystem();
  if (acceptsAnyCertificate) return new WebProxyAgent({ rejectUnauthorized: false });
  if (authority?.host !== address.hostname) return new WebProxyAgent(pooling);
  const { certificate } = authority;
  const secureContext = contexts.get(certificate) ?? createSecureContext({ ca: [certificate, ...getCACertificates('default')] });
  contexts.set(certificate, secureContext);
  return new WebProxyAgent({ ...pooling, secureContext });
}

/** Sends a request over a shared pool, and resolves when the response headers arrive. Redirects are not followed. */
export function send(destination: Destination, { method, headers, body, signal }: OutgoingRequest): Promise<IncomingMessage> {
  const url = new URL(destination.url);
  const pool = JSON.stringify([url.origin, destination.authority, destination.acceptsAnyCertificate]);
  const agent = sharedAgents.get(pool) ?? newAgent(destination);
  sharedAgents.set(pool, agent);
  const request = url.protocol === 'https:' ? httpsRequest : httpRequest;
  const length = body?.length ? { 'content-length': body.length } : {};
  return new Promise((resolve, reject) => {
    request(url, { method, headers: { ...headers, ...length }, agent, signal }, resolve)
      .on('error', reject)
      .on('close', () => reject(new Error('the connection ended without an answer')))
      .end(body);
  });
}

/**
 * Trusts the operating system's certificate authorities, such as a company's CA.
 * Reading their certificates is slow, so this function is not called until the first HTTPS connection.
 */
function trustSystem(): void {
  if (trustsSystem) return;
  trustsSystem = true;
  // Read SSL_CERT_FILE ourselves, because Node honours it only on Linux. A missing file is ignored, as in OpenSSL.
  const file = process.env.SSL_CERT_FILE ?? '';
  const named = existsSync(file) ? readFileSync(file, 'utf8').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) : null;
  setDefaultCACertificates([...new Set([...getCACertificates('default'), ...getCACertificates('system'), ...(named ?? [])])]);
}
