/**
 * Collects the status of a node, the set of services that one company runs from the folder `home`, for `vouchsafe node status` and the
 * app's Overview. The status covers the network's health, pending changes, disk space, and whether the node can be switched off.
 * This also works while the node is stopped.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import type { Clock } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { renewedNetwork } from '../../platform/network-file/renewal.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { hasJoined } from '../authority/home.ts';
import { readChainState } from '../company/duties.ts';
import { localValidatorsIn } from '../company/local-validators.ts';
import { readNode } from '../company/node-folder.ts';
import { companyStatuses } from '../health/company-status.ts';
import { diskForecastIn } from '../health/disk-forecast.ts';
import { localFindingsIn } from '../health/local-findings.ts';
import { reachedIn } from '../health/outside-reach.ts';
import { surveyServices } from '../health/survey.ts';
import { type CountRequests, switchOffAdvice, tradeRefusal } from '../health/switch-off.ts';
import { verdictOf } from '../health/verdict.ts';
import type { NetworkHealth } from '../operations/network-health.ts';
import type { ChangeStatus, NodeStatusView } from '../operations/node-status.ts';
import { type NodeCard, networkNodeOf, nodeAddress } from '../rules/nodes/card.ts';
import { foundingStep } from '../rules/nodes/founding-progress.ts';
import { layoutLimits } from '../rules/nodes/layout.ts';
import { planStep } from '../rules/nodes/plan-progress.ts';
import { foundingAt } from './founding.ts';
import { membershipOf } from './membership.ts';
import { plansAt } from './plans.ts';

type NetworkStatus = NetworkHealth & Pick<NodeStatusView, 'network' | 'chain' | 'membership' | 'companies' | 'limits' | 'switchOff'>;

const withoutNetwork: Omit<NetworkStatus, 'findings'> = {
  network: null,
  chain: null,
  membership: 'waiting',
  trading: 'unknown',
  waitedSeconds: null,
  spare: { validators: null, authorities: -1, storage: -1 },
  toleratesCompanyFailure: null,
  reach: null,
  companies: [],
  limits: [],
  switchOff: { answer: 'for-now', reasons: [say`The node has no network yet. It must run to receive an invitation.`] },
};

/** Returns the status of the node in `home`. @throws AppError `NODE_MISSING`, `NODE_FILE_DAMAGED`, `HOME_*` */
export async function nodeStatus(
  home: string,
  ownAuthority: () => Promise<AuthorityOperatorClient>,
  countRequests: CountRequests,
  clock = systemClock,
): Promise<NodeStatusView> {
  const { card, place } = await readNode(home);
  const authority = await ownAuthority();
  const [{ changes, authorityError }, status] = await Promise.all([
    changesAt(home, authority),
    networkStatus(home, card, countRequests, clock),
  ]);
  // When several companies found a network, only the proposing company gets a progress report from its authority (its key service).
  // For the other companies, the genesis document shows that the founding has begun.
  const isFounding = status.membership === 'waiting' && existsSync(join(home, 'pkg', 'genesis.json'));
  if (isFounding || changes.some(({ isApproved }) => isApproved))
    status.switchOff = { answer: 'no', reasons: [say`An approved change is under way. Wait until it has ended.`] };
  const { port, validatorPort } = place;
  const disk = await diskForecastIn(home, clock.nowMs());
  return { name: card.authority.name, address: nodeAddress(card), port, validatorPort, authorityError, changes, disk, ...status };
}

async function networkStatus(home: string, card: NodeCard, countRequests: CountRequests, clock: Clock): Promise<NetworkStatus> {
  const local = await localFindingsIn(home, clock.nowMs());
  if (!hasJoined(home)) return { ...withoutNetwork, findings: local.filter(({ code }) => code === 'task-blocked') };
  const { network } = await renewedNetwork(home);
  const { account, storage, validators } = networkNodeOf(card);
  const reached = await reachedIn(join(home, 'front'));
  const survey = await surveyServices(network, clock, account, reached, await localValidatorsIn(join(home, 'pkg')));
  // The node's card, its signed list of keys, omits validators that the command `network create` made in this folder.
  // The stored chain state includes them.
  const running = (await readChainState(home))?.own ?? [];
  const advice = switchOffAdvice(network, survey, { account, storage, validators: [...validators, ...running] });
  const refusal = advice.answer === 'for-good' ? await tradeRefusal(network, storage, countRequests, clock.nowMs()) : null;
  return {
    network: network.name,
    chain: network.closed ? 'closed' : 'open',
    membership: membershipOf(card, network),
    ...verdictOf(network, survey, local),
    companies: companyStatuses(network, survey, account),
    limits: network.nodes === undefined ? [] : layoutLimits(network.nodes.length),
    switchOff: refusal === null ? advice : { answer: 'no', reasons: [refusal] },
  };
}

async function changesAt(home: string, authority: AuthorityOperatorClient): Promise<Pick<NodeStatusView, 'changes' | 'authorityError'>> {
  try {
    const plans = (await plansAt(authority)).filter(({ state }) => state === 'approvals' || state === 'running');
    const changes = plans.map((plan): ChangeStatus => {
      const { id, code, state, error } = plan;
      return { id, code, isApproved: state === 'running', step: planStep(plan), error };
    });
    const founding = hasJoined(join(home, 'pkg')) ? null : await foundingAt(authority);
    if (founding !== null) {
      const { id, code, stage, error } = founding;
      changes.push({ id, code, isApproved: stage !== 'approvals', step: foundingStep(founding), error });
    }
    return { changes, authorityError: null };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { changes: [], authorityError: error.sentences.what };
  }
}
