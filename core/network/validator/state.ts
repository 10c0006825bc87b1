/**
 * Stores a validator's keys in an encrypted document in its data folder (`home`).
 * One key signs the validator's votes on blocks, and another secures its connections to peers.
 * The document also contains the id of the vote log, which records the validator's votes so that it never casts two conflicting ones.
 */
import type { KeyObject } from 'node:crypto';
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { parsePrivateKey } from '../../platform/system/node-ed25519.ts';
import { filesIn } from './ports/log-files.ts';
import type { ValidatorKeys } from './ports/rbft-ordering.ts';
import { publicKeyName } from './ports/transport-certificate.ts';
import { FileVoteLog, voteLogName } from './ports/vote-log.ts';

const keysSchema = z.strictObject({
  version: z.literal(1),
  consensusKey: hexOfLength(32),
  transportKey: hexOfLength(32),
  logId: hexOfLength(16),
});
const keysDocument = singleDocument('validator-keys', keysSchema);

/** A validator's public keys, as listed in the genesis document. */
interface ValidatorPublicKeys {
  readonly key: Hex;
  readonly transportKey: Hex;
}

/** Creates a validator's keys and an empty vote log, unless the keys already exist. Returns the public keys. */
export async function makeValidatorKeys(documents: Documents, home: string, random: Random): Promise<ValidatorPublicKeys> {
  let stored = await documents.load(keysDocument);
  if (stored === undefined) {
    const files = filesIn(home);
    // If the home has a vote log but no keys, the log is left over from an interrupted creation.
    // Such a log holds no votes, so it is safe to remove.
    await files.remove(voteLogName);
    const logId = await FileVoteLog.create(files, random);
    stored = { version: 1, consensusKey: toHex(random.bytes(32)), transportKey: toHex(random.bytes(32)), logId: toHex(logId) };
    await documents.save(keysDocument, stored);
  }
  return { key: publicKeyName(privateKey(stored.consensusKey)), transportKey: publicKeyName(privateKey(stored.transportKey)) };
}

/** Discards a restored validator's keys, and creates new ones. */
export async function replaceValidatorKeys(documents: Documents, home: string, random: Random): Promise<ValidatorPublicKeys> {
  await documents.remove(keysDocument);
  return makeValidatorKeys(documents, home, random);
}

/**
 * Creates an empty vote log for a validator that was restored from a backup.
 * The validator then fetches its own earlier votes from its peers before it signs again.
 * @throws AppError `VALIDATOR_KEYS_MISSING`
 */
export async function resetVoteLog(documents: Documents, home: string, random: Random): Promise<void> {
  const stored = await storedKeys(documents, home);
  const logId = await FileVoteLog.create(filesIn(home), random, { isCut: true });
  await documents.save(keysDocument, { ...stored, logId: toHex(logId) });
}

/** Loads the keys from a validator's home. @throws AppError `VALIDATOR_KEYS_MISSING` */
export async function openValidatorKeys(documents: Documents, home: string): Promise<ValidatorKeys> {
  const stored = await storedKeys(documents, home);
  return {
    consensus: privateKey(stored.consensusKey),
    transport: privateKey(stored.transportKey),
    logId: fromHex(stored.logId),
    account: hkdf(sha256, fromHex(stored.consensusKey), undefined, utf8('vouchsafe:1:validator:account'), 32),
  };
}

async function storedKeys(documents: Documents, home: string): Promise<z.infer<typeof keysSchema>> {
  const stored = await documents.load(keysDocument);
  if (stored === undefined)
    throw new AppError(
      'VALIDATOR_KEYS_MISSING',
      {
        what: say`The home ${home} holds no keys of a validator.`,
        consequence: 'The validator was not started.',
        remedy:
          'Specify a folder created by `vouchsafe network create` or `vouchsafe validator init`. If that was interrupted, repeat it first.',
      },
      { data: { home } },
    );
  return stored;
}

function privateKey(secret: Hex): KeyObject {
  return parsePrivateKey(fromHex(secret));
}
