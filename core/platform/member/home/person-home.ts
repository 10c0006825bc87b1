/**
 * Reads and initializes the two basic parts of a member's home: its identity document, which has the recovery phrase and the pseudonyms,
 * and the signed network file, which lists the network's services. This module loads nothing for the chain, the services or the proofs.
 * Where possible, use it instead of home-opening.ts, which takes ten times as long to load.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { archiveOf } from '../../home/archive.ts';
import { homeDocuments } from '../../home/home-documents.ts';
import { type HomeStore, homeExists } from '../../home/home-store.ts';
import { networkFileName } from '../../network-file/folders.ts';
import { type Documents, hexIdsIn, singleDocument } from '../../rules/documents/documents.ts';
import { type Network, networkFileHash, readNetworkFile } from '../../rules/network/network-file.ts';
import { networkNeeded } from '../../rules/network/network-needed.ts';
import { writeFileAtomically } from '../../system/atomic-file.ts';
import { textFile } from '../../system/text-file.ts';
import { delegationSchema } from './delegation.ts';
import { HOME_FORMAT } from './home-format.ts';

const holderSchema = z.strictObject({
  version: z.literal(HOME_FORMAT),
  /**
   * The Ed25519 public key of the network file's signer, at the time when the user joined.
   * The home accepts a network file from another signer only if {@link pinNetworkFiles} has stored the hash of that file.
   * Null in a standalone home, which has not joined a network.
   */
  networkSigner: hexOfLength(32).nullable(),
  applicationId: hexOfLength(16).nullable(),
  roles: z.int(),
  /** Set once the home has an archive of finished purchases, so that a missing archive is an error and does not look like an empty one. */
  hasArchive: z.literal(true).exactOptional(),
  /** Pseudonyms whose enrolment is final on chain. */
  pseudonyms: z.array(z.strictObject({ index: z.int().min(0), address: hexOfLength(20) })),
});
/** A home holds either a member's recovery phrase, or the seed of a delegate, which works for a member with only one pseudonym. */
const identitySchema = z.union([
  holderSchema.extend({ phrase: z.string(), delegate: z.never().exactOptional() }),
  holderSchema.extend({ phrase: z.null(), delegate: delegationSchema }),
]);
export const identityDocument = singleDocument('identity', identitySchema);
export type Identity = z.infer<typeof identitySchema>;

const pinsSchema = z.strictObject({ version: z.literal(1), hashes: z.array(hexOfLength(32)) });
const pinsDocument = singleDocument('network-pins', pinsSchema);

/**
 * Stores the hashes of network files. The home then accepts these files, no matter who signed them.
 * Pass both the current file and the next one, because a crash during the update may leave either file in the home.
 */
export function pinNetworkFiles(documents: Documents, texts: readonly string[]): Promise<void> {
  return documents.save(pinsDocument, { version: 1, hashes: texts.map(networkFileHash) });
}

/** Fills an empty home. The identity goes last, so a home that has one is complete. @throws AppError `HOME_EXISTS` */
export async function initializeHome(store: HomeStore, networkFile: string | null, identity: Identity): Promise<void> {
  if ((await store.list()).length > 0) throw homeExists(store.folder);
  if (networkFile !== null) await writeFileAtomically(join(store.folder, networkFileName), utf8(networkFile));
  await homeDocuments(store).save(identityDocument, identity);
}

interface StoredHome {
  readonly documents: Documents;
  readonly identity: Identity;
}

interface StoredNetwork {
  readonly network: Network;
  readonly text: string;
  /** The signer at the time when the user joined. */
  readonly signer: Hex;
}

/** Works like {@link readAnyHome}, for a step that needs the network. @throws AppError `NETWORK_NEEDED` */
export async function readHome(store: HomeStore): Promise<StoredHome & StoredNetwork> {
  const { joined, ...home } = await readAnyHome(store);
  if (joined === null) throw networkNeeded();
  return { ...home, ...joined };
}

/**
 * Loads the identity and the network file, and checks that file's signer. `joined` is null for a standalone home.
 * @throws AppError `HOME_NOT_A_PARTICIPANT`, `NETWORK_FILE_OTHER_SIGNER`
 */
export async function readAnyHome(store: HomeStore): Promise<StoredHome & { readonly joined: StoredNetwork | null }> {
  store.keepInMemory();
  const documents = homeDocuments(store);
  const identity = await documents.load(identityDocument);
  if (identity === undefined) throw notAParticipant();
  archiveOf(store.folder).setRequired(identity.hasArchive === true);
  // An interrupted attempt to join may have left a network file, so only the identity decides.
  if (identity.networkSigner === null) return { documents, identity, joined: null };

  const text = await networkTextOf({ home: store.folder });
  const { network, signer } = readNetworkFile(text);
  if (signer !== identity.networkSigner && !(await documents.load(pinsDocument))?.hashes.includes(networkFileHash(text)))
    throw new AppError('NETWORK_FILE_OTHER_SIGNER', {
      what: "The home's network file is not signed by the operator of the network that you joined.",
      consequence: 'The file was not used, because it could send your keys and money to services that you did not choose.',
      remedy: 'Restore the old network file, or join the new network in a home of its own.',
    });
  return { documents, identity, joined: { network, text, signer: identity.networkSigner } };
}

export function notAParticipant(): AppError {
  return new AppError('HOME_NOT_A_PARTICIPANT', {
    what: "This folder (home) holds no member's profile. Either it belongs to a service, or the attempt to join a network was interrupted.",
    consequence: 'Nothing was changed.',
    remedy: 'Choose the home of a person, or join again in an empty folder.',
  });
}

export function datasetIdsIn(documents: Documents): Promise<Hex[]> {
  return hexIdsIn(documents, { prefix: 'dataset-' });
}

export function networkTextOf({ home }: { readonly home: string }): Promise<string> {
  return textFile(join(home, networkFileName), say`the network file in this home`);
}
