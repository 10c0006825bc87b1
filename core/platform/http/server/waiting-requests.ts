/**
 * Holds the members' requests for news at a node's front (docs/spec/background-work.md). They share one survey, and reach no role.
 * Invariant: each answer comes from a survey that began after its request had arrived.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { protocol } from '../../../base/release.ts';
import { protocolHeaders } from '../../rules/messages/protocol.ts';
import { type News, newsHeaders } from '../../rules/nodes/news.ts';
import { ClientSlots } from './client-slots.ts';
import { holdSlots, onResponseEnd } from './request-slots.ts';
import { type Roles, type Survey, shortHash, surveyRoles } from './role-survey.ts';

/** These limits leave half of all connections, and three quarters of an address's, to the other requests. */
const limits = { total: 2048, perAddress: 64 };
const SURVEY_PAUSE_MS = 1000;
/** With the pauses of the survey and the client, a member gets news about every 25 seconds. */
const WAIT_MS = 24_000;
/** Each request looks for a new block at its own times. Otherwise all members would read every block singly, and at the same moment. */
const HEAD_PAUSE_MS = 8000;

interface Waiting {
  readonly response: ServerResponse;
  readonly ticketHashes: readonly string[];
  readonly knownTag: string;
  readonly endMs: number;
  headDueMs: number;
}

export class WaitingRequests {
  readonly #roles: Roles;
  readonly #slots = new ClientSlots(limits);
  readonly #waiting = new Set<Waiting>();
  #isSurveying = false;

  constructor(roles: Roles) {
    this.#roles = roles;
  }

  add({ headers }: IncomingMessage, response: ServerResponse, clientAddress: string): void {
    response.setHeader(protocolHeaders.response, protocol);
    if (!holdSlots(this.#slots, clientAddress, response)) {
      response.writeHead(503, { connection: 'close' }).end();
      return;
    }
    const waiting = {
      response,
      ticketHashes: String(headers[newsHeaders.tickets]).split(',', this.#roles.storage.length).map(shortHash),
      knownTag: String(headers[newsHeaders.known]),
      endMs: performance.now() + WAIT_MS,
      headDueMs: performance.now() + HEAD_PAUSE_MS,
    };
    this.#waiting.add(waiting);
    onResponseEnd(response, () => this.#waiting.delete(waiting));
    if (!this.#isSurveying) void this.#surveyWhileNeeded();
  }

  async #surveyWhileNeeded(): Promise<void> {
    this.#isSurveying = true;
    let survey: Survey | undefined;
    while (this.#waiting.size > 0) {
      const arrived = [...this.#waiting];
      survey = await surveyRoles(this.#roles, survey);
      for (const waiting of arrived) if (!waiting.response.headersSent) answerIfDue(waiting, survey);
      await delay(SURVEY_PAUSE_MS, undefined, { ref: false });
    }
    this.#isSurveying = false;
  }
}

function answerIfDue(waiting: Waiting, { head, authority, tables }: Survey): void {
  const { response, ticketHashes, knownTag, endMs } = waiting;
  const storage = tables.map((table, position): News['storage'][number] => {
    if (table === undefined) return 'silent';
    const markers = table.markers?.[ticketHashes[position] ?? ''];
    return markers === undefined ? 'no-ticket' : { ...markers, serial: table.serial };
  });
  // A stranger must not learn when a closed network makes blocks.
  if (storage.every((entry) => typeof entry === 'string')) {
    response.writeHead(403, { 'cache-control': 'no-store' }).end();
    return;
  }

  const nowMs = performance.now();
  const isHeadDue = nowMs >= waiting.headDueMs;
  if (isHeadDue) waiting.headDueMs += HEAD_PAUSE_MS;
  const urgentTag = shortHash(JSON.stringify([head === null, authority, storage]));
  const tag = `${urgentTag}.${head?.slice(-12)}`;
  if (nowMs < endMs && knownTag.startsWith(isHeadDue ? tag : urgentTag)) return;
  response.setHeader('content-type', 'application/json').setHeader('cache-control', 'no-store');
  response.end(JSON.stringify({ tag, head, authority, storage } satisfies News));
}
