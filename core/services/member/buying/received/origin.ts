/**
 * Records the origin of bought data. When the user saves the data as a file, this module writes a note on the origin next to the file.
 * The home stores the origin, so the user can save a file with its note while offline.
 */

import { basename } from 'node:path';
import { z } from 'zod';
import { loadPoseidon } from '../../../../adapters/proving/poseidon.ts';
import { ifWritable, writeFileAtomically } from '../../../../adapters/system/atomic-file.ts';
import { isAppError } from '../../../../base/app-error.ts';
import { type Hex, utf8 } from '../../../../base/bytes.ts';
import { isFree, roundedCoins } from '../../../../base/coins.ts';
import { type LocalizedText, type Sentence, say, verbatim } from '../../../../base/sentence.ts';
import { visibleLine, visibleText } from '../../../../base/visible-text.ts';
import { type Extent, isSameExtent } from '../../../../dataset/table/extent.ts';
import { roundingNote } from '../../../../dataset/table/rounding.ts';
import type { Column } from '../../../../dataset/table/table.ts';
import { type ConfirmedNameView, recordedBy } from '../../../../operations/confirmed-names.ts';
import { notePathOf } from '../../../../operations/purchases.ts';
import { readPublishedMapping } from '../../../../proofs/conditions/column-mapping.ts';
import type { Requirement } from '../../../../proofs/conditions/words.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { askedColumns } from '../../../../sharing/trade/as-requested.ts';
import { outlierNotes } from '../../../../sharing/trade/stated-outliers.ts';
import { concealedIn } from '../../../../sharing/trade/stated-rounding.ts';
import { statedShape } from '../../../../sharing/trade/terms-of-use.ts';
import { whileOnline } from '../../../../sharing/while-online.ts';
import { termsText } from '../../data/terms-of-use.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../home/ports.ts';
import { type KnownRequest, requestOfPurchase } from '../../market/requests/published-requests.ts';
import { deliveredPeriod } from '../purchases/lost-payments.ts';
import { nameOfPurchase } from '../purchases/owner-names.ts';

const originSchema = z.strictObject({
  version: z.literal(1),
  owner: hexOfLength(20),
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  stated: statedShape,
  receivedAtMs: z.number(),
  delivery: deliveredPeriod.exactOptional(),
  /** Set if the data differs from the preview of its offer. */
  hasFalsePreview: z.literal(true).exactOptional(),
});
const originDocument = documentFamily('origin-', originSchema);
type KeptOrigin = z.infer<typeof originSchema>;

export interface Origin extends KeptOrigin, KnownRequest {
  /** The name that the owner had at payment, or otherwise has now. */
  readonly confirmed: ConfirmedNameView | null;
  /** The row count and time period of the received data. */
  readonly extent: Extent;
  /** Whether the row count and the period of the received data match what the offer stated. Null if the offer did not state them. */
  readonly isAsStated: boolean | null;
  /** The columns of the received data. */
  readonly columns: readonly Column[];
  /** The position of each requested column. Null if the offer described its columns wrongly, or cannot be read now. */
  readonly positions: readonly number[] | null;
}

const mappingSchema = z.strictObject({ version: z.literal(1), positions: z.array(z.int().min(0)).nullable() });
const mappingDocument = documentFamily('answer-', mappingSchema);

/**
 * Returns the positions of the requested columns in a bought offer, or null if the offer's description does not match its proof.
 * The first call reads the chain and stores the result. @throws AppError `CHAIN_UNREACHABLE`
 */
export async function provedPositions(
  { documents, trade }: ReadingHome,
  offerId: string,
  requirement: Requirement,
): Promise<number[] | null> {
  const kept = await documents.load(mappingDocument(offerId));
  if (kept !== undefined) return kept.positions;
  const { words, answer } = await trade.offerWords(BigInt(offerId));
  const positions = readPublishedMapping(words, requirement, answer, await loadPoseidon())?.columns.map(({ position }) => position) ?? null;
  await ifWritable(() => documents.save(mappingDocument(offerId), { version: 1, positions }));
  return positions;
}

/** Stores the details of an offer that the buyer has bought. These details cannot change after the sale. */
export function keepOrigin(
  { documents, clock }: LocalHome,
  offerId: string,
  facts: Omit<KeptOrigin, 'version' | 'receivedAtMs'>,
): Promise<void> {
  return documents.save(originDocument(offerId), { version: 1, ...facts, receivedAtMs: clock.nowMs() });
}

export async function storedOrigin(participant: LocalHome, offerId: string): Promise<KeptOrigin | undefined> {
  return participant.record(originDocument(offerId));
}

/** Returns the origin of received data, or null for a version 1 trade. */
export async function originOf(participant: TradingHome, offerId: string): Promise<Origin | null> {
  const kept = await participant.documents.load(originDocument(offerId));
  if (kept === undefined) return null;
  const { stated } = kept;
  const tables = await participant.tables;
  const extent = await tables.receivedExtent(offerId);
  const isAsStated = stated.extent && isSameExtent(stated.extent, extent);
  const known = await requestOfPurchase(participant, kept.requestId);
  const positions = await whileOnline(() => provedPositions(participant, offerId, known.requirement), null);
  const confirmed = await nameOfPurchase(participant, offerId, kept.owner);
  return { ...kept, ...known, confirmed, extent, isAsStated, columns: (await tables.received(offerId)).columns, positions };
}

/** What a buyer must know about the columns of received data. */
export interface ColumnNotes {
  /** The reasons why the proof may not mean what the buyer requested. */
  readonly doubts: Sentence[];
  /** What the owner's import counted as missing. */
  readonly outliers: Sentence[];
  /** One sentence for each column that the owner's import rounded. */
  readonly rounding: Sentence[];
  /** The part of `rounding` that the offer did not state. */
  readonly concealed: Sentence[];
}

export function columnNotes({ requirement, positions, columns, stated }: Origin): ColumnNotes {
  const described = (some: readonly Column[]) => some.flatMap((column) => roundingNote(column) ?? []);
  const outliers = outlierNotes(stated.outliers, (position) => columns[position]?.title);
  if (positions === null) return { doubts: [], outliers, rounding: described(columns), concealed: [] };
  return {
    doubts: askedColumns({ requirement, positions }, columns).flatMap(({ doubt }) => doubt ?? []),
    outliers,
    rounding: described(columns),
    concealed: described(concealedIn(stated.rounding, positions, columns)),
  };
}

/** The words of a note in the user's language. */
export interface NoteWords {
  readonly spoken: (message: LocalizedText) => string;
  readonly conditions: string;
}

/** A file with bought data. `notes` says how the file differs from the received table. */
export interface SavedFile {
  readonly path: string;
  readonly notes?: readonly LocalizedText[];
}

/** Writes the note next to a saved file. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeOriginNote(participant: TradingHome, offerId: string, file: SavedFile, words: NoteWords): Promise<void> {
  const origin = await originOf(participant, offerId);
  const terms = origin?.stated.terms ?? null;
  const paragraphs = [
    [say`${basename(file.path)} was bought with Vouchsafe in the network "${participant.network.name}".`],
    [...(origin === null ? [] : tradeLines(origin)), say`Offer: ${offerId}`],
    [...(origin === null ? [] : [say`Conditions that the data meets: ${words.conditions}`]), ...checkLines(origin)],
    origin === null ? [] : roundingLines(origin),
    file.notes ?? [],
    [terms === null ? say`The owner attached no terms of use.` : say`Terms of use (SHA-256 ${terms.slice(2)}):`],
  ];
  const ending = terms === null ? '' : `${await indentedTerms(participant, terms, words)}\n`;
  await writeFileAtomically(notePathOf(file.path), utf8(`${noteText(paragraphs, words)}\n${ending}`));
}

/** Removes line breaks within a line, because a title could otherwise forge a line of the note. */
export function noteText(paragraphs: readonly (readonly LocalizedText[])[], { spoken }: NoteWords): string {
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => visibleLine(spoken(line))).join('\n'))
    .join('\n\n');
}

export function checkLines(origin: Origin | null): LocalizedText[] {
  return [
    say`Checked after delivery: the data is exactly what the owner recorded.`,
    ...(origin?.isAsStated === true ? [say`Rows and time range are as the offer stated.`] : []),
    ...(origin?.isAsStated === false ? [say`Rows or time range differ from what the offer stated.`] : []),
    ...(origin?.hasFalsePreview ? [say`The data differs from the preview of the offer.`] : []),
    ...(origin === null ? [] : columnNotes(origin).doubts),
    ...(origin === null ? [] : columnNotes(origin).outliers),
    say`A proof cannot show that readings are genuine.`,
  ];
}

export function roundingLines(origin: Origin): LocalizedText[] {
  const { rounding, concealed } = columnNotes(origin);
  if (rounding.length === 0) return [say`According to the owner's record, no column is rounded.`];
  return [
    ...rounding,
    say`The proof and all exported tables use the rounded values. The owner's original file is not rounded.`,
    ...(concealed.length === 0 ? [] : [say`The offer did not state this rounding:`, ...concealed]),
  ];
}

export function tradeLines({ owner, confirmed, requirement, request, datasetId, receivedAtMs, extent }: Origin): LocalizedText[] {
  const { rows, period } = extent;
  return [
    say`Request: ${requirement.title ?? request.requestId}`,
    say`Received: ${new Date(receivedAtMs)}`,
    isFree(request.price) ? say`Price: free` : say`Price in coins: ${roundedCoins(request.price)}`,
    say`Rows: ${rows}`,
    ...(period === null ? [] : [say`Time range: ${period[0]} to ${period[1]} (UTC)`]),
    say`Owner: ${owner}`,
    recordedBy(confirmed),
    say`Dataset: ${datasetId}`,
  ];
}

/** The indent keeps an owner's terms from passing for a line of the note, such as a confirmed name. */
export async function indentedTerms(participant: TradingHome, terms: Hex, { spoken }: NoteWords): Promise<string> {
  return visibleText(spoken(await termsOrReason(participant, terms))).replaceAll(/^/gm, '    ');
}

function termsOrReason(participant: TradingHome, terms: Hex): Promise<LocalizedText> {
  return termsText(participant, terms).then(verbatim, (error: unknown) => {
    // After a restore, the home must fetch the text of the terms again. If that fetch fails, the buyer still gets the data.
    // The note then contains the hash of the terms, but not their text.
    if (!isAppError(error, 'TERMS_OF_USE_MISSING')) throw error;
    return error.sentences.what;
  });
}
