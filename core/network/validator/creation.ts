/**
 * Sets up a new validator, a server that votes on the blocks of an existing network.
 * Its folder (its *home*) receives keys, an empty log of votes, the chain's genesis document, and `validator.json`, with which the
 * network's operator adds the validator. The validator follows the chain as soon as it starts, but votes only after it has been added.
 */

import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AppError, isAppError } from '../../base/app-error.ts';
import { bareHost, loopbackHosts } from '../../base/hosts.ts';
import { tryParseJson } from '../../base/json.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { type GenesisDocument, genesisHash } from '../../ledger/genesis.ts';
import { type ListedValidator, listedValidatorSchema } from '../../ledger/validators.ts';
import { requireValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { ValidatorClient } from '../../platform/chain/validators/validator-client.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { closing, openNewHome } from '../../platform/hosting/open-home.ts';
import { writeServiceDescription } from '../../platform/hosting/service-description.ts';
import { askAll, askFirst } from '../../platform/http/connection/several-hosts.ts';
import { readGenesisFile } from '../../platform/ledger/genesis-file.ts';
import { companyNetwork } from '../../platform/network-file/renewal.ts';
import { largestGroup } from '../../platform/rules/authorities/panel.ts';
import { issuerAt } from '../../platform/rules/network/network-certificates.ts';
import { chainNodesOf, type Network, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { writeJsonAtomically } from '../../platform/system/atomic-file.ts';
import { freePorts } from '../../platform/system/free-ports.ts';
import { ALL_ADDRESSES } from '../../platform/system/ip-addresses.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { textFile } from '../../platform/system/text-file.ts';
import type { Seeds } from './ports/ledger-peers.ts';
import { voteLogName } from './ports/vote-log.ts';
import { saveSeeds, seedsDocument } from './seeds.ts';
import { makeValidatorKeys } from './state.ts';

/** Timeout for fetching the genesis document from a validator. */
const timeoutMs = 10_000;

const encryptedFiles = ['home-key', 'validator-keys', seedsDocument.name].map((name) => `${name}.sealed`);
/** The files that {@link createValidator} writes before it writes `service.json`. */
const unfinishedFiles = [...encryptedFiles, voteLogName, 'genesis.json', 'validator.json'];

/** What a new validator must know of its chain. */
export interface Chain {
  readonly genesis: GenesisDocument;
  /**
   * The network's current validators, which the new validator contacts first. Absent if no chain node could be asked.
   * The validator then dials only the validators of the genesis document.
   */
  readonly seeds?: Seeds | undefined;
}

interface ValidatorPlan extends Chain {
  readonly home: string;
  readonly lock: DocumentLock;
  /** The host and port at which peers reach this validator. If the port is 0, `createValidator` chooses a free port and saves it. */
  readonly host: string;
  readonly port: number;
  /** The JSON-RPC port for local clients. If it is 0, the validator chooses a free port at each start. */
  readonly rpcPort: number;
  /** The address on which the validator listens for peers. Defaults to all interfaces, or to `host` if `host` is a loopback address. */
  readonly listenHost?: string;
  /** The user accepts that strangers can see all trades of a network that serves only this computer so far. */
  readonly open?: boolean | undefined;
}

/** Creates the home and returns the content of `validator.json`. @throws AppError `VALIDATOR_PLAN_INVALID`, `HOME_*` */
export async function createValidator(plan: ValidatorPlan): Promise<ListedValidator> {
  const { home, lock, genesis, rpcPort } = plan;
  const host = bareHost(plan.host);
  const port = plan.port === 0 ? ((await freePorts(1))[0] as number) : plan.port;
  if (!listedValidatorSchema.pick({ host: true, port: true }).safeParse({ host, port }).success)
    throw planInvalid(say`no other validator could reach ${host} port ${port}`, 'Specify a host and a port from 1 to 65535.');
  const listenHost = plan.listenHost ?? (loopbackHosts.includes(host) ? host : ALL_ADDRESSES);
  const isNetworkLocal = (plan.seeds ?? genesis).validators.flat().every((validator) => loopbackHosts.includes(validator.host));
  if (isNetworkLocal && !loopbackHosts.includes(listenHost) && !plan.open)
    throw planInvalid(
      say`the network is open and serves only this computer so far, and anybody who reaches the new validator could see all trades`,
      'Use the address 127.0.0.1. If strangers may see the trades, run `vouchsafe validator init` with `--open` instead.',
    );
  return closing(await openNewHome(home, lock, unfinishedFiles), async (store) => {
    const names = await makeValidatorKeys(homeDocuments(store), home, systemRandom);
    if (plan.seeds !== undefined) await saveSeeds(homeDocuments(store), plan.seeds);
    const listed = { ...names, host, port };
    await writeJsonAtomically(join(home, 'genesis.json'), genesis);
    await writeJsonAtomically(join(home, 'validator.json'), listed);
    // Write `service.json` last, because it marks the home as complete.
    // The validator's listening address can differ from `host`, because `host` may be the address of a router.
    await writeServiceDescription(home, {
      version: 1,
      service: 'validator',
      listen: { host: '127.0.0.1', port: rpcPort },
      listenForPeers: { host: listenHost, port },
    });
    return listed;
  });
}

/**
 * Finds the chain that `path` names: a genesis document, a network file (the signed list of a network's services), or a folder with one of
 * them. If `path` lies in an operator's folder, that company's newest network file and its own chain node are used.
 * @throws AppError `GENESIS_*`, `FILE_NOT_READABLE`, and the errors of {@link genesisOf}
 */
export async function chainAt(path: string): Promise<Chain> {
  if (existsSync(path) && statSync(path).isDirectory()) {
    const name = ['genesis.json', 'network.json'].find((file) => existsSync(join(path, file)));
    return chainAt(join(path, name ?? 'genesis.json'));
  }
  const text = await textFile(path, say`the genesis document`);
  const folder = dirname(path);
  const isCompany = ['operator', 'network.json'].every((name) => existsSync(join(folder, name)));
  const company = isCompany ? (await companyNetwork(folder)).network : undefined;
  if (isNetworkFile(text)) {
    const { network } = readNetworkFile(text);
    return openChainOf(company?.chain.genesisHash === network.chain.genesisHash ? company : network);
  }
  const genesis = await readGenesisFile(path);
  if (company?.chain.genesisHash !== genesisHash(genesis)) return { genesis, seeds: undefined };
  requireOpen(company);
  return { genesis, seeds: await seedsOf(company) };
}

/**
 * Like {@link chainOf}, but refuses a closed network.
 * Such a network restricts who may read its chain, and gives no blocks to a standalone validator.
 * @throws AppError `VALIDATOR_PLAN_INVALID`
 */
export async function openChainOf(network: Network): Promise<Chain> {
  requireOpen(network);
  return chainOf(network);
}

function requireOpen({ closed }: Network): void {
  if (closed)
    throw planInvalid(
      say`a closed network gives blocks only to the validators of its nodes`,
      'Create a node with `vouchsafe node up`, and ask the operator to add it.',
    );
}

/** Fetches the genesis document and the current validators from the network's chain nodes. @throws the errors of {@link genesisOf} */
export async function chainOf(network: Network): Promise<Chain> {
  requireValidators(network);
  const [genesis, seeds] = await Promise.all([genesisOf(network), seedsOf(network)]);
  return { genesis, seeds };
}

/**
 * Returns the current list of validators (the epoch), as the company's own chain node reports it, or otherwise as most chain nodes do.
 * Later epochs are preferred to epoch 0, because a node may be stuck there, and the genesis document already has that list.
 */
async function seedsOf(network: Network): Promise<Seeds | undefined> {
  const outcomes = await askAll(chainNodesOf(network), (url, signal) =>
    new ValidatorClient(url, timeoutMs, issuerAt(network, url), signal).epoch(),
  );
  // Fail if no node is reachable, as happens when the only host restarts between two requests.
  // Without the current list, the new validator would never find validators that have moved.
  const unreachableErrors = outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' && isAppError(outcome.reason, 'SERVICE_UNREACHABLE') ? outcome.reason : [],
  );
  if (unreachableErrors.length === outcomes.length) throw unreachableErrors[0];
  const epochs = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
  const later = epochs.filter(({ number }) => number > 0);
  const own = network.ownNode !== undefined && outcomes[0]?.status === 'fulfilled' ? outcomes[0].value : undefined;
  if (own !== undefined && own.number > 0) return own;
  later.sort((left, right) => right.number - left.number);
  return largestGroup(later, (epoch) => JSON.stringify(epoch))[0] ?? epochs[0];
}

/**
 * Fetches the genesis document from any validator, and checks it against the hash in the signed network file.
 * @throws AppError `CHAIN_WITHOUT_VALIDATORS`, `SERVICE_UNREACHABLE`, `SERVICE_ANSWER_MALFORMED`, `GENESIS_*`, `VALIDATOR_PLAN_INVALID`
 */
export async function genesisOf(network: Network): Promise<GenesisDocument> {
  requireValidators(network);
  const { found, failures } = await askFirst(chainNodesOf(network), async (url, signal) => {
    const document = await new ValidatorClient(url, timeoutMs, issuerAt(network, url), signal).genesis();
    if (genesisHash(document) === network.chain.genesisHash) return document;
    throw planInvalid(say`${url} belongs to another chain`, 'Ask the operator for the current network file.');
  });
  if (found === null) throw failures[0];
  return found;
}

function isNetworkFile(text: string): boolean {
  const content: unknown = tryParseJson(text);
  return typeof content === 'object' && content !== null && 'network' in content;
}

function planInvalid(what: Sentence, remedy: string): AppError {
  return new AppError('VALIDATOR_PLAN_INVALID', {
    what: say`The validator cannot be made: ${what}.`,
    consequence: 'No validator was created, and the folder is unchanged.',
    remedy,
  });
}
