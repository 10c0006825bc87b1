/**
 * Creates and opens a member's home, the encrypted folder with its keys and data, and returns it as an `OpenHome`.
 * The home holds a signed *network file*, which lists the network's services and its public parameters for encryption.
 * The file's signer and those parameters are checked on opening, before anything is encrypted or paid.
 * A *standalone* home has no network file until it joins a network (docs/spec/app.md#a-home-without-a-network).
 * The caller supplies the parts of the `World` that come from higher layers. core/program/home/home-opening.ts supplies all features.
 */

import { join } from 'node:path';
import { AppError, fallBackTo, isAppError } from '../../../base/app-error.ts';
import { fromHex, toHex, utf8 } from '../../../base/bytes.ts';
import { once } from '../../../base/once.ts';
import { createPhrase, parsePhrase, seedOfPhrase, storedSeed } from '../../../crypto/key-derivation.ts';
import { createMclEngine } from '../../../crypto/mcl-engine.ts';
import type { PairingEngine } from '../../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../../crypto/scheme-algebra.ts';
import { decodePublicParameters } from '../../../crypto/scheme-encodings.ts';
import { encodedParametersHash } from '../../../crypto/scheme-hashes.ts';
import { homeDocuments } from '../../home/home-documents.ts';
import { HomeStore, homeExists } from '../../home/home-store.ts';
import { loadAddressRecord } from '../../network-file/address-rules.ts';
import { networkFileName } from '../../network-file/folders.ts';
import { recallFailover } from '../../network-file/stored-failover.ts';
import type { Documents } from '../../rules/documents/documents.ts';
import { addressesDocument, firstRecord } from '../../rules/network/network-addresses.ts';
import { type Network, readNetworkFile } from '../../rules/network/network-file.ts';
import { writeFileAtomically } from '../../system/atomic-file.ts';
import { systemRandom } from '../../system/system-random.ts';
import { HOME_FORMAT, type MigrationWatch, needsMigration } from './home-format.ts';
import { type JoinedNetwork, OpenHome, type OpenHomeConfig } from './open-home.ts';
import { type Identity, identityDocument, initializeHome, readAnyHome } from './person-home.ts';
import { completeWorld, type WorldAdditions } from './world.ts';

export interface HomeConfig extends OpenHomeConfig {
  /** The home's store, if the caller keeps it open. */
  readonly store?: HomeStore;
}

export type MigrationConfig = MigrationWatch & Pick<OpenHomeConfig, 'world'>;

interface JoiningConfig extends OpenHomeConfig {
  readonly networkFile: string;
  /** An existing recovery phrase. If it is absent, a new phrase is generated. */
  readonly phrase?: string;
}

/**
 * Opens a home that was left behind by an interrupted attempt to join a network.
 * Returns undefined if no such home exists for this network and recovery phrase, or if the user has already applied for membership.
 */
export async function unlockUnfinishedHome(additions: WorldAdditions, config: JoiningConfig): Promise<OpenHome | undefined> {
  if (!(await HomeStore.exists(config.home))) return undefined;
  const openHome = await unlockMemberHome(additions, config).catch(fallBackTo(undefined, 'HOME_NOT_A_PARTICIPANT'));
  if (openHome === undefined || isUnfinishedAttempt(openHome, config)) return openHome;
  await openHome.close();
  return undefined;
}

function isUnfinishedAttempt(openHome: OpenHome, { networkFile, phrase }: JoiningConfig): boolean {
  const { applicationId, networkSigner } = openHome.membership.identity;
  if (openHome.delegate !== undefined) return false;
  const isSamePerson = phrase === undefined || parsePhrase(phrase) === openHome.phrase;
  return applicationId === null && networkSigner === readNetworkFile(networkFile).signer && isSamePerson;
}

/**
 * Creates a home for the network in the given network file, or resumes an interrupted attempt.
 * If `networkFile` is null, the home is standalone. Returns the recovery phrase to show to the user.
 * @throws AppError `HOME_FOLDER_OCCUPIED`, `HOME_EXISTS`
 */
export async function createMemberHome(
  additions: WorldAdditions,
  config: Omit<JoiningConfig, 'networkFile'> & { readonly networkFile: string | null },
): Promise<{ openHome: OpenHome; phrase: string }> {
  const { signer = null, network } = config.networkFile === null ? {} : readNetworkFile(config.networkFile);
  const phrase = config.phrase === undefined ? createPhrase(systemRandom) : parsePhrase(config.phrase);
  const store = await HomeStore.openOrCreate(config.home, config.lock);
  try {
    const identity: Identity = { version: HOME_FORMAT, phrase, networkSigner: signer, applicationId: null, roles: 0, pseudonyms: [] };
    await initializeHome(store, config.networkFile, identity);
    if (network !== undefined) await homeDocuments(store).save(addressesDocument, firstRecord(network));
    return { openHome: await buildOpenHome(additions, config, store, { isJoining: true }), phrase };
  } catch (error) {
    await store.close();
    throw error;
  }
}

/**
 * Gives a standalone home its network, and contacts nobody. The home must be reopened afterwards, and can then apply for membership.
 * The identity is saved last, so the home stays standalone if the file is refused or the program crashes.
 * @throws AppError `NETWORK_FILE_*`, and `HOME_EXISTS` if the home has a network
 */
export async function attachNetwork({ home, documents }: Pick<OpenHome, 'home' | 'documents'>, networkFile: string): Promise<void> {
  const { signer, network } = readNetworkFile(networkFile);
  decodePublicParameters(await createMclEngine(), encodedParameters(network));
  const identity = await documents.load(identityDocument);
  if (identity?.networkSigner !== null) throw homeExists(home);
  await writeFileAtomically(join(home, networkFileName), utf8(networkFile));
  await documents.save(addressesDocument, firstRecord(network));
  await documents.save(identityDocument, { ...identity, networkSigner: signer });
}

/** Opens a home made by {@link createMemberHome}. */
export async function unlockMemberHome(additions: WorldAdditions, config: HomeConfig): Promise<OpenHome> {
  const store = config.store?.lend() ?? (await HomeStore.open(config.home, config.lock));
  return buildOpenHome(additions, config, store).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
}

/**
 * Looks for a newer network file. If the result is true, the caller must reopen the home.
 * An unusable file is only reported, because the user must still be able to withdraw money from the markets of the old file.
 */
export async function fetchNewerNetwork(openHome: OpenHome, onUnusable: (error: AppError) => void, until?: AbortSignal): Promise<boolean> {
  try {
    return !openHome.isStandalone && (await openHome.renewNetwork(undefined, until));
  } catch (error) {
    if (!isAppError(error)) throw error;
    onUnusable(error);
    return false;
  }
}

/** Returns `openHome` if it has the latest network file. Otherwise closes it, and opens the home again. */
export async function withLatestNetwork(
  additions: WorldAdditions,
  openHome: OpenHome,
  config: HomeConfig,
  onUnusable: (error: AppError) => void,
): Promise<OpenHome> {
  if (!(await fetchNewerNetwork(openHome, onUnusable))) return openHome;
  await openHome.close();
  return unlockMemberHome(additions, config);
}

/** Brings a home to today's format, unless it has that format. @throws AppError `HOME_FORMAT_NEWER` */
export async function migrateIfOlder(additions: WorldAdditions, store: HomeStore, config: MigrationConfig): Promise<void> {
  if (!(await needsMigration(store))) return;
  const world = completeWorld(additions, config.world);
  await world.migrateHome(store, world, config);
}

async function buildOpenHome(
  additions: WorldAdditions,
  config: OpenHomeConfig,
  store: HomeStore,
  { isJoining = false } = {},
): Promise<OpenHome> {
  await migrateIfOlder(additions, store, config);
  const { documents, identity, joined } = await readAnyHome(store);
  const openHome = new OpenHome({
    config,
    world: completeWorld(additions, config.world),
    store,
    documents,
    identity,
    joined: joined && (await loadNetwork(documents, joined.network, config, isJoining)),
    seed: identity.phrase === null ? storedSeed(fromHex(identity.delegate.seed)) : await seedOfPhrase(identity.phrase),
  });
  if (!openHome.isStandalone) await openHome.memory.load(config.onUnreadable);
  return openHome;
}

async function loadNetwork(documents: Documents, network: Network, config: OpenHomeConfig, isJoining: boolean): Promise<JoinedNetwork> {
  const engine = await createMclEngine();
  const encoded = encodedParameters(network);
  await recallFailover(documents);
  return {
    network,
    addressRecord: await loadAddressRecord(documents, network, config.onUnreadable),
    engine,
    parameters: isJoining ? decodePublicParameters(engine, encoded) : decodedOnUse(engine, encoded),
  };
}

/** @throws AppError `NETWORK_FILE_MALFORMED` */
function encodedParameters(network: Network): Uint8Array {
  const encoded = fromHex(network.pkg.parameters);
  if (toHex(encodedParametersHash(encoded)) === network.pkg.parametersHash) return encoded;
  throw new AppError('NETWORK_FILE_MALFORMED', {
    what: 'The public parameters in the network file do not match their stated hash.',
    consequence: 'Nothing was encrypted with them.',
    remedy: 'Ask the operator for a correct file.',
  });
}

/**
 * Returns parameters that are decoded on first use.
 * Decoding is slow because it checks that each value lies in the right cryptographic group, and a command that only reads never needs them.
 */
function decodedOnUse(engine: PairingEngine, encoded: Uint8Array): PublicParameters {
  const decoded = once(() => decodePublicParameters(engine, encoded));
  return {
    get pa() {
      return decoded().pa;
    },
    get pb() {
      return decoded().pb;
    },
    get zc() {
      return decoded().zc;
    },
  };
}
