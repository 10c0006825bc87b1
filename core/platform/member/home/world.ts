/**
 * Defines `World`, everything that a member's program takes from its environment: the clock, randomness, network clients, and workers for
 * heavy tasks. Each part can be replaced.
 * The desktop app supplies its worker processes, and the test simulator supplies its own clock and injects faults.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { Clock, Random, Timers } from '../../../base/ports.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { Prover } from '../../../proofs/proof.ts';
import { type ConnectOptions, providerOf } from '../../chain/connection/connect.ts';
import type { ChainProvider } from '../../chain/connection/ethers-provider.ts';
import { PanelClient } from '../../clients/panel.ts';
import type { ProxyClient } from '../../clients/proxy.ts';
import type { HomeStore } from '../../home/home-store.ts';
import { proxyClients } from '../../network-file/proxy-clients.ts';
import { createProver, type FilesOfCircuit } from '../../proving/prover.ts';
import type { Panel } from '../../rules/authorities/panel.ts';
import type { TransferOptions } from '../../rules/messages/service-ports.ts';
import type { Network, NetworkProxy } from '../../rules/network/network-file.ts';
import { systemClock, systemTimers } from '../../system/system-clock.ts';
import { systemRandom } from '../../system/system-random.ts';
import { cleanUpFolders, type FolderKeys } from '../../tables/home-folders.ts';
import type { TableWorker } from '../../tables/home-tables.ts';
import type { KeyedFolder } from '../../tables/keyed-folder.ts';
import type { ViewerMethod } from '../../tables/viewer/viewer.ts';
import type { MigrationWatch } from './home-format.ts';

/** Runs the heavy work: reading large files, parsing untrusted data, and proving. */
export interface Workers {
  prover(filesOf: FilesOfCircuit): Prover;
  /** Cleans up the dataset folders of a home after a crash. `datasetIds` lists the datasets whose document is in the home. */
  settleFolders(home: string, datasetIds: readonly Hex[]): Promise<unknown>;
  /** Opens the dataset folders of a home. Call {@link settleFolders} first. */
  openTables(home: string, keys: FolderKeys): Promise<TableWorker>;
  /** Answers one of the viewer's operations for the table in a folder. */
  viewTable(folder: KeyedFolder, method: ViewerMethod, request: unknown, options: TransferOptions): Promise<unknown>;
}

export interface World extends Workers {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Brings a home of an older format to today's. */
  migrateHome(store: HomeStore, workers: Workers, watch: MigrationWatch): Promise<void>;
  chain(network: Network, options: ConnectOptions): ChainProvider;
  /** Without `keys`, the clients can send only unsigned requests. */
  storageNodes(network: Network, listed: readonly NetworkProxy[], keys?: PseudonymKeys): ProxyClient[];
  authorities(network: Network, panel: Panel): PanelClient;
}

type PlatformPart = 'clock' | 'timers' | 'random' | 'chain' | 'storageNodes' | 'authorities' | 'prover' | 'settleFolders';

/** The parts for which the platform has no default. They include every field that a higher layer adds to `World`. */
export type WorldAdditions = Omit<World, PlatformPart>;

/** Completes `given` with the defaults: the system's clock, real network clients, local workers, and `additions`. */
export function completeWorld(additions: WorldAdditions, given: Partial<World> = {}): World {
  const { clock = systemClock } = given;
  return {
    clock,
    timers: systemTimers,
    random: systemRandom,
    chain: providerOf,
    storageNodes: (network, listed, keys) => proxyClients(network, listed, keys, clock),
    authorities: (network, panel) => new PanelClient(network, panel, clock),
    prover: createProver,
    settleFolders: cleanUpFolders,
    ...additions,
    ...given,
  };
}
