/**
 * Stores a member's private address book, which holds names for other members (docs/spec/shares.md#names).
 * A name has one of three origins: the user typed it for an address, the user gave it to a partner when sharing data, or the sender of an
 * invitation claimed it. Invariant: text from an invitation never becomes a `name`. It stays an `unconfirmedName`.
 */
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import { claimedName, PRIVATE_NAME_LENGTH_MAX } from '../../../../base/names.ts';
import { createKeyedQueue } from '../../../../base/task-queue.ts';
import { singleDocument } from '../../../rules/documents/documents.ts';
import { ifWritable } from '../../../system/atomic-file.ts';
import type { LocalHome } from '../../home/ports.ts';

const namesSchema = z.strictObject({
  version: z.literal(1),
  names: z.array(z.tuple([hexOfLength(20), z.string().max(PRIVATE_NAME_LENGTH_MAX)])).max(100_000),
});
/**
 * The document for each origin of names.
 * Every name in `people` counts as typed by the user, so the other origins are stored separately.
 */
const documentOf = {
  typed: singleDocument('people', namesSchema),
  partner: singleDocument('partner-names', namesSchema),
  sender: singleDocument('sender-names', namesSchema),
};
type Origin = keyof typeof documentOf;

const mutex = createKeyedQueue<LocalHome>();

/** Loads the names of one origin. A damaged document is reported and treated as empty, so it does not block a delivery. */
export async function loadNames(openHome: LocalHome, origin: Origin): Promise<Map<Hex, string>> {
  return new Map((await openHome.record(documentOf[origin]))?.names);
}

function save({ documents }: LocalHome, origin: Origin, names: Map<Hex, string>): Promise<void> {
  return documents.save(documentOf[origin], { version: 1, names: [...names] });
}

/** Returns what the senders of invitations call themselves. */
export function unconfirmedNames(openHome: LocalHome): Promise<Map<Hex, string>> {
  return loadNames(openHome, 'sender');
}

/** Stores the name that the user has typed for an address, or removes it if `name` is empty. Returns whether anything has changed. */
export function saveTypedName(openHome: LocalHome, address: Hex, name: string): Promise<boolean> {
  return mutex(openHome, async () => {
    // Do not use `loadNames` here. It treats a damaged document as empty, and saving would then overwrite the user's names.
    const names = new Map((await openHome.documents.load(documentOf.typed))?.names);
    if ((names.get(address) ?? '') === name) return false;
    if (name === '') names.delete(address);
    else names.set(address, name);
    await save(openHome, 'typed', names);
    return true;
  });
}

/** Stores the name of a confirmed partner for another of its addresses. Returns whether that address had none. */
export function savePartnerName(openHome: LocalHome, address: Hex, name: string): Promise<boolean> {
  return saveIfUnnamed(openHome, 'partner', address, name);
}

/** Stores what a sender calls itself. Anybody can write an invitation, so a later one cannot rename the sender. */
export function saveSenderName(openHome: LocalHome, address: Hex, from: string): Promise<boolean> {
  return saveIfUnnamed(openHome, 'sender', address, claimedName(from));
}

/**
 * Stores a name for an address that has none of this origin, and returns whether it did.
 * A full disk is ignored, because a name must not block a delivery.
 */
function saveIfUnnamed(openHome: LocalHome, origin: Origin, address: Hex, name: string): Promise<boolean> {
  return mutex(openHome, async () => {
    const names = await loadNames(openHome, origin);
    if (name === '' || names.has(address)) return false;
    await ifWritable(() => save(openHome, origin, new Map(names).set(address, name)));
    return (await loadNames(openHome, origin)).has(address);
  });
}
