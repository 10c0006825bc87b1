/**
 * The tables of the index: the events, the state that follows from them, and the lookups.
 * The tables hold the events of all members alike, so they do not show whose home they are in.
 */
import type { SQLInputValue } from 'node:sqlite';
import type { Hex } from '../../../base/bytes.ts';
import type {
  EventFilter,
  Found,
  IndexedOffer,
  IndexedPayment,
  IndexedRequest,
  IndexPage,
  OfferFilter,
  PaymentFilter,
  RequestFilter,
} from '../../../sharing/chain-index.ts';
import type { ChainDataRecord, ChainEntity } from '../../../sharing/chain-reader.ts';
import { deliveryIn } from '../../../sharing/listings/delivery.ts';
import type { PaidPrices } from '../../../sharing/rates.ts';
import type { DatasetUse, SaleState } from '../../../sharing/trade/market.ts';
import type { BlockMark, StoredEvent } from './final-events.ts';
import { IndexDamaged, IndexFile, pack } from './index-file.ts';

/** Raise this number after any change of the tables or of their content. */
const FORMAT = 3;

/** `body` holds the whole item. The other columns serve lookups, and `seq` orders the items as the chain does. */
const schema = `
CREATE TABLE event (seq INTEGER PRIMARY KEY, block INTEGER, body BLOB) STRICT;
CREATE INDEX event_block ON event (block);
CREATE TABLE concern (subject TEXT, name TEXT, seq INTEGER, PRIMARY KEY (subject, name, seq)) STRICT, WITHOUT ROWID;
CREATE TABLE request (seq INTEGER PRIMARY KEY, id TEXT UNIQUE, market TEXT, buyer TEXT, deadline INTEGER, exclusive INTEGER, body BLOB) STRICT;
CREATE INDEX request_deadline ON request (deadline, market);
CREATE INDEX request_buyer ON request (buyer, deadline, market);
CREATE INDEX request_exclusive ON request (exclusive);
CREATE TABLE offer (
  seq INTEGER PRIMARY KEY, id TEXT UNIQUE, market TEXT, request TEXT, dataset TEXT, owner TEXT, buyer TEXT, state TEXT,
  period INTEGER, body BLOB
) STRICT;
CREATE INDEX offer_request ON offer (request, state);
CREATE INDEX offer_dataset ON offer (dataset, state);
CREATE INDEX offer_owner ON offer (owner, state, request, period);
CREATE INDEX offer_buyer ON offer (buyer, state);
CREATE INDEX offer_state ON offer (lower(state));
CREATE TABLE payment (seq INTEGER PRIMARY KEY, payer TEXT, payee TEXT, kind TEXT, seconds INTEGER, wei TEXT, body BLOB) STRICT;
CREATE INDEX payment_payer ON payment (payer, kind, seconds, wei);
CREATE INDEX payment_payee ON payment (payee, kind, seconds, wei);
CREATE TABLE item (kind TEXT, id TEXT, body BLOB, PRIMARY KEY (kind, id)) STRICT`;

/** How far the index has got. */
export interface Progress {
  /** Names the chain and the contracts whose events the index holds. */
  readonly source: string;
  /** The index holds all events up to this block. */
  readonly cursor: BlockMark | null;
  readonly checkedAtMs: number | null;
}

/** The request, dataset and parties of an offer of either version. */
export interface OfferSubjects {
  readonly offerId: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
  readonly owner: Hex;
  readonly buyer: Hex;
}

/** The offers of one owner that were bought under one request, and have the same state. */
export interface SaleGroup {
  readonly request: IndexedRequest;
  readonly state: SaleState;
  /** One entry for each offer: the period that it delivers, or null. */
  readonly periods: readonly (number | null)[];
}

export interface PriceTotal {
  readonly count: number;
  readonly wei: bigint;
}

/** The items that are looked up only by their id. The id of a use or record is the contract's address, followed by the dataset's id. */
interface Items {
  readonly progress: Progress;
  readonly use: DatasetUse;
  readonly record: ChainDataRecord;
  readonly entity: ChainEntity;
  readonly prices: PriceTotal;
  readonly wordsMatch: boolean;
  readonly firstPublisher: Hex;
  readonly firstOffer: OfferSubjects;
}

/** A condition in SQL, and the value of each `?` in it. A condition without a value is left out. */
type Condition = readonly [sql: string, value: SQLInputValue | readonly string[] | undefined];
const KEPT_MAX = 256;
const among = 'IN (SELECT value FROM json_each(?))';

/** Returns the name under which an account or id is stored. An offer's id is written as 32 bytes, like the other ids. */
export function subjectOf(id: Hex | bigint): Hex {
  return typeof id === 'bigint' ? `0x${id.toString(16).padStart(64, '0')}` : (id.toLowerCase() as Hex);
}

export class IndexTables {
  readonly file: IndexFile;
  /** Recent results of `#positionsOf`, and their subjects. Finding a member's events takes longer with every trade. */
  readonly #kept = { positions: new Map<string, readonly number[]>(), subjects: new Set<Hex>() };
  /** The subjects of {@link revisionOf}. */
  readonly #revisions = new Map<Hex, number>();

  constructor(path: string | null) {
    this.file = new IndexFile(path, FORMAT, schema);
  }

  item<Kind extends keyof Items>(kind: Kind, id = ''): Items[Kind] | undefined {
    return this.file.bodies<Items[Kind]>('SELECT body FROM item WHERE kind = ? AND id = ?', kind, id)[0];
  }

  request(requestId: Hex): IndexedRequest | undefined {
    return this.file.bodies<IndexedRequest>('SELECT body FROM request WHERE id = ?', subjectOf(requestId))[0];
  }

  offer(offerId: bigint): IndexedOffer | undefined {
    return this.file.bodies<IndexedOffer>('SELECT body FROM offer WHERE id = ?', subjectOf(offerId))[0];
  }

  requests({ openAt, buyers, markets }: RequestFilter, page?: IndexPage): Found<IndexedRequest> {
    const conditions: Condition[] = [
      ['deadline >= ?', openAt],
      [`buyer ${among}`, buyers],
      [`market ${among}`, markets],
    ];
    return this.#found('request', conditions, page);
  }

  offers(filter: OfferFilter, page?: IndexPage): Found<IndexedOffer> {
    return this.#found('offer', offerConditions(filter), page);
  }

  offerCounts(filter: OfferFilter): Partial<Record<SaleState, number>> {
    const { where, values } = whereOf(offerConditions(filter));
    const rows = this.file.rows(`SELECT state, COUNT(*) AS total FROM offer WHERE ${where} GROUP BY +state`, ...values);
    return Object.fromEntries(rows.map(({ state, total }) => [state, total]));
  }

  /** Reads no offer's body, because the owner of many feeds sells a million times a year. */
  *endedSales(owner: Hex): Generator<SaleGroup> {
    const sql = 'SELECT request, json_group_array(period) AS periods FROM offer WHERE owner = ? AND state = ? GROUP BY request';
    for (const state of ['paid', 'at-fault', 'no-verdict'] as const)
      for (const row of this.file.rows(sql, owner, state)) {
        const request = this.request(row.request as Hex);
        if (request === undefined) throw new IndexDamaged('an offer has no request');
        yield { request, state, periods: JSON.parse(row.periods as string) };
      }
  }

  /** Returns the number and the sum of the prices that an account has received (`to`) or paid (`from`). */
  prices(side: 'to' | 'from', account: Hex, within?: readonly [sinceSeconds: number, beforeSeconds: number]): PriceTotal {
    if (within === undefined) return this.item('prices', side + account) ?? { count: 0, wei: 0n };
    const rows = this.dailyPrices(side, account, within);
    return {
      count: rows.reduce((sum, { count }) => sum + count, 0),
      wei: rows.reduce((sum, { count, wei }) => sum + BigInt(count) * wei, 0n),
    };
  }

  /** Counts the same prices for each day in UTC. SQLite's integers are too small for a sum of wei. */
  dailyPrices(side: 'to' | 'from', account: Hex, within: readonly [number, number] = [0, Number.MAX_SAFE_INTEGER]): PaidPrices[] {
    const sql = `SELECT wei, MIN(seconds) AS atSeconds, COUNT(*) AS count FROM payment
      WHERE ${side === 'to' ? 'payee' : 'payer'} = ? AND kind = 'price' AND seconds >= ? AND seconds < ? GROUP BY seconds / 86400, wei`;
    const rows = this.file.rows(sql, account, ...within) as { wei: string; atSeconds: number; count: number }[];
    return rows.map((row) => ({ ...row, wei: BigInt(row.wei) }));
  }

  payments({ from, to, kind, sinceSeconds, beforeSeconds }: PaymentFilter, page?: IndexPage): Found<IndexedPayment> {
    const conditions: Condition[] = [
      [`payer ${among}`, from],
      [`payee ${among}`, to],
      ['kind = ?', kind],
      ['seconds >= ?', sinceSeconds],
      ['seconds < ?', beforeSeconds],
    ];
    return this.#found('payment', conditions, page);
  }

  events(filter: EventFilter, { offset = 0, limit = Number.POSITIVE_INFINITY }: IndexPage = {}): Found<StoredEvent> {
    const positions = this.#positionsOf(filter);
    const sql = `SELECT body FROM event WHERE seq ${among} ORDER BY seq DESC`;
    return { items: this.file.bodies(sql, JSON.stringify(positions.slice(offset, offset + limit))), total: positions.length };
  }

  /** Returns the events of one name that concern `subject`, oldest first. */
  named<Name extends StoredEvent['event']>(name: Name, subject: Hex | bigint, afterBlock = -1): Extract<StoredEvent, { event: Name }>[] {
    const last = 'SELECT seq FROM event WHERE block <= ? ORDER BY block DESC, seq DESC LIMIT 1';
    const sql = `SELECT body FROM concern JOIN event USING (seq) WHERE subject = ? AND name = ? AND seq > IFNULL((${last}), 0) ORDER BY seq`;
    return this.file.bodies(sql, subjectOf(subject), name, afterBlock);
  }

  /** Returns a dataset's record, a request's publication and an offer's own events, oldest first. */
  timeline(
    market: 'sharingMarket' | 'tradeMarket',
    { offerId, requestId, datasetId }: Omit<OfferSubjects, 'owner' | 'buyer'>,
  ): StoredEvent[] {
    const publication = market === 'tradeMarket' ? 'Published' : 'RequirementPublished';
    // A request's id may stand in for `offerId`. Compare the first field, to get the request's events without those of its offers.
    const isOwn = ({ contract, args }: StoredEvent) => contract === market && subjectOf(Object.values(args)[0]) === subjectOf(offerId);
    const own = this.events({ about: [offerId] })
      .items.filter(isOwn)
      .reverse();
    const events = [...this.named('DataRecorded', datasetId), ...this.named(publication, requestId), ...own];
    return events.sort((left, right) => left.block.number - right.block.number);
  }

  /** Returns the ids of all requirements or offers of version 1, oldest first. */
  firstIds(kind: 'firstPublisher' | 'firstOffer'): Hex[] {
    return this.file.rows('SELECT id FROM item WHERE kind = ? ORDER BY rowid', kind).map(({ id }) => id as Hex);
  }

  /** Returns the newest event at or below a block. */
  eventUpTo(block: number): StoredEvent | undefined {
    return this.file.bodies<StoredEvent>('SELECT body FROM event WHERE block <= ? ORDER BY block DESC LIMIT 1', block)[0];
  }

  /** Returns a number that grows with each new event that concerns `subject`. */
  revisionOf(subject: Hex | bigint): number {
    const revision = this.#revisions.get(subjectOf(subject)) ?? 0;
    this.#revisions.set(subjectOf(subject), revision);
    return revision;
  }

  putItem<Kind extends keyof Items>(kind: Kind, id: string, item: Items[Kind]): void {
    this.file.rows('INSERT OR REPLACE INTO item VALUES (?, ?, ?)', kind, id, pack(item));
  }

  putRequest(request: IndexedRequest): void {
    const sql =
      'INSERT INTO request VALUES (NULL, ?, ?, ?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET deadline = excluded.deadline, body = excluded.body';
    this.file.rows(
      sql,
      request.requestId,
      request.market,
      request.buyer,
      request.deadline,
      Number(request.exclusiveUntil !== 0n),
      pack(request),
    );
  }

  putOffer(offer: IndexedOffer): void {
    const { offerId, market, requestId, datasetId, owner, buyer, state } = offer;
    const sql = `INSERT INTO offer VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (id) DO UPDATE SET state = excluded.state, period = excluded.period, body = excluded.body`;
    const period = deliveryIn(offer.words)?.period ?? null;
    this.file.rows(sql, subjectOf(offerId), market, requestId, datasetId, owner, buyer, state, period, pack(offer));
  }

  addPayment(payment: IndexedPayment): void {
    const { from, to, kind, atSeconds } = payment;
    this.file.rows('INSERT INTO payment VALUES (NULL, ?, ?, ?, ?, ?, ?)', from, to, kind, atSeconds, String(payment.wei), pack(payment));
    if (kind !== 'price') return;
    for (const side of ['to', 'from'] as const) {
      const { count, wei } = this.prices(side, payment[side]);
      this.putItem('prices', side + payment[side], { count: count + 1, wei: wei + payment.wei });
    }
  }

  /** Stores an event and returns its position. */
  addEvent(event: StoredEvent): number {
    return Number(this.file.rows('INSERT INTO event VALUES (NULL, ?, ?) RETURNING seq', event.block.number, pack(event))[0]?.seq);
  }

  addConcern(subject: Hex | bigint, name: string, seq: number): void {
    this.#noteChange(subjectOf(subject));
    this.file.rows('INSERT OR IGNORE INTO concern VALUES (?, ?, ?)', subjectOf(subject), name, seq);
  }

  /** Records that the events of one name that concern `subject` also concern `other`. */
  shareConcern(subject: Hex, name: string, other: Hex): void {
    this.#noteChange(other);
    this.file.rows('INSERT OR IGNORE INTO concern SELECT ?, name, seq FROM concern WHERE subject = ? AND name = ?', other, subject, name);
  }

  /** Deletes the events above a block, and all state. Yields the remaining events with their positions, oldest first. */
  *cutAt(block: number): Generator<readonly [StoredEvent, number]> {
    this.#forget();
    this.file.rows('DELETE FROM event WHERE block > ?', block);
    for (const table of ['concern', 'request', 'offer', 'payment', 'item']) this.file.rows(`DELETE FROM ${table}`);
    for (let seq = 1; ; seq++) {
      const [event] = this.file.bodies<StoredEvent>('SELECT body FROM event WHERE seq = ?', seq);
      if (event === undefined) return;
      yield [event, seq];
    }
  }

  /** Returns the positions of the matching events, newest first. */
  #positionsOf({ about, names, except }: EventFilter): readonly number[] {
    const subjects = about.map(subjectOf);
    const key = JSON.stringify([subjects, names, except]);
    const known = this.#kept.positions.get(key);
    if (known !== undefined) return known;
    const { where, values } = whereOf([
      [`subject ${among}`, subjects],
      [`name ${among}`, names],
      [`name NOT ${among}`, except],
    ]);
    const rows = this.file.rows(`SELECT DISTINCT +seq AS position FROM concern WHERE ${where} ORDER BY position DESC`, ...values);
    const positions = rows.map(({ position }) => Number(position));
    if (this.#kept.positions.size >= KEPT_MAX) this.#forget();
    this.#kept.positions.set(key, positions);
    for (const subject of subjects) this.#kept.subjects.add(subject);
    return positions;
  }

  #noteChange(subject: Hex): void {
    if (this.#kept.subjects.has(subject)) this.#forget();
    if (this.#revisions.has(subject)) this.#revisions.set(subject, this.revisionOf(subject) + 1);
  }

  #forget(): void {
    this.#kept.positions.clear();
    this.#kept.subjects.clear();
  }

  /** Finds the positions of the matching rows, and reads only one page of them. */
  #found<Item>(table: string, conditions: readonly Condition[], { offset = 0, limit }: IndexPage = {}): Found<Item> {
    const { where, values } = whereOf(conditions);
    // The plus sign keeps SQLite from walking the whole table in the order of `seq` instead of using an index.
    const matching = `SELECT ${values.length === 0 ? 'seq' : 'DISTINCT +seq'} AS position FROM ${table} WHERE ${where}`;
    const sql = `SELECT body FROM ${table} WHERE seq IN (${matching} ORDER BY position DESC LIMIT ? OFFSET ?) ORDER BY seq DESC`;
    const items = this.file.bodies<Item>(sql, ...values, limit ?? -1, offset);
    if (offset === 0 && items.length < (limit ?? Number.POSITIVE_INFINITY)) return { items, total: items.length };
    return { items, total: Number(this.file.rows(`SELECT COUNT(*) AS total FROM (${matching})`, ...values)[0]?.total) };
  }
}

function offerConditions({ owners, buyers, parties, requestId, datasetId, states, markets, isExclusive }: OfferFilter): Condition[] {
  // The index `offer_state` covers the whole network. Its expression keeps SQLite from preferring it to a narrower index.
  const state = (owners ?? buyers ?? parties ?? requestId ?? datasetId) === undefined ? 'lower(state)' : 'state';
  return [
    [`owner ${among}`, owners],
    [`buyer ${among}`, buyers],
    [`(owner ${among} OR buyer ${among})`, parties],
    ['request = ?', requestId && subjectOf(requestId)],
    ['request IN (SELECT id FROM request WHERE exclusive = ?)', isExclusive && 1],
    ['dataset = ?', datasetId && subjectOf(datasetId)],
    [`${state} ${among}`, states],
    [`market ${among}`, markets],
  ];
}

function whereOf(conditions: readonly Condition[]): { where: string; values: SQLInputValue[] } {
  const given = conditions.filter(([, value]) => value !== undefined);
  return {
    where: given.map(([sql]) => sql).join(' AND ') || 'TRUE',
    values: given.flatMap(([sql, value]) =>
      Array.from(sql.matchAll(/\?/g), () => (Array.isArray(value) ? JSON.stringify(value) : (value as SQLInputValue))),
    ),
  };
}
