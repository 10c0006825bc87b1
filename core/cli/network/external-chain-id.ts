/** Finds the id of an external chain, for `network create --chain` and `demo --chain`. */

import { chainFailure } from '../../platform/chain/connection/chain-failure.ts';
import { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { argumentInvalid } from '../input/arguments.ts';

/** A dummy chain id. The JSON-RPC provider requires a chain id, even for the request that fetches the real one. */
const UNKNOWN_CHAIN = 1;

/** Asks an external chain for its id. @throws AppError `CHAIN_UNREACHABLE` */
export async function fetchChainId(url: string): Promise<number> {
  if (!URL.canParse(url)) throw argumentInvalid(`"${url}" is not an address such as http://127.0.0.1:8545`);
  using provider = new ChainProvider([url], UNKNOWN_CHAIN);
  try {
    return Number(await provider.send('eth_chainId', []));
  } catch (error) {
    throw chainFailure(error);
  }
}
