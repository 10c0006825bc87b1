/** Reads and sets a member's limit of pseudonyms at the company's own authority service (docs/spec/membership.md#admissions). */

import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { pseudonymLimitSchema } from '../../platform/rules/membership/pseudonym-limit.ts';

/** Returns the member's limit. If `wanted` is given, it becomes the limit first. */
export async function pseudonymLimitAt({ connection, signer }: AuthorityOperatorClient, applicationId: string, wanted?: number) {
  const reading = { method: 'GET', path: `/v3/pseudonym-limits/${applicationId}`, signer };
  const request = wanted === undefined ? reading : { ...reading, method: 'POST', value: { version: 3, pseudonymsMax: wanted } };
  const { pseudonymsMax } = await connection.requestJson(request, pseudonymLimitSchema);
  return { applicationId, pseudonymsMax };
}
