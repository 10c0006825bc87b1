/** Asks every service of a network how it is doing. */
import { ValidatorClient } from '../../adapters/chain/validator-client.ts';
import { ServiceConnection } from '../../adapters/http/connection/service-connection.ts';
import { askAll } from '../../adapters/http/connection/several-hosts.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import { responseTimeout } from '../../adapters/system/timeout.ts';
import { isAppError } from '../../base/app-error.ts';
import type { Clock } from '../../base/ports.ts';
import { verbatim } from '../../base/sentence.ts';
import { issuerAt } from '../../sharing/network-certificates.ts';
import type { Network } from '../../sharing/network-file.ts';
import { readinessPath, readinessSchema } from '../../sharing/readiness.ts';
import { shareStatusOf } from '../company/authority-cards.ts';
import { proxyClient } from '../network/proxy-clients.ts';
import { surveyNetwork, timeoutMs } from '../network/validator-survey.ts';
import { authoritiesOf, type ServiceSurvey } from './abilities.ts';

export async function surveyServices(network: Network, clock: Clock): Promise<ServiceSurvey> {
  const isOwnChain = network.chain.genesisHash !== null;
  const [authorities, endpoints, storage, readiness, { groups, waitingMs }] = await Promise.all([
    responsesOf(authoritiesOf(network), async (card, signal) => {
      const status = await shareStatusOf(card, network, signal);
      return [card.account, status.account === card.account && status.hasShare];
    }),
    responsesOf(isOwnChain ? network.chain.rpcUrls : [], async (url, signal) => {
      const client = new ValidatorClient(url, timeoutMs, issuerAt(network, url), signal);
      const [{ key, height }, release] = await Promise.all([client.status(), client.release()]);
      return [url, { key, height, release }];
    }),
    responsesOf(network.proxies, async (proxy, signal) => [proxy.signingKey, await proxyClient(network, proxy).copyStatus(signal)]),
    responsesOf([...authoritiesOf(network), ...network.proxies], async (service, signal) => {
      const { url, authority = network.authority } = service;
      const connection = new ServiceConnection({ url, authority, serviceName: verbatim(url), clock, random: systemRandom });
      return [url, await connection.requestJson({ method: 'GET', path: readinessPath, signal }, readinessSchema)];
    }),
    isOwnChain ? surveyNetwork(network, [], clock) : { groups: [], waitingMs: null },
  ]);
  return { authorities, endpoints, storage, readiness, groups, waitingMs };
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
