/**
 * Makes the home of a validator that is to join a network: its keys, its empty vote log, the genesis document, and `validator.json`, which
 * tells the operator who it is. Started, it follows the chain; it votes from the epoch on that an order of the operator makes it a member of.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { requireValidators } from '../adapters/chain/epoch-reader.ts';
import { ValidatorClient } from '../adapters/chain/validator-client.ts';
import { homeDocuments } from '../adapters/home/home-documents.ts';
import { lockFileName } from '../adapters/home/home-lock.ts';
import { HomeStore, homeExists } from '../adapters/home/home-store.ts';
import { loopbackHosts } from '../adapters/http/http-service.ts';
import { readGenesisFile } from '../adapters/ledger/genesis-file.ts';
import { partialSuffix, writeFileAtomically } from '../adapters/system/atomic-file.ts';
import { freePorts } from '../adapters/system/free-ports.ts';
import { systemRandom } from '../adapters/system/system-random.ts';
import { textFile } from '../adapters/system/text-file.ts';
import { voteLogName } from '../adapters/validator/vote-log.ts';
import { AppError } from '../base/app-error.ts';
import { utf8 } from '../base/bytes.ts';
import { type Sentence, say } from '../base/sentence.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import { type GenesisDocument, genesisHash } from '../ledger/genesis.ts';
import { type ListedValidator, listedValidatorSchema } from '../ledger/validators.ts';
import { type Network, readNetworkFile } from '../sharing/network-file.ts';
import { writeServiceDescription } from './service-home.ts';
import { makeValidatorKeys } from './validator-state.ts';

/** How long a validator may take to say how its chain began. */
const answerMs = 10_000;

/** What a new validator is to be. */
interface ValidatorPlan {
  readonly home: string;
  readonly lock: DocumentLock;
  /** Of the network that it joins. */
  readonly genesis: GenesisDocument;
  /** Where the other validators reach it; port 0 takes one that is free, for good. */
  readonly host: string;
  readonly port: number;
  /** Where clients of this machine reach it; 0 takes any that is free, another one at each start. */
  readonly rpcPort: number;
  /** Address to listen on for the others; every one of this machine unless given, or `host` where that is the machine itself. */
  readonly listenHost?: string;
}

/** Makes the home and gives what the operator needs. @throws AppError `VALIDATOR_PLAN_INVALID`, `HOME_*` */
export async function createValidator(plan: ValidatorPlan): Promise<ListedValidator> {
  const { home, lock, genesis, host, rpcPort } = plan;
  const port = plan.port === 0 ? ((await freePorts(1))[0] as number) : plan.port;
  if (!listedValidatorSchema.pick({ host: true, port: true }).safeParse({ host, port }).success)
    throw planInvalid(say`no other validator could reach ${host} port ${port}`, 'Name a host and a port from 1 to 65535.');
  // What an interrupted creation left is used.
  if ((await HomeStore.exists(home)) && !isUnfinishedValidator(home)) throw homeExists(home);
  const store = await HomeStore.openOrCreate(home, lock);
  try {
    const names = await makeValidatorKeys(homeDocuments(store), home, systemRandom);
    const listed = { ...names, host, port };
    await writeFileAtomically(join(home, 'genesis.json'), jsonText(genesis));
    await writeFileAtomically(join(home, 'validator.json'), jsonText(listed));
    // Last: without it the folder is no home of a service. The name under which others reach a machine need not be one of its own addresses.
    await writeServiceDescription(home, {
      version: 1,
      service: 'validator',
      listen: { host: '127.0.0.1', port: rpcPort },
      listenForPeers: { host: plan.listenHost ?? (loopbackHosts.includes(host) ? host : '0.0.0.0'), port },
    });
    return listed;
  } finally {
    await store.close();
  }
}

/** Whether the home holds nothing but what this module writes before `service.json`. */
function isUnfinishedValidator(home: string): boolean {
  const written = ['home-key.sealed', 'validator-keys.sealed', voteLogName, 'genesis.json', 'validator.json'];
  return readdirSync(home).every((name) => written.includes(name) || name.startsWith(lockFileName) || name.endsWith(partialSuffix));
}

/**
 * The beginning of the chain that `path` leads to: a genesis document, a network's folder that holds one, or a network file, whose
 * validators are asked. @throws AppError as {@link genesisOf}, `GENESIS_*`, `FILE_NOT_READABLE`
 */
export async function genesisAt(path: string): Promise<GenesisDocument> {
  if (existsSync(path) && statSync(path).isDirectory()) return readGenesisFile(join(path, 'genesis.json'));
  const text = await textFile(path, say`the beginning of the chain`);
  return isNetworkFile(text) ? genesisOf(readNetworkFile(text).network) : readGenesisFile(path);
}

/**
 * The beginning of a network's chain as one of its validators gives it: its hash is in the signed network file, so it does not matter
 * which. @throws AppError `CHAIN_WITHOUT_VALIDATORS`, `SERVICE_UNREACHABLE`, `SERVICE_ANSWER_MALFORMED`, `GENESIS_*`, `VALIDATOR_PLAN_INVALID`
 */
export async function genesisOf(network: Network): Promise<GenesisDocument> {
  requireValidators(network);
  const { rpcUrls, genesisHash: expected } = network.chain;
  const failures: unknown[] = [];
  for (const url of rpcUrls) {
    try {
      const document = await new ValidatorClient(url, answerMs, network.authority).genesis();
      if (genesisHash(document) === expected) return document;
      failures.push(planInvalid(say`${url} answers for another chain`, 'Ask the operator of the network for its present file.'));
    } catch (error) {
      failures.push(error);
    }
  }
  throw failures[0];
}

function isNetworkFile(text: string): boolean {
  try {
    const content: unknown = JSON.parse(text);
    return typeof content === 'object' && content !== null && 'network' in content;
  } catch {
    return false; // refused as a genesis document
  }
}

function jsonText(content: unknown): Uint8Array {
  return utf8(`${JSON.stringify(content, null, 2)}\n`);
}

function planInvalid(what: Sentence, remedy: string): AppError {
  return new AppError('VALIDATOR_PLAN_INVALID', {
    what: say`The validator cannot be made: ${what}.`,
    consequence: 'No validator was made; what was in the folder is as before.',
    remedy,
  });
}
