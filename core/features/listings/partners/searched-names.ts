/**
 * Collects the names by which a user can search for other members: names that the user gave them, and names
 * that the network's authorities have confirmed.
 */

import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { privateNames } from './partner-names.ts';

/** Returns the text by which a search finds each person: all of its names. */
export async function searchedNames({ openHome }: MemberContext): Promise<Map<string, string>> {
  const names: Map<string, string> = await privateNames(openHome);
  for (const { address, name } of await confirmedNames(openHome)) names.set(address, `${names.get(address) ?? ''} ${name}`);
  return names;
}
