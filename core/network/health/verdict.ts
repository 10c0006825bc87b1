/**
 * Evaluates a survey of a network's services: whether members can trade, how many more failures the network tolerates, and which problems
 * (findings) the operator should see (docs/spec/health.md#health-of-a-network).
 * `node status`, the app's Overview, the metrics and the webhook all use these rules. They do no input or output.
 */
import { english } from '../../base/sentence.ts';
import { trustOf } from '../../platform/network-file/trust-view.ts';
import { hasDevelopmentKeys } from '../../platform/operations/network.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { type Finding, findingView, type NetworkHealth } from '../operations/network-health.ts';
import { type Abilities, abilitiesOf, authoritiesOf, everyService, type ServiceSurvey } from './abilities.ts';
import { isEnough, mayWork, paceOf, type Spare, spareOf, works } from './capacity.ts';
import { findingOf, problems } from './problems.ts';
import { loneNodeOf, notReached } from './reach.ts';

/** Findings that are omitted while no chain endpoint works, because they are only symptoms of that failure. */
export const followsFromNoChain: readonly Finding['code'][] = ['no-majority', 'no-storage', 'chain-unreadable', 'task-blocked'];

/** Returns the network's health. `local` adds the findings that only this computer can see, such as an overdue backup. */
export function verdictOf(network: Network, survey: ServiceSurvey, local: readonly Finding[] = []): NetworkHealth {
  const abilities = abilitiesOf(network, survey);
  const confirmedSpare = spareOf(network, abilities, works);
  const optimisticSpare = spareOf(network, abilities, mayWork);
  const pace = paceOf(survey.waitingMs);
  const waitedSeconds = survey.waitingMs === null ? null : Math.floor(survey.waitingMs / 1000);
  const ofServices = [...shortages(optimisticSpare), ...serviceFindings(abilities), ...tasksOutsideNodes(network, survey)];
  const findings = [...ofServices.filter(({ code }) => optimisticSpare.endpoints >= 0 || !followsFromNoChain.includes(code)), ...local];
  if (pace !== 'normal') findings.push(findingOf(problems.waiting(waitedSeconds ?? 0), pace === 'stopped' ? 'critical' : 'warning'));
  const loneNode = loneNodeOf(network);
  if (loneNode !== undefined && survey.reach?.state === 'never') findings.push(findingOf(notReached(loneNode.url), 'info'));
  if (hasDevelopmentKeys(trustOf(network))) findings.push(findingOf(problems.developmentKeys, 'info'));
  const rank = ({ severity }: Finding) => findingView.shape.severity.options.indexOf(severity);
  findings.sort((left, right) => rank(left) - rank(right));

  const isCertain = isEnough(confirmedSpare) && pace === 'normal';
  const shown = (kind: keyof Spare) => (optimisticSpare[kind] < 0 ? -1 : Math.max(0, confirmedSpare[kind]));
  const worksWithout = (name: string) => isEnough(spareOf(network, abilities, (service) => works(service) && service.company !== name));
  const hasCompanies = network.nodes !== undefined && loneNode === undefined;
  return {
    trading: findings[0]?.severity === 'critical' ? 'stopped' : isCertain ? 'possible' : 'unknown',
    waitedSeconds,
    spare: {
      validators: network.chain.genesisHash === null ? null : pace === 'stopped' ? -1 : shown('validators'),
      authorities: shown('authorities'),
      storage: Math.min(shown('storage'), shown('catalogue')),
    },
    toleratesCompanyFailure: hasCompanies ? isCertain && authoritiesOf(network).every(({ name }) => worksWithout(name)) : null,
    reach: survey.reach ?? null,
    findings,
  };
}

function shortages({ validators, endpoints, authorities, storage, catalogue }: Spare): Finding[] {
  return [
    (validators < 0 || endpoints < 0) && problems.noBlocks,
    authorities < 0 && problems.noMajority,
    storage < 0 && problems.noStorage,
    storage >= 0 && catalogue < 0 && problems.noCatalogue,
  ]
    .filter((problem) => problem !== false)
    .map((problem) => findingOf(problem, 'critical'));
}

/**
 * A company normally runs its services together as a node, which shows failing background tasks and their errors to its own operator.
 * This function reports such tasks for the services that run on their own.
 */
function tasksOutsideNodes(network: Network, { readiness }: ServiceSurvey): Finding[] {
  const ofNodes = (network.nodes ?? []).flatMap(({ account, storage }) => [account, ...storage]);
  const authorities = authoritiesOf(network).filter(({ account }) => !ofNodes.includes(account));
  const storage = network.proxies.filter(({ signingKey }) => !ofNodes.includes(signingKey));
  return [...authorities, ...storage]
    .filter(({ url }) => readiness.get(url)?.hasBlockedTask)
    .map(({ url }) => findingOf(problems.taskBlockedAt(url), 'warning'));
}

/** Returns the services' problems as findings, with each problem listed only once for each company. */
export function serviceFindings(abilities: Abilities): Finding[] {
  return [...Map.groupBy(everyService(abilities), ({ company }) => company)].flatMap(([company, services]) => {
    if (company !== null && services.every(({ ability, problem }) => ability === 'unable' && problem?.code === 'service-offline'))
      return findingOf(problems.companyOffline, 'warning', company);
    const all = services.flatMap(({ problem }) => problem ?? []);
    const distinct = new Map(all.map((problem) => [problem.code === 'clock' ? problem.code : english(problem.what), problem]));
    return [...distinct.values()].map((problem) => findingOf(problem, problem.code === 'unknown' ? 'info' : 'warning', company));
  });
}
