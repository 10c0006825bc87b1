/**
 * Finds the blocks that an operator searches for. No search reads the chain block by block: validators look up hashes, and the local index
 * has the events of pseudonyms and trades. A search for a pseudonym does not include its member's other pseudonyms.
 */
import type { Hex } from '../../../base/bytes.ts';
import { typedHex } from '../../../base/typed-text.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { Follower } from '../../../platform/chain/verified/follower.ts';
import { hintedHeight } from '../../../platform/chain/verified/hints.ts';
import { matches } from '../../../platform/operations/page.ts';
import { parsePublished } from '../../../proofs/conditions/requirement.ts';
import { type ChainRecords, paymentsTo } from '../member-coins.ts';

/** Statements show this many digits of an offer's number. A shorter number means a block. */
const OFFER_DIGITS_MIN = 12;
/** An offer's number is a hash of 256 bits. Only one in a billion has fewer than 69 digits. */
const offerLengths = [69, 70, 71, 72, 73, 74, 75, 76, 77, 78];
const OFFER_MAX = 2n ** 256n - 1n;

/** Returns up to `count` matching block numbers below `before`, newest first. Bare digits mean a block or an offer, and no title. */
export async function searchBlocks(records: ChainRecords, text: string, before: number, count: number): Promise<number[]> {
  const { index } = records;
  const about = (subjects: (tables: IndexTables) => Hex[]) => index.read((tables) => tables.blocksAbout(subjects(tables), before, count));
  const newest = (numbers: number[]) =>
    [...new Set(numbers)]
      .filter((number) => number < before)
      .sort((left, right) => right - left)
      .slice(0, count);

  const hash = typedHex(text, 32);
  if (hash !== null) {
    const height = await heightOfHash(index.provider.follower, hash);
    return height === null ? about(() => [hash]) : newest([height]);
  }
  // The app shows block numbers with separators, and offer numbers after a `#`.
  const digits = text.replace(/[#.,\s]/g, '');
  if (/^\d+$/.test(digits))
    return digits.length < OFFER_DIGITS_MIN ? newest([Number(digits)]) : about((tables) => offersStartingWith(tables, digits));

  const whole = typedHex(text, 20);
  const addresses = whole === null ? await index.read((tables) => pseudonymsShownAs(tables, text)) : [whole];
  const payments = await paymentsTo(records, addresses);
  const blocks = await about((tables) => (whole === null ? [...addresses, ...requestsTitled(tables, text)] : addresses));
  return newest([...payments.map(({ blockNumber }) => blockNumber), ...blocks]);
}

/** Returns the accounts that fit a short form, such as "Owner 46AF", "46af" or "0x46af12…9c0d". */
export function pseudonymsShownAs(tables: IndexTables, text: string): Hex[] {
  const [, start, end = ''] = /^(?:\p{L}+\s)?(?:0x)?([\da-f]{4,40})(?:(?:…|\.{3})([\da-f]*))?$/u.exec(text.trim().toLowerCase()) ?? [];
  if (start === undefined) return [];
  const range = [BigInt(`0x${start.padEnd(40, '0')}`), BigInt(`0x${start.padEnd(40, 'f')}`)] as const;
  return tables.idsWithin([range], 20).filter((account) => account.endsWith(end));
}

/** Returns the requests whose title has every word of `text`. An order has the title of its listing, if that is public. */
export function requestsTitled(tables: IndexTables, text: string): Hex[] {
  return tables.requests({}).items.flatMap(({ requestId, words }) => (matches(text, parsePublished(words)?.title) ? requestId : []));
}

/** Returns the ids whose decimal form begins with `digits`. */
export function offersStartingWith(tables: IndexTables, digits: string): Hex[] {
  const ranges = offerLengths
    .filter((length) => length >= digits.length)
    .map((length) => [BigInt(digits.padEnd(length, '0')), BigInt(digits.padEnd(length, '9'))] as const)
    .filter(([least]) => least <= OFFER_MAX)
    .map(([least, greatest]) => [least, greatest < OFFER_MAX ? greatest : OFFER_MAX] as const);
  return tables.idsWithin(ranges);
}

/** Returns the block that has this hash, or that holds the transaction with this hash. */
async function heightOfHash(follower: Follower | null, hash: Hex): Promise<number | null> {
  if (follower === null) return null;
  const transaction = await follower.placeOf(hash);
  if (transaction !== null) return transaction.block.block.header.height;
  if ((await follower.hashAt(0)) === hash) return 0;
  const claimed = await follower.ask(async (node) => {
    const block = (await node.call('eth_getBlockByHash', [hash, false])) as { number?: unknown } | null;
    return block && hintedHeight({ blockNumber: block.number });
  });
  return claimed !== null && (await follower.hashAt(claimed)) === hash ? claimed : null;
}
