/** Asks storage nodes and judges which rules they know, to tell the user who still needs an update. */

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
export interface Knowing<Name> {
  readonly knowing: Name[];
  /** These services need an update. */
  readonly outdated: Name[];
  /** These services gave no answer. */
  readonly silent: Name[];
}

interface Publisher {
  rules(signal: AbortSignal): Promise<readonly string[]>;
  giveUpIfSilent?(signal: AbortSignal): void;
}

/** Stops waiting for silent services once `needed` know the rules. */
async function whoKnows<Name>(
  rules: readonly string[],
  services: readonly (readonly [Name, Publisher])[],
  needed: number,
): Promise<Knowing<Name>> {
  const signal = responseTimeout(RESPONSE_TIMEOUT_MS);
  const sort = (service: Publisher): Promise<keyof Knowing<Name>> =>
    service.rules(signal).then(
      (known) => (rules.every((rule) => known.includes(rule)) ? 'knowing' : 'outdated'),
      (error: unknown) => {
        if (isAppError(error) || error === signal.reason) return 'silent';
        throw error;
      },
    );
  const ended = new AbortController();
  const asked = services.map(([, service]) => sort(service));
  let knowing = 0;
  const count = (group: keyof Knowing<Name>) => {
    if (group === 'knowing' && ++knowing === needed) for (const [, service] of services) service.giveUpIfSilent?.(ended.signal);
    return group;
  };
  const sorted = await Promise.all(asked.map((group) => group.then(count))).finally(() => ended.abort());
  const named = (group: keyof Knowing<Name>) => services.flatMap(([name], position) => (sorted[position] === group ? [name] : []));
  return { knowing: named('knowing'), outdated: named('outdated'), silent: named('silent') };
}

/** Sorts the storage nodes of a market by their numbers, which start at 1. The default is the newest market. */
export function nodesKnowing(participant: TradingHome, rules: readonly string[], market?: Hex): Promise<Knowing<number>> {
  const { proxies, place } = tradeTools(participant, {}, market);
  const nodes = proxies(participant.keysOf(0));
  return whoKnows(
    rules,
    nodes.map((node, position) => [position + 1, node]),
    2 * place.market.threshold - 1,
  );
}

/** Sorts the judges of a market by their companies. `isMajority` says whether those who know the rules can decide a sale. */
export async function judgesKnowing(
  authorities: PanelClient,
  rules: readonly string[],
  market: Hex,
): Promise<Knowing<string> & { readonly isMajority: boolean }> {
  const { network, panel } = authorities;
  const sole = soleJudgeOf(network, market);
  const judges = panel.members.filter(({ account }) => account === (sole ?? account));
  const needed = sole === null ? panel.threshold : 1;
  const sorted = await whoKnows(
    rules,
    judges.map((judge) => [judge.name, authorities.clientOf(judge)]),
    needed,
  );
  return { ...sorted, isMajority: sorted.knowing.length >= needed };
}
