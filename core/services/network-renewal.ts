/**
 * Fetches a newer network file from the network's services.
 * Invariant: signer, chain, registry, records, existing markets and public parameters never change. A new market must have bytecode
 * that this program knows. A thief with the operator's key can therefore replace the proxies, but cannot redirect money.
 */
import { join } from 'node:path';
import { isKnownCode } from '../adapters/chain/code-check.ts';
import { providerOf } from '../adapters/chain/ethers-provider.ts';
import { checkNetworkOnChain } from '../adapters/chain/network-check.ts';
import type { Destination } from '../adapters/http/outgoing.ts';
import { ServiceConnection } from '../adapters/http/service-connection.ts';
import { writeFileAtomically } from '../adapters/system/atomic-file.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { systemRandom } from '../adapters/system/system-random.ts';
import { textFile } from '../adapters/system/text-file.ts';
import { AppError } from '../base/app-error.ts';
import { utf8 } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import { type Network, readNetworkFile, type SignedNetwork } from '../sharing/network-file.ts';
import { networkAnswerSchema } from '../sharing/trade/messages.ts';
import { networkFileName } from './person-home.ts';

/** Whether `next` may replace `known`, judging by the two files alone. */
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
  const keepsMarkets = known.network.markets.every(({ address }, position) => next.network.markets[position]?.address === address);
  return next.network.serial > known.network.serial && fixed(next) === fixed(known) && keepsMarkets;
}

/** A network with the text of its file. */
export interface HeldNetwork extends SignedNetwork {
  readonly text: string;
}

export async function networkIn(home: string): Promise<HeldNetwork> {
  const text = await textFile(join(home, networkFileName), say`the network file in this home`);
  return { ...readNetworkFile(text), text };
}

interface Asking {
  readonly rpcUrl?: string | undefined;
  /** Set if the caller is the PKG, which then asks only the proxies. */
  readonly isPkg?: boolean;
  /** Cancels the wait for services. */
  readonly signal?: AbortSignal | undefined;
}

/** Looks for a newer file, stores it in the home and returns its network. Unreachable services are ignored. */
export async function renewNetworkFile(home: string, known: SignedNetwork, asking: Asking = {}): Promise<Network | undefined> {
  const next = await newerFile(known, asking);
  if (next === undefined) return undefined;
  await requireKnownContracts(next.network, known.network, asking.rpcUrl);
  await writeFileAtomically(join(home, networkFileName), utf8(next.text));
  return next.network;
}

/**
 * Returns the newest acceptable network file. The PKG's file is preferred, because a new market is unusable until the PKG knows it. The
 * proxies are asked only if the PKG supplies no file.
 */
async function newerFile(known: SignedNetwork, { isPkg, signal }: Asking): Promise<HeldNetwork | undefined> {
  const { network } = known;
  const ofPkg = isPkg ? null : await networkAt(network.pkg, network, signal);
  const files = ofPkg === null ? await Promise.all(network.proxies.map((proxy) => networkAt(proxy, network, signal))) : [ofPkg];
  const newer = files.filter((file) => file !== null).filter((file) => mayReplace(known, file));
  return newer.sort((left, right) => right.network.serial - left.network.serial)[0];
}

/** Fetches a service's network file. Returns null if the service is offline, runs version 1, or sends a file without a valid signature. */
export async function networkAt(service: Destination, network: Network, signal?: AbortSignal): Promise<HeldNetwork | null> {
  const { url, authority = network.authority } = service;
  const connection = new ServiceConnection({ url, authority, serviceName: say`network`, clock: systemClock, random: systemRandom });
  try {
    const { file: text } = await connection.requestJson({ method: 'GET', path: '/v2/network', signal }, networkAnswerSchema);
    return text === null ? null : { ...readNetworkFile(text), text };
  } catch (error) {
    if (error instanceof AppError || signal?.aborted) return null;
    throw error;
  }
}

/** @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH`, `CHAIN_UNREACHABLE` */
async function requireKnownContracts(network: Network, known: Network, rpcUrl: string | undefined): Promise<void> {
  const provider = providerOf(network, rpcUrl);
  try {
    await checkNetworkOnChain(provider, network);
    for (const { address, verifier } of network.markets.slice(known.markets.length)) {
      if ((await isKnownCode(provider, 'tradeMarket', address)) && (await isKnownCode(provider, 'groth16Verifier', verifier))) continue;
      throw new AppError('NETWORK_CODE_UNKNOWN', {
        what: 'The operator has signed a network file with a contract that this program does not know.',
        consequence: 'It was not used: your money could have gone to a contract with other rules.',
        remedy: 'Update Vouchsafe. If you have the newest version, ask the operator through a channel that you trust.',
      });
    }
  } finally {
    provider.destroy();
  }
}
