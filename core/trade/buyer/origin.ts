/**
 * Stores the origin of bought data in the buyer's home: who sold it under which confirmed name, for which request, and what the offer stated.
 * With this local copy, the program can show where the data came from, and write the note that accompanies an exported file, even offline.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { companyName } from '../../base/company-name.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { requireOwnerName } from '../../platform/member/membership/names/demands.ts';
import { authorityCount, confirmedNames, describeNameEntry } from '../../platform/member/membership/names/directory.ts';
import type { ConfirmedNameView } from '../../platform/operations/confirmed-names.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { deliveredPeriod } from '../../platform/rules/market/delivery-claim.ts';
import { nameEntrySchema } from '../../platform/rules/membership/confirmed-name.ts';
import { ifWritable } from '../../platform/system/atomic-file.ts';
import { readPublishedMapping } from '../../proofs/conditions/column-mapping.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { statedShape } from '../rules/offer-description.ts';

const originSchema = z.strictObject({
  version: z.literal(1),
  owner: hexOfLength(20),
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  stated: statedShape,
  receivedAtMs: z.number(),
  delivery: deliveredPeriod.exactOptional(),
  /** Set if the data differs from the preview of its offer. */
  hasFalsePreview: z.literal(true).exactOptional(),
  /** The index of the request's first quality test that the data fails. */
  failedTest: z.int().min(0).exactOptional(),
  /** The index of the first further slot whose column is not as offered. */
  falseColumn: z.int().min(0).exactOptional(),
});
export const originDocument = documentFamily('origin-', originSchema);
export type StoredOrigin = z.infer<typeof originSchema>;
export type OriginFacts = Omit<StoredOrigin, 'version' | 'receivedAtMs'>;

const mappingDocument = documentFamily('answer-', z.strictObject({ version: z.literal(1), positions: z.array(z.int().min(0)).nullable() }));

/**
 * Returns the positions of the requested columns in a bought offer, or null if the offer's JSON description (`words`) does not match the
 * proved hash of its columns (`answer`). The first call reads the chain and stores the result.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function provedPositions(
  { documents, trade }: ReadingHome,
  offerId: string,
  requirement: Requirement,
): Promise<number[] | null> {
  const stored = await documents.load(mappingDocument(offerId));
  if (stored !== undefined) return stored.positions;
  const { words, answer } = await trade.publishedOffer(BigInt(offerId));
  const positions = readPublishedMapping(words, requirement, answer, await loadPoseidon())?.columns.map(({ position }) => position) ?? null;
  await ifWritable(() => documents.save(mappingDocument(offerId), { version: 1, positions }));
  return positions;
}

/** Stores the positions of the requested columns. Null means that they are unknown or false. */
export function savePositions({ documents }: LocalHome, offerId: string, positions: number[] | null): Promise<void> {
  return documents.save(mappingDocument(offerId), { version: 1, positions });
}

/** Returns what {@link provedPositions} has stored, without the chain. */
export async function storedPositions(home: LocalHome, offerId: string): Promise<number[] | null> {
  return (await home.record(mappingDocument(offerId)))?.positions ?? null;
}

/** Stores the details of an offer that the buyer has bought. These details cannot change after the sale. */
export function saveOrigin(home: LocalHome, offerId: string, facts: OriginFacts): Promise<void> {
  return home.documents.save(originDocument(offerId), { version: 1, ...facts, receivedAtMs: home.clock.nowMs() });
}

export async function loadOrigin(openHome: LocalHome, offerId: string): Promise<StoredOrigin | undefined> {
  return openHome.record(originDocument(offerId));
}

/** Owners trade under pseudonyms, but the authorities can confirm the company behind one. A buyer can insist on that company's name. */
const demandDocument = documentFamily('demanded-name-', z.strictObject({ version: z.literal(1), name: z.string() }));
const nameDocument = documentFamily('owner-name-', z.strictObject({ version: z.literal(1), entry: nameEntrySchema, authorities: z.int() }));

/**
 * Stores the name that the owner must have, or clears it. It is saved because the purchase may be carried out after a restart.
 * @throws AppError `NAME_INVALID`
 */
export async function demandName({ documents }: LocalHome, offerId: string, name: string | undefined): Promise<void> {
  if (name === undefined) await documents.remove(demandDocument(offerId));
  else await documents.save(demandDocument(offerId), { version: 1, name: companyName(name) });
}

/** Checks and stores the owner's name, just before the price is locked. @throws AppError of {@link requireOwnerName} */
export async function checkNameAtPayment(openHome: TradingHome, offerId: string, owner: Hex, named = false): Promise<void> {
  const { documents } = openHome;
  const demand = await documents.load(demandDocument(offerId));
  const entry = await requireOwnerName(openHome, owner, { named, ownerName: demand?.name });
  const document = nameDocument(offerId);
  if (entry !== undefined) await documents.save(document, { version: 1, entry, authorities: authorityCount(openHome) });
  else if ((await nameAtPayment(openHome, offerId)) !== null) await documents.remove(document);
}

/** Returns the owner's name at payment. A damaged record is only reported, so the buyer can still use the data. */
export async function nameAtPayment(openHome: LocalHome, offerId: string): Promise<ConfirmedNameView | null> {
  const stored = await openHome.record(nameDocument(offerId));
  return stored === undefined ? null : describeNameEntry(stored.entry, stored.authorities);
}

/**
 * Returns the owner's name at payment. If none is stored, for example because another computer paid, returns the current name.
 * Works offline.
 */
export async function nameOfPurchase(openHome: TradingHome, offerId: string, owner: Hex): Promise<ConfirmedNameView | null> {
  return (await nameAtPayment(openHome, offerId)) ?? (await confirmedNames(openHome, { addresses: [owner] }))[0] ?? null;
}
