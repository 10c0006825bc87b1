/** Derives the responses about a troubled network from those of the recorded one. */
import { resilienceOf } from '../../../core/consensus/resilience.ts';
import { findingOf, problems } from '../../../core/network/health/problems.ts';
import type { MemberView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { Responses } from './recorded.ts';
import { ids, recorded } from './recording.ts';

export const health = recorded('owner', 'ownNetwork.health', {});
export const validators = recorded('owner', 'ownNetwork.validators', {});

export function validatorsWith(groups: MemberView[][]): ValidatorsView {
  const strengths = groups.map((members) => ({ members: members.length, able: members.filter(({ state }) => state === 'running').length }));
  const resilience = resilienceOf(strengths);
  const primary = resilience.makesBlocks ? validators.primary : null;
  return { ...validators, groups, primary, resilience: { ...resilience, groups: [...resilience.groups] } };
}

/** Answers for a network in which these groups are stopped. They count from 1, as on the screen. */
export function withoutGroups(...stopped: number[]): Responses {
  const down = { state: 'unreachable', role: null, height: null, lag: null, connections: null } as const;
  const seen = validatorsWith(
    validators.groups.map((members, index) => members.map((member) => (stopped.includes(index + 1) ? { ...member, ...down } : member))),
  );
  const { makesBlocks, membersToSpare } = seen.resilience;
  const finding = makesBlocks ? findingOf(problems.validatorOffline, 'warning') : findingOf(problems.noBlocks, 'critical');
  const stoppedIds = stopped.map((number) => `validator-${ids.network}-${number}`);
  return {
    'ownNetwork.validators': seen,
    'ownNetwork.health': {
      ...health,
      trading: makesBlocks ? 'possible' : 'stopped',
      spare: { ...health.spare, validators: membersToSpare },
      findings: [finding, ...health.findings],
    },
    'app.services': recorded('owner', 'app.services', {}).filter(({ id }) => !stoppedIds.includes(id)),
  };
}
