/**
 * A source is a connection through which a machine's readings enter Vouchsafe. This kind of source receives them over HTTP: it implements
 * InfluxDB's write API, versions 1 to 3, and saves the readings in its journal, a store on disk (docs/spec/sources.md). The status codes
 * are chosen for the data collector Telegraf, which retries a batch after 401 and 503, splits it after 413, and discards it after 400. So
 * 400 is only for data that can never be stored.
 */
import { isUtf8 } from 'node:buffer';
import { hash, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, isIPv4 } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { isAppError } from '../../../../base/app-error.ts';
import { bareHost } from '../../../../base/hosts.ts';
import { english, say } from '../../../../base/sentence.ts';
import { isPrecision, type Precision, readPoints } from '../../../../dataset/import/formats/points.ts';
import { Levels } from '../../../../dataset/readings/messages/levels.ts';
import { Qualities } from '../../../../dataset/readings/messages/quality.ts';
import { setAsideList } from '../../../../dataset/readings/set-aside.ts';
import { canonicalAddress, hostToBind } from '../../../../platform/system/ip-addresses.ts';
import { addressInvalid, choiceInvalid, type SourceAddress, type SourceContext, type SourceKind } from '../source-kind.ts';
import { Spool } from '../spool.ts';
import { PointQuality } from './point-quality.ts';
import { RefusedWrites } from './refused-writes.ts';

export const BODY_BYTES_MAX = 16 * 2 ** 20;
/** The limit for all bodies that are still arriving. */
const ARRIVING_BYTES_MAX = 4 * BODY_BYTES_MAX;
const CONNECTIONS_MAX = 1000;
const VERSION = '1.8-compatible';
/** The routes for writes, each with the precision that counts if a request names none. */
const routes = new Map([
  ['/write', 'ns'],
  ['/api/v2/write', 'ns'],
  ['/api/v3/write_lp', 'auto'],
]);

export const source: SourceKind = {
  hasToken: true,
  checkChoice({ rules = [] }) {
    if (rules.some(({ time, sensor, lists, sampleRate }) => (time ?? sensor ?? lists ?? sampleRate) !== undefined))
      throw choiceInvalid(say`For a source that receives InfluxDB writes, a rule can set only the quality field.`, say`Leave it out.`);
  },

  async check(given) {
    const server = await listen(given, (_, response) => response.writeHead(503).end());
    const { port } = server.address() as AddressInfo;
    server.closeAllConnections();
    await once(server.close(), 'close');
    return `influx://${new URL(given.address).hostname}:${port}`;
  },

  async start(context) {
    const writes = new WriteHandler(context);
    await writes.open();
    const server = await listen(context.settings(), (request, response) => {
      writes.handle(request).then(
        (reply) => send(response, reply),
        (error: unknown) => {
          // The journal has already reported its own errors to the user.
          // The client gets only the error's code, because the message may contain paths of this computer.
          if (!isAppError(error)) context.report(error);
          send(response, refusal(503, `the readings cannot be stored now (${isAppError(error) ? error.code : 'UNEXPECTED'})`));
        },
      );
    });
    server.on('error', context.report);
  },
};

async function listen({ address, tls }: SourceAddress, listener: RequestListener): Promise<Server> {
  const url = URL.parse(address);
  if (url === null || url.hostname === '' || address.replace(/\/$/, '') !== `influx://${url.host}`)
    throw addressInvalid('The address must consist of a host and a port.', 'Write it like influx://127.0.0.1:8086.');
  const host = url.hostname === 'localhost' ? '127.0.0.1' : bareHost(url.hostname);
  const port = Number(url.port || 8086);
  if (tls === undefined && host !== '::1' && !(isIPv4(host) && host.startsWith('127.')))
    throw addressInvalid(
      say`Other computers can reach ${url.hostname}, so the source needs TLS.`,
      'Give a certificate and its key, or use the address 127.0.0.1.',
    );
  const server = await serverOf(tls, listener);
  server.maxConnections = CONNECTIONS_MAX;
  try {
    await once(server.listen(port, await hostToBind(host, port)), 'listening');
  } catch (error) {
    throw addressInvalid(
      say`This computer cannot listen at ${address} (${(error as NodeJS.ErrnoException).code ?? ''}).`,
      'Stop the program that uses this port, or choose another address.',
    );
  }
  return server;
}

async function serverOf(tls: SourceAddress['tls'], listener: RequestListener): Promise<Server> {
  // Telegraf writes every 10 s by default, and keeps its connection.
  const options = { keepAliveTimeout: 65_000, requestTimeout: 120_000, headersTimeout: 20_000 };
  if (tls === undefined) return createServer(options, listener);
  const [https, { keepCertificateFresh, readCertificate }] = await Promise.all([
    import('node:https'),
    import('../../../../platform/http/certificates/service-certificate.ts'),
  ]);
  const files = { certificate: tls.certificate, privateKey: tls.key };
  const server = https.createServer({ ...options, ...readCertificate(files), handshakeTimeout: 20_000 }, listener);
  keepCertificateFresh(server, files, (error) => server.emit('error', error));
  return server;
}

interface Reply {
  readonly status: number;
  readonly body?: { readonly message?: string; readonly [field: string]: unknown };
}

const codes: Readonly<Record<number, string>> = {
  401: 'unauthorized',
  403: 'forbidden',
  404: 'not found',
  405: 'method not allowed',
  413: 'request too large',
  415: 'unsupported media type',
  503: 'unavailable',
};

/** Builds an error response. Clients of API version 1 read `error`, and those of version 2 read `code` and `message`. */
function refusal(status: number, message: string): Reply {
  return { status, body: { code: codes[status] ?? 'invalid', message, error: message } };
}

const tooLarge = refusal(413, `the body has more than ${BODY_BYTES_MAX} bytes`);

function send(response: ServerResponse, { status, body }: Reply): void {
  response.writeHead(status, {
    'X-Influxdb-Version': VERSION,
    ...(body && { 'Content-Type': 'application/json' }),
    ...(status === 503 && { 'Retry-After': '10' }),
  });
  response.end(body && JSON.stringify(body));
}

interface Write {
  readonly sender: string;
  readonly precision: Precision;
  readonly body: Uint8Array;
  /** The time for lines that have none. */
  readonly stampMs: number;
}

class WriteHandler {
  readonly #spool: Spool<Write>;
  readonly #context: SourceContext;
  readonly #refused: RefusedWrites;
  readonly #qualities = new Qualities();
  readonly #levels = new Levels();
  #arrivingBytes = 0;
  #lastStampMs = 0;

  constructor(context: SourceContext) {
    this.#context = context;
    this.#refused = new RefusedWrites(context.journal);
    this.#spool = new Spool(context.location, context.dateWait);
  }

  open(): Promise<void> {
    return this.#spool.open((writes) => Promise.all(writes.map(([write, stepMs]) => this.#store(write, write.stampMs + stepMs))));
  }

  async handle(request: IncomingMessage): Promise<Reply> {
    const url = URL.parse(request.url ?? '', 'http://source');
    const path = url?.pathname;
    if (path === '/ping') return { status: 204 };
    if (path === '/health') return { status: 200, body: { name: 'influxdb', status: 'pass', checks: [], version: VERSION } };
    if (path === '/query' || path === '/api/v2/query') return refusal(403, 'this source only takes writes');
    const defaultPrecision = routes.get(path ?? '');
    if (url === null || defaultPrecision === undefined) return refusal(404, 'write to /api/v3/write_lp, /api/v2/write or /write');
    if (request.method !== 'POST') return refusal(405, 'use POST');
    const sender = canonicalAddress(request.socket.remoteAddress ?? '');
    if (this.#isAllowed(request.headers.authorization ?? '', url.searchParams.get('p')))
      return this.#write(request, sender, url.searchParams.get('precision') || defaultPrecision);
    await this.#refused.wrongToken(sender);
    // Telegraf's output for version 1 discards its batch after every status from 400 to 499, so it gets 503 instead of 401.
    const wouldDiscard = path === '/write' && /^telegraf/i.test(request.headers['user-agent'] ?? '');
    return refusal(wouldDiscard ? 503 : 401, 'the token is wrong');
  }

  async #write(request: IncomingMessage, sender: string, precision: string): Promise<Reply> {
    const refuse = async (reply: Reply) => {
      if (reply.status < 500) await this.#refused.badRequest(sender, `${reply.status}: ${reply.body?.message}`);
      return reply;
    };
    if (!isPrecision(precision)) return refuse(refusal(400, 'the precision must be ns, us, ms, s, m, h or auto'));
    const encoding = request.headers['content-encoding']?.toLowerCase() || 'identity';
    if (encoding !== 'gzip' && encoding !== 'identity') return refuse(refusal(415, 'the body must be plain or gzip'));
    const sent = await this.#bodyOf(request);
    const body = encoding === 'gzip' && Buffer.isBuffer(sent) ? unpacked(sent) : sent;
    if (!Buffer.isBuffer(body)) return refuse(body);

    const { dateWait, journal } = this.#context;
    const write = { sender, precision, body, stampMs: this.#stamp() };
    if (!dateWait.isWaiting()) return this.#store(write, dateWait.correct(write.stampMs));
    journal.requireRoom();
    this.#spool.add(write);
    this.#spool.save();
    return { status: 204 };
  }

  async #store({ sender, precision, body }: Write, nowMs: number): Promise<Reply> {
    const batch = this.#context.journal.batch();
    this.#refused.accepted(sender, batch);
    const text = new TextDecoder().decode(body);
    const { sinkFor } = new PointQuality(batch, this.#levels, this.#qualities, this.#context.settings().rules);
    const badLine = readPoints(text, { precision, nowMs, isLossy: !isUtf8(body), sinkFor }, batch);
    await this.#context.journal.store(batch);
    // A sensor's failed measurements do not count as errors of the request.
    const { 'bad-quality': _bad, implausible: _implausible, ...faults } = batch.counts;
    const reasons = setAsideList(faults).map(({ reason, count }) => `${count} set aside: ${english(reason)}`);
    if (reasons.length === 0) return { status: 204 };
    const where = badLine === null ? '' : ` Unable to parse line ${badLine}.`;
    return refusal(400, `partial write: ${batch.readings} readings stored. ${reasons.join(' ')}${where}`);
  }

  /**
   * Returns the timestamp for lines that have none.
   * Each request gets its own millisecond, so that such a line does not replace one from the previous request.
   */
  #stamp(): number {
    const nowMs = Date.now();
    this.#lastStampMs = nowMs <= this.#lastStampMs && this.#lastStampMs < nowMs + 1000 ? this.#lastStampMs + 1 : nowMs;
    return this.#lastStampMs;
  }

  /** Checks the request's token. Version 1 clients send it as the password, with any user name. */
  #isAllowed(authorization: string, password: string | null): boolean {
    const [, scheme = '', value = password ?? ''] = /^(Token|Bearer|Basic) +(\S+)$/i.exec(authorization) ?? [];
    const credentials = scheme.toLowerCase() === 'basic' ? Buffer.from(value, 'base64').toString() : value;
    const { tokenHash } = this.#context.settings();
    const token = credentials.slice(credentials.lastIndexOf(':') + 1);
    return tokenHash !== null && timingSafeEqual(hash('sha256', token, 'buffer'), Buffer.from(tokenHash, 'hex'));
  }

  /**
   * Reads the body, or returns a refusal.
   * After a refusal, the rest of the body is read and dropped, because a client that is still sending would otherwise miss the response.
   */
  #bodyOf(request: IncomingMessage): Promise<Buffer | Reply> {
    return new Promise((resolve) => {
      let pieces: Buffer[] | null = [];
      let size = 0;
      const finish = (result: Buffer | Reply) => {
        if (pieces !== null) this.#arrivingBytes -= size;
        pieces = null;
        resolve(result);
      };
      request.on('data', (piece: Buffer) => {
        if (pieces === null) return;
        pieces.push(piece);
        size += piece.length;
        this.#arrivingBytes += piece.length;
        if (size > BODY_BYTES_MAX) finish(tooLarge);
        else if (this.#arrivingBytes > ARRIVING_BYTES_MAX) finish(refusal(503, 'too many writes at once'));
      });
      request.on('end', () => finish(Buffer.concat(pieces ?? [])));
      request.on('close', () => finish(refusal(503, 'the body is incomplete')));
    });
  }
}

function unpacked(body: Buffer): Buffer | Reply {
  try {
    return gunzipSync(body, { maxOutputLength: BODY_BYTES_MAX, chunkSize: 128 * 1024 });
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? tooLarge : refusal(400, 'the body is not valid gzip');
  }
}
