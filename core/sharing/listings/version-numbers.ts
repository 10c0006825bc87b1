/** The messages of `POST /v2/listing-versions`, which names the newest version of many listings at once (docs/spec/listings.md). */
import { z } from 'zod';
import { hexOfLength } from '../enrolment.ts';

/** The request must fit into a service's usual limit for a body. */
export const VERSIONS_ASKED_MAX = 500;

export const versionsRequestSchema = z.object({ version: z.literal(2), listingIds: z.array(hexOfLength(32)).max(VERSIONS_ASKED_MAX) });
/** In the order of the request. An unknown listing has 0. */
export const versionNumbersSchema = z.object({ version: z.literal(2), newest: z.array(z.int().min(0)).max(VERSIONS_ASKED_MAX) });
