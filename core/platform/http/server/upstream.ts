/**
 * The "front" (front.ts) is the reverse proxy that puts all of a company's services on one port.
 * This file forwards requests from the front to one local service, which is called a role: the key service, a storage server or the
 * blockchain. Bodies are streamed in both directions, so the front keeps none in memory.
 */
import {
  Agent,
  type ClientRequest,
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { Agent as SecureAgent } from 'node:https';
import { json } from 'node:stream/consumers';
import { ClientSlots } from './client-slots.ts';
import { forwardingHeaders } from './forwarding.ts';
import type { ServiceLog } from './http-service.ts';
import { holdSlots, onResponseEnd, UNCOUNTED_BYTES_MAX } from './request-slots.ts';

/** This timeout is shorter than the role's, so we close an idle connection before the role does. */
const pooling = { keepAlive: true, timeout: 2_000, maxFreeSockets: 16 };
/** Headers that concern one connection, or that only the front may set. */
const unforwardedHeader = /^(connection|keep-alive|transfer-encoding|te|trailer|upgrade|expect|forwarded|proxy-.*|x-forwarded-.*)$/;

interface SharedByRoles {
  readonly longResponses: ClientSlots;
  readonly log: ServiceLog;
}

export class Upstream {
  readonly #path: string;
  readonly #url: URL;
  readonly #agent: Agent;
  readonly #slots: ClientSlots;
  readonly #longResponses: ClientSlots;
  readonly #log: ServiceLog;
  #isDown = false;

  /** @param requestsMax The maximum number of open requests for each client. */
  constructor(path: string, url: string, requestsMax: number, { longResponses, log }: SharedByRoles) {
    this.#path = path;
    this.#url = new URL(url);
    // A role that also has a public port speaks TLS.
    // We skip the certificate check, because the certificate is not issued for 127.0.0.1, where even plain HTTP would be safe.
    this.#agent =
      this.#url.protocol === 'https:' ? new SecureAgent({ ...pooling, rejectUnauthorized: false, servername: '' }) : new Agent(pooling);
    this.#slots = new ClientSlots({ total: Number.POSITIVE_INFINITY, perAddress: requestsMax });
    this.#longResponses = longResponses;
    this.#log = log;
  }

  serves({ url = '' }: IncomingMessage): boolean {
    return /^[!-~]+$/.test(url) && `${url}/`.startsWith(`${this.#path}/`);
  }

  forward(request: IncomingMessage, response: ServerResponse, clientAddress: string): void {
    const { socket, method, url = '' } = request;
    if (!holdSlots(this.#slots, clientAddress, response)) {
      socket.destroy();
      return;
    }
    const headers: IncomingHttpHeaders = { ...forwardable(request), ...forwardingHeaders(clientAddress) };
    // Without this header, the role would read the body of a GET as a second request from this machine.
    if (request.headers['transfer-encoding'] !== undefined) headers['transfer-encoding'] = 'chunked';
    const outgoing = httpRequest(this.#url, { method, path: url.slice(this.#path.length) || '/', headers, agent: this.#agent });
    let isOpen = true;
    onResponseEnd(response, () => {
      isOpen = false;
      if (!outgoing.writableFinished || !response.writableEnded) outgoing.destroy();
      // A role may refuse a request before its body has arrived.
      // We discard the rest of the body, because the client must finish sending before it can read the refusal.
      request.unpipe(outgoing).resume();
    });
    outgoing.once('response', (reply) => {
      const isLong = reply.headers['transfer-encoding'] !== undefined || Number(reply.headers['content-length']) > UNCOUNTED_BYTES_MAX;
      if (isLong && !holdSlots(this.#longResponses, clientAddress, response)) socket.destroy();
      else this.#respond(reply, response);
    });
    outgoing.on('error', (error) => {
      if (isOpen && !response.headersSent) this.#fail(outgoing, response, error);
    });
    request.pipe(outgoing);
  }

  /** Sends the front's own request, and returns the JSON response. Returns undefined if the role refuses it, or does not answer in time. */
  ask(path: string, timeoutMs: number, body?: object): Promise<unknown> {
    const post = body && { method: 'POST', headers: { 'content-type': 'application/json' } };
    return new Promise((resolve) => {
      const fail = () => resolve(undefined);
      const read = (reply: IncomingMessage) => json(reply).then(reply.statusCode === 200 ? resolve : fail, fail);
      httpRequest(this.#url, { ...post, path, agent: this.#agent, signal: AbortSignal.timeout(timeoutMs) }, read)
        .on('error', fail)
        .end(JSON.stringify(body));
    });
  }

  close(): void {
    this.#agent.destroy();
  }

  #respond(reply: IncomingMessage, response: ServerResponse): void {
    this.#isDown = false;
    const headers = forwardable(reply);
    if (headers.location?.startsWith('/')) headers.location = `${this.#path}${headers.location}`;
    if (reply.headers.connection === 'close') headers.connection = 'close';
    response.writeHead(reply.statusCode ?? 502, headers);
    reply.on('error', (error) => response.destroy(error)).pipe(response);
  }

  #fail(outgoing: ClientRequest, response: ServerResponse, error: NodeJS.ErrnoException): void {
    // The role has closed a pooled connection, or evicted the request. Close the client's connection too, which makes the client retry.
    if (outgoing.reusedSocket || error.code === 'ECONNRESET' || error.code === 'EPIPE') {
      response.destroy();
      return;
    }
    if (!this.#isDown) this.#log({ event: 'role-unreachable', data: { path: this.#path || '/', reason: error.message } });
    this.#isDown = true;
    response.writeHead(502).end();
  }
}

function forwardable({ headers }: IncomingMessage): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !unforwardedHeader.test(name)));
}
