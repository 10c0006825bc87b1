/**
 * Each company that runs the network has an authority, a service that admits members and keeps its own list of them.
 * After the set of authorities has changed, too few of the current ones may have approved a member, who then cannot renew its membership.
 * This file compares the other authorities' lists to find the members that this authority should keep, and writes the text that asks its
 * operator to approve them (docs/spec/authorities.md).
 */

import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { nameSkeleton, withoutJoiners } from '../../../base/names.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { entityRoles } from '../chain/chain-reader.ts';
import { companyNameSchema } from '../membership/name-messages.ts';
import { applicantSchema } from '../messages/pkg-messages.ts';
import { largestGroup } from './panel.ts';

export const memberSchema = applicantSchema.extend({ applicantKey: hexOfLength(32) });
export type Member = z.infer<typeof memberSchema>;

/**
 * A member in one authority's list. `approved` means that this authority's company has approved the member.
 * `admitted` means that a majority of the authorities has admitted the member as well.
 */
const entrySchema = memberSchema.extend({ state: z.enum(['approved', 'admitted', 'revoked']) });
export type MemberEntry = z.infer<typeof entrySchema>;
const memberName = z.object({ applicantKey: hexOfLength(32), name: companyNameSchema });
/** A name that a company has confirmed for a member. */
export type MemberName = z.infer<typeof memberName>;
/** The response to `GET /v3/members`, for another authority. */
export const memberListSchema = z.object({
  version: z.literal(3),
  members: z.array(entrySchema).max(100_000),
  names: z.array(memberName).max(100_000).default([]),
});

/** An admitted member, and the companies that approve of exactly this name, contact and roles. */
export interface Endorsement {
  readonly member: Member;
  readonly companies: readonly string[];
}

/** Returns the admitted members that no company has revoked, sorted by key. */
export function endorsementsIn(lists: readonly { readonly company: string; readonly members: readonly MemberEntry[] }[]): Endorsement[] {
  const entries = lists.flatMap(({ company, members }) => {
    // A company counts once, however often it lists a member.
    const distinct = new Map(members.map((entry) => [entry.applicantKey, entry]));
    return [...distinct.values()].map(({ state, ...member }) => ({ company, state, member }));
  });
  return [...Map.groupBy(entries, ({ member }) => member.applicantKey).values()]
    .flatMap((all) => {
      const agreeing = largestGroup(all, ({ member }) => withoutJoiners(JSON.stringify([member.name, member.contact, member.roles])));
      const member = agreeing.find(({ state }) => state === 'admitted')?.member;
      if (member === undefined || all.some(({ state }) => state === 'revoked')) return [];
      return [{ member, companies: agreeing.map(({ company }) => company) }];
    })
    .sort((left, right) => (left.member.applicantKey < right.member.applicantKey ? -1 : 1));
}

/** Returns each name with the number of companies that list it. */
export function countNames(lists: readonly (readonly MemberName[])[]): { name: MemberName; companies: number }[] {
  const keyOf = ({ applicantKey, name }: MemberName) => applicantKey + name;
  const distinct = lists.flatMap((names) => [...new Map(names.map((name) => [keyOf(name), name])).values()]);
  return [...Map.groupBy(distinct, keyOf).values()].map((same) => ({ name: same[0] as MemberName, companies: same.length }));
}

/**
 * Writes the text that asks the operator to keep these members. It warns if a name also appears with another key, because a company could
 * list its own key under a member's name. `known` holds this authority's own applications, which are searched for such names too.
 */
export function describeMembersToKeep(endorsements: readonly Endorsement[], known: readonly Member[]): Sentence {
  const byName = Map.groupBy([...known, ...endorsements.map(({ member }) => member)], ({ name }) => nameSkeleton(name));
  const lines = endorsements.map(({ member: { applicantKey, name, contact, roles }, companies }) => {
    // Quote the name, so that a crafted name cannot look like a part of our own sentence.
    const person = JSON.stringify(`${name} <${contact}>`);
    const line = say`${person} (${describeRoles(roles)}) is a member according to ${companies.join(', ')}.`;
    const hasNamesake = byName.get(nameSkeleton(name))?.some((other) => other.applicantKey !== applicantKey);
    return hasNamesake ? listed([line, say`Warning: this name also appears with another key.`], ' ') : line;
  });
  const heading = [
    say`Keep the following members. Too few of the current companies have approved them, so they could not renew.`,
    say`Your authority cannot check what the companies say. Approving also admits anyone here who was never a member.`,
  ];
  return listed([listed(heading, ' '), ...lines], '\n');
}

function describeRoles(roles: number): Sentence {
  const labels = [];
  if (roles & entityRoles.owner) labels.push(say`owner`);
  if (roles & entityRoles.consumer) labels.push(say`buyer`);
  if (roles & ~(entityRoles.owner | entityRoles.consumer)) labels.push(say`service of the network`);
  return listed(labels, ', ');
}
