/**
 * Describes a proposed change to the network, so an operator can decide whether to approve it. Each function compares the current state
 * with the proposed one, and lists the differences in plain sentences. They cover the validators (which vote on blocks), the storage nodes
 * (which deliver data), the chain nodes (through which members read the chain), and the coin's exchange rates.
 */
import canonicalize from 'canonicalize';
import { hostAndPort } from '../../../base/hosts.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { quorumOf } from '../../../consensus/committee.ts';
import type { ValidatorList } from '../../../ledger/validators.ts';
import type { Rates } from '../accounting/rates.ts';
import type { Network, TradeMarket } from '../network/network-file.ts';

export function describeValidatorChange(present: ValidatorList, next: ValidatorList): Sentence {
  if (next.length !== present.length) return describeGroupChange(present, next);
  const withGroupNumbers = (list: ValidatorList) =>
    list.flatMap((group, index) => group.map((validator) => ({ ...validator, group: index + 1 })));
  const removed = missingFrom(withGroupNumbers(next), withGroupNumbers(present)).map(
    (gone) => say`Remove the validator at ${hostAndPort(gone)} (key ${gone.key}) from group ${gone.group}.`,
  );
  const added = missingFrom(withGroupNumbers(present), withGroupNumbers(next)).map(
    (joining) =>
      say`Add the validator at ${hostAndPort(joining)} (key ${joining.key}, transport key ${joining.transportKey}) to group ${joining.group}.`,
  );
  return listed([...removed, ...added], ' ');
}

/** Describes a change that adds or removes a group of validators. Only that group is named, although the groups after it are renumbered. */
function describeGroupChange(present: ValidatorList, next: ValidatorList): Sentence {
  const keepOnlyGroups = (list: ValidatorList, groups: ValidatorList) => list.map((group) => (groups.includes(group) ? group : []));
  const longer = next.length > present.length ? next : present;
  const validators = describeValidatorChange(
    keepOnlyGroups(longer, missingFrom(next, present)),
    keepOnlyGroups(longer, missingFrom(present, next)),
  );
  const count = say`Change the number of groups from ${present.length} to ${next.length}. A block then needs ${quorumOf(next.length)} of them.`;
  return listed([count, validators], ' ');
}

/**
 * Describes how the next market differs from the current market.
 * If any field of a storage node changes, the text says that the old node is removed and a new node is added.
 */
export function describeMarketChange(present: TradeMarket, next: TradeMarket): Sentence {
  const nodes = ({ proxies }: TradeMarket) => proxies.map(({ index: _, ...proxy }) => proxy);
  const removed = missingFrom(nodes(next), nodes(present)).map(({ url }) => say`Remove the storage node at ${shownUrl(url)}.`);
  const added = missingFrom(nodes(present), nodes(next)).map(
    ({ url, signingKey, messageKey, account }) =>
      say`Add the storage node at ${shownUrl(url)} (key ${signingKey}, message key ${messageKey}, account ${account}).`,
  );
  const market = say`Open a new market, in which a delivery needs ${next.threshold} of ${next.proxies.length} storage nodes.`;
  const before = next.threshold === present.threshold ? [] : [say`In the current market, a delivery needs ${present.threshold}.`];
  return listed([market, ...before, ...removed, ...added], ' ');
}

export function describeChainNodeChange(present: readonly string[], { chain, agreement = 1 }: Network): Sentence {
  const next = chain.rpcUrls;
  const removed = missingFrom(next, present).map((url) => say`Remove the chain node at ${shownUrl(url)}.`);
  const added = missingFrom(present, next).map((url) => say`Add the chain node at ${shownUrl(url)}.`);
  const trust =
    agreement > 1
      ? say`Members trust an answer if ${agreement} of the ${next.length} chain nodes give it.`
      : say`Members trust the answers of every listed chain node.`;
  return listed([...removed, ...added, ...(chain.genesisHash === null ? [trust, describeFinality(chain.confirmations)] : [])], ' ');
}

export function describeFinality(confirmations: Network['chain']['confirmations']): Sentence {
  if (confirmations === 'finalized') return say`A payment counts once the chain has finalized its block.`;
  if (confirmations === 0) return say`A payment counts at once, although the chain may still drop its block.`;
  return say`A payment counts once its block is finalized, or the number of later blocks reaches ${confirmations}.`;
}

export function describeRateChange(present: Rates | undefined, next: Rates | undefined): Sentence {
  const all = (rates?: Rates) => rates?.history.map((rate) => ({ ...rate, worth: `${rate.value} ${rates.currency}` })) ?? [];
  const removed = missingFrom(all(next), all(present)).map(({ from, worth }) => say`Remove the rate of ${worth} that begins on ${from}.`);
  const added = missingFrom(all(present), all(next)).map(({ from, worth }) => say`Set one coin to ${worth} from ${from} on.`);
  return listed([...removed, ...added, say`The change also applies to trades that have already ended since that day.`], ' ');
}

/** Normalizes a URL for display. A normalized URL has no spaces, so a proposer cannot insert a misleading sentence into the URL. */
export function shownUrl(url: string): string {
  return visibleLine(new URL(url).href);
}

export function missingFrom<Item>(list: readonly Item[], items: readonly Item[]): Item[] {
  const contained = new Set(list.map((item) => canonicalize(item)));
  return items.filter((item) => !contained.has(canonicalize(item)));
}
