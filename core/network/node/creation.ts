/**
 * Creates a node, the folder (`home`) from which one company runs all its services, and moves a node to another host name or port.
 * Both steps produce the node's *card*, a signed record of its URL and public keys that other companies use to add it to their network.
 * In the settings, `place` is the node's host and ports, and the *front* is the server on its public port.
 * Invariant: one atomic write of `node.json` completes either step. The settings of the individual services are derived from that file.
 */
import { join } from 'node:path';
import canonicalize from 'canonicalize';
import { bareHost } from '../../base/hosts.ts';
import { networkNameMax } from '../../base/limits.ts';
import { withoutJoiners } from '../../base/names.ts';
import { say } from '../../base/sentence.ts';
import type { RequestKey } from '../../crypto/request-key.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { ListedValidator } from '../../ledger/validators.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { withDocuments } from '../../platform/hosting/open-home.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import {
  type AuthorityCard,
  authorityCard,
  type Network,
  type NetworkAuthority,
  type NetworkNode,
  readNetworkFile,
} from '../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../platform/rules/nodes/urls.ts';
import { freePorts } from '../../platform/system/free-ports.ts';
import { isWildcard } from '../../platform/system/ip-addresses.ts';
import { publicKeysOf } from '../authority/keys.ts';
import { putJson, textIn } from '../company/files.ts';
import {
  checkEndpoint,
  defaultPorts,
  frontListenOf,
  hostnameOf,
  isPinned,
  type NodeEndpoint,
  originOf,
  servesOthers,
  settingsInvalid,
} from '../company/node-endpoint.ts';
import { FORMER_ENDPOINTS_MAX, isNode, type NodeSettings, nodeSettingsSchema, readNode, validatorHomes } from '../company/node-folder.ts';
import { type NodeCard, nodeAddress, signNodeCard } from '../rules/nodes/card.ts';
import { type Certificates, certificatesDocument, certificatesIn, certifyHost, withHost } from './certificates.ts';
import { authorityKeysIn, createHomes, LOCAL_PORTS } from './homes.ts';
import { writeRoleFiles } from './role-files.ts';
import { type PresentAuthority, portsInUse, presentAuthority } from './take-over.ts';

/** An omitted setting keeps its value. The port 0 of a new node means any free port. */
type EndpointOptions = { readonly [Name in keyof NodeEndpoint]?: NodeEndpoint[Name] | undefined };

interface NodeOptions extends EndpointOptions {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly name?: string | undefined;
  /** Drops the stored `listen`, `reverseProxy` and `tls`. */
  readonly direct?: boolean | undefined;
  /** Accepts that strangers can read the chain. Matters only if an open network begins to serve other computers. */
  readonly open?: boolean | undefined;
  /** Turns the folder of a network with a single operator into a *founded* node, which can serve that network without other companies. */
  readonly isFounder?: boolean | undefined;
}

/** The part of a card that stays the same when the node changes its address. */
interface NodeKeys extends Pick<NodeCard, 'operatorAccount'> {
  readonly authority: Omit<AuthorityCard, 'url'>;
  readonly storage: readonly Omit<NodeCard['storage'][number], 'url'>[];
  readonly validators: readonly Pick<ListedValidator, 'key' | 'transportKey'>[];
}

/**
 * Creates a node in a new folder, or in the folder of an existing company or network whose services are stopped.
 * A repeated call can correct the node's address, as long as the network file does not list the node.
 * @throws AppError `NODE_SETTINGS_INVALID`, `HOME_*`, `SERVICE_CERTIFICATE_UNUSABLE`
 */
export async function createNode(options: NodeOptions): Promise<{ card: NodeCard; address: string }> {
  const card = isNode(options.home) ? await correctNode(options) : await createFolder(options);
  return { card, address: nodeAddress(card) };
}

/**
 * Makes the card for a new address with the same keys. Nothing changes until `apply`, which also works while the node runs.
 * The node then keeps answering at its former address. Safe to repeat.
 * If `mustClose` is true, the caller must close the network before `apply`.
 */
export async function prepareMove(options: NodeOptions & { readonly newCertificate?: boolean | undefined }) {
  const { home, newCertificate } = options;
  const known = await readNode(home);
  // A node without a host name serves only this machine, without TLS.
  // When it first gets a host name, it needs a new port for TLS, because members on this machine learn of the move through the former port.
  const firstPort = known.place.host === undefined && options.host !== undefined ? defaultPublicPort(options) : undefined;
  const changed = await changedEndpoint(known.place, { ...options, port: options.port || firstPort }, known.founded);
  const place = keepFormerPortOpen(changed, known.place);
  if (newCertificate && !isPinned(place))
    throw settingsInvalid(
      say`This node does not use a certificate made by Vouchsafe, so Vouchsafe cannot renew it.`,
      say`To renew a certificate from a public certificate authority, replace the certificate's files.`,
    );
  // Replace the root certificate only if the network file lists it.
  // An unlisted root is new and still awaits approval, so a repeated call keeps it.
  const outdated = newCertificate ? (await listedNode(home, known.card))?.authority : undefined;
  const stored = await withFront(options, certificatesIn);
  const { root, certificates } = withHost(stored, hostnameOf(place), outdated);
  const card = cardFor(place, known.card, root, await signerOf(options));
  const formerPlaces = [known.place, ...known.formerPlaces].filter((former) => originOf(former) !== originOf(place));
  const moved = { ...known, place, card, formerPlaces: formerPlaces.slice(0, FORMER_ENDPOINTS_MAX) };
  const save = async (settings: NodeSettings, served: Certificates) => {
    await withFront(options, (front) => front.save(certificatesDocument, served));
    return saveNode(home, settings);
  };
  const mustClose = await exposesChain(options, known.place, place);
  return { card, mustClose, apply: () => save(moved, certificates), undo: () => save(known, stored) };
}

/**
 * Behind a reverse proxy, a node listens only on 127.0.0.1:17800 by default. If members have dialled port 17800 so far, the node must keep
 * listening on all addresses, because the members learn of the move there.
 */
function keepFormerPortOpen(endpoint: NodeEndpoint, former: NodeEndpoint): NodeEndpoint {
  if (endpoint.listen !== undefined || endpoint.reverseProxy === undefined || former.reverseProxy !== undefined) return endpoint;
  const listen = frontListenOf(former);
  const isSharedPort = listen.port === frontListenOf(endpoint).port && listen.port !== endpoint.port;
  return isSharedPort && isWildcard(listen.host) ? { ...endpoint, listen } : endpoint;
}

async function createFolder(options: NodeOptions): Promise<NodeCard> {
  const { home, lock } = options;
  const existing = await presentAuthority(home, lock);
  const name = checkedName(options, existing?.isSole && options.name !== undefined ? undefined : existing?.name);
  const { place, free } = await initialEndpoint(options, existing);
  const founded = options.isFounder ? { localPort: free.shift() as number, closesOldPorts: false } : undefined;

  const homes = await createHomes(home, lock, free);
  const keys = { ...homes, authority: { name, ...publicKeysOf(homes.authority) } };
  const opening = HomeStore.openOrCreate(join(home, 'front'), lock);
  const root = await withDocuments(opening, (front) => certifyHost(front, hostnameOf(place)));
  const card = cardFor(place, keys, root, homes.authority.requestKey);
  return saveNode(home, { version: 1, place, formerPlaces: [], storage: homes.storageHomes, card, founded });
}

/** Chooses the host and ports of a new node, and returns further free ports for its services. Changes nothing. */
export async function initialEndpoint(options: NodeOptions, existing: PresentAuthority | undefined) {
  const host = existing?.url.startsWith('https:') ? bareHost(new URL(existing.url).hostname) : undefined;
  const taken = [...(await portsInUse(options.home, false)), options.port, options.validatorPort, options.listen?.port];
  const free = (await freePorts(3 + LOCAL_PORTS + taken.length)).filter((port) => !taken.includes(port));
  const portFor = (given: number | undefined, fallbackPort: number) =>
    (options.host ?? host) === undefined || given === 0 ? (free.shift() as number) : fallbackPort;
  const port = portFor(options.port, defaultPublicPort(options));
  const validatorPort = portFor(options.validatorPort, defaultPorts.validatorPort);
  const place = await changedEndpoint({ host, port, validatorPort }, options, undefined);
  if (await exposesChain(options, { host, port, validatorPort }, place)) throw chainExposed();
  return { place, free };
}

function defaultPublicPort({ reverseProxy }: NodeOptions): number {
  return reverseProxy === undefined ? defaultPorts.port : 443;
}

async function correctNode(options: NodeOptions): Promise<NodeCard> {
  const known = await readNode(options.home);
  checkedName(options, known.card.authority.name);
  const place = await changedEndpoint(known.place, options, known.founded);
  const founded =
    known.founded ?? (options.isFounder ? { localPort: await findUnusedPort(options.home, place), closesOldPorts: false } : undefined);
  if (canonicalize(place) === canonicalize(known.place) && founded === known.founded) return known.card;
  const publicPart = (of: NodeEndpoint) => [originOf(of), of.validatorPort, isPinned(of)].join();
  if (publicPart(place) !== publicPart(known.place) && (await listedNode(options.home, known.card)) !== undefined)
    throw settingsInvalid(
      say`The network knows this node at ${known.card.url}. Your options would give the node a different address, port or kind of certificate.`,
      say`Start the node with no option other than --home. If you want to change its address, run \`vouchsafe node move\` after that.`,
    );
  if (await exposesChain(options, known.place, place)) throw chainExposed();
  return moveTo(options, { ...known, place, founded });
}

/** Returns a free port that is not configured for any of the node's stopped services. */
async function findUnusedPort(home: string, endpoint: NodeEndpoint): Promise<number> {
  const validators = await Promise.all(validatorHomes.map((name) => readServiceDescription(join(home, name))));
  const taken = [
    ...(await portsInUse(home, false)),
    ...validators.map(({ listen }) => listen.port),
    frontListenOf(endpoint).port,
    endpoint.validatorPort,
  ];
  return (await freePorts(taken.length + 1)).find((port) => !taken.includes(port)) as number;
}

async function joinedNetwork(home: string): Promise<Network | undefined> {
  const file = await textIn(join(home, 'pkg', 'network.json'));
  return file === undefined ? undefined : readNetworkFile(file).network;
}

async function listedNode(home: string, card: NodeCard): Promise<NetworkNode | undefined> {
  return (await joinedNetwork(home))?.nodes?.find(({ account }) => account === card.authority.account);
}

export function checkedName(options: NodeOptions, existing: string | undefined): string {
  const name = options.name === undefined ? existing : withoutJoiners(options.name);
  if (name === undefined) throw settingsInvalid(say`A new node needs the name of its company.`, say`Specify it with --name.`);
  if (existing !== undefined && name !== existing)
    throw settingsInvalid(say`The company in ${options.home} has the name ${existing}.`, say`Keep that name, or choose another folder.`);
  if (!authorityCard.shape.name.safeParse(name).success || name !== name.trim())
    throw settingsInvalid(say`The name of a company must be one line of 1 to ${networkNameMax} characters.`);
  return name;
}

async function changedEndpoint(known: NodeEndpoint, options: NodeOptions, founded: NodeSettings['founded']): Promise<NodeEndpoint> {
  const host = options.host === undefined ? known.host : bareHost(options.host.toLowerCase());
  const kept = options.direct ? undefined : known;
  const endpoint = {
    host,
    port: options.port || known.port,
    validatorPort: options.validatorPort || known.validatorPort,
    listen: options.listen ?? kept?.listen,
    reverseProxy: options.reverseProxy ?? kept?.reverseProxy,
    // A certificate is valid only for its host.
    tls: options.tls ?? (host === known.host ? kept?.tls : undefined),
  };
  checkEndpoint(endpoint);
  const used = await portsInUse(options.home, founded !== undefined || options.isFounder === true);
  const taken = [...used, founded?.localPort].find((port) => port === frontListenOf(endpoint).port || port === endpoint.validatorPort);
  if (taken !== undefined) throw settingsInvalid(say`A service in ${options.home} already uses port ${String(taken)}.`);
  return endpoint;
}

/** Whether the new address would let strangers read an open network that serves only this computer so far, without the user's consent. */
async function exposesChain({ home, open }: NodeOptions, known: NodeEndpoint, next: NodeEndpoint): Promise<boolean> {
  if (open || servesOthers(known) || !servesOthers(next)) return false;
  const network = await joinedNetwork(home);
  return network !== undefined && !network.closed;
}

/** Only a running, listed node can close its network. A node that is being created or started must therefore be refused. */
function chainExposed(): Error {
  return settingsInvalid(
    say`This network is open, and serves only this computer so far. With these settings, anybody who reaches the node could see all trades.`,
    say`Start the node without a host name, and follow the step that it prints. Then run \`vouchsafe node move\`, which closes the network first. If strangers may see the trades, add \`--open\` instead.`,
  );
}

/** Saves the settings, with a newly signed card for their address. */
export async function moveTo(options: NodeOptions, settings: Omit<NodeSettings, 'card'> & { card: NodeKeys }): Promise<NodeCard> {
  const root = await withFront(options, (front) => certifyHost(front, hostnameOf(settings.place)));
  const card = cardFor(settings.place, settings.card, root, await signerOf(options));
  return saveNode(options.home, { ...settings, card });
}

async function signerOf({ home, lock }: NodeOptions): Promise<RequestKey> {
  return (await authorityKeysIn(HomeStore.openToRead(join(home, 'pkg'), lock))).requestKey;
}

function withFront<Result>({ home, lock }: NodeOptions, work: (front: Documents) => Promise<Result>): Promise<Result> {
  return withDocuments(HomeStore.openBesideService(join(home, 'front'), lock), work);
}

function cardFor(endpoint: NodeEndpoint, keys: NodeKeys, root: NetworkAuthority, signer: RequestKey): NodeCard {
  const url = originOf(endpoint);
  const urls = nodeUrls(url);
  const host = bareHost(hostnameOf(endpoint));
  const authority = isPinned(endpoint) ? root : undefined;
  const content = {
    version: 1 as const,
    url,
    authority: { ...keys.authority, url: urls.authority, authority },
    operatorAccount: keys.operatorAccount,
    storage: keys.storage.map((entry, position) => ({ ...entry, url: urls.storage(position), authority })),
    validators: keys.validators.map((entry) => ({ ...entry, host, port: endpoint.validatorPort })),
  };
  return signNodeCard(content, signer);
}

export async function saveNode(home: string, settings: NodeSettings): Promise<NodeCard> {
  await putJson(join(home, 'node.json'), nodeSettingsSchema.parse(settings));
  const saved = await readNode(home);
  await writeRoleFiles(home, saved);
  return saved.card;
}
