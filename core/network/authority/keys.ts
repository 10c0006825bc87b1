/**
 * Stores the private keys of an authority (one company's key service): the key of its account, the key that signs its HTTP requests, and
 * the key that decrypts its messages. The authority's share of the network's master secret is stored separately, by share-keeper.ts.
 */
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { addressOfPrivateKey, type PseudonymKeys } from '../../crypto/key-derivation.ts';
import { messageKeyFrom } from '../../crypto/message-box.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import type { AuthorityCard } from '../../platform/rules/network/network-file.ts';
import { openAccountKey } from './account.ts';

const keysSchema = z.strictObject({ version: z.literal(1), requestKey: hexOfLength(32), messageKey: hexOfLength(32) });
const keysDocument = singleDocument('judge-keys', keysSchema);

export type AuthorityKeys = Pick<PseudonymKeys, 'account' | 'requestKey' | 'messageKey'>;

/**
 * Loads the authority's keys. The first call generates and stores them.
 * @param accountKey The account's private key. A running service gets this key from its share keeper, the process that holds the share.
 * The service therefore never opens the document that holds the key. This matters because that document may also contain a master secret.
 */
export async function openAuthorityKeys(documents: Documents, random: Random, accountKey?: Hex): Promise<AuthorityKeys> {
  const privateKey = fromHex(accountKey ?? (await openAccountKey(documents, random)));
  let stored = await documents.load(keysDocument);
  if (stored === undefined) {
    stored = { version: 1, requestKey: toHex(random.bytes(32)), messageKey: toHex(random.bytes(32)) };
    await documents.save(keysDocument, stored);
  }
  const { requestKey, messageKey } = stored;
  return {
    account: { address: addressOfPrivateKey(privateKey), privateKey },
    requestKey: requestKeyFrom(fromHex(requestKey)),
    messageKey: messageKeyFrom(fromHex(messageKey)),
  };
}

export function publicKeysOf(keys: AuthorityKeys): Pick<AuthorityCard, 'account' | 'requestKey' | 'messageKey'> {
  return { account: keys.account.address, requestKey: toHex(keys.requestKey.publicKey), messageKey: toHex(keys.messageKey.publicKey) };
}
