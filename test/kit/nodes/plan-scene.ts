/** Companies with node cards, and the state of a network that does not run. */
import { sha256 } from '@noble/hashes/sha2.js';
import { toHex, utf8 } from '../../../core/base/bytes.ts';
import { addressOfPrivateKey } from '../../../core/crypto/key-derivation.ts';
import { requestKeyFrom } from '../../../core/crypto/request-key.ts';
import { contentWithList } from '../../../core/network/rules/changes/list.ts';
import { networkNodeOf, signNodeCard } from '../../../core/network/rules/nodes/card.ts';
import { storageLayout, validatorLayout } from '../../../core/network/rules/nodes/layout.ts';
import type { Plan } from '../../../core/network/rules/nodes/plan.ts';
import { type PlanEffects, type SharedContent, sharedContentOf } from '../../../core/network/rules/nodes/plan-effects.ts';
import { nextStep, type PlanState, type PlanStep, withMarketAt } from '../../../core/network/rules/nodes/plan-steps.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../core/platform/rules/nodes/urls.ts';
import { operatorKey, tradeNetwork } from '../networks/network-file.ts';

export type PaperCompany = ReturnType<typeof paperCompany>;

const hexOf = (text: string, bytes = 32) => toHex(sha256(utf8(text)).subarray(0, bytes));
const checkpointAt = (epoch: number) => ({ height: 10 * epoch, hash: hexOf(`epoch ${epoch}`) });

/** The keys follow from the name. Another `generation` has other validator keys, as after a restore. */
export function paperCompany(name: string, { host = `${name.toLowerCase()}.example`, generation = 0 } = {}) {
  const privateKey = sha256(utf8(name));
  const keys = { account: { address: addressOfPrivateKey(privateKey), privateKey }, requestKey: requestKeyFrom(privateKey) };
  const account = keys.account.address;
  const url = `https://${host}`;
  const urls = nodeUrls(url);
  const root = { host, certificate: `-----BEGIN CERTIFICATE-----\n${hexOf(host)}\n-----END CERTIFICATE-----\n` };
  const storage = [0, 1].map((position) => {
    const key = hexOf(`${name} storage ${position}`);
    return { url: urls.storage(position), signingKey: key, messageKey: key, account: hexOf(key, 20), authority: root };
  });
  const validators = [0, 1, 2, 3, 4, 5].map((position) => {
    const key = hexOf(`${name} validator ${position} ${generation}`);
    return { key, transportKey: hexOf(key), host, port: 17_801 };
  });
  const requestKey = toHex(keys.requestKey.publicKey);
  const authority = { name, url: urls.authority, account, requestKey, messageKey: hexOf(requestKey), authority: root };
  const card = signNodeCard({ version: 1, url, authority, operatorAccount: hexOf(account, 20), storage, validators }, keys.requestKey);
  return { account, keys, card };
}

export function foundedState(companies: readonly PaperCompany[]): PlanState {
  const cards = companies.map(({ card }) => card);
  const { nodes, threshold } = storageLayout(cards.map(({ storage }) => storage));
  const proxies = nodes.map((proxy, position) => ({ ...proxy, index: position + 1 }));
  const content = {
    ...tradeNetwork,
    chain: { ...tradeNetwork.chain, genesisHash: hexOf('genesis'), rpcUrls: cards.map(({ url }) => nodeUrls(url).chain) },
    contracts: { ...tradeNetwork.contracts, markets: tradeNetwork.contracts.markets.map((market) => ({ ...market, proxies, threshold })) },
    authority: cards[0]?.authority.authority,
    authorities: { contract: hexOf('authorities', 20), members: cards.map(({ authority }) => authority) },
    nodes: cards.map(networkNodeOf),
    checkpoint: checkpointAt(1),
  };
  const validators = validatorLayout(cards.map((card) => card.validators));
  return { file: signNetworkFile(content, operatorKey), changes: 1, epoch: 1, validators, checkpoint: content.checkpoint, paid: [] };
}

export function withContent(state: PlanState, change: Partial<SharedContent>): PlanState {
  return { ...state, file: signNetworkFile({ ...sharedContentOf(state.file), ...change }, operatorKey) };
}

/** Returns a plan of the first authority. */
export function paperPlan({ file, changes, epoch, validators }: PlanState, add: PaperCompany[], remove: PaperCompany[] = []): Plan {
  return {
    version: 1,
    start: { file, changes, epoch, validators },
    proposer: sharedContentOf(file).authorities.members[0]?.account ?? '0x',
    cards: add.map(({ card }) => card),
    leaving: remove.map(({ account }) => account),
    renewsShares: false,
    until: 2_000_000_000,
  };
}

/** Carries a plan out. Returns each step with the state before it, and the state at the end. */
export function carryOut(effects: PlanEffects, first: PlanState) {
  const steps: { step: PlanStep; state: PlanState }[] = [];
  for (let state = first; ;) {
    const step = nextStep(effects, state);
    if (step.kind === 'done') return { steps, end: state };
    if (step.kind === 'overtaken' || step.kind === 'ceremony' || steps.length > 100)
      throw new Error(`the plan stopped after ${steps.length} steps`);
    steps.push({ step, state });
    state = stateAfter(effects, state, step);
  }
}

function stateAfter({ authorities }: PlanEffects, state: PlanState, step: PlanStep): PlanState {
  switch (step.kind) {
    case 'pay':
      return { ...state, paid: [...state.paid, step.account] };
    case 'order':
      return { ...state, epoch: state.epoch + 1, validators: step.validators, checkpoint: checkpointAt(state.epoch + 1) };
    case 'authorities':
      return { ...state, changes: state.changes + 1, file: signNetworkFile(contentWithList(state.file, authorities), operatorKey) };
    default:
      return withContent(state, step.addsMarket ? withMarketAt(step.content, hexOf(state.file, 20)) : step.content);
  }
}
