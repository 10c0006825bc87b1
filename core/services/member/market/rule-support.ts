/** Asks storage nodes and judges which rules they support, so the user learns which of them need an update. */

import type { PanelClient } from '../../../adapters/http/clients/panel.ts';
import { responseTimeout } from '../../../adapters/system/timeout.ts';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { soleJudgeOf } from '../../../sharing/authorities/judges.ts';
import type { TradingHome } from '../home/ports.ts';
import { tradeTools } from '../home/trade-tools.ts';

/** Shorter than the time after which a connection warns of a slow service. */
const RESPONSE_TIMEOUT_MS = 4000;

/** Which of some services know a set of rules. */
interface RuleSupport<Name> {
  readonly knowing: Name[];
  /** These services need an update. */
  readonly outdated: Name[];
  /** These services gave no answer. */
  readonly silent: Name[];
}

interface Service {
  rules(signal: AbortSignal): Promise<readonly string[]>;
  giveUpIfSilent?(signal: AbortSignal): void;
}

/** Groups services by whether they know `rules`. Stops waiting for silent ones once `needed` do. */
async function ruleSupportOf<Name>(
  rules: readonly string[],
  services: readonly (readonly [Name, Service])[],
  needed: number,
): Promise<RuleSupport<Name>> {
  const signal = responseTimeout(RESPONSE_TIMEOUT_MS);
  const ended = new AbortController();
  let knowing = 0;
  const classify = async (service: Service): Promise<keyof RuleSupport<Name>> => {
    try {
      const known = await service.rules(signal);
      if (!rules.every((rule) => known.includes(rule))) return 'outdated';
    } catch (error) {
      if (isAppError(error) || error === signal.reason) return 'silent';
      throw error;
    }
    if (++knowing === needed) for (const [, other] of services) other.giveUpIfSilent?.(ended.signal);
    return 'knowing';
  };

  const groups = await Promise.all(services.map(([, service]) => classify(service))).finally(() => ended.abort());
  const named = (group: keyof RuleSupport<Name>) => services.flatMap(([name], position) => (groups[position] === group ? [name] : []));
  return { knowing: named('knowing'), outdated: named('outdated'), silent: named('silent') };
}

/** Names the storage nodes of a market by their numbers, which start at 1. The default is the newest market. */
export function nodesKnowing(participant: TradingHome, rules: readonly string[], market?: Hex): Promise<RuleSupport<number>> {
  const { proxies, place } = tradeTools(participant, {}, market);
  const nodes = proxies(participant.keysOf(0)).map((node, position) => [position + 1, node] as const);
  return ruleSupportOf(rules, nodes, 2 * place.market.threshold - 1);
}

/**
 * Names the judges of a market by their companies. `isMajority` says whether those who know the rules can decide a sale.
 * `needsUpdate` says that they could not even with the silent ones.
 */
export async function judgesKnowing(
  authorities: PanelClient,
  rules: readonly string[],
  market: Hex,
): Promise<RuleSupport<string> & { readonly isMajority: boolean; readonly needsUpdate: boolean }> {
  const { network, panel } = authorities;
  const sole = soleJudgeOf(network, market);
  const judges = panel.members.filter(({ account }) => account === (sole ?? account));
  const needed = sole === null ? panel.threshold : 1;
  const clients = judges.map((judge) => [judge.name, authorities.clientOf(judge)] as const);
  const support = await ruleSupportOf(rules, clients, needed);
  return { ...support, isMajority: support.knowing.length >= needed, needsUpdate: judges.length - support.outdated.length < needed };
}
