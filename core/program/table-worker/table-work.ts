/**
 * In the desktop app, the vault (the process that holds a profile's keys) passes work on datasets to a separate data process. This file
 * lists the asynchronous methods of `TableWorker` that it may call, with the schemas of their arguments. Both processes validate the
 * arguments. The schemas also determine which encrypted folders a call opens, so the data process gets only those folders' keys.
 */

import { z } from 'zod';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { importOptionsSchema } from '../../dataset/import/options.ts';
import { cutChoice } from '../../dataset/table/cut-choice.ts';
import { exportFormats } from '../../dataset/table/exported.ts';
import { columnOutliersShape } from '../../dataset/table/outliers.ts';
import { columnShape } from '../../dataset/table/payload.ts';
import { previewLevel } from '../../dataset/table/preview-shape.ts';
import { sizeBoundSchema } from '../../dataset/table/size-limit.ts';
import { limitSchema } from '../../features/alarms/rules/limits.ts';
import { templateSchema } from '../../features/feeds/rules/template.ts';
import {
  batchShape,
  compactChoice,
  growingTarget,
  paidDeliveries,
  wantedPeriods,
  writtenCheck,
} from '../../features/feeds/tables/shapes.ts';
import { listingSchema, periodNumber } from '../../features/listings/rules/listing.ts';
import { cadenceSchema } from '../../features/periods/rules/periods.ts';
import { fileBytesMax, largestDelivery } from '../../features/periods/rules/size-bound.ts';
import { offerIdText, path } from '../../platform/operations/shapes.ts';
import { deliverySchema } from '../../platform/rules/market/delivery-claim.ts';
import { sealedForSchema } from '../../platform/rules/market/sealed-payload.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { folderName } from '../../platform/tables/home-folders.ts';
import type { TableWorker } from '../../platform/tables/home-tables.ts';
import { columnMappingShape } from '../../proofs/conditions/column-mapping.ts';
import { parseRequirement, REQUEST_SLOTS_MAX, type Requirement } from '../../proofs/conditions/requirement.ts';
import { type ProvedStatement, provedStatementSchema } from '../../proofs/proof.ts';
import { bytes, folderKeys, label } from './work-shapes.ts';

/** A 32-byte value for which the data process gets no folder key, unlike `id` below. */
const hash = hexOfLength(32);
/**
 * The id of a dataset. An argument with this schema, with `datasetWithSeed` or with `offerIdText` names a folder.
 * The data process gets that folder's key.
 */
const id = hexOfLength(32);
const datasetWithSeed = z.object({ datasetId: id, seed: id });
const position = z.int().min(0).max(100_000);
const proofName = z.string().regex(/^[0-9a-f]{1,64}$/);
const segment = z.int().min(0).max(100_000);
const requirement = z.custom<Requirement>((value) => 'requirement' in parseRequirement(value));
const { columns, conditions, everyReading, sampling, absent, moreSlots, tests } = listingSchema.shape;
const periodPromise = z.object({ columns, conditions, everyReading, sampling, absent, moreSlots, tests, cadence: cadenceSchema });
/** What decrypted data is checked against. `asked` holds the buyer's conditions and the positions of the offered columns. */
const expected = z.object({
  datasetId: id,
  datasetRoot: z.bigint(),
  asked: z.object({ requirement, positions: z.array(position).max(REQUEST_SLOTS_MAX) }).nullable(),
  origin: z.object({ owner: hexOfLength(20), sealedFor: sealedForSchema.nullable() }).optional(),
  bound: sizeBoundSchema.optional(),
});
const expectedFile = expected.extend({ ciphertextHash: hash });
const key = bytes(32, 32);
const sealedTable = z.object({ payload: bytes(0, fileBytesMax(largestDelivery)), innerKey: key });
const expectedPeriod = expected.extend({
  listingId: hash,
  columns,
  period: periodNumber,
  range: z.object({ fromMs: z.int(), toMs: z.int() }),
  supplied: z.array(growingTarget.shape.columns.element),
});
const tableKey = z.object({ key, label, innerKey: key.optional() });
const sealing = z.object({ innerKey: key, salt: key, origin: z.string().max(1024), owner: hexOfLength(20) });
const datasetToEncrypt = datasetWithSeed.extend({ seal: sealing.optional() });
const choices = z.object({
  units: z.map(z.string().max(1000), z.string().max(1000)),
  fileName: z.string().max(4096).exactOptional(),
  picked: z.array(position).max(1024).exactOptional(),
  columns: z.array(z.string().max(1000)).max(1024).exactOptional(),
  answers: importOptionsSchema.exactOptional(),
  accepted: z.array(z.string()).optional(),
  acceptsAssumed: z.boolean().optional(),
  needsZone: z.boolean().optional(),
  original: z.boolean().exactOptional(),
});
const names = z.array(z.string());
const earlierVersion = z.object({
  headings: z.array(z.string()),
  names: z.record(z.string(), z.string()),
  outliers: z.array(columnOutliersShape),
  zone: z.string().optional(),
  sensor: z.string().nullable(),
});
const encryptedInput = z.object({ path, key: id.nullable(), name: z.string().min(1).max(4096) });
const input = z.union([path, encryptedInput]);
const inputs = z.union([input, z.array(input).min(1).max(10_000)]);
const proved = z.custom<ProvedStatement>((value) => provedStatementSchema.safeParse(value).success);
export const madeTable = z.object({
  columns: z.array(columnShape).max(1024),
  rows: z.int().positive(),
  cells: z.array(z.union([z.instanceof(BigInt64Array), z.array(z.string())])).max(1024),
});
export const exportFile = z.object({ path, format: z.enum(exportFormats), replaces: z.boolean() });
/** An argument with this schema names the folder of each offer. */
const joinedOffers = z
  .array(z.object({ offerId: offerIdText, seller: z.string().max(200), positions: z.array(position).max(REQUEST_SLOTS_MAX) }))
  .min(1);
const sentTables = z.array(z.object({ datasetId: id, machine: z.string().max(80), revision: z.int(), state: z.string().max(20) })).min(1);
const offerIds = z.array(offerIdText).min(1);
const feedExportRange = growingTarget.pick({ columns: true }).extend({
  fromMs: z.int(),
  untilMs: z.int(),
  source: z.string().max(600),
  machines: z.array(z.string().max(80)).optional(),
  checks: z.array(writtenCheck).optional(),
});

type Methods = {
  [Name in keyof TableWorker as ReturnType<TableWorker[Name]> extends Promise<unknown> ? Name : never]: TableWorker[Name];
};
export type TableWorkName = keyof Methods;
type ArgumentsOf<Name extends TableWorkName> =
  Parameters<Methods[Name]> extends [...infer Given, TransferOptions] ? Given : Parameters<Methods[Name]>;

interface TableWork<Given extends readonly unknown[]> {
  readonly takes: { readonly [Index in keyof Given]: z.ZodType };
  /** Returns the id of the dataset or received data that the method writes. */
  readonly writes?: (...args: Given) => string;
}

/** The methods by name. `takes` has one schema for each argument. The methods are documented where they are implemented. */
export const tableWork: { readonly [Name in TableWorkName]: TableWork<ArgumentsOf<Name>> } = {
  importTable: { takes: [inputs, id, choices], writes: (_, datasetId) => datasetId },
  importVersion: { takes: [inputs, id, id, earlierVersion.nullable(), choices], writes: (_, datasetId) => datasetId },
  compare: { takes: [id, id] },
  compareImported: { takes: [id, id] },
  discardImport: { takes: [id], writes: (datasetId) => datasetId },
  prepareZone: {
    takes: [id, z.object({ zone: z.string().max(100), repeatedHour: z.enum(['summer', 'standard']).optional() })],
    writes: (datasetId) => datasetId,
  },
  finishZone: { takes: [hash], writes: (datasetId) => datasetId },
  discardZone: { takes: [hash], writes: (datasetId) => datasetId },
  identify: { takes: [path] },
  writeTable: { takes: [id, madeTable], writes: (datasetId) => datasetId },
  finishImport: { takes: [hash], writes: (datasetId) => datasetId },
  remove: { takes: [hash], writes: (datasetId) => datasetId },
  removeReceived: { takes: [offerIdText], writes: (offerId) => offerId },
  cutPlan: { takes: [id, cutChoice] },
  emptyCells: { takes: [id, z.int().min(0), z.int().min(0), z.int().min(0)] },
  cutContents: { takes: [id, cutChoice] },
  cutBlankRows: { takes: [id, cutChoice] },
  cutFacts: { takes: [id, cutChoice] },
  cut: { takes: [id, id, cutChoice, z.boolean()], writes: (_, partId) => partId },
  saveOwn: { takes: [id, path] },
  header: { takes: [inputs, importOptionsSchema] },
  document: { takes: [id] },
  received: { takes: [offerIdText] },
  extent: { takes: [id] },
  hasTextOfSameNumber: { takes: [id, requirement, z.array(position).max(REQUEST_SLOTS_MAX)] },
  evaluateTests: { takes: [id, requirement, z.array(position.nullable()).max(REQUEST_SLOTS_MAX), cutChoice.nullable()] },
  tryTests: { takes: [id, requirement, z.array(position.nullable()).max(REQUEST_SLOTS_MAX), cutChoice.nullable()] },
  falseColumns: { takes: [id, requirement, columnMappingShape] },
  falseReceivedColumns: { takes: [offerIdText, requirement, columnMappingShape] },
  evaluateReceivedTests: { takes: [offerIdText, requirement, z.array(position).max(REQUEST_SLOTS_MAX)] },
  qualityReport: { takes: [id] },
  receivedQualityReport: { takes: [offerIdText] },
  countFindings: { takes: [id] },
  columnHealth: { takes: [id] },
  preview: { takes: [datasetWithSeed, previewLevel] },
  cutPreview: { takes: [id, cutChoice, previewLevel] },
  receivedPreview: { takes: [offerIdText, previewLevel] },
  checkPeriod: { takes: [id, periodPromise, periodNumber] },
  receivedCoverage: { takes: [offerIdText, periodPromise, periodNumber] },
  isRoundedToFit: { takes: [offerIdText] },
  checkTemplate: { takes: [offerIdText, templateSchema, periodNumber, names, names] },
  periodEvidence: { takes: [offerIdText, periodNumber, templateSchema, z.array(limitSchema)] },
  firstReceivedText: { takes: [offerIdText, z.int().min(0)] },
  matchesDelivery: { takes: [offerIdText, deliverySchema] },
  deliveriesHeld: { takes: [growingTarget, wantedPeriods] },
  deliveryRuns: { takes: [growingTarget] },
  deliveryOrigin: { takes: [growingTarget, periodNumber] },
  deliveryFiles: { takes: [growingTarget, periodNumber] },
  misfitColumn: { takes: [offerIdText, growingTarget.shape.columns] },
  checkTable: { takes: [growingTarget] },
  chooseTable: { takes: [growingTarget, compactChoice] },
  maintainTable: { takes: [growingTarget] },
  addBatch: { takes: [batchShape] },
  addDeliveries: { takes: [growingTarget, paidDeliveries] },
  receivedExtent: { takes: [offerIdText] },
  recompute: { takes: [offerIdText, hash] },
  commit: { takes: [datasetWithSeed], writes: ({ datasetId }) => datasetId },
  commitment: { takes: [datasetWithSeed], writes: ({ datasetId }) => datasetId },
  recomputeOwn: { takes: [datasetWithSeed] },
  facts: { takes: [datasetWithSeed] },
  cells: { takes: [id, position] },
  encrypt: { takes: [datasetToEncrypt, key, label], writes: ({ datasetId }) => datasetId },
  seal: { takes: [datasetWithSeed, sealing] },
  receive: { takes: [offerIdText, hash, tableKey, expectedFile], writes: (offerId) => offerId },
  openMessage: { takes: [offerIdText, sealedTable, expectedPeriod], writes: (offerId) => offerId },
  bringBack: { takes: [id, tableKey, expectedFile], writes: (datasetId) => datasetId },
  bringBackFirst: { takes: [id, tableKey], writes: (datasetId) => datasetId },
  convertOwn: { takes: [id], writes: (datasetId) => datasetId },
  convertReceived: { takes: [offerIdText], writes: (offerId) => offerId },
  saveUnconvertedOwn: { takes: [id, path] },
  saveUnconvertedReceived: { takes: [offerIdText, path] },
  provedReadings: { takes: [hash, hash, proofName, segment] },
  keepReadings: { takes: [hash, hash, proofName, segment, proved] },
  save: { takes: [offerIdText, path] },
  export: {
    takes: [
      offerIdText,
      exportFile.extend({ forPeople: z.boolean().exactOptional(), asked: expected.shape.asked.unwrap().exactOptional() }),
    ],
  },
  exportSent: { takes: [sentTables, exportFile] },
  exportJoined: { takes: [requirement, joinedOffers, exportFile] },
  exportDeliveries: { takes: [offerIds, feedExportRange, exportFile] },
};

/** The schema of a vault's call to one method in `tableWork`. {@link parseTableWorkArgs} validates the method's arguments. */
export const tableWorkShape = z.strictObject({
  home: path,
  name: z.enum(Object.keys(tableWork) as [TableWorkName, ...TableWorkName[]]),
  given: z.array(z.unknown()),
  keys: folderKeys,
});

/** Validates a method's arguments. */
export function parseTableWorkArgs(name: TableWorkName, args: readonly unknown[]): unknown[] {
  return z.tuple(tableWork[name].takes as unknown as [z.ZodType]).parse(args);
}

/** Returns the names of the folders that a call opens. The arguments must already be validated. */
export function tableFoldersOf(name: TableWorkName, args: readonly unknown[]): string[] {
  return (tableWork[name].takes as readonly z.ZodType[]).flatMap((shape, index) => {
    if (shape === offerIdText) return [folderName.received(args[index] as string)];
    if (shape === offerIds) return offerIds.parse(args[index]).map((offerId) => folderName.received(offerId));
    if (shape === sentTables) return sentTables.parse(args[index]).map(({ datasetId }) => folderName.own(datasetId));
    if (shape === joinedOffers) return joinedOffers.parse(args[index]).map(({ offerId }) => folderName.received(offerId));
    if (shape === paidDeliveries) return paidDeliveries.parse(args[index]).map(({ offerId }) => folderName.received(offerId));
    if (shape === datasetWithSeed || shape === datasetToEncrypt)
      return [folderName.own((args[index] as z.infer<typeof datasetWithSeed>).datasetId)];
    return shape === id ? [folderName.own(args[index] as string)] : [];
  });
}
