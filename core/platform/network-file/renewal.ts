/**
 * Updates the network file, the signed list of a network's services and contracts, in a home (the data folder of a member or service). A
 * newer file comes from the authorities (the key services, or PKG) or from the storage nodes (proxies). The *known* file is the one in use.
 * Invariants: if the contract `Authorities` stores the hash of a network file, this module accepts only that file, the *approved* file.
 * If the contract stores no hash yet, a new file must have the same signer as the known file.
 * If a new file adds a contract, this program must know that contract's bytecode.
 */

import { addAbortListener } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { AppError, fallBackTo } from '../../base/app-error.ts';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { type ConnectOptions, providerOf } from '../chain/connection/connect.ts';
import { isKnownCode } from '../chain/contracts/code-check.ts';
import { checkNetworkOnChain } from '../chain/contracts/network-check.ts';
import { createAuthoritiesReader } from '../chain/readers/ethers-authorities.ts';
import { readServiceDescription } from '../hosting/service-description.ts';
import { isAnyUntrusted } from '../http/certificates/certificate-probe.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import type { ContractName } from '../rules/chain/chain.ts';
import { networkResponseSchema } from '../rules/market/messages.ts';
import { certifiedUrls, isSameIssuer } from '../rules/network/network-certificates.ts';
import { type Network, networkFileHash, readNetworkFile, type SignedNetwork } from '../rules/network/network-file.ts';
import { keepsContracts, mayReplace } from '../rules/network/network-succession.ts';
import { qualityKeysAt } from '../rules/network/quality-keys.ts';
import { writeFileAtomically } from '../system/atomic-file.ts';
import { textFile } from '../system/text-file.ts';
import type { AddressRules } from './address-rules.ts';
import { withEndorsedNodes } from './endorsed-nodes.ts';
import { networkFileName } from './folders.ts';
import { trustIn } from './home-trust.ts';
import { storedNetworkFile } from './stored-files.ts';

/**
 * How long the normal lookup runs alone. If it has no result by then, the network may have new chain nodes or a new certificate authority
 * (CA), so a second lookup searches for a file that names them.
 */
const HEAD_START_MS = 1000;

export interface HeldNetwork extends SignedNetwork {
  readonly text: string;
}

export async function networkIn(home: string): Promise<HeldNetwork> {
  const text = await textFile(join(home, networkFileName), say`the network file in this home`);
  return { ...readNetworkFile(text), text };
}

/**
 * Returns the network as the company in `home` knows it, with the company's own chain node. Contacts no service.
 * The company's authority keeps its own copy of the file up to date, so that copy replaces an older one in `home`.
 */
export async function companyNetwork(home: string): Promise<HeldNetwork> {
  const known = await networkIn(home);
  const pkg = join(home, 'pkg');
  if (![networkFileName, 'service.json'].every((name) => existsSync(join(pkg, name)))) return known;
  const authorityCopy = await networkIn(pkg);
  const { serial, authorities, nodes } = authorityCopy.network;
  const isNewer = serial > known.network.serial && ((authorities?.members.length ?? 1) > 1 || nodes !== undefined);
  if (isNewer) await writeFileAtomically(join(home, networkFileName), utf8(authorityCopy.text));
  const description = await readServiceDescription(pkg);
  return withOwnNode(isNewer ? authorityCopy : known, description.service === 'pkg' ? description.rpcUrl : undefined);
}

function withOwnNode(held: HeldNetwork, ownNode: string | undefined): HeldNetwork {
  return ownNode === undefined ? held : { ...held, network: { ...held.network, ownNode } };
}

export interface NetworkLookupOptions extends Pick<ConnectOptions, 'rpcUrl' | 'trust' | 'access' | 'log' | 'acceptsAnyCertificate'> {
  /** Set if the caller is an authority. The PKG is then not asked for its latest file, because the caller may be that PKG. */
  readonly isPkg?: boolean;
  /**
   * If true, the approved file's hash is read from the chain even if the known file lists only one authority.
   * Asking that authority is not always enough, because the authority may still serve the old file for some seconds after a change.
   */
  readonly asksChain?: boolean;
  /** Cancels the wait for services. */
  readonly signal?: AbortSignal | undefined;
  /** A file that the operator has put into the home of a running service. It is checked like a file fetched from a service. */
  readonly stored?: HeldNetwork;
  /** A member's rules, which must admit a later file before any of its addresses is called. */
  readonly addresses?: Pick<AddressRules, 'admit'>;
  /** Runs before the new file is written. */
  readonly onAccepted?: (next: HeldNetwork) => Promise<void>;
}

/** Replaces the network file in `home` if a newer file is available. Returns the file that is in the home afterwards. */
export async function renewedNetwork(home: string): Promise<HeldNetwork> {
  const known = await companyNetwork(home);
  return (await renewNetworkFile(home, known, { asksChain: true })) ?? known;
}

/**
 * Looks for a newer file, stores it in the home and returns it. Unreachable services are ignored.
 * @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH`, `NETWORK_FILE_NOT_APPROVED`
 */
export async function renewNetworkFile(
  home: string,
  known: HeldNetwork,
  options: NetworkLookupOptions = {},
): Promise<HeldNetwork | undefined> {
  const lookupOptions = { trust: trustIn(home), ...options };
  const latest = await withFallback(
    lookupOptions,
    (limited) => latestFile(home, known, limited),
    (limited) => fileAfterCertificateError(home, known, limited),
  );
  if (latest === undefined || latest === known) return undefined;
  return adoptNetworkFile(home, known, latest, lookupOptions);
}

/** Checks the contracts of an approved file, and stores it. @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH` */
export async function adoptNetworkFile(
  home: string,
  known: HeldNetwork,
  approved: HeldNetwork,
  lookupOptions: NetworkLookupOptions,
): Promise<HeldNetwork> {
  await lookupOptions.addresses?.admit(approved.network);
  const next = withOwnNode(approved, known.network.ownNode);
  // `network.authority` is the network's CA. When the CA changes, the validators switch after the other services, so they may present the
  // old or the new certificate. This does not apply to a closed network (one whose chain needs an access token), because its nodes switch
  // before the file names their new certificate.
  const acceptsAnyCertificate = !next.network.closed && !isSameIssuer(next.network.authority, known.network.authority);
  await requireKnownContracts(next.network, known.network, { ...lookupOptions, acceptsAnyCertificate });
  await lookupOptions.onAccepted?.(next);
  await writeFileAtomically(join(home, networkFileName), utf8(next.text));
  return next;
}

/**
 * Returns the file that the network uses now. That file can be older than `known` if the network was restored from a backup.
 * @throws AppError `SERVICE_UNREACHABLE`
 */
export async function fileInForce(known: HeldNetwork, lookupOptions: NetworkLookupOptions): Promise<HeldNetwork> {
  const { network } = known;
  const approvedHash = await readApprovedHash(network, lookupOptions);
  if (approvedHash === networkFileHash(known.text) || network.markets.length === 0) return known;
  if (approvedHash === null) {
    // Ask only the authority, because any storage node could serve an old file with a valid signature.
    const file = await networkAt(network.authorities?.members[0] ?? network.pkg, network, lookupOptions.signal);
    if (file?.signer === known.signer) return file;
  }
  const approved = approvedHash && (await firstServed(({ text }) => networkFileHash(text) === approvedHash, network, lookupOptions));
  if (approved) return approved;
  throw new AppError('SERVICE_UNREACHABLE', {
    what: "Vouchsafe needs the network file of the restored network, but could not fetch it from any of the network's services.",
    consequence: 'Your network file was kept.',
    remedy: 'Wait until all services run. If their addresses have changed, ask the operator for the network file.',
  });
}

/**
 * Looks for a file with a new CA, if the network's host presents an unknown certificate.
 * These connections skip the certificate check, so they carry only the file and proofs from the chain, which are both verified as usual.
 * A closed chain needs an access token, so it is read only over checked connections.
 */
async function fileAfterCertificateError(
  home: string,
  known: HeldNetwork,
  lookupOptions: NetworkLookupOptions,
): Promise<HeldNetwork | undefined> {
  const { network } = known;
  if (!(await isAnyUntrusted(certifiedUrls(network), network.authority, lookupOptions.signal))) return undefined;
  const hasNewIssuer = (file: HeldNetwork) =>
    file.network.serial > network.serial && !isSameIssuer(file.network.authority, network.authority);
  const unchecked = { ...lookupOptions, acceptsAnyCertificate: true };
  // Ask the chain nodes only if a signed file with a new CA exists. The unknown certificate may also come from a captive portal, such as a
  // hotel's login page, which must not be treated as a dishonest node.
  const stored =
    lookupOptions.stored && hasNewIssuer(lookupOptions.stored) ? lookupOptions.stored : await firstServed(hasNewIssuer, network, unchecked);
  if (stored === undefined) return undefined;
  // No service can be used without the new file, so ignore the caller's timeout, which may be too short for this lookup.
  if (!stored.network.closed) return latestFile(home, known, { ...unchecked, stored, signal: undefined });
  const endorsed = await withEndorsedNodes(network, network, { ...lookupOptions, signal: undefined });
  const approvedHash = endorsed && (await readApprovedHash(endorsed, { ...lookupOptions, signal: undefined }));
  return approvedHash === networkFileHash(stored.text) && keepsContracts(known, stored.network) ? stored : undefined;
}

/** Returns the valid file, which may be `known` itself. Returns undefined if that file cannot be found out or fetched. */
async function latestFile(home: string, known: HeldNetwork, lookupOptions: NetworkLookupOptions): Promise<HeldNetwork | undefined> {
  const { network } = known;
  const { stored = known } = lookupOptions;
  const hasSeveralAuthorities = (network.authorities?.members.length ?? 1) > 1;
  let approvedHash =
    hasSeveralAuthorities || lookupOptions.asksChain || lookupOptions.isPkg ? await currentHash(known, network, lookupOptions) : null;
  // With several authorities, the chain always stores the approved file's hash. But if a node lags behind, it may report no hash.
  // Do not fall back to checking the file's signer, because one operator's signature is not enough in such a network.
  if (approvedHash === null && hasSeveralAuthorities) return undefined;
  let files = [stored];
  if (approvedHash === null) {
    if (!mayReplace(known, stored)) files.push(...(await servedFiles(network, lookupOptions)));
    const isServed = files.length > 1;
    files = files.filter((file) => file.network.serial > network.serial && keepsContracts(known, file.network));
    if (files.length === 0) return isServed ? known : undefined;
    files.sort((left, right) => right.network.serial - left.network.serial);
    // The files are not verified yet. Only the address of the contract `Authorities` is taken from them,
    // and `keepsContracts` has checked that address.
    const authorities = files.find((file) => file.network.authorities)?.network.authorities;
    approvedHash = await currentHash(known, { ...network, authorities }, lookupOptions);
    if (approvedHash === null) return files.find((file) => mayReplace(known, file));
  }
  if (approvedHash === undefined) return undefined;
  const isApproved = (file: HeldNetwork) => networkFileHash(file.text) === approvedHash;
  if (isApproved(known)) return known;
  // Look for a local copy first. An operator's home has a copy of each file that the operator has proposed.
  // If the operator runs an authority, the subfolder `pkg` has a copy of each file whose hash that authority has signed.
  const copy = (await storedNetworkFile(home, approvedHash)) ?? (await storedNetworkFile(join(home, 'pkg'), approvedHash));
  const text = files.find(isApproved)?.text ?? copy;
  const next = text === undefined ? await firstServed(isApproved, network, lookupOptions) : { ...readNetworkFile(text), text };
  if (next === undefined || (next.network.serial >= network.serial && keepsContracts(known, next.network))) return next;
  throw new AppError('NETWORK_FILE_NOT_APPROVED', {
    what: 'The companies that run the network have approved a network file that cannot replace yours. The approved file is older than yours, or it does not keep the smart contracts that yours lists.',
    consequence: 'Your network file was kept. It may list markets (smart contracts for trades) that these companies have not approved.',
    remedy: 'Try again in a minute. If this repeats, start no trade and ask two of the companies for their network file.',
  });
}

/**
 * Fetches the network file from the PKG. If the PKG supplies no file, fetches the file from every proxy.
 * The PKG is asked first, because a new market is unusable until the PKG knows that market.
 */
async function servedFiles(network: Network, { isPkg, signal, acceptsAnyCertificate }: NetworkLookupOptions): Promise<HeldNetwork[]> {
  const ask = (service: Destination) => networkAt({ ...service, acceptsAnyCertificate }, network, signal);
  const pkgFile = isPkg ? null : await ask(network.authorities?.members[0] ?? network.pkg);
  const files = pkgFile === null ? await Promise.all(network.proxies.map(ask)) : [pkgFile];
  return files.filter((file) => file !== null);
}

/**
 * Reads the approved file's hash from the chain nodes that the known file lists.
 * If those nodes do not answer, also asks the nodes that a newer file lists.
 */
export async function currentHash(
  known: HeldNetwork,
  network: Network,
  lookupOptions: NetworkLookupOptions,
): Promise<Hex | null | undefined> {
  if (lookupOptions.rpcUrl !== undefined) return readApprovedHash(network, lookupOptions);
  const askKnownNodes = (limited: NetworkLookupOptions) => readApprovedHash(network, limited);
  const askNewerNodes = async (limited: NetworkLookupOptions) => {
    const newer = (await vouchedFile(known, limited))?.network;
    if (newer !== undefined) await limited.addresses?.admit(newer);
    return (
      newer && readApprovedHash({ ...network, nodes: newer.nodes, chain: { ...network.chain, rpcUrls: newer.chain.rpcUrls } }, limited)
    );
  };
  return withFallback(lookupOptions, askKnownNodes, askNewerNodes);
}

type Lookup<Found> = (lookupOptions: NetworkLookupOptions) => Promise<Found | undefined>;

/** Starts `fallback` if `usual` finds nothing or is slow. Returns the first result, and cancels the other lookup. */
async function withFallback<Found>(
  lookupOptions: NetworkLookupOptions,
  primary: Lookup<Found>,
  fallback: Lookup<Found>,
): Promise<Found | undefined> {
  const done = new AbortController();
  const limited = { ...lookupOptions, signal: AbortSignal.any([done.signal, ...(lookupOptions.signal ? [lookupOptions.signal] : [])]) };
  try {
    const primaryResult = primary(limited);
    const early = await Promise.race([primaryResult, delay(HEAD_START_MS, undefined, { signal: done.signal })]);
    if (early !== undefined) return early;
    const lookups = [primaryResult, fallback(limited)];
    const first = await Promise.race(lookups);
    return first === undefined ? (await Promise.all(lookups)).find((found) => found !== undefined) : first;
  } finally {
    done.abort();
  }
}

/**
 * Asks the authorities in the known file for a newer file. If a majority of them serve the same newer file, returns that file.
 * If there is only one authority, the newer file must instead have the same signer as the known file.
 */
async function vouchedFile(known: HeldNetwork, lookupOptions: NetworkLookupOptions): Promise<HeldNetwork | undefined> {
  const { network } = known;
  const members = network.authorities?.members ?? [];
  if (members.length <= 1)
    return [lookupOptions.stored ?? known, ...(await servedFiles(network, lookupOptions))].find((file) => mayReplace(known, file));
  const texts: string[] = [];
  const agreed = Promise.withResolvers<HeldNetwork>();
  const requests = members.map(async (member) => {
    // Always check the TLS certificate here, because nothing else shows that the response comes from this authority.
    const file = await networkAt(member, network, lookupOptions.signal);
    if (file === null || file.network.serial <= network.serial) return;
    texts.push(file.text);
    if (2 * texts.filter((text) => text === file.text).length > members.length) agreed.resolve(file);
  });
  return Promise.race([agreed.promise, Promise.all(requests).then(() => undefined)]);
}

/**
 * Returns the hash of the network file that the authorities have approved on the chain.
 * Returns null if they have approved none, and undefined if the chain does not answer.
 */
export async function readApprovedHash(network: Network, { signal, ...options }: NetworkLookupOptions): Promise<Hex | null | undefined> {
  if (network.authorities === undefined) return null;
  using provider = providerOf(network, options);
  const aborted = Promise.withResolvers<undefined>();
  using _listener = signal && addAbortListener(signal, () => aborted.resolve(undefined));
  const reader = createAuthoritiesReader(provider, network.authorities.contract, network.chain.confirmations);
  const state = reader.state({ skipsTime: true }).catch(fallBackTo(undefined, 'CHAIN_UNREACHABLE'));
  return (await Promise.race([state, aborted.promise]))?.networkFile;
}

/** Asks all services at once and returns the first wanted file. Returns undefined if no service has one. */
export async function firstServed(
  isWanted: (file: HeldNetwork) => boolean,
  network: Network,
  { signal, acceptsAnyCertificate }: NetworkLookupOptions,
): Promise<HeldNetwork | undefined> {
  const found = new AbortController();
  const services = [...(network.authorities?.members ?? [network.pkg]), ...network.proxies];
  const requests = services.map(async (service) => {
    const limited = AbortSignal.any([found.signal, ...(signal ? [signal] : [])]);
    const file = await networkAt({ ...service, acceptsAnyCertificate }, network, limited);
    if (file === null || !isWanted(file)) return undefined;
    found.abort();
    return file;
  });
  return (await Promise.all(requests)).find((file) => file !== undefined);
}

/**
 * Fetches a service's network file.
 * Returns null if the service is offline, does not serve the file, or sends a file without a valid signature.
 */
export async function networkAt(
  service: Destination,
  network: Pick<Network, 'authority'>,
  signal?: AbortSignal,
): Promise<HeldNetwork | null> {
  const { url, authority = network.authority, acceptsAnyCertificate } = service;
  const connection = new ServiceConnection({ url, authority, acceptsAnyCertificate, serviceName: say`network` });
  try {
    const { file: text } = await connection.requestJson({ method: 'GET', path: '/v2/network', signal }, networkResponseSchema);
    return text === null ? null : { ...readNetworkFile(text), text };
  } catch (error) {
    if (error instanceof AppError || signal?.aborted) return null;
    throw error;
  }
}

/**
 * Checks that `network` matches the chain, and that every contract it adds to `known` has bytecode that this program knows.
 * @throws AppError `NETWORK_CODE_UNKNOWN`, `NETWORK_CHAIN_MISMATCH`, `CHAIN_UNREACHABLE`
 */
export async function requireKnownContracts(network: Network, known: Network, options: ConnectOptions): Promise<void> {
  using provider = providerOf(network, options);
  await checkNetworkOnChain(provider, network);
  for (const [name, address] of addedContracts(network, known)) {
    if (await isKnownCode(provider, name, address)) continue;
    throw new AppError('NETWORK_CODE_UNKNOWN', {
      what: 'The operator has signed a network file that lists a smart contract that this version of Vouchsafe does not know.',
      consequence: 'The new file was not used, because an unknown contract could put your money at risk.',
      remedy: 'Update Vouchsafe. If you have the newest version, ask the operator through a channel that you trust.',
    });
  }
}

function* addedContracts({ markets, quality = [], contracts, authorities }: Network, known: Network): Generator<[ContractName, Hex]> {
  for (const { address, verifier } of markets.slice(known.markets.length)) {
    yield ['tradeMarket', address];
    yield ['groth16Verifier', verifier];
  }
  for (const { address, verifier } of quality) {
    if (qualityKeysAt(known, address)?.verifier === verifier) continue;
    yield ['qualityRecords', address];
    yield ['groth16Verifier', verifier];
  }
  if (authorities === undefined || known.authorities !== undefined) return;
  yield ['authorities', authorities.contract];
  yield ['entityRegistry', contracts.entityRegistry];
  yield ['dataRecords', contracts.dataRecords];
}
