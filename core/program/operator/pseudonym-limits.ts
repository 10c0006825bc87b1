/** Reads and sets a member's limit of pseudonyms at the company's own authority service (docs/spec/membership.md#admissions). */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { pseudonymLimitSchema } from '../../platform/rules/membership/pseudonym-limit.ts';

/** Returns the member's limit. If `wanted` is given, it becomes the limit first. */
export async function pseudonymLimitAt({ connection, signer }: AuthorityOperatorClient, applicationId: string, wanted?: number) {
  const reading = { method: 'GET', path: `/v3/pseudonym-limits/${applicationId}`, signer };
  const request = wanted === undefined ? reading : { ...reading, method: 'POST', value: { version: 3, pseudonymsMax: wanted } };
  try {
    const { pseudonymsMax } = await connection.requestJson(request, pseudonymLimitSchema);
    return { applicationId, pseudonymsMax };
  } catch (error) {
    if (!isAppError(error, 'NOT_FOUND')) throw error;
    throw new AppError('PSEUDONYM_LIMITS_UNSUPPORTED', {
      what: 'Your authority service runs an older version, which has the same limit of pseudonyms for all members.',
      consequence: 'Nothing was changed.',
      remedy: 'Update Vouchsafe on your node, and restart the node.',
    });
  }
}
