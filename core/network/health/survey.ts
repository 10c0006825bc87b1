/**
 * Asks every service of a network (authorities, storage nodes and validators) for its status.
 * The collected responses, called a survey, are the input of the health rules in verdict.ts.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { verbatim } from '../../base/sentence.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import type { Destination } from '../../platform/http/connection/outgoing.ts';
import { ServiceConnection } from '../../platform/http/connection/service-connection.ts';
import { askAll } from '../../platform/http/connection/several-hosts.ts';
import { PROBE_TIMEOUT_MS } from '../../platform/monitoring/readiness.ts';
import { proxyClient } from '../../platform/network-file/proxy-clients.ts';
import { type LocalValidator, surveyWithResponses, timeoutMs, validatorAt } from '../../platform/network-file/validator-survey.ts';
import { reachPath, reachSchema, readinessPath, readinessSchema } from '../../platform/rules/messages/readiness.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../platform/rules/nodes/urls.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { responseTimeout } from '../../platform/system/timeout.ts';
import { shareStatusOf } from '../company/authority-cards.ts';
import { authoritiesOf, type Endpoint, type ServiceSurvey } from './abilities.ts';
import type { Reached } from './outside-reach.ts';
import { loneNodeOf, outsideReachOf } from './reach.ts';

/**
 * Surveys all services in parallel. `ownAccount` identifies the company that runs the survey.
 * `reached` records when another computer last connected to that company's server (its node).
 * `local` lists the company's validators that the network file lacks.
 */
export async function surveyServices(
  network: Network,
  clock: Clock,
  ownAccount: Hex | undefined,
  reached: Reached | undefined,
  local: readonly LocalValidator[],
): Promise<ServiceSurvey> {
  const [authorities, ofAuthorities, { storage, readiness }, chain, own, otherProtocols] = await Promise.all([
    responsesOf(authoritiesOf(network), async (card, signal) => {
      const status = await shareStatusOf(card, network, signal);
      return [card.account, status.account === card.account && status.hasShare];
    }),
    readinessOf(authoritiesOf(network), network, clock),
    surveyStorage(network, clock),
    surveyChain(network, clock, local),
    surveyOwnReach(network, ownAccount),
    surveyProtocols(network, clock),
  ]);
  const loneNode = loneNodeOf(network);
  const reach = loneNode && loneNode.account === ownAccount ? outsideReachOf(loneNode.url, reached, clock.nowMs()) : undefined;
  return { authorities, storage, readiness: new Map([...ofAuthorities, ...readiness]), ...chain, own, reach, otherProtocols };
}

/** Finds the authorities and storage nodes that have another protocol number. */
async function surveyProtocols(network: Network, clock: Clock): Promise<Map<Hex, 'older' | 'newer'>> {
  const services: (Destination & { readonly key: Hex })[] = [
    ...authoritiesOf(network).map((card) => ({ ...card, key: card.account })),
    ...network.proxies.map((proxy) => ({ ...proxy, key: proxy.signingKey })),
  ];
  const differing = new Map<Hex, 'older' | 'newer'>();
  await responsesOf(services, async ({ key, url, authority = network.authority }, signal) => {
    const connection = new ServiceConnection({ url, authority, serviceName: verbatim(url), clock, random: systemRandom });
    await connection.exchange({ method: 'GET', path: '/v1/info', checksProtocol: true, signal }).catch((error: unknown) => {
      if (isAppError(error, 'SERVICE_OUTDATED')) differing.set(key, 'older');
      else if (isAppError(error, 'PROGRAM_OUTDATED')) differing.set(key, 'newer');
      else throw error;
    });
    return [key, true];
  });
  return differing;
}

/** Asks the other companies to connect to our node. A company that is alone has nobody to ask. */
async function surveyOwnReach(network: Network, account: Hex | undefined): Promise<ServiceSurvey['own']> {
  const others = authoritiesOf(network).filter((card) => card.account !== account);
  if (account === undefined || others.length === 0 || !network.nodes?.some((node) => node.account === account)) return undefined;
  const ask = async (card: (typeof others)[number], signal: AbortSignal): Promise<[Hex, boolean]> => {
    const request = { method: 'GET', path: reachPath(account), signal };
    return [card.account, (await authorityConnection(card, network).requestJson(request, reachSchema)).isReached];
  };
  // Allow extra time, because if a firewall blocks our port, each company responds only after its own probe has timed out.
  return { account, reachedBy: await responsesOf(others, ask, timeoutMs + PROBE_TIMEOUT_MS) };
}

async function surveyStorage(network: Network, clock: Clock): Promise<Pick<ServiceSurvey, 'storage' | 'readiness'>> {
  const storage = await responsesOf(network.proxies, async (proxy, signal) => [
    proxy.signingKey,
    await proxyClient(network, proxy).copyStatus(signal),
  ]);
  // A storage node may be slow because it waits for its bucket or for the chain.
  // Ask each one separately, so that a quick response does not shorten the time allowed for the others.
  const responding = network.proxies.filter(({ signingKey }) => storage.has(signingKey));
  const reports = await Promise.all(responding.map((proxy) => readinessOf([proxy], network, clock)));
  return { storage, readiness: new Map(reports.flatMap((report) => [...report])) };
}

async function surveyChain(
  network: Network,
  clock: Clock,
  local: readonly LocalValidator[],
): Promise<Pick<ServiceSurvey, 'endpoints' | 'groups' | 'waitingMs'>> {
  if (network.chain.genesisHash === null) return { endpoints: new Map(), groups: [], waitingMs: null };
  const ofNodes = (network.nodes ?? []).map(({ url }) => nodeUrls(url).chain);
  const [{ listed, survey }, releases] = await Promise.all([
    surveyWithResponses(network, [], clock, local),
    responsesOf(ofNodes, async (url, signal) => [url, await validatorAt(network, url, signal).release()]),
  ]);
  const endpoints = new Map<string, Endpoint>();
  for (const { url, answer } of listed)
    if ('status' in answer)
      endpoints.set(url, { key: answer.status.key, height: answer.status.height, release: releases.get(url) ?? null });
  return { endpoints, groups: survey.groups, waitingMs: survey.waitingMs };
}

function readinessOf(services: readonly Destination[], network: Network, clock: Clock): Promise<ServiceSurvey['readiness']> {
  return responsesOf(services, async ({ url, authority = network.authority }, signal) => {
    const connection = new ServiceConnection({ url, authority, serviceName: verbatim(url), clock, random: systemRandom });
    return [url, await connection.requestJson({ method: 'GET', path: readinessPath, signal }, readinessSchema)];
  });
}

/** Asks all `services` in parallel, and returns their responses as a map. A service that fails or times out is omitted. */
async function responsesOf<Service, Key, Value>(
  services: readonly Service[],
  ask: (service: Service, signal: AbortSignal) => Promise<[Key, Value]>,
  withinMs = timeoutMs,
): Promise<Map<Key, Value>> {
  const timeout = responseTimeout(withinMs);
  const responses = new Map<Key, Value>();
  for (const outcome of await askAll(services, (service, late) => ask(service, AbortSignal.any([late, timeout])))) {
    if (outcome.status === 'fulfilled') responses.set(...outcome.value);
    else if (!isAppError(outcome.reason) && !timeout.aborted) throw outcome.reason;
  }
  return responses;
}
