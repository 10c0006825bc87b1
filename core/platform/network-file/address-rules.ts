/**
 * Decides which addresses of a network a member's program may call (docs/spec/chain-access.md#addresses-that-a-member-calls).
 * Invariant: a later network file passes {@link AddressRules.admit} before any of its addresses is called.
 * Using a file does not widen the rules. Only the member's consent does, unless the network is private.
 */
import { aborted } from 'node:util';
import { AppError } from '../../base/app-error.ts';
import { hostAndPort, isHostAndPort } from '../../base/hosts.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { probeCertificate } from '../http/certificates/certificate-probe.ts';
import { type AddressGuard, type AddressLimit, type Endpoint, leadsToPrivate } from '../http/connection/address-guard.ts';
import { consentRemedy } from '../http/connection/connection-reason.ts';
import type { Documents } from '../rules/documents/documents.ts';
import { isPrivateHost } from '../rules/network/address-warning.ts';
import {
  type AddressRecord,
  addressesDocument,
  endpointOf,
  firstRecord,
  servicesOf,
  serviceUrlsOf,
  urlsOf,
} from '../rules/network/network-addresses.ts';
import type { Network } from '../rules/network/network-file.ts';
import { isDamage } from '../rules/workflows/finished-steps.ts';
import { ifWritable } from '../system/atomic-file.ts';
import { responseTimeout } from '../system/timeout.ts';

/** How long a later file waits for name lookups. A slower name is still checked at each connection. */
const LOOKUP_MS = 3000;
/** The member is asked about this many addresses at a time. */
const QUESTIONS_MAX = 16;

const addressOf = (url: string) => hostAndPort(endpointOf(url));

/** A home without a record counts its present file as the first. A damaged record allows nothing private. */
export async function loadAddressRecord(
  documents: Documents,
  network: Network,
  onUnreadable?: (error: AppError) => void,
): Promise<AddressRecord> {
  const present = firstRecord(network);
  try {
    return (await documents.load(addressesDocument)) ?? present;
  } catch (error) {
    if (!isDamage(error)) throw error;
    onUnreadable?.(error as AppError);
    return { ...present, firstUrls: [], serviceHosts: [] };
  }
}

/** Add the rules to `addressGuards` to apply them to connections. */
export class AddressRules implements AddressGuard {
  readonly #network: Network;
  readonly #limits = new Map<string, AddressLimit>();
  readonly #refused = new Map<string, Endpoint>();
  readonly #saving = createQueue();
  #documents: Documents | undefined;
  #record: AddressRecord;
  #saved: AddressRecord;

  /** Without `documents`, nothing is stored. */
  constructor(network: Network, record: AddressRecord, documents?: Documents) {
    this.#network = network;
    this.#record = record;
    this.#saved = record;
    this.#documents = documents;
    this.#watch(network);
  }

  /** The addresses that wait for the member's consent. */
  get toAllow(): string[] {
    const waiting = [...this.#refused].filter(([address, { host }]) => isHostAndPort(address) && !this.#isAllowed(address, host));
    return waiting.map(([address]) => address).slice(0, QUESTIONS_MAX);
  }

  limitOf(endpoint: Endpoint): AddressLimit | undefined {
    const address = hostAndPort(endpoint);
    return this.#isAllowed(address, endpoint.host) ? undefined : this.#limits.get(address);
  }

  isNew(endpoint: Endpoint): boolean {
    const address = hostAndPort(endpoint);
    return this.#limits.get(address) === 'public' || this.#record.laterAddresses?.includes(address) === true;
  }

  onRefused(endpoint: Endpoint): void {
    this.#refused.set(hostAndPort(endpoint), endpoint);
  }

  onInternal(host: string): void {
    const { firstUrls, internalHosts } = this.#record;
    if (this.#isInternal(host) || !firstUrls.some((url) => endpointOf(url).host === host)) return;
    this.#record = { ...this.#record, internalHosts: [...internalHosts, host] };
  }

  /** The server or this computer may have moved, such as a gateway that was set up at its maker's site. */
  onExternal(host: string): void {
    const { internalHosts } = this.#record;
    if (internalHosts.includes(host)) this.#record = { ...this.#record, internalHosts: internalHosts.filter((other) => other !== host) };
  }

  /**
   * Checks the new addresses of a later file, which need not be verified yet, and guards all connections to them.
   * @throws AppError `NETWORK_ADDRESS_REFUSED`, `ADDRESS_NEEDS_CONSENT`
   */
  async admit(next: Network): Promise<void> {
    const present = new Set(urlsOf(this.#network));
    const added = urlsOf(next).filter((url) => !present.has(url));
    // The provider of an external chain may expect its API key in the query.
    const withoutQuery = new Set(this.#network.chain.genesisHash === null ? serviceUrlsOf(next) : added);
    if (added.some((url) => !isHostAndPort(addressOf(url)) || (withoutQuery.has(url) && /[?#]/.test(url)))) throw addressRefused();

    const found = await this.#privateAmong(added.filter((url) => !this.#record.firstUrls.includes(url)));
    if (found.length > 0) await this.#probeServices();
    if (found.length > 0 && !this.#isPrivate) {
      for (const endpoint of found) this.onRefused(endpoint);
      throw consentNeeded(found.map(hostAndPort));
    }
    this.#watch(next);
  }

  /** Call this before the home stores `next`. Without a stored record, the next start would take `next` for the first file. */
  async beforeStoring(next: Network): Promise<void> {
    if (this.#isPrivate) {
      const { firstUrls, serviceHosts } = firstRecord(next);
      // The present URLs stay, because a crash may leave either file in the home.
      const urls = [...new Set([...firstUrls, ...urlsOf(this.#network)])];
      const later = urls.filter((url) => !this.#record.firstUrls.includes(url) || this.isNew(endpointOf(url)));
      this.#record = { ...this.#record, serviceHosts, firstUrls: urls, laterAddresses: [...new Set(later.map(addressOf))] };
      this.#limits.clear();
      this.#watch(this.#network);
    }
    this.#watch(next);
    await this.#save();
  }

  /** Stores the member's consent to addresses of the form `host:port`. */
  async allow(addresses: readonly string[]): Promise<void> {
    const added = addresses.map((address) => addressOf(`https://${address}`));
    this.#record = { ...this.#record, allowed: [...new Set([...this.#record.allowed, ...added])] };
    await this.#save();
  }

  /** Stores which hosts are internal. */
  async flush(): Promise<void> {
    if (this.#record !== this.#saved) await ifWritable(() => this.#save());
  }

  /** Releases the home's documents. The rules still guard connections. */
  close(): void {
    this.#documents = undefined;
  }

  /** A name lookup alone is no evidence here, because the network's host controls its answer. */
  get #isPrivate(): boolean {
    const { serviceHosts } = this.#record;
    return serviceHosts.length > 0 && serviceHosts.every((host) => this.#isInternal(host));
  }

  #isInternal(host: string): boolean {
    return isPrivateHost(host) || this.#record.internalHosts.includes(host);
  }

  #isAllowed(address: string, host: string): boolean {
    const { allowed, internalHosts, firstUrls } = this.#record;
    if (this.#isPrivate || allowed.includes(address)) return true;
    return internalHosts.includes(host) && firstUrls.some((url) => addressOf(url) === address);
  }

  #watch(network: Network): void {
    const { firstUrls } = this.#record;
    for (const url of urlsOf(network)) {
      const address = addressOf(url);
      if (!firstUrls.includes(url)) this.#limits.set(address, 'public');
      else if (!this.#limits.has(address)) this.#limits.set(address, 'certified');
    }
  }

  async #privateAmong(urls: readonly string[]): Promise<Endpoint[]> {
    const found: Endpoint[] = [];
    const timeout = responseTimeout(LOOKUP_MS);
    const tooLate = aborted(timeout, this).then(() => false);
    for (const [address, endpoint] of new Map(urls.map((url) => [addressOf(url), endpointOf(url)]))) {
      if (timeout.aborted || found.length === QUESTIONS_MAX) break;
      if (!this.#isAllowed(address, endpoint.host) && (await Promise.race([leadsToPrivate(endpoint), tooLate]))) found.push(endpoint);
    }
    return found;
  }

  /** Lets the present services show that they are internal, because this home may not have called each of them yet. */
  async #probeServices(): Promise<void> {
    const unknown = servicesOf(this.#network).filter(({ url }) => !this.#isInternal(endpointOf(url).host));
    await Promise.all(unknown.map((service) => probeCertificate(service)));
  }

  #save(): Promise<void> {
    return this.#saving(async () => {
      const record = this.#record;
      await this.#documents?.save(addressesDocument, record);
      this.#saved = record;
    });
  }
}

function addressRefused(): AppError {
  return new AppError('NETWORK_ADDRESS_REFUSED', {
    what: 'The new network file lists an address with a query (?), a fragment (#) or an invalid host name.',
    consequence: 'Your network file was kept.',
    remedy: 'Ask the operator for a correct file.',
  });
}

function consentNeeded(addresses: readonly string[]): AppError {
  return new AppError('ADDRESS_NEEDS_CONSENT', {
    what: say`The new network file leads to this computer or into your company's network: ${addresses.join(', ')}.`,
    consequence: 'Vouchsafe has not connected there, and your network file was kept.',
    remedy: consentRemedy(addresses),
  });
}
