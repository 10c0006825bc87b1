/**
 * Opens the blockchain in a validator's key-value store at start-up, and checks that it is consistent and belongs to the expected network.
 * If the store is empty, this module writes the genesis block to it.
 */
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { encodeAs } from '../base/binary-format.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import { say } from '../base/sentence.ts';
import { type BlockHeader, blockHash, decodeBlock, encodeBlock } from './block.ts';
import type { Evm } from './evm.ts';
import { type GenesisDocument, genesisAccounts, genesisBlock } from './genesis.ts';
import { corruptStore, decodeHeadRecord, encodeHeadRecord, type HeadRecord } from './head-record.ts';
import { blockKey, epochKey, headKey, heightKey, type LedgerStore, nodeKey, receiptsKey, type StoreView } from './ledger-store.ts';
import { blockHashesMax, checkedBlocksMax } from './limits.ts';
import { emptyTrieRoot, type Keccak256 } from './merkle-patricia-trie.ts';
import { encodeReceipts } from './receipt.ts';
import { ledgerEpochFormat } from './system-transactions.ts';

export interface ChainOptions {
  readonly genesis: GenesisDocument;
  readonly store: LedgerStore;
  readonly keccak256: Keccak256;
  /** Creates an EVM that works on the stored state. `stateRoot` is the root hash of that state. */
  createEvm(stateRoot: Uint8Array): Promise<Evm>;
}

interface OpenedChain {
  readonly genesisHash: Hex;
  /** The header of the last final block. */
  readonly header: BlockHeader;
  /** Hashes of the latest blocks, by height. */
  readonly blockHashes: Map<number, Hex>;
  readonly evm: Evm;
}

/** @throws AppError `LEDGER_STORE_CORRUPT`, `LEDGER_STORE_VERSION`, `LEDGER_OTHER_NETWORK` */
export async function openChain(options: ChainOptions): Promise<OpenedChain> {
  const { store, keccak256 } = options;
  const headBytes = store.get(headKey);
  if (headBytes === undefined) return beginChain(options);
  const genesisHash = blockHash(genesisBlock(options.genesis).header, keccak256);
  const record = decodeHeadRecord(headBytes);
  if (record.genesisHash !== genesisHash) {
    throw new AppError(
      'LEDGER_OTHER_NETWORK',
      {
        what: 'The ledger folder belongs to another network.',
        consequence: 'The ledger was not opened and nothing in it was changed.',
        remedy: 'Use a ledger folder and a genesis document from the same network.',
      },
      { data: { expected: genesisHash, found: record.genesisHash } },
    );
  }
  const { header, blockHashes } = checkChain(store, keccak256, record);
  return { genesisHash, header, blockHashes, evm: await options.createEvm(fromHex(header.stateRoot)) };
}

async function beginChain({ genesis, store, keccak256, createEvm }: ChainOptions): Promise<OpenedChain> {
  const [entry] = await store.scan({ from: Uint8Array.of(0), to: Uint8Array.of(255), limit: 1 });
  if (entry !== undefined) throw corruptStore('The ledger folder holds data but no record of its last final block.');
  const block = genesisBlock(genesis);
  const genesisHash = blockHash(block.header, keccak256);
  const evm = await createEvm(emptyTrieRoot);
  const change = evm.genesis(genesisAccounts(genesis));
  assert(change.stateRoot === block.header.stateRoot, 'the EVM and the genesis block must agree on the state');
  await store.write([
    ...change.writes,
    { key: blockKey(0), value: encodeBlock(block) },
    { key: receiptsKey(0), value: encodeReceipts([]) },
    { key: heightKey(genesisHash), value: toBigEndian(0n, 8) },
    { key: epochKey(0), value: encodeAs(ledgerEpochFormat, { number: 0, startHeight: 0, validators: genesis.validators }) },
    { key: headKey, value: encodeHeadRecord({ genesisHash, height: 0, blockHash: genesisHash }) },
  ]);
  evm.adopt(change);
  return { genesisHash, header: block.header, blockHashes: new Map([[0, genesisHash]]), evm };
}

/** Checks that the latest blocks are linked by their hashes, and that the stored state root matches the last final block. */
function checkChain(store: StoreView, keccak256: Keccak256, record: HeadRecord): Pick<OpenedChain, 'header' | 'blockHashes'> {
  const blockHashes = new Map<number, Hex>();
  let expected = record.blockHash;
  let head: BlockHeader | undefined;
  for (let height = record.height; height >= 0 && height > record.height - checkedBlocksMax; height--) {
    const header = readHeader(store, height);
    if (blockHash(header, keccak256) !== expected) throw corruptStore(say`Block ${height} does not have the expected hash.`);
    if (store.get(receiptsKey(height)) === undefined) throw corruptStore(say`The receipts of block ${height} are missing.`);
    head ??= header;
    if (height > record.height - blockHashesMax) blockHashes.set(height, expected);
    expected = header.parentHash;
  }
  if (head === undefined) throw corruptStore('The last final block is missing.');
  if (blockHash(readHeader(store, 0), keccak256) !== record.genesisHash) throw corruptStore('The genesis block is damaged.');
  const root = store.get(nodeKey(new Uint8Array(0)));
  const stateRoot = root === undefined ? emptyTrieRoot : keccak256(root);
  if (toHex(stateRoot) !== head.stateRoot) throw corruptStore('The stored state does not match the last final block.');
  return { header: head, blockHashes };
}

function readHeader(store: StoreView, height: number): BlockHeader {
  const bytes = store.get(blockKey(height));
  if (bytes === undefined) throw corruptStore(say`Block ${height} is missing.`);
  try {
    return decodeBlock(bytes).header;
  } catch (error) {
    if (error instanceof DecodeError) throw corruptStore(say`Block ${height} is unreadable (${error.message}).`);
    throw error;
  }
}
