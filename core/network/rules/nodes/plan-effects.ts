/**
 * Each company that operates a network runs a node, which consists of validators, storage nodes and an authority (its part of the key
 * service). A plan is a proposal to add, move or remove such nodes.
 * It holds the network's state at the start, and a card (the signed addresses and keys) for each new or changed node.
 * This file validates a plan, and computes all its effects on the validators, the authorities, the market contract and the network file,
 * which lists all services. The text that operators approve, the code that runs the plan, and the check before each signature all use this
 * one result. The keys of a company without a card come from the state at the start, so the proposer cannot exchange them.
 */
import type { Hex } from '../../../base/bytes.ts';
import { bareHost, hostAndPort } from '../../../base/hosts.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { nameSkeleton } from '../../../base/names.ts';
import { say } from '../../../base/sentence.ts';
import { type ListedValidator, type ValidatorList, validatorListFault } from '../../../ledger/validators.ts';
import { noContract } from '../../../platform/rules/chain/chain.ts';
import {
  type AuthorityCard,
  CHAIN_NODES_MAX,
  MARKETS_MAX,
  type NetworkContent,
  type NetworkNode,
  readNetworkFile,
  type TradeMarket,
} from '../../../platform/rules/network/network-file.ts';
import { proxiesOfAll } from '../../../platform/rules/network/network-proxies.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { requireDistinct } from '../changes/list.ts';
import { type NodeCard, networkNodeOf } from './card.ts';
import { layoutChangeFault, nodeStorageMax, storageLayout, validatorLayout, validatorsEach } from './layout.ts';
import { movedContent } from './move.ts';
import { type Plan, planInvalid } from './plan.ts';
import { validatorSteps } from './validator-steps.ts';

type Content = Extract<NetworkContent, { version: 2 }>;
export type SharedContent = Content & { authorities: NonNullable<Content['authorities']> };

export interface PlanEffects {
  readonly plan: Plan;
  /** The network file at the start. */
  readonly start: SharedContent;
  /** The intermediate network file, in which the new and changed nodes are listed, and the leaving ones are still present. */
  readonly listed: SharedContent;
  /** The joining companies' accounts, each of which gets one coin for its transaction fees. */
  readonly payees: readonly Hex[];
  /** The validators change one step at a time. This is their list after each step. */
  readonly validatorLists: readonly ValidatorList[];
  /** The market contract to deploy if the storage nodes change. It has no address yet. */
  readonly market: TradeMarket | null;
  /** The network file with the new market, and without the leaving nodes. */
  readonly settled: SharedContent;
  /** The authorities at the end. */
  readonly authorities: readonly AuthorityCard[];
  readonly changesShares: boolean;
}

/** A company that is in the network at the plan's end. */
interface Company {
  readonly node: NetworkNode;
  readonly card: NodeCard | undefined;
}

/** Returns a network file's content, including fields that only later versions know. @throws AppError `PLAN_INVALID`, `NETWORK_FILE_*` */
export function sharedContentOf(file: string): SharedContent {
  const { authorities, chain } = readNetworkFile(file).network;
  if (authorities === undefined)
    throw planInvalid(say`This network still has a single key service (PKG), which has not been split among several authorities.`);
  if (chain.genesisHash === null) throw planInvalid(say`This network uses an external chain and has no validators of its own.`);
  return (JSON.parse(file) as { network: SharedContent }).network;
}

/** Validates a plan, and returns its effects. @throws AppError `PLAN_INVALID`, `CHANGE_INVALID`, `NETWORK_FILE_*` */
export function effectsOf(plan: Plan): PlanEffects {
  const start = sharedContentOf(plan.start.file);
  requireKnownCompanies(plan, start);
  if (plan.ceremony !== undefined) return ceremonyEffects(plan, start);
  if (isOfLoneCompany(plan, start)) return loneEffects(plan, start);
  const listed = plan.cards.reduce(withCard, start);
  const present = listed.authorities.members;
  const joining = plan.cards.filter(({ authority }) => withAccount(present, authority.account) === undefined);
  const staying = present.filter(({ account }) => !plan.leaving.includes(account));
  const authorities = [...staying, ...joining.map(({ authority }) => authority)];
  if (authorities.length > authoritiesMax) throw planInvalid(say`A network must have 1 to ${authoritiesMax} authorities.`);
  const fault = layoutChangeFault(present.length, authorities.length);
  if (fault !== null) throw planInvalid(say`This change is not possible: ${fault}.`);
  requireDistinct(authorities);
  for (const { authority } of joining) requireDistinctName(authority, authorities);
  requireListable(listed);
  const companies = authorities.map(({ account, name }) => {
    const node = withAccount(listed.nodes, account);
    if (node === undefined) throw addressNeeded(name);
    return { node, card: plan.cards.find(({ authority }) => authority.account === account) };
  });
  const market = nextMarket(listed.contracts.markets, companies);
  const nodes = companies.map(({ node }) => node);
  const settled = {
    ...listed,
    chain: { ...listed.chain, rpcUrls: remainingEndpoints(start, listed, nodes) },
    contracts: { ...listed.contracts, markets: listed.contracts.markets.concat(market ?? []) },
    nodes: listed.nodes?.filter((node) => nodes.includes(node)),
  };
  const payees = joining.flatMap(({ authority, operatorAccount }) => [authority.account, operatorAccount]);
  const validatorLists = validatorListsOf(plan.start.validators, companies);
  const changesShares = plan.renewsShares || joining.length > 0 || staying.length < present.length;
  return { plan, start, listed, payees, validatorLists, market, settled, authorities, changesShares };
}

/** Whether the network has one company before and after the plan. */
export function isOfLoneCompany({ cards, leaving }: Pick<Plan, 'cards' | 'leaving'>, start: SharedContent): boolean {
  const [company, ...others] = companiesIn(start);
  return others.length === 0 && leaving.length === 0 && cards.length === 1 && cards[0]?.authority.account === company?.account;
}

/**
 * Returns the effects for a network of one company.
 * It keeps its validators and its market, and its services only move to the card's address.
 */
function loneEffects(plan: Plan, start: SharedContent): PlanEffects {
  const card = plan.cards[0] as NodeCard;
  const present = plan.start.validators;
  const ownHost = bareHost(hostOf((start.authorities.members[0] as AuthorityCard).url));
  const foreign = start.nodes === undefined ? present.flat().find(({ host }) => host !== ownHost) : undefined;
  if (foreign !== undefined)
    throw planInvalid(say`The validator at ${hostAndPort(foreign)} runs on another computer. Remove or replace it first.`);

  const listed = listedAlone(start, card);
  requireListable(listed);
  const settled = { ...listed, chain: { ...listed.chain, rpcUrls: remainingEndpoints(start, listed, listed.nodes ?? []) } };
  const { host, port } = card.validators[0] as ListedValidator;
  const target = present.map((group) => group.map((validator) => ({ ...validator, host, port })));
  const validatorLists = stepsBetween(present, target);
  const authorities = listed.authorities.members;
  return { plan, start, listed, payees: [], validatorLists, market: null, settled, authorities, changesShares: plan.renewsShares };
}

/**
 * Adds the only company's node to the network file.
 * The node's chain endpoint comes first, so a new member does not wait for earlier endpoints on ports that its firewall blocks.
 */
export function listedAlone(content: SharedContent, card: NodeCard): SharedContent {
  const listed = withCard(content, card);
  const rpcUrls = [...new Set([nodeUrls(card.url).chain, ...listed.chain.rpcUrls])];
  return { ...listed, chain: { ...listed.chain, rpcUrls } };
}

/**
 * Returns the effects of a plan that only holds a ceremony for new proving keys.
 * No node changes, and the new market is unknown until the ceremony ends.
 */
function ceremonyEffects(plan: Plan, start: SharedContent): PlanEffects {
  if (start.nodes === undefined) throw planInvalid(say`This network does not consist of the nodes of several companies.`);
  if (plan.cards.length > 0 || plan.leaving.length > 0 || plan.renewsShares)
    throw planInvalid(say`A proposal that starts a ceremony for new proving keys cannot change the nodes of the network at the same time.`);
  if (start.contracts.markets.length >= MARKETS_MAX) throw planInvalid(say`A network can have at most ${MARKETS_MAX} markets.`);
  const authorities = start.authorities.members;
  return { plan, start, listed: start, payees: [], validatorLists: [], market: null, settled: start, authorities, changesShares: false };
}

export function withAccount<Entry extends { readonly account: Hex }>(entries: readonly Entry[] = [], wanted: Hex): Entry | undefined {
  return entries.find(({ account }) => account === wanted);
}

/**
 * Returns one entry for each company: its authority, or its node if it has no authority. An unfinished plan can leave such a node behind.
 */
export function companiesIn({ authorities: { members }, nodes = [] }: SharedContent): (AuthorityCard | NetworkNode)[] {
  return [...members, ...nodes.filter(({ account }) => withAccount(members, account) === undefined)];
}

function requireKnownCompanies({ proposer, cards, leaving }: Plan, start: SharedContent): void {
  if (withAccount(start.authorities.members, proposer) === undefined)
    throw planInvalid(say`Only an authority of this network can propose a change.`);
  const isKnown = leaving.every((account) => withAccount(companiesIn(start), account) !== undefined);
  if (!isKnown || !isDistinct([...leaving, ...cards.map(({ authority }) => authority.account)]))
    throw planInvalid(say`The change names a company twice, or removes an unknown one.`);
}

/** Returns the network file's content with the card's node added or updated. */
function withCard(content: SharedContent, card: NodeCard): SharedContent {
  const { account, requestKey, messageKey } = card.authority;
  const known = withAccount(content.authorities.members, account);
  if (known !== undefined && (known.requestKey !== requestKey || known.messageKey !== messageKey))
    throw planInvalid(say`The node at ${card.url} does not have the keys of ${known.name}.`);
  // A known company keeps its name.
  // The exception is a network's only authority, which was named after the network and may now choose its own name.
  const { name } = known === undefined || content.authorities.members.length === 1 ? card.authority : known;
  const moved = movedContent(content, { ...networkNodeOf(card), name }) as SharedContent;
  const members = moved.authorities.members.map((member) => (member.account === account ? { ...member, name } : member));
  return { ...moved, authorities: { ...moved.authorities, members } };
}

function requireDistinctName({ name, account }: AuthorityCard, authorities: readonly AuthorityCard[]): void {
  if (authorities.some((other) => other.account !== account && nameSkeleton(other.name) === nameSkeleton(name)))
    throw planInvalid(say`The name ${name} looks like that of another company.`);
}

function requireListable({ nodes = [], chain }: SharedContent): void {
  // A card with the key of another company would pull that company's service to the card's address.
  if (!isDistinct(nodes.flatMap(({ storage, validators }) => [...storage, ...validators])))
    throw planInvalid(say`One node uses a key of another node, but each node needs its own keys.`);
  if (nodes.length > 2 * authoritiesMax || chain.rpcUrls.length > CHAIN_NODES_MAX)
    throw planInvalid(say`The network file has no room for more nodes.`);
}

function validatorListsOf(present: ValidatorList, companies: readonly Company[]): ValidatorList[] {
  const own = companies.map(({ node, card }) => {
    const validatorKeys = node.validators.slice(0, validatorsEach(companies.length));
    const known = card?.validators ?? present.flat();
    const validators = validatorKeys.flatMap((key) => known.find((validator) => validator.key === key) ?? []);
    if (validators.length < validatorsEach(companies.length)) throw addressNeeded(node.name);
    return validators;
  });
  return stepsBetween(present, validatorLayout(own));
}

function stepsBetween(present: ValidatorList, target: ValidatorList): ValidatorList[] {
  const lists = validatorListFault(present) === null ? validatorSteps(present, target) : null;
  if (lists !== null) return lists;
  const fault = validatorListFault(target) ?? say`the planned list of validators cannot be reached by changing one validator at a time`;
  throw planInvalid(say`This change of the validators is not possible: ${fault}.`);
}

/** Returns the market to deploy for these companies' storage nodes, or null if the newest market already has exactly those. */
function nextMarket(markets: readonly TradeMarket[], companies: readonly Company[]): TradeMarket | null {
  const newest = markets.at(-1) as TradeMarket;
  const isInUse = (key: Hex) => newest.proxies.some(({ signingKey }) => signingKey === key);
  const providers = companies.map(({ node, card }) => {
    const known = [...proxiesOfAll(markets), ...(card?.storage ?? [])];
    const storage = node.storage.slice(0, nodeStorageMax).flatMap((key) => known.find(({ signingKey }) => signingKey === key) ?? []);
    return { name: node.name, storage, inUse: node.storage.filter(isInUse).length };
  });
  // In a small network, the first companies in this list provide two storage nodes each. Prefer the companies that already run two.
  providers.sort((left, right) => right.storage.length - left.storage.length || right.inUse - left.inUse);
  const layout = storageLayout(providers.map((offer) => Array.from({ length: nodeStorageMax }, (_, position) => ({ offer, position }))));
  const proxies = layout.nodes.map(({ offer, position }, proxyPosition) => {
    const proxy = offer.storage[position];
    if (proxy === undefined) throw addressNeeded(offer.name);
    return { ...proxy, index: proxyPosition + 1 };
  });
  if (proxies.length === newest.proxies.length && proxies.every(({ signingKey }) => isInUse(signingKey))) return null;
  if (!isDistinct(proxiesOfAll([...markets, { proxies }]).map(({ account }) => account)))
    throw planInvalid(say`One node uses a key of another node, but each node needs its own keys.`);
  if (markets.length >= MARKETS_MAX) throw planInvalid(say`A network can have at most ${MARKETS_MAX} markets.`);
  // The threshold is the number of storage nodes that a delivery needs.
  // If the operators have raised it, keep it as high as the new number of storage nodes allows.
  const threshold = Math.max(layout.threshold, Math.min(newest.threshold, Math.ceil(proxies.length / 2)));
  return { ...newest, address: noContract, threshold, proxies };
}

/**
 * Returns the chain endpoints after the plan. A node's endpoint is removed with the node.
 * Any other endpoint is removed only when the last company leaves its host.
 */
function remainingEndpoints(start: SharedContent, listed: SharedContent, nodes: readonly NetworkNode[]): string[] {
  const serves = (list: readonly NetworkNode[], endpoint: string) => list.some(({ url }) => nodeUrls(url).chain === endpoint);
  const hosts = (list: readonly { url: string }[], endpoint: string) => list.some(({ url }) => hostOf(url) === hostOf(endpoint));
  return listed.chain.rpcUrls.filter((endpoint) => {
    if (serves(listed.nodes ?? [], endpoint)) return serves(nodes, endpoint);
    return hosts(nodes, endpoint) || !hosts(companiesIn(start), endpoint);
  });
}

function hostOf(url: string): string {
  return new URL(url).hostname;
}

function isDistinct(values: readonly string[]): boolean {
  return new Set(values).size === values.length;
}

function addressNeeded(name: string): Error {
  return planInvalid(say`The change also needs the address of ${name}, which \`vouchsafe node up\` prints there.`);
}
