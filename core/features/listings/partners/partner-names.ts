/**
 * Joins the stored address book with the names that the user has given to the partners of its shares (docs/spec/shares.md#names).
 * All lists, searches and notifications take the private names of other members from here.
 */
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import { loadNames, savePartnerName, unconfirmedNames } from '../../../platform/member/membership/names/private-names.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { storedListings } from '../listing-records.ts';
import type { Claimed } from '../rules/share-rules.ts';

/**
 * A share gives data to a partner whom the user names and confirms. Returns the names of those partners, and of the delegates (unattended
 * installations) that act for them. If a partner has several shares, the name from the oldest share is used.
 */
export async function partnerNames(openHome: LocalHome): Promise<Map<Hex, string>> {
  const names = await loadNames(openHome, 'partner');
  const shares = (await storedListings(openHome)).flatMap((kept) => kept.shares ?? []);
  for (const { confirmed, with: name } of shares.sort((left, right) => right.createdAtMs - left.createdAtMs))
    if (confirmed !== null && name !== '') names.set(confirmed.partner, name);
  return names;
}

/** Returns the names that the user has given, in a share or to an address. */
export async function privateNames(openHome: LocalHome): Promise<Map<Hex, string>> {
  return new Map([...(await partnerNames(openHome)), ...(await loadNames(openHome, 'typed'))]);
}

/** Returns the label by which a message refers to an address, or null if the address has no private name. */
export async function privateLabel(openHome: LocalHome, address: Hex): Promise<Sentence | null> {
  const name = (await privateNames(openHome)).get(address);
  return name === undefined ? null : say`"${name}"`;
}

/** Names the owner of a share. Only a share shows the name from an invitation, because it would also name the owner's other trades. */
export async function ownerLabel(openHome: LocalHome, owner: Hex): Promise<Sentence | null> {
  const claimed = (await unconfirmedNames(openHome)).get(owner);
  return (await privateLabel(openHome, owner)) ?? (claimed === undefined ? null : say`"${claimed}" (unconfirmed)`);
}

/**
 * Gives `buyer` the name of a confirmed partner, if that partner has signed that the buyer acts for it.
 * Returns whether a new name was stored.
 */
export async function nameDelegate(openHome: LocalHome, buyer: Hex, claimed: Claimed | undefined): Promise<boolean> {
  if (claimed === undefined || claimed.claimant === buyer || claimed.claimant !== claimed.share.confirmed?.partner) return false;
  return savePartnerName(openHome, buyer, (await loadNames(openHome, 'typed')).get(claimed.claimant) ?? claimed.share.with);
}

/** Returns the text by which a search finds each person: the names that the user gave it, and the one that the authorities have confirmed. */
export async function searchedNames({ openHome }: MemberContext): Promise<Map<string, string>> {
  const names: Map<string, string> = await privateNames(openHome);
  for (const { address, name } of await confirmedNames(openHome)) names.set(address, `${names.get(address) ?? ''} ${name}`);
  return names;
}
