/** Lists blocks for an operator, and sums up what happened in each. The list names the pseudonyms of a trade, and no member. */
import { Transaction } from 'ethers';
import { isAppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import type { LinkedBlock } from '../../../ledger/chain-verifier.ts';
import type { Receipt } from '../../../ledger/receipt.ts';
import { BLOCKS_PER_PAGE, type BlockView } from '../../../network/operations/operator-views.ts';
import { decodeEvent } from '../../../platform/chain/contracts/contract-calls.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import { saleStates } from '../../../platform/rules/market/market.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { parsePublished } from '../../../proofs/conditions/requirement.ts';
import type { ChainRecords } from '../member-coins.ts';
import { searchBlocks } from './block-search.ts';
import { describeCall, type TransactionCall } from './calls.ts';

/** What one transaction did. If it has an `offerId`, its amount is that offer's price, which the block does not contain. */
interface Activity extends TransactionCall {
  readonly succeeded: boolean;
  readonly offerId?: bigint;
  /** The id of the offer or request that the transaction is about. */
  readonly subject?: bigint | Hex | undefined;
}

export class BlockList {
  readonly #records: ChainRecords;
  /** The activities of the last page by block hash, because a window asks for the newest page every few seconds. */
  #activities = new Map<string, Activity[]>();

  constructor(records: ChainRecords) {
    this.#records = records;
  }

  /** Returns the newest blocks below `before` that match `search`. @throws AppError `CHAIN_*` */
  readonly page = withChainErrors(async (before: number | null, search: string): Promise<BlockView[]> => {
    const { index } = this.#records;
    const end = Math.min(before ?? Number.POSITIVE_INFINITY, (await index.provider.getBlockNumber()) + 1);
    const numbers =
      search.trim() === ''
        ? Array.from({ length: Math.min(BLOCKS_PER_PAGE, end) }, (_, position) => end - 1 - position)
        : await searchBlocks(this.#records, search, end, BLOCKS_PER_PAGE);
    const blocks = (await Promise.all(numbers.map((number) => this.#read(number)))).filter((block) => block !== null);
    this.#activities = new Map(blocks.map(({ hash, activities }) => [hash, activities]));
    const describe = (tables: IndexTables | null) =>
      blocks.map(({ activities, ...block }) => ({
        ...block,
        activities: sumUp(activities, { get: (offerId) => tables?.offer(offerId)?.price }),
        trades: tables === null ? [] : tradesOf(activities, tables),
      }));
    try {
      return await index.reading(() => index.read(describe), { orOld: true, skipsBuild: true });
    } catch (error) {
      // The first build of the index takes long on a long chain. Until it ends, the list has no prices and no parties.
      if (isAppError(error, 'CHAIN_UNREACHABLE')) return describe(null);
      throw error;
    }
  });

  async #read(number: number) {
    const { index, network } = this.#records;
    const block = await index.provider.getBlock(number);
    if (block === null) return null;
    const hash = block.hash as Hex;
    // An external chain has no follower. Its blocks are mostly about other things, so they get no description.
    const activities = this.#activities.get(hash) ?? activitiesOf((await index.provider.follower?.block(number)) ?? null, network);
    return { number, hash, atSeconds: block.timestamp, transactions: block.transactions.length, activities };
  }
}

type Prices = Pick<ReadonlyMap<bigint, bigint>, 'get'>;

export function tradesOf(activities: readonly Activity[], tables: IndexTables): BlockView['trades'] {
  return [...new Set(activities.flatMap(({ subject }) => subject ?? []))].flatMap((subject) => {
    const offer = typeof subject === 'bigint' ? tables.offer(subject) : { requestId: subject, owner: null };
    const request = offer && tables.request(offer.requestId);
    return offer && request ? { title: parsePublished(request.words)?.title ?? null, owner: offer.owner, buyer: request.buyer } : [];
  });
}

function activitiesOf(linked: LinkedBlock | null, network: Network): Activity[] {
  if (linked === null) return [];
  return linked.block.transactions.map((raw, position) => {
    const call = describeCall(Transaction.from(toHex(raw)), network);
    return activityOf(call, linked.receipts[position] as Receipt);
  });
}

/** A call to a market takes its amount from its event, because it can pay from the sender's balance, or send a deposit. */
export function activityOf(call: TransactionCall, { succeeded, logs }: Pick<Receipt, 'succeeded' | 'logs'>): Activity {
  const isPayment = call.kind === 'transfer' || call.method === 'pay';
  const activity = { ...call, succeeded, value: succeeded && isPayment ? call.value : 0n };
  const [log] = logs;
  if (call.contract !== 'tradeMarket' || log === undefined) return activity;
  const decoded = decodeEvent('tradeMarket', { topics: log.topics, data: toHex(log.data) });
  if (decoded === null) return activity;
  const { event, args } = decoded;
  if (event === 'Published') return { ...activity, subject: args.requestId, value: args.terms.price };
  if (event === 'Withdrawn') return { ...activity, value: args.amount };
  const hasPrice = event === 'Offered' || event === 'Bought' || (event === 'Ended' && saleStates[Number(args.state)] === 'paid');
  if (hasPrice) return { ...activity, subject: args.offerId, offerId: args.offerId };
  return { ...activity, subject: 'offerId' in args ? args.offerId : 'requestId' in args ? args.requestId : undefined };
}

/** Merges the activities of the same kind. Their sum is null if one of the prices is unknown. */
export function sumUp(activities: readonly Activity[], prices: Prices): BlockView['activities'] {
  const groups = Map.groupBy(activities, ({ kind, contract, method, succeeded }) => `${kind} ${contract} ${method} ${succeeded}`);
  return [...groups.values()].map((group) => {
    const { kind, contract, method, succeeded } = group[0] as Activity;
    const amounts = group.flatMap(({ offerId, value }) => (offerId === undefined ? value : (prices.get(offerId) ?? [])));
    const total = amounts.reduce((sum, amount) => sum + amount, 0n);
    return { kind, contract, method, succeeded, count: group.length, wei: amounts.length < group.length ? null : String(total) };
  });
}
