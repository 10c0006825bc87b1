/**
 * Tunnels HTTPS connections through a company's web proxy, if one is configured.
 * Our errors say whether the web proxy or the target host failed, and they never contain the web proxy's password.
 * We do not use the tunnel built into Node.js, because its errors quote the web proxy's whole URL, including the password.
 */
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent, request as httpsRequest, type RequestOptions } from 'node:https';
import { connect, type Socket } from 'node:net';
import { unescape as decoded } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { urlHost } from '../../../base/hosts.ts';
import { english, type Sentence, say } from '../../../base/sentence.ts';
import { noteConnected, noteRoundTrip } from '../../system/link.ts';
import { setResponseTimeout } from '../../system/timeout.ts';
import { checkIdentity } from '../certificates/server-identity.ts';
import { addressGuards, guardsOf, isPrivateOrOwn, publicLookup, refusal } from './address-guard.ts';
import { localPortFor } from './local-routes.ts';
import { webProxyFor } from './web-proxy-settings.ts';

/** The timeout for opening a tunnel. It is shorter than the callers' own timeouts, so the user gets an error about the web proxy. */
const tunnelMs = 8_000;

export class WebProxyError extends Error {
  readonly code = 'WEB_PROXY_FAILED';
  readonly reason: Sentence;

  constructor(reason: Sentence) {
    super(english(reason));
    this.reason = reason;
  }
}

/** The web proxy offers no login that Vouchsafe supports, so no name and password would help. */
export class UnsupportedProxyLogin extends WebProxyError {}

export class WebProxyAgent extends Agent {
  /** When the last certificate that this agent has checked expires. An agent serves one destination. */
  #certificateEndMs = Infinity;

  override createConnection(options: RequestOptions, done?: (error: Error | null, stream: Duplex) => void): undefined {
    this.#connect(options).then(
      (stream) => done?.(null, stream),
      (error: Error) => done?.(error, undefined as never),
    );
  }

  async #connect(options: RequestOptions): Promise<Duplex> {
    const host = options.host ?? '';
    const localPort = await localPortFor(host, Number(options.port));
    if (localPort !== undefined) return connect({ host: '127.0.0.1', port: localPort, noDelay: true });

    const endpoint = { host, port: Number(options.port) };
    const guards = guardsOf(endpoint, { checksCertificate: options.rejectUnauthorized !== false });
    if (guards.length > 0 && isPrivateOrOwn(host)) throw refusal(endpoint, guards);
    const secure = this.#tlsOptions(options);
    const proxy = await webProxyFor(host, endpoint.port);
    if (proxy !== null) {
      // The web proxy looks up the name, so only the certificate can show that a new address belongs to the network.
      if ([...addressGuards.values()].some((guard) => guard.isNew(endpoint))) secure.rejectUnauthorized = true;
      const through = { socket: await tunnel(proxy, `${urlHost(host)}:${options.port}`) };
      for (const guard of addressGuards.values()) guard.onExternal(host);
      return timeHandshake(super.createConnection({ ...secure, ...through }) as TLSSocket, host);
    }

    if (guards.length > 0) secure.lookup = publicLookup(() => refusal(endpoint, guards));
    const socket = super.createConnection(secure) as TLSSocket;
    const begunMs = performance.now();
    socket.once('connect', () => {
      // On this computer, a slow handshake shows only that the processor is busy.
      if (socket.remoteAddress === socket.localAddress || socket.remoteAddress?.startsWith('127.')) return;
      noteConnected(urlHost(host), performance.now() - begunMs);
      timeHandshake(socket, host);
    });
    return socket.once('secureConnect', () => {
      const { remoteAddress, authorized } = socket;
      if (remoteAddress === undefined) return;
      for (const guard of addressGuards.values()) {
        if (!isPrivateOrOwn(remoteAddress)) guard.onExternal(host);
        else if (authorized) guard.onInternal(host);
      }
    });
  }

  /** A resumed TLS session skips the certificate check, so no session is resumed once its certificate has expired. */
  #tlsOptions(options: RequestOptions): RequestOptions {
    const checkServerIdentity = (host: string, certificate: PeerCertificate) => {
      const mismatch = checkIdentity(host, certificate);
      if (mismatch === undefined) this.#certificateEndMs = Date.parse(certificate.valid_to);
      return mismatch;
    };
    const hasExpired = Date.now() > this.#certificateEndMs;
    return { ...options, checkServerIdentity, ...(hasExpired && { session: undefined }) };
  }
}

function timeHandshake(socket: TLSSocket, host: string): TLSSocket {
  const begunMs = performance.now();
  return socket.once('secureConnect', () => noteRoundTrip(urlHost(host), performance.now() - begunMs));
}

async function tunnel(address: string, target: string): Promise<Socket> {
  const proxy = URL.parse(address);
  if (proxy === null || !/^https?:$/.test(proxy.protocol))
    throw new WebProxyError(say`the address of the web proxy is not of the form http://HOST:PORT`);
  const login = Buffer.from(decoded(`${proxy.username}:${proxy.password}`)).toString('base64');
  const request = (proxy.protocol === 'https:' ? httpsRequest : httpRequest)(proxy.origin, {
    method: 'CONNECT',
    path: target,
    agent: false,
    checkServerIdentity: checkIdentity,
    // Without `servername`, Node.js would check the proxy's certificate against the `host` header, which contains the target's name.
    servername: /^[\d.]+$|:/.test(proxy.hostname) ? '' : proxy.hostname,
    headers: { host: target, ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${login}` }) },
  });
  const giveUp = setResponseTimeout(() => request.destroy(new Error('ETIMEDOUT')), tunnelMs);
  const [{ statusCode = 0, headers }, socket] = (await once(request.end(), 'connect')
    .catch(({ code, message }: NodeJS.ErrnoException) => {
      throw new WebProxyError(say`the web proxy ${proxy.host} does not answer (${code ?? message})`);
    })
    .finally(() => clearTimeout(giveUp))) as [IncomingMessage, Socket];
  if (statusCode >= 200 && statusCode < 300) return socket;
  socket.destroy();
  if (statusCode === 407) throw loginError(proxy.host, headers['proxy-authenticate']);
  if (statusCode >= 500) throw new WebProxyError(say`the web proxy ${proxy.host} cannot reach ${target} (status ${statusCode})`);
  throw new WebProxyError(say`the web proxy ${proxy.host} forbids connections to ${target} (status ${statusCode})`);
}

/** Explains status 407. `challenges` lists the proxy's login methods with their parameters, as in `NTLM, Basic realm="Plant"`. */
function loginError(proxyHost: string, challenges = ''): WebProxyError {
  const entries = challenges.replace(/"(?:[^"\\]|\\.)*"/g, '').split(',');
  const offers = (method: RegExp) => entries.some((entry) => method.test(entry.trim()));
  if (challenges === '' || offers(/^basic(?: |$)/i))
    return new WebProxyError(say`the web proxy ${proxyHost} asks for a valid name and password`);
  return new UnsupportedProxyLogin(
    offers(/^(?:ntlm|negotiate|kerberos)(?: |$)/i)
      ? say`the web proxy ${proxyHost} accepts only a Windows login (NTLM or Kerberos), which Vouchsafe does not support`
      : say`the web proxy ${proxyHost} accepts only a login method that Vouchsafe does not support`,
  );
}
