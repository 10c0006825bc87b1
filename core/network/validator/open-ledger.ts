/**
 * Opens a validator's ledger, its database of blocks and state.
 * Several validators can share a ledger, so this module also sets up everything that must exist only once for it: the store, the EVM, the
 * transaction pool, the folder for a fresh copy from peers, and the background check for damage.
 */
import { setImmediate as nextEvents } from 'node:timers/promises';
import { isAppError } from '../../base/app-error.ts';
import type { Clock } from '../../base/ports.ts';
import type { Verify } from '../../consensus/signing.ts';
import { clockComplaint } from '../../ledger/block-time.ts';
import type { GenesisDocument } from '../../ledger/genesis.ts';
import { Ledger } from '../../ledger/ledger.ts';
import type { LedgerStore } from '../../ledger/ledger-store.ts';
import type { Keccak256 } from '../../ledger/merkle-patricia-trie.ts';
import type { KnownAccounts } from '../../ledger/senders.ts';
import { cachingDecoder, ledgerCommon, type TransactionDecoder, transactionDecoder } from '../../ledger/transaction.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { CopyFolder } from '../../platform/ledger/copy-folder.ts';
import { createEthereumjsEvm } from '../../platform/ledger/ethereumjs-evm.ts';
import { loadLedgerCrypto } from '../../platform/ledger/ledger-crypto.ts';
import { copyLedger, openLedgerFolder } from '../../platform/ledger/ledger-folder.ts';
import { loadMclBn254 } from '../../platform/ledger/mcl-bn254.ts';
import { adoptPending, type LedgerChoice } from '../../platform/ledger/spare-ledgers.ts';
import type { ServiceWorld } from '../../platform/scheduler/service-scheduler.ts';
import { startLedgerCheck } from './ledger-check.ts';
import type { LedgerCopyStorage } from './ports/snapshot-client.ts';

export interface LedgerSettings {
  /** The validator's own ledger folder. It is created if no ledger exists. */
  readonly folder: string;
  /** The ledger folders of all validators that share one ledger, including `folder`. Empty for a single validator. */
  readonly sharedFolders: readonly string[];
  /**
   * Whether a damaged ledger is moved aside and replaced. That is safe only if the consensus fetches the lost blocks from other validators.
   */
  readonly replacesDamaged: boolean;
  readonly genesis: GenesisDocument;
  /** Returns the addresses from the node's current network file, if there is one. */
  readonly knownAccounts: () => KnownAccounts | undefined;
  /** Checks validators' signatures. */
  readonly verify: Verify;
  /** The clock for block times. */
  readonly clock: Clock;
  /** The clock and timers for the background check. */
  readonly world: ServiceWorld;
  /** Receives log lines for the operator. */
  readonly log: (line: string) => void;
  readonly onEvent: ServiceLog;
}

export interface OpenLedger {
  readonly folder: string;
  readonly ledger: Ledger;
  readonly store: LedgerStore;
  readonly keccak256: Keccak256;
  /** Receives a copy of the ledger from peers. After its `install` was called, closing the ledger replaces it with that copy. */
  readonly copyLocation: LedgerCopyStorage;
  /** Writes a snapshot of the ledger to a new folder. */
  copyTo(folder: string): Promise<void>;
  close(): Promise<void>;
}

/**
 * The transaction decoders, keyed by chain id. All validators of one chain in this process use the same decoder.
 * So the process recovers the sender of each transaction from its signature only once.
 */
const decoders = new Map<number, TransactionDecoder>();

/** Opens the chosen ledger folder. `onFailure` is called if the background check or a backup finds damage or a failing disk. */
export async function openLedger(settings: LedgerSettings, choice: LedgerChoice, onFailure: (error: unknown) => void): Promise<OpenLedger> {
  const { genesis, verify, clock, log } = settings;
  const { folder } = choice;
  const crypto = await loadLedgerCrypto();
  const { keccak256 } = crypto;
  const bn254 = await loadMclBn254();
  const rules = ledgerCommon(genesis.chainId, crypto);
  const decodeTransaction = decoders.getOrInsertComputed(genesis.chainId, () => cachingDecoder(transactionDecoder(rules), keccak256));
  const common = { genesis, keccak256, decodeTransaction, verify };
  const store = await openLedgerFolder(folder, (percent) => settings.onEvent({ event: 'ledger-upgrading', data: { folder, percent } }));
  let ledger: Ledger;
  try {
    await adoptPending(store, choice);
    ledger = await Ledger.open({
      ...common,
      store,
      clock,
      knownAccounts: settings.knownAccounts,
      createEvm: (stateRoot) => createEthereumjsEvm({ common: rules, store, stateRoot, bn254 }),
      onDropped: (hash, reason) => log(`Transaction ${hash} was dropped: ${reason}`),
    });
  } catch (error) {
    await store.close();
    throw error;
  }
  watchClock(ledger, clock, log);
  const copy = createCopyTarget(new CopyFolder(folder, { ...common, pause: nextEvents }), store);
  const check = startLedgerCheck({ store, choice, world: settings.world, log: settings.onEvent, onFailure });
  return {
    folder,
    ledger,
    store,
    keccak256,
    copyLocation: copy.location,
    copyTo: (target) =>
      copyLedger(store, target).catch((error: unknown) => {
        if (isAppError(error, 'LEDGER_STORE_CORRUPT')) onFailure(error);
        throw error;
      }),
    close: async () => {
      await check.stop();
      await copy.close().finally(() => store.close());
    },
  };
}

/** Creates the target for a copy from peers. During the copy, the validators keep adding new blocks to their current ledger, `store`. */
function createCopyTarget(copy: CopyFolder, store: LedgerStore) {
  let isInstalled = false;
  const location: LedgerCopyStorage = {
    begin: async (isWanted) => (isInstalled ? null : copy.begin(store, isWanted)),
    discard: async () => (isInstalled ? undefined : copy.discard()),
    install: () => {
      isInstalled = true;
    },
  };
  return { location, close: () => (isInstalled ? copy.finish(store) : copy.close()) };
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
