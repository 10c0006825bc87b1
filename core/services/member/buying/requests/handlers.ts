/** Handles the operations on a buyer's own requests. */

import { AppError, isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { requireUpgraded } from '../../../network/upgraded.ts';
import { exportPurchases } from '../../history/trades/request-export.ts';
import type { Handlers, Member } from '../../work/member.ts';
import {
  ownRequests,
  requestCheck,
  requestClose,
  requestContinue,
  requestDiscard,
  requestGet,
  requestPublish,
  requireOwn,
} from './own-requests.ts';

export function requestHandlers(member: Member) {
  const { participant } = member;
  return {
    'requirement.export': (asked, caller) => exportPurchases(member, asked, caller),
    'requirement.mine': (asked, { isCommand }) => {
      if (isCommand) requireUpgraded(participant);
      return ownRequests(member, asked);
    },
    'requirement.get': async ({ requestId }, { isCommand }) => {
      try {
        return await requestGet(member, requestId as Hex);
      } catch (error) {
        throw !isCommand && isAppError(error, 'REQUIREMENT_UNKNOWN') ? unknownRequirement(requestId as Hex) : error;
      }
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
      await requireOwn(member, requestId as Hex);
      await requestDiscard(member, requestId as Hex);
      return {};
    },
    'requirement.close': ({ requestId }) => requestClose(member, requestId as Hex),
  } satisfies Partial<Handlers>;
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
