/** Stores the keys of a network's operator. */
import { z } from 'zod';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import type { HomeStore } from '../../adapters/home/home-store.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import { toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../sharing/enrolment.ts';

const operatorDocument = 'operator';

const operatorSchema = z.strictObject({
  version: z.literal(1),
  /** The Ed25519 key that signs the network file. */
  networkKey: hexOfLength(32),
  /** The Ed25519 key that signs the operator's requests to the PKG. */
  decisionKey: hexOfLength(32),
  /** The secp256k1 key of the treasury account, which also deploys the contracts. */
  treasuryKey: hexOfLength(32),
});

export type OperatorKeys = z.infer<typeof operatorSchema>;

/** Loads the operator's keys. The first call generates and seals them. */
export async function openOperatorKeys(store: HomeStore): Promise<OperatorKeys> {
  const documents = homeDocuments(store);
  const known = await documents.load(operatorDocument, operatorSchema);
  if (known !== undefined) return known;
  const key = () => toHex(systemRandom.bytes(32));
  const made = { version: 1 as const, networkKey: key(), decisionKey: key(), treasuryKey: key() };
  await documents.save(operatorDocument, operatorSchema, made);
  return made;
}
