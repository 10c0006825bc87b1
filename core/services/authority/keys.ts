/** Stores an authority's account, request key and message key. Its share of the network's secret is in shares.ts. */
import { z } from 'zod';
import { fromHex, toHex } from '../../base/bytes.ts';
import type { Random } from '../../base/ports.ts';
import { addressOfPrivateKey, type PseudonymKeys } from '../../crypto/key-derivation.ts';
import { messageKeyFrom } from '../../crypto/message-box.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import type { Documents } from '../../sharing/documents.ts';
import { hexOfLength, hexUpTo } from '../../sharing/enrolment.ts';
import type { AuthorityCard } from '../../sharing/network-file.ts';

export const accountDocument = 'pkg-authority';
/** Only a PKG of version 1 has `masterSecret`. The secret is deleted when that PKG is split into several authorities. */
export const accountSchema = z.strictObject({
  version: z.literal(1),
  masterSecret: hexUpTo(256).optional(),
  enrolmentKey: hexOfLength(32),
});

const keysDocument = 'judge-keys';
const keysSchema = z.strictObject({ version: z.literal(1), requestKey: hexOfLength(32), messageKey: hexOfLength(32) });

export type AuthorityKeys = Pick<PseudonymKeys, 'account' | 'requestKey' | 'messageKey'>;

/** Loads the authority's keys. The first call generates and stores them. */
export async function openAuthorityKeys(documents: Documents, random: Random): Promise<AuthorityKeys> {
  const key = () => toHex(random.bytes(32));
  const open = async <Value>(name: string, schema: z.ZodType<Value, Value>, make: () => NoInfer<Value>): Promise<Value> => {
    const stored = await documents.load(name, schema);
    if (stored !== undefined) return stored;
    const made = make();
    await documents.save(name, schema, made);
    return made;
  };
  const version = 1 as const;
  const { enrolmentKey } = await open(accountDocument, accountSchema, () => ({ version, enrolmentKey: key() }));
  const { requestKey, messageKey } = await open(keysDocument, keysSchema, () => ({ version, requestKey: key(), messageKey: key() }));
  const privateKey = fromHex(enrolmentKey);
  return {
    account: { address: addressOfPrivateKey(privateKey), privateKey },
    requestKey: requestKeyFrom(fromHex(requestKey)),
    messageKey: messageKeyFrom(fromHex(messageKey)),
  };
}

export function publicKeysOf(keys: AuthorityKeys): Pick<AuthorityCard, 'account' | 'requestKey' | 'messageKey'> {
  return { account: keys.account.address, requestKey: toHex(keys.requestKey.publicKey), messageKey: toHex(keys.messageKey.publicKey) };
}
