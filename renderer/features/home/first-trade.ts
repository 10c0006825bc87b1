/**
 * Computes a profile's progress through the checklist "Your first trade" on the Home screen. The progress is derived from the profile's
 * trades. Only the last step of the sample network's checklist, viewing how the trade was protected, is stored as a setting.
 */

import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { isOver } from '../../../core/trade/operations/offer-states.ts';
import { type ProfileView, sampleNetworkName } from '../../../electron/views.ts';
import { stagesOf } from '../my-offers/offer-turn.ts';
import type { UnderWay } from './waiting.ts';

/** The checklist's steps for each role. In the sample network, the user acts as both buyer and owner. */
const paths = {
  sample: ['ask', 'offer', 'buy', 'see'],
  owner: ['join', 'import', 'offer', 'paid'],
  consumer: ['join', 'ask', 'wait', 'buy', 'receive'],
} as const;

export interface FirstStep {
  readonly id: (typeof paths)[keyof typeof paths][number];
  readonly isDone: boolean;
  /** The route of the screen for this step. */
  readonly to: string;
  readonly by: ProfileView;
}

export interface FirstTrade {
  readonly isSample: boolean;
  readonly steps: readonly FirstStep[];
  /** The next step. Undefined once all steps are done. */
  readonly next: FirstStep | undefined;
  /** Whether the program is working on the next step. */
  readonly isInProgress: boolean;
  /** The screen that the checklist points to once all steps are done. */
  readonly result: Pick<FirstStep, 'to' | 'by'> & { readonly id: 'earnings' | 'received' | 'validators' };
}

export function firstTrade(world: UnderWay, profile: ProfileView): FirstTrade {
  const sampleProfiles = [profile, ...world.app.profiles].filter(
    ({ networkId, networkName }) => networkId !== null && networkId === profile.networkId && networkName === sampleNetworkName,
  );
  const profileWithRole = (role: RoleName) => sampleProfiles.find(({ roles }) => roles.includes(role)) ?? profile;
  const isSample = profileWithRole('owner') !== profileWithRole('consumer');
  const buysFirst = !profile.roles.includes('owner') || (world.mine.all > 0 && world.datasets.total === 0);
  const states = stepStates(world, isSample);
  const steps = paths[isSample ? 'sample' : buysFirst ? 'consumer' : 'owner'].map((id): FirstStep => {
    const [isDone, to] = states[id];
    const isPaid = world.paidOfferId !== null;
    const by = profileWithRole(['ask', 'buy', 'see'].includes(id) ? 'consumer' : 'owner');
    return { id, isDone: id === 'see' ? isPaid && isDone : isPaid || isDone, to, by };
  });
  // While the membership is still loading, do not show "join" as the next step.
  const next = steps.find(({ id, isDone }) => !isDone && (id !== 'join' || world.identity !== null));
  const outcome: FirstTrade['result'] = buysFirst
    ? { id: 'received', to: `/received/${world.paidOfferId}`, by: profileWithRole('consumer') }
    : { id: 'earnings', to: '/earnings', by: profile };
  return {
    isSample,
    steps,
    next,
    isInProgress: next?.by.id === profile.id && !['ask', 'see'].includes(next.id) && world.offers.some(({ isInProgress }) => isInProgress),
    result: isSample ? { id: 'validators', to: `/network/${profile.networkId}/validators`, by: profile } : outcome,
  };
}

function stepStates(
  { offers, datasets, open, mine, identity, app, paidOfferId }: UnderWay,
  isSample: boolean,
): Record<FirstStep['id'], readonly [isDone: boolean, to: string]> {
  const reached = (stage: number) => offers.find((each) => !isOver(each) && stagesOf(each)[stage]?.state === 'done');
  const offer = reached(1) ?? reached(0);
  const isOffered = offer !== undefined;
  const at = (screen: string, id: string | undefined) => (id === undefined ? screen : `${screen}/${id}`);
  const request = at('/requirements', offer?.requestId);
  return {
    join: [identity?.state === 'enrolled', '/settings/identity'],
    import: [datasets.total > 0, '/datasets/import'],
    ask: [isOffered || open.open > 0 || mine.open > 0, isSample ? '/requirements/new/sample' : '/requirements/new'],
    offer: [isOffered, at('/open-requirements', open.items[0]?.requirement.requestId ?? (isSample ? mine.items[0]?.requestId : undefined))],
    wait: [isOffered, request],
    // In the sample, this step is done only once the data has arrived.
    buy: [!isSample && reached(1) !== undefined, request],
    see: [isSample && app.settings.hasSeenProtection === true, `/received/${paidOfferId}/protection`],
    receive: [false, request],
    paid: [false, at('/grants', offer?.offerId)],
  };
}
