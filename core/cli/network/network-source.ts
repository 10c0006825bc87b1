/** Reads network settings from a home, from an external chain or from a command's options. */

import { resolve } from 'node:path';
import { chainFailure } from '../../adapters/chain/chain-failure.ts';
import { ChainProvider } from '../../adapters/chain/ethers-provider.ts';
import { argumentInvalid } from '../arguments.ts';

/** A dummy chain id. The JSON-RPC provider requires a chain id, even for the request that fetches the real one. */
const UNKNOWN_CHAIN = 1;

/** Asks an external chain for its id. @throws AppError `CHAIN_UNREACHABLE` */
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

/**
 * Returns the public host and the certificate from the options.
 * Without `--host`, the service serves only this machine, and the function returns undefined.
 */
export function reachOf(options: ReachOptions) {
  const { host, certificate, privateKey } = options;
  const tls = certificate && privateKey ? { certificate: resolve(certificate), privateKey: resolve(privateKey) } : undefined;
  if ((certificate ?? privateKey) !== undefined && (host === undefined || tls === undefined))
    throw argumentInvalid('--certificate and --private-key must be used together, and need --host');
  return host === undefined ? undefined : { host, ...(tls && { tls }) };
}
