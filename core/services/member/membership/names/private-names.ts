/**
 * The names that only this home knows (docs/spec/shares.md#names). Every list, search and notification takes them from here.
 * Invariant: text from an invitation never becomes a `name`. It stays an `unconfirmedName`.
 */
import { z } from 'zod';
import { ifWritable } from '../../../../adapters/system/atomic-file.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { claimedName, PRIVATE_NAME_LENGTH_MAX } from '../../../../base/names.ts';
import type { Sentence } from '../../../../base/sentence.ts';
import { createKeyedQueue } from '../../../../base/task-queue.ts';
import { privateWords } from '../../../../operations/confirmed-names.ts';
import { singleDocument } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import type { Claimed } from '../../../../sharing/listings/share-rules.ts';
import { storedListings } from '../../home/listing-records.ts';
import type { LocalHome } from '../../home/ports.ts';

const namesSchema = z.strictObject({
  version: z.literal(1),
  names: z.array(z.tuple([hexOfLength(20), z.string().max(PRIVATE_NAME_LENGTH_MAX)])).max(100_000),
});
/** Released programs read `people`, so the other names have documents of their own. */
const documentOf = {
  typed: singleDocument('people', namesSchema),
  partner: singleDocument('partner-names', namesSchema),
  sender: singleDocument('sender-names', namesSchema),
};
type Origin = keyof typeof documentOf;

const mutex = createKeyedQueue<LocalHome>();

/** A damaged document is reported, and holds up no delivery. */
async function load(participant: LocalHome, origin: Origin): Promise<Map<Hex, string>> {
  return new Map((await participant.record(documentOf[origin]))?.names);
}

function save({ documents }: LocalHome, origin: Origin, names: Map<Hex, string>): Promise<void> {
  return documents.save(documentOf[origin], { version: 1, names: [...names] });
}

/** Returns the names of the confirmed partners, and of their delegates. A partner with several shares keeps the name in the oldest. */
export async function partnerNames(participant: LocalHome): Promise<Map<Hex, string>> {
  const names = await load(participant, 'partner');
  const shares = (await storedListings(participant)).flatMap((kept) => kept.shares ?? []);
  for (const { confirmed, with: name } of shares.sort((left, right) => right.createdAtMs - left.createdAtMs))
    if (confirmed !== null && name !== '') names.set(confirmed.partner, name);
  return names;
}

/** Returns the names that the user has given, in a share or to an address. */
export async function privateNames(participant: LocalHome): Promise<Map<Hex, string>> {
  return new Map([...(await partnerNames(participant)), ...(await load(participant, 'typed'))]);
}

/** Returns what the senders of invitations call themselves. */
export function unconfirmedNames(participant: LocalHome): Promise<Map<Hex, string>> {
  return load(participant, 'sender');
}

/** Names an address in a sentence. Returns null if it has neither a private nor an unconfirmed name. */
export async function privateLabel(participant: LocalHome, address: Hex): Promise<Sentence | null> {
  const name = (await privateNames(participant)).get(address) ?? null;
  return privateWords({ name, unconfirmedName: (await unconfirmedNames(participant)).get(address) });
}

/** An empty name removes the one that the user has typed. Returns whether anything has changed. */
export function saveTypedName(participant: LocalHome, address: Hex, name: string): Promise<boolean> {
  return mutex(participant, async () => {
    // This fails for a damaged document, instead of replacing the user's names.
    const names = new Map((await participant.documents.load(documentOf.typed))?.names);
    if ((names.get(address) ?? '') === name) return false;
    if (name === '') names.delete(address);
    else names.set(address, name);
    await save(participant, 'typed', names);
    return true;
  });
}

/** Stores the name of a confirmed partner for another of its addresses. Returns whether that address had none. */
export function savePartnerName(participant: LocalHome, address: Hex, name: string): Promise<boolean> {
  return saveIfUnnamed(participant, 'partner', address, name);
}

/** Gives a buyer the partner's name, if the confirmed partner has signed for it. Returns whether that name is new. */
export async function nameDelegate(participant: LocalHome, buyer: Hex, claimed: Claimed | undefined): Promise<boolean> {
  if (claimed === undefined || claimed.claimant === buyer || claimed.claimant !== claimed.share.confirmed?.partner) return false;
  return savePartnerName(participant, buyer, (await load(participant, 'typed')).get(claimed.claimant) ?? claimed.share.with);
}

/** Stores what a sender calls itself. Anybody can write an invitation, so a later one cannot rename the sender. */
export function saveSenderName(participant: LocalHome, address: Hex, from: string): Promise<boolean> {
  return saveIfUnnamed(participant, 'sender', address, claimedName(from));
}

/** Returns whether the address has got the name. A full disk is ignored, because a name must not hold up a delivery. */
function saveIfUnnamed(participant: LocalHome, origin: Origin, address: Hex, name: string): Promise<boolean> {
  return mutex(participant, async () => {
    const names = await load(participant, origin);
    if (name === '' || names.has(address)) return false;
    await ifWritable(() => save(participant, origin, new Map(names).set(address, name)));
    return (await load(participant, origin)).has(address);
  });
}
