/**
 * Lets a network's operator begin, finish and cancel a ceremony, the Groth16 trusted setup in which members jointly create new proving
 * keys. Phase 1 (Powers of Tau) can be replaced by a finished file, and phase 2 makes one key for each circuit.
 * The operator's own authority (its key service) hosts the ceremony and does the long computations.
 */
import { dirname } from 'node:path';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { ceremonyExists, ceremonyNotOpen, fileSizeInvalid, qualityKeyRefused } from '../../platform/ceremony/errors.ts';
import { findCeremony, type OpenCeremony } from '../../platform/ceremony/hosts.ts';
import { deployKeys, deployQualityOutcome, marketWithKeys, qualityOutcomeSchema, withQualityKeys } from '../../platform/ceremony/market.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { CeremonyClient } from '../../platform/clients/ceremony.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import { withProvider } from '../../platform/network-file/home-provider.ts';
import { type HeldNetwork, renewedNetwork } from '../../platform/network-file/renewal.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import { sha256OfFile } from '../../platform/proving/artifact-files.ts';
import {
  CEREMONY_FILE_BYTES_MAX,
  type CeremonyFile,
  type CeremonyWatch,
  digestOf,
  type Hosted,
  isCurrent,
  outcomeSchema,
  tokenSchema,
} from '../../platform/rules/network/ceremony.ts';
import type { Network, QualityKeys, TradeMarket } from '../../platform/rules/network/network-file.ts';
import { openForReading } from '../../platform/system/encrypted-file.ts';
import { type Content, publishNetworkFile, withMarket } from './changes/publishing.ts';

interface CeremonyPlan {
  /** The path of a finished phase 1 file. Without a file, the members make phase 1 themselves. */
  readonly file?: string | undefined;
  readonly isRehearsal?: boolean;
  /** Makes only the key for quality tests. Without a file, it uses the phase 1 file of the network's last ceremony. */
  readonly isQuality?: true | undefined;
}

/** Controls the ceremony that this company hosts. Every method is safe to interrupt and to repeat. */
export class CeremonyOperator {
  readonly #store: HomeStore;
  readonly #home: string;
  readonly #treasuryKey: Hex;
  readonly #host: CeremonyClient;

  constructor(store: HomeStore, treasuryKey: Hex, { connection, signer }: AuthorityOperatorClient) {
    this.#store = store;
    this.#home = dirname(store.folder);
    this.#treasuryKey = treasuryKey;
    this.#host = new CeremonyClient(connection, signer);
  }

  /** Returns the network's open ceremony, even if another company hosts it. */
  async state(): Promise<OpenCeremony | null> {
    return (await findCeremony((await renewedNetwork(this.#home)).network))?.open ?? null;
  }

  /**
   * Opens a ceremony, after uploading the phase 1 file if there is one.
   * @throws AppError `CEREMONY_*`, `FILE_NOT_READABLE`, `NETWORK_NOT_UPGRADED`, `QUALITY_KEY_REFUSED`, `SERVICE_*`
   */
  async begin({ file: path, isRehearsal = false, isQuality }: CeremonyPlan, watch: CeremonyWatch = {}): Promise<Hosted> {
    const { network } = await renewedNetwork(this.#home);
    requireUpgraded({ network });
    if (isQuality) requireReadyForQuality(network);
    const powers = path === undefined ? null : await measureCeremonyFile(path);
    if ((await this.#hosted(network)) === null && path !== undefined && powers !== null)
      await this.#host.upload((await this.#host.post('token', tokenSchema)).token, [{ ...powers, path }], watch);
    await this.#host.complete('begin', { powers, isRehearsal, isQuality }, watch);
    return this.#requireHosted(network);
  }

  /**
   * Finishes the open phase. After phase 2, deploys the contracts for the new keys, such as a new market, and proposes them to the network.
   * @throws AppError `AUTHORITIES_WAITING`, `CEREMONY_*`
   */
  async finish(watch: CeremonyWatch = {}): Promise<'phase-2' | 'rehearsed' | 'finished'> {
    const known = await renewedNetwork(this.#home);
    const hosted = await this.#hosted(known.network);
    if (hosted === null && known.network.markets.at(-1)?.ceremony !== undefined) return 'finished';
    if (hosted === null) throw ceremonyNotOpen();
    await this.#host.complete('close', { phase: hosted.phase }, watch);
    if (hosted.phase === 1) return 'phase-2';
    if (hosted.isRehearsal) {
      await this.cancel();
      return 'rehearsed';
    }
    watch.onProgress?.(say`Publishing the new keys`, 0);
    // Read the state again, because a contribution may have arrived before the phase closed.
    await this.#publish(known, await this.#requireHosted(known.network), watch);
    return 'finished';
  }

  /** Discards the ceremony that this company hosts, including all contributions. */
  cancel(): Promise<void> {
    return this.#host.complete('cancel');
  }

  /** Returns the ceremony that this company hosts, or null. @throws AppError `CEREMONY_EXISTS` if another company hosts one instead */
  async #hosted(network: Network): Promise<Hosted | null> {
    const { ceremony } = await this.#host.info();
    if (isCurrent(ceremony, network)) return ceremony;
    const other = await findCeremony(network);
    if (other !== null) throw ceremonyExists(say`${other.open.host} hosts a ceremony.`);
    return null;
  }

  async #requireHosted(network: Network): Promise<Hosted> {
    const hosted = await this.#hosted(network);
    if (hosted === null) throw ceremonyNotOpen();
    return hosted;
  }

  async #publish(known: HeldNetwork, hosted: Hosted, { signal }: CeremonyWatch): Promise<void> {
    const intent = `ceremony ${digestOf(hosted.keys)}`;
    const build = async (content: Content) => {
      const next = hosted.isQuality ? content : withMarket(content, await this.#deployMarket(known.network, hosted));
      return hosted.isQuality || hosted.quality ? withQualityKeys(next, await this.#deployQualityKeys(known.network)) : next;
    };
    await publishNetworkFile({ home: this.#home, operator: this.#store, known, signal, intent, build });
  }

  async #deployMarket(network: Network, hosted: Hosted): Promise<TradeMarket> {
    const market = marketWithKeys(network, hosted, await this.#host.post('outcome', outcomeSchema));
    const deploy = (provider: ChainProvider) => deployKeys(provider, fromHex(this.#treasuryKey), network, market);
    return { ...market, ...(await withProvider(this.#home, network, deploy)) };
  }

  async #deployQualityKeys(network: Network): Promise<QualityKeys | undefined> {
    const outcome = await this.#host.post('quality-outcome', qualityOutcomeSchema);
    return withProvider(this.#home, network, (provider) => deployQualityOutcome(provider, fromHex(this.#treasuryKey), network, outcome));
  }
}

function requireReadyForQuality(network: Network): void {
  if (network.markets.at(-1)?.ceremony === undefined)
    throw qualityKeyRefused(
      say`The key for quality tests can have its own ceremony only after the network's other keys have had one.`,
      say`If the network has no key for quality tests, add it with \`vouchsafe network quality-key --add\`. Then begin an ordinary ceremony, which replaces all keys.`,
    );
}

/** Returns the hash and size of a ceremony's file. @throws AppError `FILE_NOT_READABLE`, `CEREMONY_FILE_INVALID` */
export async function measureCeremonyFile(path: string): Promise<CeremonyFile> {
  const handle = await openForReading(path);
  const stats = await handle.stat().finally(() => handle.close());
  if (!stats.isFile() || stats.size === 0 || stats.size > CEREMONY_FILE_BYTES_MAX) throw fileSizeInvalid();
  return { sha256: await sha256OfFile(path), bytes: stats.size };
}
