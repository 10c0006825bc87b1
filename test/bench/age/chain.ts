/**
 * Appends copies of real sales to the ledger of a stopped network, without executing them.
 * Signatures of transactions, certificates, receipts and the last state are valid.
 * The proofs and signatures inside a call are the template's, so a validator can copy these blocks but not execute them.
 */
import assert from 'node:assert/strict';
import { type KeyObject, sign } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { RLP } from '@ethereumjs/rlp';
import { createAddressFromString } from '@ethereumjs/util';
import secp256k1 from 'secp256k1';
import { decodeAs, encodeAs } from '../../../core/base/binary-format.ts';
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex } from '../../../core/base/bytes.ts';
import { Decoder } from '../../../core/base/codec.ts';
import { Committee } from '../../../core/consensus/committee.ts';
import { certificate as certificateFormat } from '../../../core/consensus/encoded-parts.ts';
import { voteBytes } from '../../../core/consensus/vote.ts';
import { type BlockHeader, blockHash, decodeBlock } from '../../../core/ledger/block.ts';
import { blockWrites } from '../../../core/ledger/block-writes.ts';
import { rbftCertificate } from '../../../core/ledger/chain-verifier.ts';
import { decodeHeadRecord, encodeHeadRecord } from '../../../core/ledger/head-record.ts';
import { blockKey, epochKey, headKey, receiptsKey, type StoreWrite } from '../../../core/ledger/ledger-store.ts';
import { orderedTrieRoot } from '../../../core/ledger/merkle-patricia-trie.ts';
import { decodeReceipts, ethereumReceipt, logsBloom, type Receipt, uniteBlooms } from '../../../core/ledger/receipt.ts';
import { ledgerEpochFormat } from '../../../core/ledger/system-transactions.ts';
import { ledgerCommon, type SignedTransaction, transactionDecoder } from '../../../core/ledger/transaction.ts';
import { membersOf } from '../../../core/ledger/validators.ts';
import { validatorHomes } from '../../../core/network/company/node-folder.ts';
import { publicKeyName } from '../../../core/network/validator/ports/transport-certificate.ts';
import { openValidatorKeys } from '../../../core/network/validator/state.ts';
import { abiOf } from '../../../core/platform/chain/contracts/contract-artifacts.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { closing } from '../../../core/platform/hosting/open-home.ts';
import { FlatState, StateOverlay } from '../../../core/platform/ledger/flat-state.ts';
import { loadLedgerCrypto } from '../../../core/platform/ledger/ledger-crypto.ts';
import { openLevelLedgerStore } from '../../../core/platform/ledger/level-ledger-store.ts';
import { copyFolder } from './folders.ts';
import type { Period, RealOffer, Template } from './periods.ts';
import { lock } from './programs.ts';
import { companies } from './seed.ts';

/** The mappings of the frozen contracts: their position in the storage, and the slots of a value. */
const layout = {
  records: { position: 2n, slots: 5n },
  offers: { position: 5n, slots: 4n },
  uses: { position: 6n, slots: 1n },
  balances: { position: 7n, slots: 1n },
};
type Mapping = (typeof layout)['records'];
/** The number of transactions in each block of a period. Real sales take 2.4 blocks each. */
const BLOCK_SIZES = [1, 1, 2, 2, 2, 1, 1];

interface Step {
  readonly transaction: SignedTransaction;
  readonly receipt: Receipt;
}

/** What a period's sales leave on the chain: the record, and the offer, purchase and confirmation of each buyer. */
interface Traces {
  readonly steps: readonly Step[];
  readonly records: Hex;
  readonly market: Hex;
}

const crypto = await loadLedgerCrypto();
const { keccak256 } = crypto;
const word = (value: bigint) => toBigEndian(value, 32);
const firstSlot = ({ position }: Mapping, key: string) => fromBigEndian(keccak256(concatBytes(word(BigInt(key)), word(position))));

/** `accounts` has the private key of each member's address. */
export async function openChain(folder: string, accounts: ReadonlyMap<Hex, Uint8Array>) {
  const homes = companies.flatMap((company) => validatorHomes.map((home) => join(folder, company, home)));
  const [ledger, ...otherLedgers] = homes.map((home) => join(home, 'ledger')).filter((path) => existsSync(path));
  assert(ledger !== undefined, 'the seed must have a ledger for each validator');
  const store = await openLevelLedgerStore(ledger);
  const read = (key: Uint8Array) => store.get(key) as Uint8Array;
  let head = decodeHeadRecord(read(headKey));
  const last = decodeBlock(read(blockKey(head.height))).header;
  const epoch = decodeAs(ledgerEpochFormat, read(epochKey(last.epoch)));
  const certify = await certifier(homes, new Committee(head.genesisHash, epoch.number, membersOf(epoch.validators)));
  const realSteps = stepsUpTo(last, read);
  const traces = new Map<Template, Traces>();
  const state = new FlatState(store, keccak256, fromHex(last.stateRoot));
  const overlay = new StateOverlay(state);

  /** Returns the account's nonce before the change. */
  async function changeAccount(address: Hex, wei: bigint, transactions: bigint): Promise<number> {
    const at = createAddressFromString(address);
    const account = await overlay.getAccount(at);
    assert(account !== undefined && account.balance + wei >= 0n, `${address} must have enough coins`);
    await overlay.modifyAccountFields(at, { nonce: account.nonce + transactions, balance: account.balance + wei });
    return Number(account.nonce);
  }

  async function copyValue({ rewrite }: Period, contract: Hex, mapping: Mapping, key: string): Promise<void> {
    const at = createAddressFromString(contract);
    const from = firstSlot(mapping, key);
    const to = firstSlot(mapping, rewrite.text(key));
    for (let slot = 0n; slot < mapping.slots; slot++) {
      const value = await overlay.getStorage(at, word(from + slot));
      assert(value.length > 0, 'the storage must have the expected layout');
      await overlay.putStorage(at, word(to + slot), rewrite.bytes(word(fromBigEndian(value))));
    }
  }

  /** All deposits and prices end in the owner's balance at the market. */
  async function pay(market: Hex, owner: Hex, wei: bigint): Promise<void> {
    const at = createAddressFromString(market);
    const slot = word(firstSlot(layout.balances, owner));
    await overlay.putStorage(at, slot, word(fromBigEndian(await overlay.getStorage(at, slot)) + wei));
    await changeAccount(market, wei, 0n);
  }

  /** Changes the state, and returns the steps of each block. */
  async function sell(period: Period): Promise<Step[][]> {
    const { template, rewrite } = period;
    if (!traces.has(template)) traces.set(template, tracesOf(template, realSteps));
    const { steps, records, market } = traces.get(template) as Traces;
    await copyValue(period, records, layout.records, template.dataset.datasetId);
    await copyValue(period, market, layout.uses, template.dataset.datasetId);
    for (const { offerId } of template.offers) await copyValue(period, market, layout.offers, String(offerId));
    const wei = steps.reduce((sum, { transaction }) => sum + transaction.value, 0n);
    await pay(market, template.dataset.owner, wei);
    const copies: Step[] = [];
    for (const { transaction, receipt } of steps) {
      const nonce = await changeAccount(transaction.sender, -transaction.value, 1n);
      const unsigned = { ...transaction, nonce, data: rewrite.bytes(transaction.data) };
      const logs = receipt.logs.map((log) => ({ ...log, topics: log.topics.map(rewrite.text), data: rewrite.bytes(log.data) }));
      copies.push({
        transaction: signed(unsigned, accounts.get(transaction.sender) as Uint8Array),
        receipt: { ...receipt, type: 2, logs },
      });
    }
    return BLOCK_SIZES.map((size) => copies.splice(0, size));
  }

  function appendBlock(steps: readonly Step[], stateRoot: Hex): StoreWrite[] {
    const { transactions, receipts, fields } = contentOf(steps);
    const header = { ...last, ...fields, height: head.height + 1, parentHash: head.blockHash, stateRoot };
    const hash = blockHash(header, keccak256);
    head = { ...head, height: header.height, blockHash: hash };
    const block = { header, transactions: transactions.map(({ raw }) => raw) };
    return blockWrites({ hash, block, transactions, receipts }, certify(header, hash));
  }

  return {
    offers: realSteps.flatMap(offersIn),
    height: () => head.height,
    /** Hashes the state once for all these periods. */
    async add(periods: readonly Period[]): Promise<void> {
      const blocks: Step[][] = [];
      for (const period of periods) blocks.push(...(await sell(period)));
      const change = overlay.seal();
      const writes = blocks.flatMap((steps) => appendBlock(steps, change.stateRoot));
      await store.write([...change.writes, ...writes, { key: headKey, value: encodeHeadRecord(head) }]);
      state.adopt(change);
      overlay.reset(state);
    },
    /** Gives every validator the ledger. */
    async close(): Promise<void> {
      await store.close();
      // Opening turns LevelDB's log into a table, which the copies can share.
      await (await openLevelLedgerStore(ledger)).close();
      for (const other of otherLedgers) copyFolder(ledger, other);
    },
  };
}

function stepsUpTo({ chainId, height }: BlockHeader, read: (key: Uint8Array) => Uint8Array): Step[] {
  const decode = transactionDecoder(ledgerCommon(chainId, crypto));
  return Array.from({ length: height }, (_, before) => before + 1).flatMap((at) => {
    const receipts = decodeReceipts(new Decoder(read(receiptsKey(at))));
    return decodeBlock(read(blockKey(at))).transactions.map((raw, index) => {
      const verdict = decode(raw);
      assert(verdict.ok);
      return { transaction: verdict.transaction, receipt: receipts[index] as Receipt };
    });
  });
}

function offersIn({ receipt }: Step): RealOffer[] {
  const events = receipt.logs.map(({ topics, data }) => abiOf('tradeMarket').parseLog({ topics, data: toHex(data) }));
  return events.flatMap((event) => (event?.name === 'Offered' ? (event.args.toObject() as RealOffer) : []));
}

function tracesOf({ dataset, offers }: Template, all: readonly Step[]): Traces {
  const ids = [dataset.datasetId, ...offers.map(({ offerId }) => toHex(word(offerId)))];
  const steps = all.filter(({ receipt }) => receipt.logs.some(({ topics }) => ids.includes(topics[1] as Hex)));
  assert.equal(steps.length, 1 + 3 * offers.length);
  return { steps, records: steps[0]?.transaction.to as Hex, market: steps[1]?.transaction.to as Hex };
}

/** Signs with libsecp256k1, which is twenty times faster than a wallet. Only `raw` and `hash` have the new signature. */
function signed(transaction: SignedTransaction, key: Uint8Array): SignedTransaction {
  const { chainId, nonce, gasLimit, to, value, data } = transaction;
  const fields = [chainId, nonce, 0, 0, gasLimit, to, value, data, []];
  const encode = (...more: bigint[]) => concatBytes(Uint8Array.of(2), RLP.encode([...fields, ...more]));
  const { signature, recid } = secp256k1.ecdsaSign(keccak256(encode()), key);
  const raw = encode(BigInt(recid), fromBigEndian(signature.subarray(0, 32)), fromBigEndian(signature.subarray(32)));
  return { ...transaction, type: 2, raw, hash: toHex(keccak256(raw)) };
}

/** Returns a block's content, and the fields of the header that follow from it. */
function contentOf(steps: readonly Step[]) {
  let gasUsed = 0n;
  const receipts = steps.map(({ receipt }) => {
    gasUsed += receipt.gasUsed;
    return { ...receipt, cumulativeGasUsed: gasUsed };
  });
  const transactions = steps.map(({ transaction }) => transaction);
  const blooms = receipts.map(({ logs }) => logsBloom(logs, keccak256));
  const rootOf = (items: readonly Uint8Array[]) => toHex(orderedTrieRoot(items, keccak256));
  const fields = {
    transactionsRoot: rootOf(transactions.map(({ raw }) => raw)),
    receiptsRoot: rootOf(receipts.map((receipt, index) => ethereumReceipt(receipt, blooms[index] as Uint8Array))),
    logsBloom: uniteBlooms(blooms),
    gasUsed,
  };
  return { transactions, receipts, fields };
}

/** Returns a function that signs a block's certificate with the keys in the validators' homes. */
async function certifier(homes: readonly string[], committee: Committee) {
  const keys = new Map<Hex, KeyObject>();
  for (const home of homes) {
    const { consensus } = await closing(await HomeStore.openToRead(home, lock), (store) => openValidatorKeys(homeDocuments(store), home));
    keys.set(publicKeyName(consensus), consensus);
  }
  return ({ height, view }: BlockHeader, hash: Hex) => {
    const ballot = { phase: 'commit' as const, height, view, blockHash: hash };
    const groups = Array.from({ length: committee.quorum }, (_, group) => {
      const message = voteBytes(committee, group, ballot);
      const vote = (member: number) => ({ member, signature: sign(null, message, keys.get(committee.nameOf(member)) as KeyObject) });
      return { group, signatures: committee.members(group).slice(0, committee.majority(group)).map(vote) };
    });
    return { kind: rbftCertificate, votes: encodeAs(certificateFormat, { ...ballot, groups }) };
  };
}
