/**
 * Bundles the services and data of a member's open home that the legacy trade protocol (version 1) needs.
 * Most functions in this folder take this bundle, a `FirstHome`. In names, `First` stands for version 1.
 */

import type { Hex } from '../../base/bytes.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import type { BlockClock } from '../../platform/chain/readers/block-clock.ts';
import type { ChainReader } from '../../platform/rules/chain/chain-reader.ts';
import type { RecordReader } from '../../platform/rules/documents/documents.ts';
import type { Proxies } from '../../platform/rules/messages/service-ports.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { firstProxies } from '../../platform/rules/network/network-proxies.ts';
import type { DatasetPorts } from '../../trade/rules/datasets/dataset-workflow.ts';
import type { DatasetDocument } from './dataset-folder.ts';
import type { DatasetRef, FirstWorker } from './dataset-work.ts';
import { createEthersMarket } from './ethers-market.ts';
import type { MarketReader } from './market.ts';

/** The parts of an open home that the code for version 1 uses. `OpenHome` implements this interface. */
export interface HomeAccess extends Omit<DatasetPorts, 'policy' | 'files' | 'proxies'> {
  /** Folder of the home. */
  readonly home: string;
  readonly chain: ChainReader;
  readonly index: ChainIndex;
  readonly blockClock: BlockClock;
  readonly proxies: (keys: PseudonymKeys, listed: Network['proxies']) => ReturnType<Proxies>;
  readonly pseudonyms: readonly { readonly index: number; readonly address: Hex }[];
  readonly records: RecordReader['records'];
}

export interface FirstHome extends HomeAccess {
  readonly market: MarketReader;
  readonly files: () => Promise<FirstWorker>;
  /** Returns a dataset's `dataset.json`, which never changes. Returns undefined if the dataset's files are missing. */
  readonly description: (dataset: DatasetRef) => Promise<DatasetDocument | undefined>;
}

/** Adds the market and the files of version 1 to an open home. */
export function firstHome(open: HomeAccess, openFiles: () => Promise<FirstWorker>): FirstHome {
  const { home, documents, network, engine, parameters, chain, index, blockClock, clock, outbox, pkg, proxies, keysOf, random, transfer } =
    open;
  const descriptions = new Map<string, DatasetDocument>();
  return {
    home,
    documents,
    network,
    engine,
    parameters,
    chain,
    index,
    blockClock,
    clock,
    outbox,
    pkg,
    proxies,
    keysOf,
    random,
    transfer,
    get pseudonyms() {
      return open.pseudonyms;
    },
    records: (prefix, schema) => open.records(prefix, schema),
    market: createEthersMarket(index),
    files: openFiles,
    async description(dataset) {
      const known = descriptions.get(JSON.stringify(dataset)) ?? (await (await openFiles()).description(dataset));
      if (known !== undefined) descriptions.set(JSON.stringify(dataset), known);
      return known;
    },
  };
}

export function isOwn({ pseudonyms }: HomeAccess, address: Hex): boolean {
  return pseudonyms.some((pseudonym) => pseudonym.address === address);
}

/**
 * Returns the network with its original list of storage nodes (proxies).
 * A trade of version 1 uses these proxies even after the list has changed.
 */
export function withFirstProxies(home: FirstHome): { readonly network: Network; readonly proxies: Proxies } {
  const network = { ...home.network, ...firstProxies(home.network) };
  return { network, proxies: (keys) => home.proxies(keys, network.proxies) };
}
