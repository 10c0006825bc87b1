/**
 * Lets a client read accounts and contract storage without trusting the validator that answers. The validator sends a proof, which consists
 * of the trie nodes and the code that the reads need. The client checks it against a block's state root (rule R12 in
 * docs/spec/verified-reads.md). Both sides walk the tries with the same code.
 */
import { RLP } from '@ethereumjs/rlp';
import { equalBytes, fromBigEndian, fromHex, type Hex, toHex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import type { BlockHeader } from './block.ts';
import { VerificationError } from './chain-verifier.ts';
import type { AccountState, BlockContext, StateSource } from './evm.ts';
import { corruptStore } from './head-record.ts';
import { codeKey, nodeKey, type StoreView, storageNodeKey } from './ledger-store.ts';
import { type Keccak256, MerklePatriciaTrie } from './merkle-patricia-trie.ts';

/** The maximum total size of a proof's nodes and code. */
export const proofBytesMax = 4_194_304;

export interface StateProof {
  readonly header: BlockHeader;
  readonly nodes: readonly Uint8Array[];
  readonly codes: readonly Uint8Array[];
}

/**
 * Returns the trie node or code with this hash, which a validator stores under `key`.
 * It must throw if it has none. The EVM reads an absent value as zero, which can mean "not revoked".
 */
type Lookup = (kind: 'nodes' | 'codes', hash: Uint8Array, key: Uint8Array) => Uint8Array;

/** The state after one block, read through its tries. */
export class TrieState implements StateSource {
  readonly header: BlockHeader;
  readonly #lookup: Lookup;
  readonly #keccak256: Keccak256;
  readonly #accounts = new Map<Hex, Uint8Array | undefined>();

  constructor(header: BlockHeader, keccak256: Keccak256, lookup: Lookup) {
    this.header = header;
    this.#keccak256 = keccak256;
    this.#lookup = lookup;
  }

  account(address: Uint8Array): Uint8Array | undefined {
    const id = toHex(address);
    if (!this.#accounts.has(id)) this.#accounts.set(id, this.#valueIn(fromHex(this.header.stateRoot), address, nodeKey));
    return this.#accounts.get(id);
  }

  slot(address: Uint8Array, slot: Uint8Array): Uint8Array | undefined {
    const { storageRoot } = this.#fieldsOf(address);
    const value = storageRoot && this.#valueIn(storageRoot, slot, (path) => storageNodeKey(address, path));
    return value && (RLP.decode(value) as Uint8Array);
  }

  code(hash: Uint8Array): Uint8Array {
    return this.#lookup('codes', hash, codeKey(hash));
  }

  /** Returns an account with its code. This needs no EVM. */
  accountAt(address: Hex): AccountState & { readonly code: Uint8Array } {
    const none = new Uint8Array(0);
    const { nonce = none, balance = none, codeHash } = this.#fieldsOf(fromHex(address));
    const hasCode = codeHash !== undefined && !equalBytes(codeHash, this.#keccak256(none));
    return { nonce: Number(fromBigEndian(nonce)), balance: fromBigEndian(balance), code: hasCode ? this.code(codeHash) : none };
  }

  /** Returns the context of a call on this state. A proof holds no earlier headers, so BLOCKHASH gives zero. */
  contextAt(seconds: number): BlockContext {
    const { height, timestampSeconds } = this.header;
    return { height: height + 1, timestampSeconds: Math.max(seconds, timestampSeconds), blockHash: () => undefined };
  }

  #fieldsOf(address: Uint8Array) {
    const encoded = this.account(address);
    const [nonce, balance, storageRoot, codeHash] = encoded === undefined ? [] : (RLP.decode(encoded) as Uint8Array[]);
    return { nonce, balance, storageRoot, codeHash };
  }

  #valueIn(root: Uint8Array, key: Uint8Array, storeKeyOf: (path: Uint8Array) => Uint8Array): Uint8Array | undefined {
    const keccak256 = this.#keccak256;
    const trie = new MerklePatriciaTrie({ keccak256, root, read: (path, hash) => this.#lookup('nodes', hash, storeKeyOf(path)) });
    return trie.get(keccak256(key));
  }
}

/**
 * Runs `read`, and returns a proof of all state that it has read, or null if the proof is too large.
 * `store` must hold the state of `header` until this function returns.
 */
export async function collectProof(
  { store, keccak256 }: { readonly store: StoreView; readonly keccak256: Keccak256 },
  header: BlockHeader,
  read: (state: TrieState) => Promise<void>,
): Promise<StateProof | null> {
  const found = { nodes: new Map<Hex, Uint8Array>(), codes: new Map<Hex, Uint8Array>() };
  let bytes = 0;
  const lookup: Lookup = (kind, hash, key) => {
    const known = found[kind].get(toHex(hash));
    if (known !== undefined) return known;
    const value = store.get(key);
    if (value === undefined) throw corruptStore('The stored state does not match the last final block.');
    // A proof that is too large does not throw here. That would interrupt the EVM, which also executes the blocks.
    bytes += value.length;
    found[kind].set(toHex(hash), value);
    return value;
  };
  await read(new TrieState(header, keccak256, lookup));
  return bytes > proofBytesMax ? null : { header, nodes: [...found.nodes.values()], codes: [...found.codes.values()] };
}

/** Opens an untrusted proof, whose header the caller has verified. A read that the proof does not cover throws VerificationError. */
export function provedState({ header, nodes, codes }: StateProof, keccak256: Keccak256): TrieState {
  const byHash = new Map([...nodes, ...codes].map((bytes) => [toHex(keccak256(bytes)), bytes]));
  return new TrieState(header, keccak256, (_, hash) => {
    const value = byHash.get(toHex(hash));
    if (value === undefined) throw new VerificationError(say`its proof of the state is incomplete`);
    return value;
  });
}
