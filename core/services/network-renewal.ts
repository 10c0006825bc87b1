/**
 * Takes over a newer network file from the network's services.
 *
 * Invariant: whoever has the operator's key can name other proxies, but no other contracts: signer, chain, registry, records and public parameters stay,
 * and a new market must have the code that this program knows. Otherwise a stolen key could move everybody's money.
 */
import { join } from 'node:path';
import { isKnownCode } from '../adapters/chain/code-check.ts';
import { providerOf } from '../adapters/chain/ethers-provider.ts';
import { checkNetworkOnChain } from '../adapters/chain/network-check.ts';
import { ServiceConnection } from '../adapters/http/service-connection.ts';
import { writeFileAtomically } from '../adapters/system/atomic-file.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { systemRandom } from '../adapters/system/system-random.ts';
import { AppError } from '../base/app-error.ts';
import { utf8 } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import { type Network, readNetworkFile, type SignedNetwork } from '../sharing/network-file.ts';
import { networkAnswerSchema } from '../sharing/trade/messages.ts';
import { networkFileName } from './person-home.ts';

/** Whether `next` may take the place of `known`, from what the two files say. */
export function mayReplace(known: SignedNetwork, next: SignedNetwork): boolean {
  const fixed = ({ network: { chain, contracts, pkg, development }, signer }: SignedNetwork) =>
    JSON.stringify([
      signer,
      development,
      chain.chainId,
      chain.genesisHash,
      contracts.entityRegistry,
      contracts.dataRecords,
      contracts.sharingMarket,
      contracts.groth16Verifier,
      pkg.parameters,
      pkg.enrolmentAddress,
    ]);
  return next.network.serial > known.network.serial && fixed(next) === fixed(known);
}

/** Asks PKG and proxies for a newer file and puts it into the home. Gives the network if there was one; what cannot be reached has none. */
export async function renewNetworkFile(home: string, known: SignedNetwork, rpcUrl?: string): Promise<Network | undefined> {
  const { pkg, proxies } = known.network;
  for (const url of [pkg.url, ...proxies.map((proxy) => proxy.url)]) {
    const text = await fileAt(url, known.network);
    const next = text === null ? null : readable(text);
    if (text === null || next === null || !mayReplace(known, next)) continue;
    await requireKnownContracts(next.network, rpcUrl);
    await writeFileAtomically(join(home, networkFileName), utf8(text));
    return next.network;
  }
  return undefined;
}

/** Null for a file that its operator did not sign: one service that lies keeps nobody from the others. */
function readable(text: string): SignedNetwork | null {
  try {
    return readNetworkFile(text);
  } catch (error) {
    if (error instanceof AppError) return null;
    throw error;
  }
}

async function fileAt(url: string, { authority }: Network): Promise<string | null> {
  const connection = new ServiceConnection({ url, authority, serviceName: say`network`, clock: systemClock, random: systemRandom });
  try {
    return (await connection.requestJson({ method: 'GET', path: '/v2/network' }, networkAnswerSchema)).file;
  } catch (error) {
    // Services of version 1 do not know the question.
    if (error instanceof AppError) return null;
    throw error;
  }
}

/** @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH`, `CHAIN_UNREACHABLE` */
async function requireKnownContracts(network: Network, rpcUrl: string | undefined): Promise<void> {
  const provider = providerOf(network, rpcUrl);
  try {
    await checkNetworkOnChain(provider, network);
    for (const { address, verifier } of network.markets) {
      if ((await isKnownCode(provider, 'tradeMarket', address)) && (await isKnownCode(provider, 'groth16Verifier', verifier))) continue;
      throw new AppError('NETWORK_CODE_UNKNOWN', {
        what: 'The operator has signed a network file with a contract that this program does not know.',
        consequence: 'It was not used: your money could have gone to a contract with other rules.',
        remedy: 'Update Vouchsafe. If it is the newest version, ask the operator, over a way you trust.',
      });
    }
  } finally {
    provider.destroy();
  }
}
