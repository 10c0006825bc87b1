/**
 * When several companies run a network, one company proposes an action, such as a payment, and the others approve or refuse it.
 * This module prepares such proposals for display, with the companies' comments, and attaches our operator's reason to a new proposal.
 */

import { afterEffect, isAppError } from '../../base/app-error.ts';
import { isHex } from '../../base/bytes.ts';
import { type LocalizedText, listed, say } from '../../base/sentence.ts';
import type { ProposalView } from '../../network/operations/operator-views.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import type { Approval } from '../../platform/rules/authorities/approvals.ts';

export function describeProposalForOperator(approval: Approval): ProposalView {
  const { id, words, proposer, signed, needed, untilMs, state, outcome, comments = [], awaited = [] } = approval;
  const remarks: LocalizedText[] = outcome === undefined ? [] : [outcome];
  // Quote another company's text as JSON, so that it cannot be mistaken for a statement of this program.
  const quoted = JSON.stringify;
  for (const { company, isRefusal, reason, member } of comments) {
    if (member !== undefined && member !== approval.member)
      remarks.push(say`According to ${company}, the account belongs to ${quoted(member)}.`);
    if (isRefusal) remarks.push(say`${company} refused.`);
    if (reason !== '') remarks.push(say`Reason given by ${company}: ${quoted(reason)}`);
  }
  if (approval.reason) remarks.push(say`Your reason: ${quoted(approval.reason)}`);
  const isOpen = state === 'waiting' || state === 'approved' || state === 'refused';
  const waitsFor = isOpen ? awaited.filter((company) => !signed.includes(company)) : [];
  return { id, words, proposer, signed, waitsFor, needed, untilMs, state, remarks };
}

/** Waits for `action`. If the action's proposal still needs approvals, attaches `reason` to it for the other companies to see. */
export async function withReason<Result>(authority: AuthorityOperatorClient, reason: string, action: Promise<Result>): Promise<Result> {
  try {
    return await action;
  } catch (error) {
    if (reason !== '' && isAppError(error, 'AUTHORITIES_WAITING') && isHex(error.data.proposal))
      await authority.decide(error.data.proposal, 'approved', reason).catch((failure: unknown) => {
        if (!isAppError(failure)) throw failure;
        // The failure's own advice is to repeat the action, which could make a second proposal.
        const consequence = listed([error.sentences.consequence, say`Your reason may be missing from it.`, failure.sentences.what], ' ');
        throw afterEffect(error, { consequence });
      });
    throw error;
  }
}
