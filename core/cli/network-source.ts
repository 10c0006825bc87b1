/** Where a command learns of its network: from the home of one, or from a chain that exists. */

import { join, resolve } from 'node:path';
import { ChainProvider } from '../adapters/chain/ethers-provider.ts';
import { chainFailure } from '../adapters/chain/ethers-transaction-sender.ts';
import { textFile } from '../adapters/system/text-file.ts';
import { say } from '../base/sentence.ts';
import { readNetworkFile, type SignedNetwork } from '../sharing/network-file.ts';
import { argumentInvalid } from './arguments.ts';

/** The network whose home this is. @throws AppError `FILE_NOT_READABLE` */
export async function networkOf(home: string): Promise<SignedNetwork> {
  return readNetworkFile(await textFile(join(home, 'network.json'), say`the file of the network in this home`));
}

/** Stands for the id while it is asked for. */
const UNKNOWN_CHAIN = 1;

/** The id that an existing chain says of itself. @throws AppError `CHAIN_UNREACHABLE` */
export async function chainIdOf(url: string): Promise<number> {
  if (!URL.canParse(url)) throw argumentInvalid(`"${url}" is not an address such as http://127.0.0.1:8545`);
  const provider = new ChainProvider([url], UNKNOWN_CHAIN);
  try {
    return Number(await provider.send('eth_chainId', []));
  } catch (error) {
    throw chainFailure(error);
  } finally {
    provider.destroy();
  }
}

export interface ReachOptions {
  readonly host?: string;
  readonly certificate?: string;
  readonly privateKey?: string;
}

/** How other machines reach what a command makes; undefined if they do not. */
export function reachOf(options: ReachOptions) {
  const { host, certificate, privateKey } = options;
  const tls = certificate && privateKey ? { certificate: resolve(certificate), privateKey: resolve(privateKey) } : undefined;
  if ((certificate ?? privateKey) !== undefined && (host === undefined || tls === undefined))
    throw argumentInvalid('--host, --certificate and --private-key go together');
  return host === undefined ? undefined : { host, ...(tls && { tls }) };
}
