import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { AuthorityOperatorClient } from '../../../../../core/platform/clients/authority.ts';
import { approvalsMissing } from '../../../../../core/platform/rules/authorities/approvals.ts';
import { withReason } from '../../../../../core/program/operator/proposals.ts';

test('a saved proposal whose reason is lost does not advise repeating the action', async () => {
  const outage = new AppError('SERVICE_UNREACHABLE', { what: 'No answer.', consequence: 'It is safe to repeat.', remedy: 'Try again.' });
  const authority = { decide: () => Promise.reject(outage) } as unknown as AuthorityOperatorClient;
  const waiting = approvalsMissing(['Birch'], `0x${'11'.repeat(32)}`);
  await expect(withReason(authority, 'Refund', Promise.reject(waiting))).rejects.toMatchObject({
    code: 'AUTHORITIES_WAITING',
    text: { consequence: `${waiting.text.consequence} Your reason may be missing from it. No answer.`, remedy: waiting.text.remedy },
  });
});
