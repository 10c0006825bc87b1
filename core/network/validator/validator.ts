/**
 * The validator service, a server of the network's blockchain. It stores its copy of the chain (the *ledger*) in a folder, and serves
 * Ethereum JSON-RPC. The caller supplies the *ordering*, the consensus protocol by which the validators agree on blocks.
 */

import { setImmediate as nextEvents } from 'node:timers/promises';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { release } from '../../base/release.ts';
import { ethereumMethods } from '../../ledger/ethereum-methods.ts';
import { type GenesisDocument, parseGenesisDocument } from '../../ledger/genesis.ts';
import { isStoreFailure } from '../../ledger/head-record.ts';
import { RpcError, type RpcMethod, rpcErrorCodes } from '../../ledger/json-rpc.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { Keccak256 } from '../../ledger/merkle-patricia-trie.ts';
import type { OrderedLedger, Ordering } from '../../ledger/ordering.ts';
import { type FollowedLedger, PaceHistory } from '../../ledger/pace.ts';
import type { ListenAddress } from '../../platform/http/server/http-service.ts';
import { type JsonRpcServer, type RpcGate, startJsonRpcServer } from '../../platform/ledger/json-rpc-server.ts';
import { systemWorld } from '../../platform/scheduler/service-scheduler.ts';
import { rememberingVerifier } from '../../platform/system/node-ed25519.ts';
import { systemClock, systemTimers } from '../../platform/system/system-clock.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { blockMethods } from './block-methods.ts';
import type { LedgerSettings, OpenLedger } from './open-ledger.ts';
import { type LedgerControls, type LedgerUser, ledgerFor } from './shared-ledger.ts';

export type StartOrdering = (ledger: OrderedLedger, context: LedgerControls & Pick<OpenLedger, 'keccak256' | 'store'>) => Promise<Ordering>;

/** The settings of a validator. Without a TLS certificate, the validator serves only local clients. */
export interface ValidatorConfig extends Omit<ListenAddress, 'host'>, Partial<Omit<LedgerSettings, 'genesis'>> {
  readonly folder: string;
  /** The network's genesis document, as read from JSON. */
  readonly genesis: unknown;
  readonly order: StartOrdering;
  /** Defaults to 127.0.0.1. */
  readonly host?: string;
  /** Checks clients' access tokens if the network restricts who may read its chain. Absent for a standalone validator. */
  readonly gate?: RpcGate | undefined;
  /** Called once when a failure stops the production of blocks. The usual cause is a disk error. */
  readonly onFailure?: (error: unknown) => void;
}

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
 * Starts a validator.
 * @throws AppError `GENESIS_INVALID`, `GENESIS_VERSION`, `LEDGER_FOLDER_LOCKED`, `LEDGER_FOLDER_UNUSABLE`, `LEDGER_HOST_REFUSED`,
 * `LEDGER_OTHER_NETWORK`, `LEDGER_PORT_TAKEN`, `LEDGER_STORE_CORRUPT`, `LEDGER_STORE_VERSION`, and the errors of `config.order`
 */
export async function start(config: ValidatorConfig): Promise<Validator> {
  const settings = ledgerSettings(config);
  const shared = ledgerFor(settings);
  let latest: { readonly opened: OpenLedger; readonly ordering: Ordering; readonly url: string } | undefined;
  const current = () => {
    assert(latest !== undefined, 'a validator that has joined its ledger must have started');
    return latest;
  };
  const user: LedgerUser = {
    settings,
    start: async (opened, controls) => {
      const { ledger, store, keccak256 } = opened;
      // This function runs again whenever the ledger is replaced. If the system chose the port at the first start, keep that port.
      const port = config.port === 0 && latest !== undefined ? Number(new URL(latest.url).port) : config.port;
      const ordering = await config.order(ledger, { ...controls, keccak256, store });
      const { pace, unsubscribe } = recordThroughput(opened, ordering);
      const stopOrdering = () => ordering.stop().finally(unsubscribe);
      try {
        const server = await serve(
          { ...config, port },
          { genesis: settings.genesis, ledger, ordering, pace },
          keccak256,
          controls.onFailure,
        );
        latest = { opened, ordering, url: server.url };
        return { stop: () => server.close().finally(stopOrdering) };
      } catch (error) {
        await stopOrdering();
        throw error;
      }
    },
    onFailure: (error) => {
      settings.log(`The ledger makes no more blocks: ${error instanceof Error ? error.message : String(error)}`);
      config.onFailure?.(error);
    },
  };
  await shared.join(user);
  return {
    rpcUrl: current().url,
    webSocketUrl: current().url.replace(/^http/, 'ws'),
    genesisHash: current().opened.ledger.genesisHash,
    status: () => current().ordering.status(),
    copyLedger: async (folder) => {
      await shared.settled();
      if (current().ordering.isRefilling) throw ledgerIncomplete();
      await current().opened.copyTo(folder);
    },
    stop: () => shared.leave(user),
  };
}

/**
 * Records throughput and latency.
 * A validator measures only its own clients' transactions, because the operator adds up the figures of all validators.
 */
function recordThroughput({ ledger, keccak256 }: OpenLedger, ordering: Ordering) {
  const subscriptions: (() => void)[] = [];
  const followed: FollowedLedger = {
    onSubmitted: (listener) => subscriptions.push(ledger.onSubmitted((raw, via) => via === ordering && listener(raw))),
    onBlock: (listener) => subscriptions.push(ledger.onBlock(listener)),
  };
  return {
    pace: new PaceHistory(followed, ledger.clock, (raw) => toHex(keccak256(raw))),
    unsubscribe: () => {
      for (const end of subscriptions) end();
    },
  };
}

function ledgerIncomplete(): AppError {
  return new AppError('BACKUP_CHAIN_NOT_COPIED', {
    what: 'The validators are fetching lost blocks, so their ledger is incomplete.',
    consequence: 'No backup was made.',
    remedy: 'Repeat the backup when the validators have caught up.',
  });
}

function ledgerSettings(config: ValidatorConfig): LedgerSettings {
  return {
    folder: config.folder,
    sharedFolders: config.sharedFolders ?? [],
    replacesDamaged: config.replacesDamaged ?? false,
    genesis: parseGenesisDocument(config.genesis),
    knownAccounts: config.knownAccounts ?? (() => undefined),
    verify: config.verify ?? rememberingVerifier(),
    clock: config.clock ?? systemClock,
    world: config.world ?? systemWorld,
    log: config.log ?? (() => undefined),
    onEvent: config.onEvent ?? (() => undefined),
  };
}

/** Answers clients over JSON-RPC. */
function serve(config: ValidatorConfig, chain: OrderedChain, keccak256: Keccak256, fail: (error: unknown) => void): Promise<JsonRpcServer> {
  const { host = '127.0.0.1', port, tls, publicHosts, front, clock = systemClock } = config;
  const ofEthereum = ethereumMethods({
    ledger: chain.ledger,
    ordering: chain.ordering,
    clock,
    timers: systemTimers,
    random: systemRandom,
    keccak256,
    clientVersion: `Vouchsafe/${release}`,
  });
  const onFailure = (method: string, error: unknown): void => {
    config.log?.(`${method} failed: ${error instanceof Error ? error.message : String(error)}`);
    if (isStoreFailure(error)) fail(error);
  };
  return startJsonRpcServer({
    listen: { host, port, front, ...(tls && { tls }), ...(publicHosts && { publicHosts }) },
    handler: { methods: new Map([...ofEthereum, ...orderingMethods(chain)]), onFailure, pause: nextEvents },
    gate: config.gate,
    refusal: chain.ordering.isRefilling ? 'this validator is copying the ledger: ask another one' : undefined,
  });
}

const epochOrNone = z.union([z.tuple([]), z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)])]);
const oneTime = z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)]);

/** The parts of a validator that its own JSON-RPC methods read. */
interface OrderedChain {
  readonly genesis: GenesisDocument;
  readonly ledger: Ledger;
  readonly ordering: Ordering;
  readonly pace: PaceHistory;
}

/**
 * The JSON-RPC methods that a validator serves in addition to Ethereum's: the genesis document, the status of the consensus (called
 * ordering), block timings, validator lists and block certificates.
 */
function orderingMethods({ genesis, ledger, ordering, pace }: OrderedChain): ReadonlyMap<string, RpcMethod> {
  return new Map<string, RpcMethod>([
    ['vouchsafe_genesis', () => genesis],
    ['vouchsafe_status', () => ordering.status()],
    [
      'vouchsafe_pace',
      (params) => {
        const times = oneTime.safeParse(params);
        if (!times.success) throw new RpcError(rpcErrorCodes.params, 'expected one parameter: the start time in Unix milliseconds');
        return pace.since(times.data[0]);
      },
    ],
    [
      'vouchsafe_validators',
      (params) => {
        const epochs = epochOrNone.safeParse(params);
        if (!epochs.success) throw new RpcError(rpcErrorCodes.params, 'expected at most one parameter: an epoch number');
        const [epoch] = epochs.data;
        return epoch === undefined ? ledger.epoch : (ledger.epochAt(epoch) ?? null);
      },
    ],
    ...Object.entries(blockMethods(ledger)),
  ]);
}
