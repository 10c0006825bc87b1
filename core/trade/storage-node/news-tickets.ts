/**
 * Issues the tickets with which members wait for news, and counts the changes that concern each (docs/spec/background-work.md).
 * Nothing here is stored. After a restart, each member gets a new ticket, and reads everything again.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type Hex, toHex } from '../../base/bytes.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { isForwarded } from '../../platform/http/server/forwarding.ts';
import { isSameAddress } from '../../platform/http/server/listening.ts';
import { shortHash } from '../../platform/http/server/role-survey.ts';
import { type Markers, type MarkerTable, newsPaths, noChanges } from '../../platform/rules/nodes/news.ts';

const TICKET_MS = 3_600_000;

/** One kind of data whose changes members wait for. */
export interface NewsSource {
  /** The counter that these changes increase. */
  readonly marker: keyof Markers;
  /** Calls `listener` after each change that concerns the pseudonym. Returns a function that stops this. */
  onChange(pseudonym: Hex, listener: () => void): () => void;
}

interface Holder {
  readonly ticket: string;
  readonly issuedMs: number;
  readonly markers: Markers;
  readonly unsubscribers: readonly (() => void)[];
}

interface RoutePorts {
  readonly authenticateParty: (request: FastifyRequest) => Promise<{ readonly pseudonym: Hex }>;
  readonly networkSerial: () => number;
}

export class NewsTickets {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #sources: readonly NewsSource[];
  readonly #holders = new Map<Hex, Holder>();
  /** Names the table that the front has last read. It is undefined after a change. */
  #state: string | undefined;

  constructor(clock: Clock, random: Random, sources: readonly NewsSource[]) {
    this.#clock = clock;
    this.#random = random;
    this.#sources = sources;
  }

  addRoutes(app: FastifyInstance, { authenticateParty, networkSerial }: RoutePorts): void {
    app.get(newsPaths.ticket, async (request) => {
      const { pseudonym } = await authenticateParty(request);
      this.#removeExpired();
      return { version: 2, ticket: (this.#holders.get(pseudonym) ?? this.#issue(pseudonym)).ticket };
    });
    app.get<{ Params: { state: string } }>(`${newsPaths.markers}/:state`, async (request, reply) => {
      if (!isFromThisMachine(request)) return reply.callNotFound();
      return { version: 2, serial: networkSerial(), ...this.#tableAfter(request.params.state) };
    });
  }

  #tableAfter(known: string): Omit<MarkerTable, 'serial'> {
    this.#removeExpired();
    this.#state ??= this.#newId();
    if (known === this.#state) return { state: known };
    const entries = [...this.#holders.values()].map(({ ticket, markers }) => [shortHash(ticket), markers]);
    return { state: this.#state, markers: Object.fromEntries(entries) };
  }

  #issue(pseudonym: Hex): Holder {
    const markers = { ...noChanges };
    const unsubscribers = this.#sources.map((source) => source.onChange(pseudonym, () => this.#count(markers, source.marker)));
    const holder = { ticket: this.#newId(), issuedMs: this.#clock.nowMs(), markers, unsubscribers };
    this.#holders.set(pseudonym, holder);
    this.#state = undefined;
    return holder;
  }

  #count(markers: Markers, kind: keyof Markers): void {
    markers[kind]++;
    this.#state = undefined;
  }

  #removeExpired(): void {
    const nowMs = this.#clock.nowMs();
    for (const [pseudonym, { issuedMs, unsubscribers }] of this.#holders) {
      if (Math.abs(nowMs - issuedMs) < TICKET_MS) continue;
      for (const unsubscribe of unsubscribers) unsubscribe();
      this.#holders.delete(pseudonym);
      this.#state = undefined;
    }
  }

  #newId(): string {
    return toHex(this.#random.bytes(16)).slice(2);
  }
}

/** A reverse proxy on this machine also connects from 127.0.0.1, but passes on the public host. */
function isFromThisMachine(request: FastifyRequest): boolean {
  const { socket, headers } = request;
  return !isForwarded(request) && isSameAddress(socket.remoteAddress, '127.0.0.1') && headers.host === `127.0.0.1:${socket.localPort}`;
}
