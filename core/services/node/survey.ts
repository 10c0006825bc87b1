/** Asks every service of a network how it is doing. */
import { ValidatorClient } from '../../adapters/chain/validator-client.ts';
import type { ProxyClient } from '../../adapters/http/clients/proxy.ts';
import { askAll } from '../../adapters/http/connection/several-hosts.ts';
import { responseTimeout } from '../../adapters/system/timeout.ts';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { CopyStatus } from '../../sharing/copies.ts';
import { issuerAt } from '../../sharing/network-certificates.ts';
import type { Network } from '../../sharing/network-file.ts';
import { shareStatusOf } from '../company/authority-cards.ts';
import { proxyClients } from '../network/proxy-clients.ts';
import { type MemberState, surveyNetwork, timeoutMs } from '../network/validator-survey.ts';

/** The maps hold only the services that answered. */
export interface ServiceSurvey {
  /** Whether an authority has its share, by its account. */
  readonly authorities: ReadonlyMap<Hex, boolean>;
  /** The chain endpoints, by URL. `key` is that of the validator behind the endpoint. */
  readonly endpoints: ReadonlyMap<string, { readonly key: Hex; readonly height: number; readonly release: string }>;
  /** The storage nodes of the newest market, by signing key. A release without copies has null. */
  readonly storage: ReadonlyMap<Hex, CopyStatus | null>;
  /** Empty if no validator answers. */
  readonly groups: readonly (readonly { readonly key: Hex; readonly state: MemberState }[])[];
}

export async function surveyServices(network: Network): Promise<ServiceSurvey> {
  const [authorities, endpoints, storage, { groups }] = await Promise.all([
    responsesOf(network.authorities?.members ?? [], async (card, signal) => {
      const status = await shareStatusOf(card, network, signal);
      return [card.account, status.account === card.account && status.hasShare];
    }),
    responsesOf(network.chain.rpcUrls, async (url, signal) => {
      const client = new ValidatorClient(url, timeoutMs, issuerAt(network, url), signal);
      const [{ key, height }, release] = await Promise.all([client.status(), client.release()]);
      return [url, { key, height, release }];
    }),
    responsesOf(network.proxies, async (proxy, signal) => {
      const client = proxyClients(network, [proxy])[0] as ProxyClient;
      return [proxy.signingKey, await client.copyStatus(signal)];
    }),
    surveyNetwork(network),
  ]);
  return { authorities, endpoints, storage, groups };
}

async function responsesOf<Service, Key, Value>(
  services: readonly Service[],
  ask: (service: Service, signal: AbortSignal) => Promise<[Key, Value]>,
): Promise<Map<Key, Value>> {
  const timeout = responseTimeout(timeoutMs);
  const responses = new Map<Key, Value>();
  for (const outcome of await askAll(services, (service, late) => ask(service, AbortSignal.any([late, timeout])))) {
    if (outcome.status === 'fulfilled') responses.set(...outcome.value);
    else if (!isAppError(outcome.reason) && !timeout.aborted) throw outcome.reason;
  }
  return responses;
}
