/**
 * Each company that operates a network runs its services on a server, its node.
 * A plan is a proposed change to these nodes, such as adding a company, and holds a card (signed addresses and keys) for each new or
 * changed node. This file writes the description that each company's operator reads before approving, and the progress text for each step.
 * The description compares the network before and after the plan. It must name every effect, because one approval covers all steps.
 */

import type { Hex } from '../../../base/bytes.ts';
import { hostAndPort } from '../../../base/hosts.ts';
import { majorityOf } from '../../../base/quorums.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import type { ListedValidator } from '../../../ledger/validators.ts';
import { missingFrom, shownUrl } from '../../../platform/rules/authorities/call-text.ts';
import { isSameIssuer } from '../../../platform/rules/network/network-certificates.ts';
import type { AuthorityCard, TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { proxiesOfAll } from '../../../platform/rules/network/network-proxies.ts';
import { lostNamesWarnings } from '../changes/list.ts';
import type { NodeCard } from './card.ts';
import { layoutLimits } from './layout.ts';
import { planCode, planId } from './plan.ts';
import { companiesIn, type PlanEffects, withAccount } from './plan-effects.ts';
import { approversOf, type PlanStep } from './plan-steps.ts';

export function describePlan(effects: PlanEffects): Sentence {
  const { plan, start, authorities, payees } = effects;
  const proposer = proposerOf(effects);
  if (plan.ceremony !== undefined) return describeCeremonyPlan(effects);
  const sentences = [
    say`${proposer} wants to change the network "${start.name}".`,
    ...plan.cards.flatMap((card) => describeNodeChanges(effects, card)),
  ];
  const leaving = companiesIn(start).filter(({ account }) => withAccount(authorities, account) === undefined);
  for (const { name, url } of leaving) sentences.push(say`${name} (${new URL(url).host}) leaves.`);
  if (effects.changesShares) {
    const names = authorities.map(({ name, url }) => `${name} (${new URL(url).host})`).join(', ');
    sentences.push(say`These authorities get new shares: ${names}.`);
    sentences.push(say`The majority will be ${majorityOf(authorities.length)} of ${authorities.length}.`);
    sentences.push(...lostNamesWarnings(start.authorities.members, authorities));
  }
  sentences.push(...describeValidatorChanges(effects), ...describeStorageChanges(effects), ...describeChainChanges(effects));
  if (payees.length > 0) sentences.push(say`The treasury pays ${payees.length} coins to the joining companies, for their transactions.`);
  sentences.push(...layoutLimits(authorities.length));
  if (authorities.length === 1) return listed(sentences, ' ');
  const owners = plan.cards.map(({ authority }) => nameOf(effects, authority.account));
  const companiesToCall = [...new Set([proposer, ...owners])].join(', ');
  sentences.push(
    say`Before you approve, call these companies: ${companiesToCall}. Check that each of them sees the code ${planCode(planId(plan))}.`,
  );
  // A joining company must call the other companies too.
  // It has not verified the network's current state, so the proposer could have put its own keys under their names.
  const others = authorities.map(({ name }) => name).filter((name) => name !== proposer && !owners.includes(name));
  if (payees.length > 0 && others.length > 0) sentences.push(say`If your company is joining, also call these: ${others.join(', ')}.`);
  return listed(sentences, ' ');
}

function describeCeremonyPlan(effects: PlanEffects): Sentence {
  const { plan, start } = effects;
  const sentences = [
    say`${proposerOf(effects)} wants to replace the proving keys of the network "${start.name}" in a ceremony.`,
    plan.ceremony?.powers
      ? say`Phase 1 is a public file, which your node checks. Every node contributes to phase 2.`
      : say`Every node contributes to both phases, which is much slower than with a public file.`,
    say`Your node then signs a market with the new keys, but only if they hold the contributions of all nodes.`,
    ...(start.quality === undefined ? [] : [say`The key for quality tests is replaced in the same way.`]),
    say`Earlier requests keep the old keys. All companies must approve, and keep their nodes running.`,
    say`The proposal has the code ${planCode(planId(plan))}.`,
  ];
  return listed(sentences, ' ');
}

export function proposerOf(effects: PlanEffects): string {
  return nameOf(effects, effects.plan.proposer);
}

export function describePlanStep({ plan, validatorLists }: PlanEffects, step: PlanStep): Sentence {
  switch (step.kind) {
    case 'list':
      return say`Listing the nodes in the network file.`;
    case 'pay':
      return say`Sending coins to the joining companies.`;
    case 'order':
      return say`Changing the validators: step ${step.epoch - plan.start.epoch + 1} of ${validatorLists.length}.`;
    case 'settle':
      return step.addsMarket ? say`Opening a market with the new list of storage nodes.` : say`Publishing the checkpoint.`;
    case 'authorities':
      return say`Giving the authorities new key shares.`;
  }
}

function nameOf(effects: PlanEffects, account: Hex): string {
  return (withAccount(approversOf(effects), account) as AuthorityCard).name;
}

function describeNodeChanges(effects: PlanEffects, card: NodeCard): Sentence[] {
  const { start } = effects;
  const { account, authority: root } = card.authority;
  const name = nameOf(effects, account);
  const known = withAccount(start.authorities.members, account);
  const node = withAccount(start.nodes, account);
  if (known === undefined) return [say`${name} joins, with its node at ${card.url}.`];
  if (node === undefined) return [say`${name} runs its services as a node at ${card.url}.`];
  const sentences = [];
  if (node.url !== card.url) sentences.push(say`${name} moves from ${node.url} to ${card.url}.`);
  if (!isSameIssuer(node.authority, root)) sentences.push(say`${name} gets a new certificate.`);
  if (node.validators.join() !== card.validators.map(({ key }) => key).join()) sentences.push(say`${name} gets new validator keys.`);
  return sentences;
}

function describeValidatorChanges({ plan, validatorLists }: PlanEffects): Sentence[] {
  const next = validatorLists.at(-1);
  if (next === undefined) return [];
  const countByAddress = (validators: readonly ListedValidator[]) =>
    [...Map.groupBy(validators, hostAndPort)].map(([address, { length }]) => `${address} (${length})`).join(', ');
  const removed = countByAddress(missingFrom(next.flat(), plan.start.validators.flat()));
  const added = countByAddress(missingFrom(plan.start.validators.flat(), next.flat()));
  const sentences = [];
  if (removed) sentences.push(say`Remove validators at ${removed}.`);
  if (added) sentences.push(say`Add validators at ${added}.`);
  return [...sentences, say`The chain will have ${next.flat().length} validators in ${next.length} groups.`];
}

function describeStorageChanges({ start, listed: { contracts }, market }: PlanEffects): Sentence[] {
  const before = proxiesOfAll(start.contracts.markets);
  const sentences = proxiesOfAll(contracts.markets).flatMap(({ signingKey, url }) => {
    const moved = before.find((proxy) => proxy.signingKey === signingKey && proxy.url !== url);
    return moved === undefined ? [] : say`The storage node at ${shownUrl(moved.url)} moves to ${shownUrl(url)}.`;
  });
  if (market === null) return sentences;
  const present = contracts.markets.at(-1) as TradeMarket;
  const nodes = ({ proxies }: TradeMarket) => proxies.map(({ url, signingKey }) => ({ url: shownUrl(url), signingKey }));
  for (const { url } of missingFrom(nodes(market), nodes(present))) sentences.push(say`Remove the storage node at ${url}.`);
  for (const { url } of missingFrom(nodes(present), nodes(market))) sentences.push(say`Add the storage node at ${url}.`);
  sentences.push(say`Open a new market, in which a delivery needs ${market.threshold} of ${market.proxies.length} storage nodes.`);
  if (market.threshold !== present.threshold) sentences.push(say`In the current market, a delivery needs ${present.threshold}.`);
  return sentences;
}

function describeChainChanges({ start, settled }: PlanEffects): Sentence[] {
  const sentences = missingFrom(settled.chain.rpcUrls, start.chain.rpcUrls).map((url) => say`Remove the chain node at ${shownUrl(url)}.`);
  for (const url of missingFrom(start.chain.rpcUrls, settled.chain.rpcUrls)) sentences.push(say`Add the chain node at ${shownUrl(url)}.`);
  if (start.checkpoint === undefined) sentences.push(say`The network gets its first checkpoint.`);
  return sentences;
}
