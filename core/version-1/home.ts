/** The services and data of an open home that are needed for trades of version 1. `Participant` implements this interface. */
import type { z } from 'zod';
import type { Hex } from '../base/bytes.ts';
import type { Random } from '../base/ports.ts';
import type { PseudonymKeys } from '../crypto/key-derivation.ts';
import type { PairingEngine } from '../crypto/pairing-engine.ts';
import type { PublicParameters } from '../crypto/scheme-algebra.ts';
import type { ChainReader } from '../sharing/chain-reader.ts';
import type { Documents } from '../sharing/documents.ts';
import type { Network } from '../sharing/network-file.ts';
import { firstProxies } from '../sharing/network-proxies.ts';
import type { Outbox } from '../sharing/outbox.ts';
import type { PkgPort, Proxies, TransferOptions } from '../sharing/service-ports.ts';
import type { FirstWorkshop } from './dataset-work.ts';
import type { MarketReader } from './market.ts';

export interface FirstHome {
  /** Folder of the home. */
  readonly home: string;
  readonly documents: Documents;
  readonly network: Network;
  readonly engine: PairingEngine;
  readonly parameters: PublicParameters;
  readonly chain: ChainReader;
  readonly market: MarketReader;
  readonly outbox: Outbox;
  readonly pkg: PkgPort;
  readonly proxies: (keys: PseudonymKeys, listed: Network['proxies']) => ReturnType<Proxies>;
  readonly keysOf: (pseudonymIndex: number) => PseudonymKeys;
  readonly random: Random;
  readonly transfer: TransferOptions;
  readonly pseudonyms: readonly { readonly index: number; readonly address: Hex }[];
  readonly firstFiles: Promise<FirstWorkshop>;
  records<Record>(prefix: string, schema: z.ZodType<Record>): Promise<Record[]>;
}

/**
 * Returns the network with its original list of proxies. A trade of version 1 uses these proxies even after the list has changed.
 */
export function withFirstProxies(home: FirstHome): { readonly network: Network; readonly proxies: Proxies } {
  const network = { ...home.network, ...firstProxies(home.network) };
  return { network, proxies: (keys) => home.proxies(keys, network.proxies) };
}
