/**
 * Computes and checks the next list of authorities when a company joins or leaves the operation of a network.
 * An authority is one company's service that admits members and issues their keys. The list is part of the signed network file.
 * This file also writes the description that each operator reads before approving the change.
 */
import canonicalize from 'canonicalize';
import { assert } from '../../../base/assert.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { majorityOf } from '../../../base/quorums.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { type AuthorityCard, isPadded, type NetworkContent, readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { type Attempt, changeInvalid, proposalCode, termsOf } from './document.ts';

type Cards = readonly AuthorityCard[];

/**
 * Returns whether `cards` contains `card`. A card holds an authority's name, URL and public keys.
 * The function compares all fields, so an authority with a changed URL or key counts as a different authority.
 */
export function hasCard(cards: Cards, card: AuthorityCard): boolean {
  return cards.some((other) => canonicalize(other) === canonicalize(card));
}

/**
 * Returns the list of authorities after the additions and removals. A new authority may have the same name as a removed one.
 * @throws AppError `CHANGE_INVALID`
 */
export function nextList(present: Cards, add: Cards, remove: readonly string[]): AuthorityCard[] {
  const staying = present.filter((card) => !remove.includes(card.name) || hasCard(add, card));
  const next = [...staying, ...add.filter((card) => !hasCard(staying, card))];
  if (next.length < 1 || next.length > authoritiesMax) throw changeInvalid(say`A network must have 1 to ${authoritiesMax} authorities.`);
  requireDistinct(next);
  return next;
}

/** Refuses a list in which two authorities have the same name, URL, account or key. @throws AppError `CHANGE_INVALID` */
export function requireDistinct(cards: Cards): void {
  const seen = new Set<string>();
  for (const { name, url, account, requestKey, messageKey } of cards) {
    const identifiers = [`name ${name.normalize('NFKC').trim().toLowerCase()}`, new URL(url).href, account, requestKey, messageKey];
    if (identifiers.some((mark) => seen.has(mark)))
      throw changeInvalid(
        say`${name} has the name, the address or a key of another authority service. Each authority service needs its own.`,
      );
    for (const mark of identifiers) seen.add(mark);
  }
}

/** Returns the content of the next network file: a copy of the file `text`, with `next` as its list of authorities. */
export function contentWithList(text: string, next: Cards): NetworkContent {
  return withList(rawContent(text), next);
}

export function withList<Content extends NetworkContent>(content: Content, next: Cards): Content {
  const [first] = next;
  assert(content.version === 2 && content.authorities !== undefined && first !== undefined, 'both files must list authorities');
  const { serial, pkg, authorities } = content;
  return { ...content, serial: serial + 1, pkg: { ...pkg, url: first.url }, authorities: { ...authorities, members: [...next] } };
}

/**
 * Checks that the proposed network file changes only the list of authorities.
 * The operators approve only that list, so they would not see any other change.
 * @throws AppError `CHANGE_INVALID`
 */
export function requireOnlyListChanged(known: string, proposed: string, next: Cards): void {
  if (canonicalize(rawContent(proposed)) !== canonicalize(contentWithList(known, next)) || isPadded(proposed))
    throw changeInvalid(say`The proposed network file is outdated, or changes more than the list of authorities.`);
  const present = readNetworkFile(known).network.authorities?.members ?? [];
  // If an authority's account stays in the list, the other keys in its card must not change.
  // Otherwise the proposer could put its own keys into another authority's card, and then decide disputed sales in that authority's name.
  for (const { name, account, requestKey, messageKey } of present)
    if (next.some((card) => card.account === account && (card.requestKey !== requestKey || card.messageKey !== messageKey)))
      throw wrongCard(name);
  if (canonicalize(present.filter((card) => hasCard(next, card))) !== canonicalize(next.filter((card) => hasCard(present, card))))
    throw changeInvalid(
      say`The proposal is invalid, because it changes the order of the authorities. The authority services that stay in the network must be listed in the same order as in the current network file.`,
    );
}

export function wrongCard(name: string): Error {
  return changeInvalid(say`The proposed list of authority services has wrong details for ${name}.`);
}

/** Returns the text that an operator reads about a proposal. `present` is null if the operator's authority has no network yet. */
export function describeAuthorityChange({ proposal, proposer }: Pick<Attempt, 'proposal' | 'proposer'>, present: Cards | null): Sentence {
  const { next, network } = termsOf(proposal);
  // The proposer could list its own keys under another company's name. Only the named company can confirm that the keys belong to it.
  const companiesToCall = new Set([proposer, ...next.filter((card) => !hasCard(present ?? [], card))].map(({ name }) => name));
  const invitation =
    proposal.kind === 'founding'
      ? say`${proposer.name} wants to found the network "${network.name}" with these authorities: ${formatAuthorities(next)}.`
      : say`${proposer.name} invites you to the network "${network.name}" with these authorities: ${formatAuthorities(next)}.`;
  return listed(
    [
      present === null ? invitation : describeListDifference(proposer.name, present, next),
      say`The majority will be ${majorityOf(next.length)} of ${next.length}.`,
      ...(present === null ? [] : lostNamesWarnings(present, next)),
      say`Before you approve, call these companies: ${[...companiesToCall].join(', ')}. Check that each of them sees the code ${proposalCode(proposal)}.`,
    ],
    ' ',
  );
}

/**
 * Warns if the authorities that stay do not form a majority of the new list.
 * A member's confirmed company name needs a majority's signatures, so all such names would become invalid.
 */
export function lostNamesWarnings(present: Cards, next: Cards): Sentence[] {
  const staying = next.filter(({ account }) => present.some((card) => card.account === account));
  if (staying.length >= majorityOf(next.length)) return [];
  return [say`Members with a confirmed name appear unnamed until the joining companies confirm it too.`];
}

function describeListDifference(proposer: string, present: Cards, next: Cards): Sentence {
  const added = formatAuthorities(next.filter((card) => !hasCard(present, card)));
  const removed = formatAuthorities(present.filter((card) => !hasCard(next, card)));
  if (added && removed) return say`${proposer} wants to replace ${removed} with ${added} in the list of authorities.`;
  if (added) return say`${proposer} wants to add ${added} to the authorities.`;
  if (removed) return say`${proposer} wants to remove ${removed} from the authorities.`;
  return say`${proposer} wants to renew the shares of all authorities.`;
}

function formatAuthorities(cards: Cards): string {
  return cards.map(({ name, url }) => `${name} (${new URL(url).host})`).join(', ');
}

/**
 * Returns a network file's content as plain JSON.
 * `readNetworkFile` is unsuitable for a comparison, because it drops the fields that only later versions of this program know.
 */
export function rawContent(text: string): NetworkContent {
  return (JSON.parse(text) as { network: NetworkContent }).network;
}
