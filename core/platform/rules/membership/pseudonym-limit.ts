/** The limit on a member's pseudonyms, including its delegates, and the messages about it (docs/spec/membership.md#admissions). */
import { z } from 'zod';

export const PSEUDONYMS_MAX = 1024;
/** The limit with which a new member starts. No member has a lower one. */
export const NEWCOMER_PSEUDONYMS_MAX = 16;

export const pseudonymLimit = z.int().min(NEWCOMER_PSEUDONYMS_MAX).max(PSEUDONYMS_MAX);

/** The request and the response of `POST /v3/pseudonym-limits/ID`, and the response of its `GET`. */
export const pseudonymLimitSchema = z.object({ version: z.literal(3), pseudonymsMax: pseudonymLimit });

/** The response to `GET /v3/pseudonym-limits`, for another authority. The keys are ids of applications. */
export const pseudonymLimitsSchema = z.object({ version: z.literal(3), limits: z.record(z.string(), pseudonymLimit) });
