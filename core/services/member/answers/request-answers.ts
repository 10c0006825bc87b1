/** Answers the operations on requests. */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { Answers, Member } from '../member.ts';
import { requireUpgraded, tradesByVersion2 } from '../trade/tools.ts';
import {
  openRequests,
  ownRequests,
  requestCheck,
  requestClose,
  requestContinue,
  requestDiscard,
  requestGet,
  requestPublish,
} from './requests.ts';

export function requestAnswers(member: Member): Omit<Answers<'requirement.'>, 'requirement.offers' | 'requirement.reclaim'> {
  const { participant } = member;
  return {
    'requirement.open': async () => (tradesByVersion2(participant) ? openRequests(member) : []),
    'requirement.mine': () => ownRequests(member),
    'requirement.get': async ({ requestId }) => {
      const view = await requestGet(member, requestId as Hex);
      if (view === undefined) throw unknownRequirement(requestId as Hex);
      return view;
    },
    'requirement.check': ({ words }) => requestCheck(member, words),
    'requirement.publish': async (request, context) => {
      requireUpgraded(participant);
      return requestPublish(member, request, context);
    },
    'requirement.continue': async ({ requestId }, context) => {
      requireUpgraded(participant);
      return requestContinue(member, requestId as Hex, context);
    },
    'requirement.discard': async ({ requestId }) => {
      await requestDiscard(member, requestId as Hex);
      return {};
    },
    'requirement.close': ({ requestId }) => requestClose(member, requestId as Hex),
  };
}

export function unknownRequirement(requestId: Hex): AppError {
  return new AppError(
    'REQUIREMENT_UNKNOWN',
    {
      what: 'This request is not known here.',
      consequence: 'Nothing was changed.',
      remedy:
        'If you followed a link, check that this profile is in the network that the link belongs to, and that the network is reachable.',
    },
    { data: { requestId } },
  );
}
