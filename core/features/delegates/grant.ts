/**
 * Passes a delegate its identity. A delegate is a separate home that trades unattended for a member, with one pseudonym and without the
 * recovery phrase. The member's home builds a *grant* with the delegate's seed and settings, and the delegate's home is created from that
 * grant. This file loads none of the modules for the chain.
 */
import { z } from 'zod';
import { assert } from '../../base/assert.ts';
import { toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { delegateSeed, seedOfPhrase } from '../../crypto/key-derivation.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { delegateCannot, delegationSchema } from '../../platform/member/home/delegation.ts';
import { HOME_FORMAT, readIdentityOutline } from '../../platform/member/home/home-format.ts';
import { type Identity, identityDocument, initializeHome, networkTextOf } from '../../platform/member/home/person-home.ts';
import {
  delegatesIn,
  predecessorsDocument,
  predecessorsSchema,
  requireDelegate,
} from '../../platform/member/membership/delegate-records.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import { addressesDocument, addressRecordSchema } from '../../platform/rules/network/network-addresses.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';

/** All that a delegate learns of its member. It is secret, because it holds the delegate's seed. */
export const delegateGrantSchema = delegationSchema.extend({
  address: hexOfLength(20),
  roles: z.int(),
  networkFile: z.string(),
  /** Without the member's record, the delegate would trust every address of a later network file. */
  addressRecord: addressRecordSchema.optional(),
  predecessors: predecessorsSchema.shape.addresses,
});
export type DelegateGrant = z.infer<typeof delegateGrantSchema>;

/**
 * Builds the grant for one of the member's delegates.
 * The member's home must be open, because opening it verifies the network file that the grant passes on.
 */
export async function grantOf({ home, documents }: { home: string; documents: Documents }, number: number): Promise<DelegateGrant> {
  const identity = await documents.load(identityDocument);
  assert(identity !== undefined, 'an open home must have an identity');
  if (identity.phrase === null) throw delegateCannot();
  const { name, address, payout, workingBalance, pseudonymIndex } = await requireDelegate(documents, number);
  // The predecessors are the earlier delegates and the funding pseudonym, which the chain links to the delegate anyway.
  // The member's other pseudonyms are left out, so that a thief cannot learn them.
  const funder = identity.pseudonyms.filter(({ index }) => index === pseudonymIndex);
  const earlier = (await delegatesIn(documents)).filter((record) => record.number < number);
  const predecessors = [...funder, ...earlier].map((account) => account.address);
  const seed = toHex(delegateSeed(await seedOfPhrase(identity.phrase), number));
  const networkFile = await networkTextOf({ home });
  const addressRecord = await documents.load(addressesDocument);
  return { seed, number, name, payout, workingBalance, address, roles: identity.roles, networkFile, addressRecord, predecessors };
}

/**
 * Makes a delegate's home, and closes it. If the folder holds this delegate already, it only stores the predecessors.
 * @throws AppError `HOME_EXISTS`, `HOME_FOLDER_OCCUPIED`
 */
export async function createDelegateHome(config: { readonly home: string; readonly lock: DocumentLock }, grant: DelegateGrant) {
  const { address, roles, networkFile, addressRecord, predecessors, ...delegate } = delegateGrantSchema.parse(grant);
  const networkSigner = readNetworkFile(networkFile).signer;
  const pseudonyms = [{ index: 0, address }];
  const identity: Identity = { version: HOME_FORMAT, phrase: null, delegate, networkSigner, applicationId: null, roles, pseudonyms };

  await using store = await HomeStore.openOrCreate(config.home, config.lock);
  const documents = homeDocuments(store);
  if ((await readIdentityOutline(store))?.delegate?.seed !== delegate.seed) await initializeHome(store, networkFile, identity);
  if (addressRecord && (await documents.load(addressesDocument)) === undefined) await documents.save(addressesDocument, addressRecord);
  await documents.save(predecessorsDocument, { version: 1, addresses: predecessors });
}
