/** The validator service. It stores a ledger in a folder, agrees with its peers on the order of blocks, and serves Ethereum JSON-RPC. */

import { setImmediate as nextEvents } from 'node:timers/promises';
import type { ListenAddress } from '../../adapters/http/server/http-service.ts';
import { CopyFolder } from '../../adapters/ledger/copy-folder.ts';
import { createEthereumjsEvm } from '../../adapters/ledger/ethereumjs-evm.ts';
import { type JsonRpcServer, startJsonRpcServer } from '../../adapters/ledger/json-rpc-server.ts';
import { loadLedgerCrypto } from '../../adapters/ledger/ledger-crypto.ts';
import { copyLedger, openLedgerFolder } from '../../adapters/ledger/ledger-folder.ts';
import { loadMclBn254 } from '../../adapters/ledger/mcl-bn254.ts';
import { rememberingVerifier } from '../../adapters/system/node-ed25519.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import type { CopyPlace } from '../../adapters/validator/snapshot-client.ts';
import { isAppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { release } from '../../base/release.ts';
import type { Verify } from '../../consensus/signing.ts';
import { clockComplaint } from '../../ledger/block-time.ts';
import { ethereumMethods } from '../../ledger/ethereum-methods.ts';
import { parseGenesisDocument } from '../../ledger/genesis.ts';
import { Ledger } from '../../ledger/ledger.ts';
import type { LedgerStore } from '../../ledger/ledger-store.ts';
import type { Keccak256 } from '../../ledger/merkle-patricia-trie.ts';
import type { OrderedLedger, Ordering } from '../../ledger/ordering.ts';
import { PaceHistory } from '../../ledger/pace.ts';
import { ledgerCommon, rememberingDecoder, type TransactionDecoder, transactionDecoder } from '../../ledger/transaction.ts';
import { type OrderedChain, orderingMethods } from './ordering-methods.ts';

/** Starts consensus on an open ledger. `onFailure` receives a fatal error. */
export type StartOrdering = (
  ledger: OrderedLedger,
  surroundings: {
    readonly keccak256: Keccak256;
    readonly store: LedgerStore;
    readonly copyPlace: CopyPlace;
    readonly onFailure: (error: unknown) => void;
  },
) => Promise<Ordering>;

/** The settings of a validator. Without a TLS certificate, the validator serves only local clients. */
export interface ValidatorConfig extends Omit<ListenAddress, 'host'> {
  /** The ledger's folder. It is created if it does not exist. */
  readonly folder: string;
  /** The network's genesis document, as read from JSON. */
  readonly genesis: unknown;
  /** Checks validators' signatures. The default verifier caches its results. */
  readonly verify?: Verify;
  readonly order: StartOrdering;
  /** Defaults to 127.0.0.1. */
  readonly host?: string;
  /** The clock for block times. Defaults to the system clock. */
  readonly clock?: Clock;
  /** Receives log lines for the operator. */
  readonly log?: (line: string) => void;
  /** Called once when a failure stops the production of blocks. The usual cause is a disk error. */
  readonly onFailure?: (error: unknown) => void;
}

/** A running validator. */
export interface Validator {
  /** JSON-RPC over HTTP. */
  readonly rpcUrl: string;
  /** JSON-RPC over WebSocket, on the same port. */
  readonly webSocketUrl: string;
  /** The hash of the genesis block, which identifies the network. */
  readonly genesisHash: Hex;
  status(): unknown;
  /** Writes a snapshot of the ledger to a new folder while the validator keeps running. */
  copyLedger(folder: string): Promise<void>;
  stop(): Promise<void>;
}

/**
 * The transaction decoders, keyed by chain id. All validators of one chain in this process use the same decoder.
 * So the process recovers the sender of each transaction from its signature only once.
 */
const decoders = new Map<number, TransactionDecoder>();

/**
 * Starts a validator.
 * @throws AppError `GENESIS_INVALID`, `GENESIS_VERSION`, `LEDGER_FOLDER_LOCKED`, `LEDGER_FOLDER_UNUSABLE`, `LEDGER_HOST_REFUSED`,
 * `LEDGER_OTHER_NETWORK`, `LEDGER_PORT_TAKEN`, `LEDGER_STORE_CORRUPT`, `LEDGER_STORE_VERSION`, and the errors of `config.order`
 */
export async function start(config: ValidatorConfig): Promise<Validator> {
  let isStopped = false;
  let replacing = Promise.resolve();
  let running: OpenValidator | null = null;
  /** Restarts the validator on the same port, using the ledger that it has copied from its peers. */
  const replace = async ({ rpcUrl, stop }: OpenValidator): Promise<void> => {
    if (isStopped) return;
    config.log?.('The copy of the ledger is complete. The validator restarts with it.');
    running = null;
    await stop();
    running = await open({ ...config, port: Number(new URL(rpcUrl).port) }, onCopied);
  };
  const onCopied = (opened: OpenValidator): void => {
    replacing = replace(opened).catch((error: unknown) => config.onFailure?.(error));
  };
  const first = await open(config, onCopied);
  running = first;
  return {
    rpcUrl: first.rpcUrl,
    webSocketUrl: first.rpcUrl.replace(/^http/, 'ws'),
    genesisHash: first.genesisHash,
    status: () => (running ?? first).status(),
    copyLedger: async (folder) => {
      await replacing;
      await (running ?? first).copyLedger(folder);
    },
    stop: async () => {
      isStopped = true;
      await replacing;
      await running?.stop();
    },
  };
}

type OpenValidator = Omit<Validator, 'webSocketUrl'>;

/**
 * Opens a validator with the ledger in its folder. The validator may later copy a newer ledger from its peers.
 * When that copy is complete, this function calls `onCopied`, which must restart the validator.
 */
async function open(config: ValidatorConfig, onCopied: (opened: OpenValidator) => void): Promise<OpenValidator> {
  const clock = config.clock ?? systemClock;
  const log = config.log ?? (() => undefined);
  const genesis = parseGenesisDocument(config.genesis);
  const crypto = await loadLedgerCrypto();
  const bn254 = await loadMclBn254();
  const rules = ledgerCommon(genesis.chainId, crypto);
  const decodeTransaction = decoders.get(genesis.chainId) ?? rememberingDecoder(transactionDecoder(rules), crypto.keccak256);
  decoders.set(genesis.chainId, decodeTransaction);
  const store = await openLedgerFolder(config.folder);
  let server: JsonRpcServer;
  let ledger: Ledger;
  let pace: PaceHistory;
  let failed = false;
  const fail = (error: unknown): void => {
    if (failed) return;
    failed = true;
    log(`The ledger makes no more blocks: ${error instanceof Error ? error.message : String(error)}`);
    config.onFailure?.(error);
  };
  let ordering: Ordering;
  const common = {
    genesis,
    keccak256: crypto.keccak256,
    decodeTransaction,
    verify: config.verify ?? rememberingVerifier(),
  };
  const copy = placeForCopy(new CopyFolder(config.folder, { ...common, pause: nextEvents }), store, log);
  try {
    ledger = await Ledger.open({
      ...common,
      store,
      clock,
      createEvm: (stateRoot) => createEthereumjsEvm({ common: rules, store, stateRoot, bn254 }),
      onDropped: (hash, reason) => log(`Transaction ${hash} was dropped: ${reason}`),
    });
    watchClock(ledger, clock, log);
    pace = new PaceHistory(ledger, clock, (raw) => toHex(crypto.keccak256(raw)));
    ordering = await config.order(ledger, { keccak256: crypto.keccak256, store, copyPlace: copy.place, onFailure: fail });
  } catch (error) {
    await store.close();
    throw error;
  }
  try {
    server = await serve(config, { genesis, ledger, ordering, pace }, crypto.keccak256, fail);
  } catch (error) {
    await ordering.stop();
    await store.close();
    throw error;
  }
  const opened: OpenValidator = {
    rpcUrl: server.url,
    genesisHash: ledger.genesisHash,
    status: () => ordering.status(),
    copyLedger: (folder) => copyFrozen(store, folder),
    stop: async () => {
      await server.close();
      await ordering.stop();
      try {
        await copy.finish();
      } finally {
        await store.close();
      }
    },
  };
  // Defer the call, so that `open` returns before `onCopied` runs.
  void copy.installed.then(nextEvents).then(() => onCopied(opened));
  return opened;
}

/** Answers clients over JSON-RPC. */
function serve(
  config: ValidatorConfig,
  chain: OrderedChain & { readonly ledger: Ledger },
  keccak256: Keccak256,
  fail: (error: unknown) => void,
): Promise<JsonRpcServer> {
  const { host = '127.0.0.1', port, tls, publicHosts, front, clock = systemClock } = config;
  const ofEthereum = ethereumMethods({
    ledger: chain.ledger,
    clock,
    random: systemRandom,
    keccak256,
    clientVersion: `Vouchsafe/${release}`,
  });
  const onFailure = (method: string, error: unknown): void => {
    config.log?.(`${method} failed: ${error instanceof Error ? error.message : String(error)}`);
    if (isAppError(error, 'LEDGER_DISK_FAILED') || isAppError(error, 'LEDGER_STORE_CORRUPT')) fail(error);
  };
  return startJsonRpcServer({
    listen: { host, port, front, ...(tls && { tls }), ...(publicHosts && { publicHosts }) },
    handler: { methods: new Map([...ofEthereum, ...orderingMethods(chain)]), onFailure, pause: nextEvents },
    refusal: chain.ordering.isRefilling ? 'this validator is copying the ledger: ask another one' : undefined,
  });
}

/**
 * Creates the destination for a ledger that the validator copies from its peers.
 * During the copy, the validator keeps adding new blocks to its current ledger, `store`.
 */
function placeForCopy(copy: CopyFolder, store: LedgerStore, log: (line: string) => void) {
  const installed = Promise.withResolvers<void>();
  let isInstalled = false;
  const place: CopyPlace = {
    begin: (isWanted) => {
      log('The ledger is far behind. The validator copies it from the others and keeps following the chain meanwhile.');
      return copy.begin(store, isWanted);
    },
    discard: () => copy.discard(),
    install: () => {
      isInstalled = true;
      installed.resolve();
    },
  };
  return { place, installed: installed.promise, finish: () => (isInstalled ? copy.finish(store) : copy.discard()) };
}

/** Writes a snapshot of the ledger to a new folder while the validator keeps running. */
async function copyFrozen(store: LedgerStore, folder: string): Promise<void> {
  const frozen = store.freeze();
  try {
    await copyLedger(frozen, folder);
  } finally {
    await frozen.close();
  }
}

/** Logs a line when the chain's time is ahead of this machine's clock, and another line when the clock has caught up. */
function watchClock(ledger: Ledger, clock: Clock, log: (line: string) => void): void {
  let isBehind = false;
  const poll = (): void => {
    const complaint = clockComplaint(ledger.head().header, clock);
    if ((complaint !== null) === isBehind) return;
    isBehind = !isBehind;
    log(complaint ?? 'The clock of this machine has caught up with the chain.');
  };
  poll();
  ledger.onBlock(poll);
}
