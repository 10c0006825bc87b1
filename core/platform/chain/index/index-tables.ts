/**
 * The SQLite tables of the chain index, the local copy of the contracts' events, and the queries on them.
 * Buyers' requests, data owners' offers, and payments are derived from these events.
 * A *concern* links an event to a *subject*, an account or id that the event is about. "Version 1" and "version 2" refer to the older and
 * the current market contract. The tables hold the events of all members alike, so the file does not reveal which member it belongs to.
 */

import type { SQLInputValue } from 'node:sqlite';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import type { PaidPrices } from '../../rules/accounting/rates.ts';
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
  TradePayment,
} from '../../rules/chain/chain-index.ts';
import type { ChainEntity } from '../../rules/chain/chain-reader.ts';
import { deliveryIn } from '../../rules/market/delivery-claim.ts';
import type { DatasetUse, SaleState } from '../../rules/market/market.ts';
import { BatchRows } from './batch-rows.ts';
import { Concerns, concernsSchema } from './concerns.ts';
import { type BlockMark, positionOf, type StoredEvent } from './final-events.ts';
import { IndexDamaged, IndexFile } from './index-file.ts';
import { decodeRow, encodeRow, subjectOf } from './row-codec.ts';
import { SharedTexts, sharedTextsSchema } from './shared-texts.ts';

/** Raise this number after any change of the tables or of their content, and replace or drop the migration. */
const FORMAT = 5;

const countsSchema = `
CREATE TABLE pair (owner INT, buyer INT, offers INT, PRIMARY KEY (owner, buyer)) STRICT, WITHOUT ROWID;
CREATE TABLE paid (
  request INT, day INT, payer INT, payee INT, wei INT, count INT, PRIMARY KEY (payee, request, day, wei)
) STRICT, WITHOUT ROWID;
CREATE INDEX paid_payer ON paid (payer)`;

/**
 * Upgrades format 4, which version 0.2.0 wrote, by adding and filling the two tables of counts.
 * Rebuilding the index instead would make services unavailable meanwhile, and an offline member would see no lists.
 */
const fromFormat4 = `${countsSchema};
INSERT INTO pair SELECT owner, buyer, COUNT(*) FROM offer GROUP BY owner, buyer;
INSERT INTO paid SELECT request.id, seconds - seconds % 86400 AS day, payer, payee, wei, COUNT(*)
  FROM request CROSS JOIN concern ON subject = request.id CROSS JOIN payment ON payment.seq = concern.seq
  WHERE kind = 'price' GROUP BY payee, request.id, day, wei`;

/**
 * `body` holds the whole item, and the other columns serve lookups. Ids, accounts, names and amounts are stored once, by `SharedTexts`, and
 * the columns hold their integer keys. `seq` is the position of the item's first event on the chain.
 */
const schema = `${sharedTextsSchema};
CREATE TABLE event (seq INTEGER PRIMARY KEY, body BLOB) STRICT;
${concernsSchema};
CREATE TABLE request (seq INTEGER PRIMARY KEY, id INT UNIQUE, market INT, buyer INT, deadline INT, exclusive INT, body BLOB) STRICT;
CREATE INDEX request_deadline ON request (deadline, market);
CREATE INDEX request_buyer ON request (buyer, deadline, market);
CREATE INDEX request_exclusive ON request (exclusive);
CREATE TABLE offer (
  seq INTEGER PRIMARY KEY, id INT UNIQUE, market INT, request INT, dataset INT, owner INT, buyer INT, state TEXT, period INT, body BLOB
) STRICT;
CREATE INDEX offer_request ON offer (request, state);
CREATE INDEX offer_dataset ON offer (dataset, state);
CREATE INDEX offer_owner ON offer (owner, state, request, period);
CREATE INDEX offer_buyer ON offer (buyer, state);
CREATE INDEX offer_state ON offer (lower(state));
${countsSchema};
CREATE TABLE payment (seq INTEGER PRIMARY KEY, payer INT, payee INT, kind TEXT, seconds INT, wei INT, body BLOB) STRICT;
CREATE INDEX payment_payer ON payment (payer, seconds, kind, wei);
CREATE INDEX payment_payee ON payment (payee, seconds, kind, wei);
CREATE INDEX payment_seconds ON payment (seconds);
CREATE TABLE daily (
  payer INT, payee INT, kind TEXT, seconds INT, wei INT, body BLOB, PRIMARY KEY (seconds, payer, payee, kind, wei)
) STRICT, WITHOUT ROWID;
CREATE TABLE item (kind TEXT, id INT, scope INT, body BLOB, PRIMARY KEY (kind, id, scope)) STRICT`;

/** How far the index has got. */
export interface Progress {
  /** Names the chain and the contracts whose events the index holds, apart from the markets of version 2. */
  readonly source: string;
  readonly markets: readonly Hex[];
  /** A market that is being added. The index holds its events below the block `from`. */
  readonly backlog: { readonly market: Hex; readonly from: number } | null;
  /** The index holds all events up to this block. */
  readonly cursor: BlockMark | null;
  readonly checkedAtMs: number | null;
  /** The blocks up to this one are read without their transactions. */
  readonly skipsUpTo?: number;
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
  /**
   * A feed sells a machine's readings one period at a time, such as each hour.
   * This list has each offer's period, or null for an offer that is not part of a feed.
   */
  readonly periods: readonly (number | null)[];
}

export interface PriceTotal {
  readonly count: number;
  readonly wei: bigint;
}

/**
 * The kinds of rows in the key-value table `item`. Some keys also have a scope: the market for `use`, and "to" or "from" for `prices`.
 * `isRequestValid` caches whether a request's published JSON description (`words`) matches its hash. Never use the name `wordsMatch`,
 * because a stored index may have it with a wrong `false` for valid requests.
 * The names that begin with "first" belong to the version 1 market.
 */
interface Items {
  readonly progress: Progress;
  readonly use: DatasetUse;
  readonly entity: ChainEntity;
  readonly prices: PriceTotal;
  readonly isRequestValid: boolean;
  readonly firstPublisher: Hex;
  readonly firstOffer: OfferSubjects;
}

/** A condition in SQL, and the value of each `?` in it. A condition without a value is left out. */
type Condition = readonly [sql: string, value: SQLInputValue | readonly (string | number)[] | undefined];
const ALL_TIME = [0, Number.MAX_SAFE_INTEGER] as const;
const among = 'IN (SELECT value FROM json_each(?))';

export class IndexTables {
  readonly file: IndexFile;
  readonly #texts: SharedTexts;
  readonly #batch = new BatchRows();
  readonly #concerns: Concerns;
  /** A change counter for each account or id that was passed to {@link revisionOf}. */
  readonly #revisions = new Map<Hex, number>();

  constructor(path: string | null) {
    this.file = new IndexFile(path, FORMAT, schema, fromFormat4);
    this.#texts = new SharedTexts(this.file);
    this.#concerns = new Concerns(this.file);
  }

  inTransaction<Result>(work: () => Result): Result {
    try {
      return this.file.inTransaction(() => this.#batch.during(work));
    } catch (error) {
      this.#texts.clearCache(); // it has keys that were rolled back
      this.#concerns.clearCounts();
      throw error;
    }
  }

  item<Kind extends keyof Items>(kind: Kind, id = '', scope = ''): Items[Kind] | undefined {
    const sql = 'SELECT body FROM item WHERE kind = ? AND id = ? AND scope = ?';
    const read = () => this.#bodies<Items[Kind]>(sql, kind, this.#texts.find(id), this.#texts.find(scope))[0];
    return this.#batch.get(`${kind} ${id} ${scope}`, read);
  }

  items<Kind extends keyof Items>(kind: Kind): Items[Kind][] {
    return this.#bodies('SELECT body FROM item WHERE kind = ?', kind);
  }

  request(requestId: Hex): IndexedRequest | undefined {
    const key = this.#key(requestId);
    return this.#batch.get(`request ${key}`, () => this.#bodies<IndexedRequest>('SELECT body FROM request WHERE id = ?', key)[0]);
  }

  offer(offerId: bigint): IndexedOffer | undefined {
    const key = this.#key(offerId);
    return this.#batch.get(`offer ${key}`, () => this.#bodies<IndexedOffer>('SELECT body FROM offer WHERE id = ?', key)[0]);
  }

  requests({ openAt, buyers, markets }: RequestFilter, page?: IndexPage): Found<IndexedRequest> {
    const conditions: Condition[] = [
      ['deadline >= ?', openAt],
      [`buyer ${among}`, this.#keys(buyers)],
      [`market ${among}`, this.#keys(markets)],
    ];
    return this.#found('request', conditions, page);
  }

  offers(filter: OfferFilter, page?: IndexPage): Found<IndexedOffer> {
    this.#batch.flush();
    return this.#found('offer', this.#offerConditions(filter), page);
  }

  /** Returns the ids of the matching offers, oldest first, without decoding the offers. */
  offerIds(filter: OfferFilter): bigint[] {
    const { where, values } = whereOf(this.#offerConditions(filter));
    return this.file
      .rows(`SELECT id FROM offer WHERE ${where} ORDER BY +seq`, ...values)
      .map(({ id }) => BigInt(this.#texts.get(Number(id))));
  }

  offerCounts(filter: OfferFilter): Partial<Record<SaleState, number>> {
    const { where, values } = whereOf(this.#offerConditions(filter));
    const rows = this.file.rows(`SELECT state, COUNT(*) AS total FROM offer WHERE ${where} GROUP BY +state`, ...values);
    return Object.fromEntries(rows.map(({ state, total }) => [state, total]));
  }

  /**
   * Lists an owner's finished sales, grouped by request and state.
   * It decodes no offer, because the owner of many feeds sells a million times a year.
   */
  *endedSales(owner: Hex): Generator<SaleGroup> {
    const sql = 'SELECT request, json_group_array(period) AS periods FROM offer WHERE owner = ? AND state = ? GROUP BY request';
    for (const state of ['paid', 'at-fault', 'no-verdict'] as const)
      for (const row of this.file.rows(sql, this.#key(owner), state)) {
        const request = this.request(this.#texts.get(Number(row.request)) as Hex);
        if (request === undefined) throw new IndexDamaged('an offer has no request');
        yield { request, state, periods: JSON.parse(row.periods as string) };
      }
  }

  /** Returns the period of each paid offer of one owner under a request, in ascending order. Reads no offer's body. */
  paidPeriods(owner: Hex, requestId: Hex): (number | null)[] {
    const sql = `SELECT json_group_array(period) AS periods FROM offer INDEXED BY offer_owner
      WHERE owner = ? AND state = 'paid' AND request = ?`;
    return JSON.parse(this.file.rows(sql, this.#key(owner), this.#key(requestId))[0]?.periods as string);
  }

  /** Returns the number and the sum of the prices that an account has received (`to`) or paid (`from`). */
  prices(side: 'to' | 'from', account: Hex, within?: readonly [sinceSeconds: number, beforeSeconds: number]): PriceTotal {
    if (within === undefined) return this.item('prices', account, side) ?? { count: 0, wei: 0n };
    const rows = this.dailyPrices(side, account, within);
    return {
      count: rows.reduce((sum, { count }) => sum + count, 0),
      wei: rows.reduce((sum, { count, wei }) => sum + BigInt(count) * wei, 0n),
    };
  }

  /**
   * Groups an account's received or paid prices by UTC day and amount, and counts each group.
   * The caller adds them up, because SQLite's integers are too small for a sum of wei.
   */
  dailyPrices(side: 'to' | 'from', account: Hex, [since, before]: readonly [number, number] = ALL_TIME): PaidPrices[] {
    const sinceSeconds = Math.min(before, Math.ceil(since / DAY_SECONDS) * DAY_SECONDS);
    const beforeSeconds = Math.max(sinceSeconds, before - (before % DAY_SECONDS));
    const wholeDays = this.dailyPayments({ [side]: [subjectOf(account)], kind: 'price', sinceSeconds, beforeSeconds });
    return [
      ...this.#countedPrices(side, account, [since, sinceSeconds]),
      ...wholeDays.map(({ wei, atSeconds, count = 1 }) => ({ wei, atSeconds, count })),
      ...this.#countedPrices(side, account, [beforeSeconds, before]),
    ];
  }

  /** Counts an account's prices for each request and each day in UTC. */
  pricesByRequest(side: 'to' | 'from', account: Hex): (PaidPrices & { readonly requestId: Hex })[] {
    const sql = `SELECT request, day, wei, count FROM paid WHERE ${side === 'to' ? 'payee' : 'payer'} = ?`;
    return this.file.rows(sql, this.#key(account)).map(({ request, day, wei, count }) => ({
      requestId: this.#texts.get(Number(request)) as Hex,
      atSeconds: Number(day),
      wei: BigInt(this.#texts.get(Number(wei))),
      count: Number(count),
    }));
  }

  /** Returns an account's newest paid offers, without scanning its older ones. */
  newestPaid(side: 'to' | 'from', account: Hex, limit: number, within: readonly [number, number] = ALL_TIME): IndexedOffer[] {
    const sql = `SELECT body FROM payment WHERE ${side === 'to' ? 'payee' : 'payer'} = ? AND kind = 'price' AND seconds >= ? AND seconds < ?
      ORDER BY seconds DESC, seq DESC LIMIT ?`;
    const payments = this.#bodies<IndexedPayment>(sql, this.#key(account), ...within, Number.isFinite(limit) ? limit : -1);
    return payments.flatMap(({ offerId }) => this.offer(offerId) ?? []);
  }

  /** Counts the offers between each owner and buyer, if one of them is among `parties`. */
  tradingPairs(parties: readonly Hex[]): { owner: Hex; buyer: Hex; offers: number }[] {
    const { where, values } = whereOf(this.#offerConditions({ parties }));
    return this.file.rows(`SELECT owner, buyer, offers FROM pair WHERE ${where}`, ...values).map(({ owner, buyer, offers }) => ({
      owner: this.#texts.get(Number(owner)) as Hex,
      buyer: this.#texts.get(Number(buyer)) as Hex,
      offers: Number(offers),
    }));
  }

  #countedPrices(side: 'to' | 'from', account: Hex, within: readonly [number, number]): PaidPrices[] {
    const sql = `SELECT wei, MIN(seconds) AS atSeconds, COUNT(*) AS count FROM payment
      WHERE ${side === 'to' ? 'payee' : 'payer'} = ? AND kind = 'price' AND seconds >= ? AND seconds < ? GROUP BY seconds / 86400, wei`;
    const rows = this.file.rows(sql, this.#key(account), ...within) as { wei: number; atSeconds: number; count: number }[];
    return rows.map((row) => ({ ...row, wei: BigInt(this.#texts.get(row.wei)) }));
  }

  payments(filter: PaymentFilter, page?: IndexPage): Found<IndexedPayment> {
    return this.#found('payment', this.#paymentConditions(filter), page);
  }

  /** Returns the equal payments of each day in UTC as one, with their count. Its time is the start of the day. Oldest first. */
  dailyPayments(filter: PaymentFilter): TradePayment[] {
    const { where, values } = whereOf(this.#paymentConditions(filter));
    return this.#bodies(`SELECT body FROM daily WHERE ${where} ORDER BY seconds`, ...values);
  }

  /** Returns a page of matching events, newest first. With `before`, the page begins below that position. */
  events(filter: EventFilter, { offset = 0, limit = Number.POSITIVE_INFINITY }: IndexPage = {}, before?: number): Found<StoredEvent> {
    const names = this.#keys(filter.names);
    const except = this.#keys(filter.except);
    const hasName = (name: number) => (names?.includes(name) ?? true) && !except?.includes(name);
    const subjects = filter.about.map((subject) => this.#key(subject)).flatMap((key) => [key, ...this.#offersOf(key)]);
    const { positions, total } = this.#concerns.newest({ subjects, hasName }, offset + limit, before);
    const sql = `SELECT body FROM event WHERE seq ${among} ORDER BY seq DESC`;
    return { items: this.#bodies(sql, JSON.stringify(positions.slice(offset))), total };
  }

  /**
   * Returns the events of one name that concern `subject`, oldest first.
   * For a request or dataset, the events of its offers are not included.
   */
  named<Name extends StoredEvent['event']>(name: Name, subject: Hex | bigint, afterBlock = -1): Extract<StoredEvent, { event: Name }>[] {
    const sql = 'SELECT body FROM concern JOIN event USING (seq) WHERE subject = ? AND name = ? AND seq >= ? ORDER BY seq';
    return this.#bodies(sql, this.#key(subject), this.#texts.find(name), positionOf(afterBlock + 1));
  }

  /**
   * Returns the block time at which a dataset was first recorded.
   * A network can replace its contract `DataRecords`, so a dataset can have a record in both the old and the new contract.
   */
  recordedSeconds(datasetId: Hex): number | null {
    return this.named('DataRecorded', datasetId)[0]?.block.seconds ?? null;
  }

  /** Returns a dataset's record, a request's publication and an offer's own events, oldest first. */
  timeline(
    market: 'sharingMarket' | 'tradeMarket',
    { offerId, requestId, datasetId }: Omit<OfferSubjects, 'owner' | 'buyer'>,
  ): StoredEvent[] {
    const publication = market === 'tradeMarket' ? 'Published' : 'RequirementPublished';
    // A caller may pass a request's id as `offerId`. An event's first field is the id that it is mainly about, so comparing that field
    // selects the request's own events, without those of its offers.
    const isOwn = ({ contract, args }: StoredEvent) => contract === market && subjectOf(Object.values(args)[0]) === subjectOf(offerId);
    const own = this.events({ about: [offerId] })
      .items.filter(isOwn)
      .reverse();
    const events = [...this.named('DataRecorded', datasetId), ...this.named(publication, requestId), ...own];
    return events.sort((left, right) => left.block.number - right.block.number);
  }

  idsWithin(ranges: readonly (readonly [least: bigint, greatest: bigint])[], byteLength = 32): Hex[] {
    return this.#texts.idsWithin(ranges, byteLength);
  }

  /** Returns the newest blocks below `before` that have an event about one of these accounts or ids, or about their offers. */
  blocksAbout(subjects: readonly Hex[], before: number, count: number): number[] {
    const sql = `WITH sought AS (SELECT value FROM json_each(?)) SELECT DISTINCT seq / ${positionOf(1)} AS block FROM concern WHERE seq < ?
      AND subject IN (SELECT * FROM sought UNION ALL SELECT id FROM offer WHERE request IN sought OR dataset IN sought)
      ORDER BY block DESC LIMIT ?`;
    return this.file.rows(sql, JSON.stringify(this.#keys(subjects)), positionOf(before), count).map(({ block }) => Number(block));
  }

  /** Returns the newest event at or below a block. */
  eventUpTo(block: number): StoredEvent | undefined {
    return this.#bodies<StoredEvent>('SELECT body FROM event WHERE seq < ? ORDER BY seq DESC LIMIT 1', positionOf(block + 1))[0];
  }

  /** Returns a number that grows with each new event that concerns `subject`. */
  revisionOf(subject: Hex | bigint): number {
    return this.#revisions.getOrInsert(subjectOf(subject), 0);
  }

  putItem<Kind extends keyof Items>(kind: Kind, id: string, item: Items[Kind], scope = ''): void {
    this.#batch.set(`${kind} ${id} ${scope}`, item, (newest) =>
      this.file.rows('INSERT OR REPLACE INTO item VALUES (?, ?, ?, ?)', kind, ...this.#added(id, scope), this.#encoded(newest)),
    );
  }

  /** Inserts or updates a request. An update does not change its position. */
  putRequest(request: IndexedRequest, position: number | null = null): void {
    const { requestId, market, buyer, deadline, exclusiveUntil } = request;
    const sql = `INSERT INTO request VALUES (?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (id) DO UPDATE SET deadline = excluded.deadline, body = excluded.body`;
    const keys = this.#added(requestId, market, buyer);
    this.file.rows(sql, position, ...keys, deadline, Number(exclusiveUntil !== 0n), this.#encoded(request));
    this.#batch.set(`request ${keys[0]}`, request);
  }

  /** Inserts or updates an offer. An update does not change its position. */
  putOffer(offer: IndexedOffer, position: number | null = null): void {
    const { offerId, market, requestId, datasetId, owner, buyer } = offer;
    const sql = `INSERT INTO offer VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (id) DO UPDATE SET state = excluded.state, period = excluded.period, body = excluded.body`;
    const keys = this.#added(subjectOf(offerId), market, requestId, datasetId, owner, buyer);
    const period = deliveryIn(offer.words)?.period ?? null;
    if (this.offer(offerId) === undefined)
      this.file.rows('INSERT INTO pair VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET offers = offers + 1', ...this.#added(owner, buyer));
    else this.#batch.flush(); // a write that is still waiting would keep the earlier period
    this.#batch.set(`offer ${keys[0]}`, offer, (newest) =>
      this.file.rows(sql, position, ...keys, newest.state, period, this.#encoded(newest)),
    );
  }

  /** Stores a new state or deadline. */
  updateOffer(offer: IndexedOffer): void {
    const key = this.#key(offer.offerId);
    this.#batch.set(`offer ${key}`, offer, (newest) =>
      this.file.rows('UPDATE offer SET state = ?, body = ? WHERE id = ?', newest.state, this.#encoded(newest), key),
    );
  }

  addPayment(payment: IndexedPayment, position: number): void {
    const { from, to, kind, wei, atSeconds } = payment;
    const columnsAt = (seconds: number) => [...this.#added(from, to), kind, seconds, this.#texts.add(String(wei))];
    this.file.rows('INSERT INTO payment VALUES (?, ?, ?, ?, ?, ?, ?)', position, ...columnsAt(atSeconds), this.#encoded(payment));

    const day = atSeconds - (atSeconds % DAY_SECONDS);
    const sql = 'SELECT body FROM daily WHERE (payer, payee, kind, seconds, wei) = (?, ?, ?, ?, ?)';
    const columns = columnsAt(day);
    const earlier = this.#batch.get(`daily ${columns}`, () => this.#bodies<TradePayment>(sql, ...columns)[0]);
    const daily = { from, to, kind, wei, atSeconds: day, count: (earlier?.count ?? 0) + 1 };
    this.#batch.set(`daily ${columns}`, daily, (newest) =>
      this.file.rows('INSERT OR REPLACE INTO daily VALUES (?, ?, ?, ?, ?, ?)', ...columns, this.#encoded(newest)),
    );

    if (kind !== 'price') return;
    const counting = 'INSERT INTO paid VALUES (?, ?, ?, ?, ?, 1) ON CONFLICT DO UPDATE SET count = count + 1';
    this.file.rows(counting, this.#texts.add(payment.requestId), day, ...this.#added(from, to, String(wei)));
    for (const side of ['to', 'from'] as const) {
      const total = this.prices(side, payment[side]);
      this.putItem('prices', payment[side], { count: total.count + 1, wei: total.wei + wei }, side);
    }
  }

  addEvent(event: StoredEvent): void {
    this.file.rows('INSERT INTO event VALUES (?, ?)', event.position, this.#encoded(event));
  }

  replaceEvent(event: StoredEvent): void {
    this.file.rows('UPDATE event SET body = ? WHERE seq = ?', this.#encoded(event), event.position);
  }

  addConcern(subject: Hex | bigint, { event, position }: StoredEvent): void {
    const id = subjectOf(subject);
    this.noteChange(id);
    this.#concerns.add(this.#texts.add(id), this.#texts.add(event), position);
  }

  /** Records that the events of one name that concern `subject` also concern `other`. */
  shareConcern(subject: Hex, name: string, other: Hex): void {
    this.noteChange(other);
    const nameKey = this.#texts.add(name);
    for (const position of this.#concerns.named(this.#key(subject), nameKey)) this.#concerns.add(this.#texts.add(other), nameKey, position);
  }

  /** Deletes the events above a block, and all state. Yields the remaining events, oldest first. */
  *cutAt(block: number): Generator<StoredEvent> {
    this.#concerns.clearCounts();
    this.file.rows('DELETE FROM event WHERE seq >= ?', positionOf(block + 1));
    for (const table of ['concern', 'request', 'offer', 'payment', 'daily', 'pair', 'paid', 'item']) this.file.rows(`DELETE FROM ${table}`);
    const after = (position: number) => this.#bodies<StoredEvent>('SELECT body FROM event WHERE seq > ? ORDER BY seq LIMIT 1', position)[0];
    for (let event = after(-1); event !== undefined; event = after(event.position)) yield event;
  }

  /** Runs a query for the column `body`. */
  #bodies<Body>(sql: string, ...values: SQLInputValue[]): Body[] {
    return this.file.rows(sql, ...values).map(({ body }) => decodeRow(body, this.#texts) as Body);
  }

  /** Returns the keys of the offers of a request or dataset. */
  #offersOf(key: number): number[] {
    return this.file.rows('SELECT id FROM offer WHERE request = ? OR dataset = ?', key, key).map(({ id }) => Number(id));
  }

  #encoded(body: unknown): Uint8Array {
    return encodeRow(body, this.#texts);
  }

  #key(subject: Hex | bigint): number {
    return this.#texts.find(subjectOf(subject));
  }

  #keys(texts: readonly string[] | undefined): number[] | undefined {
    return texts?.map((text) => this.#texts.find(text));
  }

  #added(...texts: string[]): number[] {
    return texts.map((text) => this.#texts.add(text));
  }

  #offerConditions({ owners, buyers, parties, requestId, datasetId, states, markets, isExclusive, isDelivery }: OfferFilter): Condition[] {
    // Use the SQL index `offer_state` only if no other filter narrows the search, because it covers the whole network.
    // It is defined on `lower(state)`, so SQLite uses it only for that expression.
    const state = (owners ?? buyers ?? parties ?? requestId ?? datasetId) === undefined ? 'lower(state)' : 'state';
    return [
      [`owner ${among}`, this.#keys(owners)],
      [`buyer ${among}`, this.#keys(buyers)],
      [`(owner ${among} OR buyer ${among})`, this.#keys(parties)],
      ['request = ?', requestId && this.#key(requestId)],
      ['request IN (SELECT id FROM request WHERE exclusive = ?)', isExclusive && 1],
      ['(period IS NOT NULL) = ?', isDelivery === undefined ? undefined : Number(isDelivery)],
      ['dataset = ?', datasetId && this.#key(datasetId)],
      [`${state} ${among}`, states],
      [`market ${among}`, this.#keys(markets)],
    ];
  }

  #paymentConditions({ from, to, kind, sinceSeconds, beforeSeconds }: PaymentFilter): Condition[] {
    return [
      [`payer ${among}`, this.#keys(from)],
      [`payee ${among}`, this.#keys(to)],
      ['kind = ?', kind],
      ['seconds >= ?', sinceSeconds],
      ['seconds < ?', beforeSeconds],
    ];
  }

  noteChange(subject: Hex): void {
    if (this.#revisions.has(subject)) this.#revisions.set(subject, this.revisionOf(subject) + 1);
  }

  /** Finds the positions of the matching rows, and reads only one page of them. */
  #found<Item>(table: string, conditions: readonly Condition[], { offset = 0, limit }: IndexPage = {}): Found<Item> {
    const { where, values } = whereOf(conditions);
    // The plus sign keeps SQLite from walking the whole table in the order of `seq` instead of using an index.
    const matching = `SELECT ${values.length === 0 ? 'seq' : 'DISTINCT +seq'} AS position FROM ${table} WHERE ${where}`;
    const sql = `SELECT body FROM ${table} WHERE seq IN (${matching} ORDER BY position DESC LIMIT ? OFFSET ?) ORDER BY seq DESC`;
    const items = this.#bodies<Item>(sql, ...values, limit ?? -1, offset);
    if (offset === 0 && items.length < (limit ?? Number.POSITIVE_INFINITY)) return { items, total: items.length };
    return { items, total: Number(this.file.rows(`SELECT COUNT(*) AS total FROM (${matching})`, ...values)[0]?.total) };
  }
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
