/**
 * An evidence file lets an auditor verify a finished trade offline.
 * This file declares the calls with which an owner or a buyer saves one (see operation.ts for the notation), and the schema of a
 * verification's result. Verifying is not among the calls, because it needs no member's home.
 */
import { z } from 'zod';
import { licenceNames } from '../../base/licences.ts';
import { address, id32, line, localizedText, offerIdText, path, savedFile, seconds, wei } from '../../platform/operations/shapes.ts';
import { requirementDescriptionView } from '../../trade/operations/requests.ts';
import { holder, testAssurance, tradeRef } from './protection.ts';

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
  /** The SPDX identifier, if the terms of use are a standard licence. */
  licence: z.enum(licenceNames).nullable(),
  outcome: z.enum(['paid', 'at-fault', 'no-verdict']).nullable(),
  summary: localizedText,
  conditions: requirementDescriptionView,
  /** The owner's column for each requested column. */
  columns: z.array(z.strictObject({ position: z.int(), title: line(300), unit: line(100), decimals: z.int(), rounded: z.boolean() })),
  /** Null if the table is not included. */
  rows: z.int().nullable(),
  /** The request's quality tests. `holds` is the result on the included table, and null without one. */
  tests: z.array(z.strictObject({ test: localizedText, holds: z.boolean().nullable() })),
  testAssurance: testAssurance.nullable(),
  /** The further slots for which the included table is not as offered. */
  falseColumns: z.array(z.int()),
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

/** The result of comparing the tables of two evidence files. dataset/table/compare.ts explains the counts. */
export const comparisonView = z.strictObject({
  trades: z.array(
    evidenceView.pick({ verdict: true, offerId: true, owner: true, buyer: true, outcome: true, summary: true }).extend({
      file: line(300),
      /** Null on an external chain. */
      boughtAt: seconds.nullable(),
      exclusiveUntil: seconds.nullable(),
    }),
  ),
  rows: z.array(z.int()),
  common: z.int(),
  columns: z.array(z.strictObject({ titles: z.array(line(300)), compared: z.int(), equal: z.int() })),
  /** What the tables have in common, and what to do next. */
  findings: z.array(localizedText),
});
export type ComparisonView = z.infer<typeof comparisonView>;

export const evidenceOperations = {
  /** Lists what the evidence would reveal, without and with the traded data. `revealsWithData` is null if this home lacks the data. */
  'evidence.plan': holder.query(
    tradeRef,
    z.strictObject({ reveals: z.array(localizedText), revealsWithData: z.array(localizedText).nullable() }),
    [],
  ),
  /** Writes the evidence file. With `keepsExisting`, it fails instead of replacing a file. */
  'evidence.save': holder.task(
    tradeRef.extend({ path, withData: z.boolean(), keepsExisting: z.boolean().exactOptional() }),
    savedFile.extend({ bytes: z.int().exactOptional() }),
    { windowRequest: (request) => request.omit({ path: true }) },
  ),
} as const;
