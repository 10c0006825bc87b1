/**
 * The HTTP bodies of `POST /v2/listing-versions`. A listing (a dataset or feed with a price) gets a new version with each change.
 * With this call, a client asks a storage node for the newest version numbers of many listings at once (docs/spec/catalogue.md).
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';

/** The most listings in one request. This keeps the request within a service's usual limit for a body. */
export const VERSIONS_ASKED_MAX = 500;

export const versionsRequestSchema = z.object({ version: z.literal(2), listingIds: z.array(hexOfLength(32)).max(VERSIONS_ASKED_MAX) });
/** The response. `newest` has the version numbers in the order of the request, with 0 for an unknown listing. */
export const versionNumbersSchema = z.object({ version: z.literal(2), newest: z.array(z.int().min(0)).max(VERSIONS_ASKED_MAX) });
