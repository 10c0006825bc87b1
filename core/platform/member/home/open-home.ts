/**
 * A home is the encrypted folder with one member's keys and data. Once unlocked, it becomes an `OpenHome`, the central object through which
 * the app and the command line act on one network. It holds the member's identity, keys and stored documents. It also wires up the clients
 * for the chain, the storage nodes (proxies) and the authorities (PKG), the prover, and the outbox, which stores each signed transaction
 * before sending it. Invariant: the recovery phrase and the keys derived from it stay in this process and in the encrypted home.
 */

import { join } from 'node:path';
import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { once } from '../../../base/once.ts';
import type { Clock, Random } from '../../../base/ports.ts';
import { createQueue } from '../../../base/task-queue.ts';
import {
  applicantKey,
  type ChainAccount,
  delegateSeed,
  type PersonSeed,
  type PseudonymKeys,
  pseudonymKeys,
} from '../../../crypto/key-derivation.ts';
import type { PairingEngine } from '../../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../../crypto/scheme-algebra.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import type { Prover } from '../../../proofs/proof.ts';
import type { KeysOrigin } from '../../ceremony/checks.ts';
import { keySources } from '../../ceremony/hosts.ts';
import { ChainAccess } from '../../chain/connection/chain-access.ts';
import type { ChainProvider } from '../../chain/connection/ethers-provider.ts';
import { checkNetworkOnChain } from '../../chain/contracts/network-check.ts';
import { ChainIndex } from '../../chain/index/chain-index.ts';
import { firstMarketCredit } from '../../chain/index/first-market-credit.ts';
import { indexedChainReader } from '../../chain/index/indexed-chain-reader.ts';
import { indexedMarkets } from '../../chain/index/indexed-trade.ts';
import { markOfAnchor } from '../../chain/index/verified-events.ts';
import { type AccountBalances, accountBalances } from '../../chain/readers/account-balances.ts';
import { createAuthoritiesReader } from '../../chain/readers/ethers-authorities.ts';
import { EthersTransactionSender } from '../../chain/transactions/ethers-transaction-sender.ts';
import type { OnFaultyAuthority } from '../../clients/key-collector.ts';
import { archiveOf } from '../../home/archive.ts';
import type { HomeStore } from '../../home/home-store.ts';
import { addressGuards } from '../../http/connection/address-guard.ts';
import { keySigner } from '../../http/request-signature.ts';
import { AddressRules } from '../../network-file/address-rules.ts';
import { networkFileName } from '../../network-file/folders.ts';
import { adoptGivenFile } from '../../network-file/given-file.ts';
import { trustIn } from '../../network-file/home-trust.ts';
import { type HeldNetwork, renewNetworkFile } from '../../network-file/renewal.ts';
import { storeFailover } from '../../network-file/stored-failover.ts';
import type { ProvingFiles } from '../../proving/artifact-files.ts';
import { ArtifactStore, defaultArtifactFolder } from '../../proving/artifact-store.ts';
import { ProofStop } from '../../proving/proof-stop.ts';
import type { FilesOfCircuit } from '../../proving/prover.ts';
import { type FinalTransaction, noContract } from '../../rules/chain/chain.ts';
import type { ChainReader } from '../../rules/chain/chain-reader.ts';
import { type Documents, type RecordReader, recordReader, type StoredDocument } from '../../rules/documents/documents.ts';
import type { Markets } from '../../rules/market/markets.ts';
import type { CatalogueProxy, SaleProxy } from '../../rules/market/ports.ts';
import type { ProxyPort, TransferOptions } from '../../rules/messages/service-ports.ts';
import type { CeremonyWatch } from '../../rules/network/ceremony.ts';
import type { AddressRecord } from '../../rules/network/network-addresses.ts';
import { type Network, type NetworkProxy, type QualityKeys, readNetworkFile } from '../../rules/network/network-file.ts';
import { networkNeeded } from '../../rules/network/network-needed.ts';
import { Outbox } from '../../rules/workflows/outbox.ts';
import { writeFileAtomically } from '../../system/atomic-file.ts';
import { responseTimeout } from '../../system/timeout.ts';
import { archiveDeliveries, type FinishedDelivery } from '../../tables/archiving.ts';
import { datasetPaths, HomeFolders } from '../../tables/home-folders.ts';
import type { TableWorker } from '../../tables/home-tables.ts';
import { awaitedSteps } from './awaited-steps.ts';
import { ChainMemory } from './chain-memory.ts';
import { checkedSender } from './checked-sender.ts';
import { Connection } from './connection.ts';
import { type Delegation, delegateCannot } from './delegation.ts';
import { feeLimitOf } from './fee-limit.ts';
import type { MigrationWatch } from './home-format.ts';
import { MemberAuthorities } from './member-authorities.ts';
import { Membership } from './membership.ts';
import { NodeNews } from './node-news.ts';
import { datasetIdsIn, type Identity, pinNetworkFiles, readHome } from './person-home.ts';
import { type Download, pendingDownload } from './proving-files.ts';
import { readerKeys } from './reader-keys.ts';
import type { World } from './world.ts';

const KEYS_CHECK_FOLDER = 'keys-check';

export interface OpenHomeConfig extends MigrationWatch {
  readonly home: string;
  readonly lock: DocumentLock;
  /** Overrides the JSON-RPC URLs in the network file. */
  readonly rpcUrl?: string;
  /** Folder for circuits and proving keys. Defaults to the user's cache. */
  readonly artifactFolder?: string;
  readonly transfer?: TransferOptions;
  /** Called when an authority's part of a key is invalid or missing. */
  readonly onFaultyAuthority?: OnFaultyAuthority;
  readonly world?: Partial<World> | undefined;
}

interface OpenedHome {
  readonly config: OpenHomeConfig;
  readonly world: World;
  readonly store: HomeStore;
  readonly documents: Documents;
  readonly identity: Identity;
  readonly seed: PersonSeed;
  /** Null for a standalone home, which has not joined a network. */
  readonly joined: JoinedNetwork | null;
}

export interface JoinedNetwork {
  readonly network: Network;
  readonly engine: PairingEngine;
  readonly parameters: PublicParameters;
  readonly addressRecord: AddressRecord;
}

/** The fields of {@link OpenHome} that a standalone home lacks. Reading one of them there throws `NETWORK_NEEDED`. */
const networkFields = [
  ...['network', 'engine', 'parameters', 'index', 'memory', 'chain', 'trade'],
  ...['outbox', 'prover', 'proxies', 'pkg', 'connection', 'news', 'addresses'],
];

/** How long the search for a newer network file may delay work that does not need it. */
const RENEWAL_MS = 3000;

/** An open home with everything that the workflows need. Close it when done. */
export class OpenHome {
  /** Whether the home has not joined a network. The fields that are marked with `!` are then unavailable. */
  readonly isStandalone: boolean;
  readonly network!: Network;
  readonly engine!: PairingEngine;
  readonly parameters!: PublicParameters;
  readonly record: RecordReader['record'];
  readonly records: RecordReader['records'];
  readonly documents: Documents;
  /** The local database of the blockchain's events. `chain` and `trade` answer from it. */
  readonly index!: ChainIndex;
  /** Holds the access tokens for a closed network, whose chain is not public. Every connection of this home to the chain needs it. */
  readonly access = new ChainAccess(() => readerKeys(this, keySigner(applicantKey(this.#seed))));
  readonly memory!: ChainMemory;
  readonly chain!: ChainReader;
  /** Reads the market contracts of the current trade protocol (version 2), which hold requests, offers and their money. */
  readonly trade!: Markets;
  readonly outbox!: Outbox;
  readonly prover!: Prover;
  readonly proofStop: ProofStop;
  /** Creates a client for each proxy in `listed`. By default, `listed` is the proxies of the newest market. */
  readonly proxies!: (keys: PseudonymKeys, listed?: readonly NetworkProxy[]) => readonly (ProxyPort & SaleProxy & CatalogueProxy)[];
  readonly pkg!: MemberAuthorities;
  readonly membership: Membership;
  readonly connection!: Connection;
  readonly news!: NodeNews;
  readonly addresses!: AddressRules;
  readonly transfer: TransferOptions;
  /** The folders of the home's data, with their keys. Wait for {@link tables} before reading them. */
  readonly folders: HomeFolders;
  readonly world: World;
  readonly clock: Clock;
  readonly random: Random;
  readonly #config: OpenHomeConfig;
  readonly #store: HomeStore;
  readonly #artifactFolder: string;
  readonly #seed: PersonSeed;
  readonly #keys = new Map<number, PseudonymKeys>();
  readonly #checkingKeys = createQueue();
  readonly #provider!: ChainProvider;
  readonly #filesOf!: FilesOfCircuit;
  #tables: Promise<TableWorker> | undefined;
  #checked: Promise<void> | undefined;

  /** The dependencies that are common to the owner's and the buyer's workflows. */
  get tools() {
    const { documents, network, engine, parameters, chain, outbox, pkg, proxies, keysOf } = this;
    return { documents, network, engine, parameters, chain, outbox, pkg, proxies, keysOf };
  }

  constructor(opened: OpenedHome) {
    const { config, world, store, documents, joined } = opened;
    this.#config = config;
    this.#store = store;
    this.#seed = opened.seed;
    this.world = world;
    this.clock = world.clock;
    this.random = world.random;
    this.documents = documents;
    this.proofStop = new ProofStop(documents);
    this.transfer = config.transfer ?? {};
    this.folders = new HomeFolders(store.folder, store.folderKey);
    ({ record: this.record, records: this.records } = recordReader(documents, config.onUnreadable ?? (() => undefined)));
    this.#artifactFolder = config.artifactFolder ?? defaultArtifactFolder();
    this.membership = new Membership(this, opened.identity);
    this.isStandalone = joined === null;
    if (joined === null) {
      const get = () => {
        throw networkNeeded();
      };
      for (const name of networkFields) Object.defineProperty(this, name, { get, enumerable: false });
      return;
    }

    const { network, engine, parameters } = joined;
    this.network = network;
    this.engine = engine;
    this.parameters = parameters;
    const { confirmations } = network.chain;
    const provider = world.chain(network, { rpcUrl: config.rpcUrl, trust: trustIn(store.folder), access: this.access, clock: world.clock });
    this.#provider = provider;
    this.memory = new ChainMemory(documents, world.clock, (account) => this.pseudonyms.some(({ address }) => address === account));
    this.index = new ChainIndex(provider, { network, hasHistory: () => this.#hasHistory() }, store.folder, world.clock, this.memory);
    this.chain = indexedChainReader(this.index);
    this.trade = indexedMarkets(this.index);

    const unchecked = new EthersTransactionSender(provider, network.contracts, confirmations, () => feeLimitOf(this.documents));
    const sender = checkedSender(unchecked, this.index, this.memory, () => this.checkNetwork());
    this.outbox = new Outbox(this.documents, sender, {
      isAwaited: awaitedSteps(this.documents),
      keyOf: (account) => {
        const pseudonym = this.pseudonyms.find(({ address }) => address === account);
        return pseudonym && this.keysOf(pseudonym.index).account.privateKey;
      },
    });

    const artifacts = new ArtifactStore(this.#artifactFolder, network, keySources(network));
    this.#filesOf = (circuit, options) => artifacts.filesOf(circuit, { ...this.transfer, ...options });
    this.prover = this.proofStop.guard(world.prover(this.#filesOf));

    this.proxies = (keys, listed = network.proxies) => world.storageNodes(network, listed, keys);
    this.pkg = new MemberAuthorities({
      network,
      engine,
      parameters,
      documents,
      applicant: keySigner(applicantKey(opened.seed)),
      connect: world.authorities,
      readerAt: (contract) => createAuthoritiesReader(provider, contract, confirmations),
      newerNetwork: async () => ((await this.renewNetwork(false)) ? (await readHome(this.#store)).network : undefined),
      onFaulty: config.onFaultyAuthority,
    });
    this.news = new NodeNews(network, world.clock);
    this.connection = new Connection(this, world.storageNodes(network, network.proxies));
    this.addresses = new AddressRules(network, joined.addressRecord, documents);
    addressGuards.set(store.folder, this.addresses);
  }

  /**
   * Looks for a newer network file (the signed list of the network's services and contracts) and stores it.
   * If this method returns true, the caller must reopen the home.
   * @param isNeeded If false, the method gives up after a short timeout. Slow services then cannot delay work that needs no network.
   * @param until Replaces that timeout, which a slow link would always miss.
   * @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH`
   */
  async renewNetwork(isNeeded = this.network.markets.length === 0, until?: AbortSignal): Promise<boolean> {
    const { known, options } = await this.#renewal();
    const signal = until ?? (isNeeded ? undefined : responseTimeout(RENEWAL_MS));
    const next = await renewNetworkFile(this.home, known, { ...options, signal });
    return next !== undefined || known.network.serial > this.network.serial;
  }

  /**
   * Verifies a network file from the user, and returns the network that the home has afterwards. If that is newer, reopen the home.
   * @throws AppError `NETWORK_*`, `CHAIN_*`
   */
  async adoptNetwork(text: string, signal: AbortSignal): Promise<Network> {
    const { known, options } = await this.#renewal();
    const next = await adoptGivenFile(this.home, known, { ...readNetworkFile(text), text }, { ...options, signal });
    return (next ?? known).network;
  }

  /** Returns the stored network file, and the options with which a newer one is accepted. */
  async #renewal() {
    const { documents, network, text, signer } = await readHome(this.#store);
    const onAccepted = async (next: HeldNetwork) => {
      await this.addresses.beforeStoring(next.network);
      const anchor = this.#provider.follower?.anchor;
      if (anchor !== undefined) await this.memory.relyOn(markOfAnchor(anchor));
      await pinNetworkFiles(documents, [text, next.text]);
    };
    return {
      known: { network, text, signer },
      options: { rpcUrl: this.#config.rpcUrl, access: this.access, addresses: this.addresses, onAccepted },
    };
  }

  /**
   * Whether the chain has earlier work of this home.
   * A delegate (see {@link delegate}) is enrolled by its member, so only its own transactions count.
   */
  async #hasHistory(): Promise<boolean> {
    const { address } = this.keysOf(0).account;
    if (this.delegate !== undefined) return (await this.#provider.getTransactionCount(address)) > 0;
    return this.pseudonyms.length > 0 || this.index.isEnrolled(address);
  }

  /** Stores a network file that the caller has verified. The home must be reopened afterwards. */
  async replaceNetworkFile(text: string): Promise<void> {
    await this.addresses.beforeStoring(readNetworkFile(text).network);
    await pinNetworkFiles(this.documents, [(await readHome(this.#store)).text, text]);
    await writeFileAtomically(join(this.home, networkFileName), utf8(text));
  }

  /** Checks that the chain matches the network file. A successful check is cached. @throws AppError `NETWORK_CHAIN_MISMATCH` */
  async checkNetwork(): Promise<void> {
    this.#checked ??= checkNetworkOnChain(this.#provider, this.network).catch((error: unknown) => {
      this.#checked = undefined;
      throw error;
    });
    await this.#checked;
  }

  /**
   * Starts the reads that a first transaction needs, so they run beside the step's other requests: the check of the network, and a new
   * home's index. The transaction repeats a read that has failed, and reports the error.
   */
  prepareToSign(): void {
    void Promise.allSettled([this.index.isJoining(), this.checkNetwork()]);
  }

  /**
   * Members create the keys for proofs together, in a ceremony.
   * This checks their contributions to a market's keys, by default the newest market's, and to the key for quality tests if one is given.
   * It also checks that key's contracts. @throws AppError `CEREMONY_*`, `NETWORK_*`, `CHAIN_*`
   */
  checkKeys(watch: CeremonyWatch = {}, market = this.network.markets.at(-1), quality?: QualityKeys): Promise<KeysOrigin> {
    return this.#checkingKeys(async () => {
      if (quality !== undefined) {
        const { requireKnownQualityCode } = await import('../../ceremony/quality-code.ts');
        await requireKnownQualityCode(this.#provider, this.documents, quality, () => this.checkNetwork());
      }
      const { checkContributions } = await import('../../ceremony/checks.ts');
      const { Workspace } = await import('../../ceremony/workspace.ts');
      return checkContributions(new Workspace(join(this.home, KEYS_CHECK_FOLDER), this.documents, this), market, quality, watch);
    });
  }

  /** Cleans up the dataset folders after a crash. */
  readonly prepareFolders = once(async () => {
    await this.world.settleFolders(this.home, await datasetIdsIn(this.documents));
  });

  /** The files of this home's datasets. */
  get tables(): Promise<TableWorker> {
    this.#tables ??= this.prepareFolders().then(() => this.world.openTables(this.home, this.#store.folderKey));
    return this.#tables;
  }

  /** Downloads a circuit and its proving key if they are missing, and reports one progress for both. @throws AppError if that fails */
  async fetchProvingFiles(circuit: string, transfer: TransferOptions): Promise<void> {
    await this.#filesOf(circuit, transfer);
  }

  /** Returns what must be downloaded before a machine's first delivery, or null if nothing is missing. */
  pendingDownload(): Download | null {
    return pendingDownload(this.network.markets.at(-1), this.#artifactFolder);
  }

  /** Returns the files needed to prove with the circuit `readings`. Returns undefined if they are not available within a second, or proofs are stopped. */
  async filesForReadings(): Promise<ProvingFiles | undefined> {
    if (await this.proofStop.isStopped()) return undefined;
    const signal = AbortSignal.timeout(1000);
    // Missing files are not an error here. They are downloaded when a dataset is recorded.
    return this.#filesOf('readings', { signal }).catch(fallBackTo(undefined, (error) => signal.aborted || isAppError(error)));
  }

  /** Reports which services are reachable. `pkg` is true if a majority of the authorities answer. */
  async reachableServices(): Promise<{ readonly pkg: boolean; readonly proxies: readonly boolean[] }> {
    const proxies = await this.connection.probeQuickly();
    return { pkg: this.connection.view().authorities.state === 'working', proxies };
  }

  /** The id and roles of the user's membership application, as stored in the home. */
  get applied(): { readonly applicationId: Hex | null; readonly roles: number } {
    const { applicationId, roles } = this.membership.identity;
    return { applicationId, roles };
  }

  /**
   * Moves a subscriber's finished deliveries into the home's archive.
   * The home is marked first, so a missing archive is later reported as an error.
   * @throws AppError `DISK_*`
   */
  async archive(deliveries: readonly FinishedDelivery[]): Promise<void> {
    await archiveOf(this.home).create();
    await this.membership.noteArchive();
    await archiveDeliveries(this.#store, deliveries);
  }

  /** Returns the time at which a document was last saved, in Unix milliseconds. */
  async savedAtMs({ name }: StoredDocument): Promise<number> {
    return this.#store.savedAtMs(name);
  }

  get home(): string {
    return this.#store.folder;
  }

  /** Returns the folder that holds the data of a version 2 purchase after delivery. */
  receivedFolder(offerId: string): string {
    return datasetPaths.received(this.home, offerId);
  }

  /** Returns the keys of one of the user's pseudonyms (accounts on the blockchain). */
  readonly keysOf = (index: number): PseudonymKeys => {
    return this.#keys.getOrInsertComputed(index, () => pseudonymKeys(this.#seed, index));
  };

  /** The pseudonyms that are enrolled on the chain, sorted by key index. */
  get pseudonyms(): readonly { readonly index: number; readonly address: Hex }[] {
    return this.membership.identity.pseudonyms;
  }

  /** The recovery phrase. @throws AppError `DELEGATE_CANNOT` */
  get phrase(): string {
    const { phrase } = this.membership.identity;
    if (phrase === null) throw delegateCannot();
    return phrase;
  }

  /** Set if this home is a delegate: it works for a member with one pseudonym, and lacks the recovery phrase. */
  get delegate(): Omit<Delegation, 'seed'> | undefined {
    const { delegate } = this.membership.identity;
    if (delegate === undefined) return undefined;
    const { seed: _, ...withoutSeed } = delegate;
    return withoutSeed;
  }

  /** Returns the keys of one of the member's delegates. @throws AppError `DELEGATE_CANNOT` */
  readonly delegateKeys = (number: number): PseudonymKeys => {
    if (this.delegate !== undefined) throw delegateCannot();
    return pseudonymKeys(delegateSeed(this.#seed, number), 0);
  };

  /** Returns the coins and the market balance of each account. One call to the chain covers many accounts. */
  balances(accounts: readonly Hex[]): Promise<AccountBalances[]> {
    return accountBalances(this.#provider, this.network, accounts);
  }

  /** Returns the coins that an account holds outside the markets, in wei. */
  async coins(account: Hex): Promise<bigint> {
    return ((await this.balances([account]))[0] as AccountBalances).coins;
  }

  /** Returns an account's total balance on all markets, in wei. */
  async credit(address: Hex): Promise<bigint> {
    return (await this.#credits(address)).reduce((sum, { wei }) => sum + wei, 0n);
  }

  /**
   * Withdraws the balance of `account` from all markets, and sends it to the address `to`. Returns the last transaction.
   * Calling this method again makes a new withdrawal.
   */
  async withdraw(account: ChainAccount, to: string): Promise<FinalTransaction> {
    const credits = await this.#credits(account.address);
    const held = credits.filter(({ wei }) => wei > 0n);
    const payments = [];
    // If there is no balance, call the newest market anyway, so that the contract reports the missing balance to the user.
    for (const { wei: _, ...market } of held.length > 0 ? held : credits.slice(0, 1)) {
      const call = { ...market, method: 'withdraw', arguments: [to as Hex] } as const;
      payments.push(await this.outbox.performAgain(`withdraw-${account.address.slice(2)}`, account, call));
    }
    return payments.at(-1) as FinalTransaction;
  }

  /**
   * Returns an account's balance on each market, newest first. The market of version 1 may still hold a balance from before the upgrade.
   */
  async #credits(account: Hex): Promise<readonly { contract: 'tradeMarket' | 'sharingMarket'; address?: Hex; wei: bigint }[]> {
    const credits = [];
    for (const { address } of this.network.markets.toReversed())
      credits.push({ contract: 'tradeMarket' as const, address, wei: await this.trade.at(address).balanceOf(account) });
    if (this.network.contracts.sharingMarket !== noContract)
      credits.push({ contract: 'sharingMarket' as const, wei: await firstMarketCredit(this.index, account) });
    return credits;
  }

  /** Stops the prover, erases the home's encryption key from memory, and releases the home's lock. */
  async close(): Promise<void> {
    if (this.isStandalone) return this.#store.close();
    this.connection.close();
    await this.prover.close();
    this.index.close();
    this.#provider.destroy();
    try {
      await this.addresses.flush();
      await storeFailover(this.documents, this.network);
    } finally {
      this.addresses.close();
      await this.#store.close();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
