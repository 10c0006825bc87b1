/**
 * Version 0.6.0 stored a listing that it had restored without its quality tests. Buyers still see them, so the owner must answer them.
 * This step reads the tests from the signed text of each version.
 */

import { z } from 'zod';
import { fromHex, type Hex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { once } from '../../base/once.ts';
import { pseudonymKeys, seedOfPhrase, storedSeed } from '../../crypto/key-derivation.ts';
import { boxOverheadBytes } from '../../crypto/message-box.ts';
import { listingDocument, newestListing, type Version } from '../../features/listings/listing-records.ts';
import { openListing, secretOf, withPublishedTests } from '../../features/listings/rules/listing.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import { notAParticipant } from '../../platform/member/home/person-home.ts';
import { idsIn } from '../../platform/rules/documents/documents.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const secretSchema = z.union([z.object({ phrase: z.string() }), z.object({ delegate: z.object({ seed: hexOfLength(64) }) })]);

export async function migrate(context: MigrationContext): Promise<void> {
  const { store, documents } = context;
  const seed = once(() => readSeed(store));
  for (const id of await idsIn(documents, listingDocument)) {
    const stored = await loadUnlessDamaged(context, listingDocument(id));
    if (stored === undefined) continue;
    const { listingId, partnersOnly } = newestListing(stored);
    if (partnersOnly || !stored.versions.some(lacksFields)) continue;

    const secret = secretOf(pseudonymKeys(await seed(), stored.pseudonymIndex).account, listingId);
    const versions = await Promise.all(stored.versions.map((version) => withTests(version, secret)));
    const isChanged = versions.some(({ listing }, index) => listing !== stored.versions[index]?.listing);
    if (isChanged) await documents.save(listingDocument(id), { ...stored, versions });
  }
}

/** Compares only the lengths, so most versions need not be decrypted. */
function lacksFields({ listing, signed: { sealed, words } }: Version): boolean {
  const signedBytes = sealed ? (words.length - 2) / 2 - boxOverheadBytes : utf8(words).length;
  return signedBytes > utf8(JSON.stringify(listing)).length;
}

async function withTests({ listing, signed }: Version, secret: Hex): Promise<Version> {
  const published = await openListing(signed, secret);
  return { listing: published?.tests === undefined ? listing : withPublishedTests(listing, published), signed };
}

async function readSeed(store: HomeStore) {
  const identity = await store.read('identity', secretSchema);
  if (identity === null) throw notAParticipant();
  return 'phrase' in identity ? seedOfPhrase(identity.phrase) : storedSeed(fromHex(identity.delegate.seed));
}
