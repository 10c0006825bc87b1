/** Joins the answers on requests and offers. */

import type { Answers, Member } from '../member.ts';
import { withVersion1 } from '../version-1/overlay.ts';
import { offerAnswers } from './offer-answers.ts';
import { requestAnswers } from './request-answers.ts';

export function tradeAnswers(member: Member): Answers<'requirement.' | 'offer.' | 'purchase.' | 'received.' | 'version1.'> {
  return withVersion1(member, { ...requestAnswers(member), ...offerAnswers(member) });
}
