/** Saving the evidence of a trade, and the result of verifying it. Verifying needs no home, so it is no operation of a member. */
import { z } from 'zod';
import { vault } from './operation.ts';
import { requirementWordsView } from './requests.ts';
import { address, id32, line, localizedText, offerIdText, offerRef, path, savedFile, seconds, wei } from './shapes.ts';

export const evidenceView = z.strictObject({
  /** With `needs-chain`, all checks have passed, but only an external chain shows whether the transactions took effect. */
  verdict: z.enum(['verified', 'needs-chain']),
  network: line(80),
  networkCode: line(40),
  offerId: offerIdText,
  requestId: id32,
  datasetId: id32,
  owner: address,
  buyer: address,
  price: wei,
  /** The hash of the terms of use. */
  terms: id32.nullable(),
  outcome: z.enum(['paid', 'at-fault', 'no-verdict']).nullable(),
  summary: localizedText,
  conditions: requirementWordsView,
  /** The owner's column for each requested column. */
  columns: z.array(z.strictObject({ position: z.int(), title: line(300), unit: line(100), decimals: z.int(), rounded: z.boolean() })),
  /** Null if the table is not included. */
  rows: z.int().nullable(),
  steps: z.array(
    z.strictObject({
      step: z.enum(['request', 'record', 'offer', 'purchase', 'ending']),
      transaction: id32,
      block: z.int().nullable(),
      time: seconds.nullable(),
    }),
  ),
  checks: z.array(localizedText),
  notProved: z.array(localizedText),
});
export type EvidenceView = z.infer<typeof evidenceView>;

const choice = offerRef.extend({ withData: z.boolean() });

export const evidenceOperations = {
  /** Says what the file would reveal. `hasData` says whether this home can add the table. */
  'evidence.plan': vault.query(choice, z.strictObject({ reveals: z.array(localizedText), hasData: z.boolean() })),
  /** `keepsExisting` refuses to replace a file. */
  'evidence.save': vault.task(
    choice.extend({ path, keepsExisting: z.boolean().exactOptional() }),
    savedFile.extend({ bytes: z.int().exactOptional() }),
    { saveAs: 'evidence.zip', windowRequest: (request) => request.omit({ path: true }) },
  ),
} as const;
