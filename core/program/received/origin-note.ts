/**
 * Writes the text file that accompanies bought data when the user saves or exports it.
 * For each purchase in the saved file, this note says who sold the data, what was checked, and which terms of use apply.
 */

import { basename } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { isFree, roundedCoins } from '../../base/coins.ts';
import { type LocalizedText, say, verbatim } from '../../base/sentence.ts';
import { visibleLine, visibleText } from '../../base/visible-text.ts';
import { findMessage } from '../../features/subscriptions/purchases/stored-messages.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { recordedBy } from '../../platform/operations/confirmed-names.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import type { JoinedOffer } from '../../platform/tables/export/export-table.ts';
import { termsText } from '../../trade/datasets/terms-of-use.ts';
import { notePathOf, onlySigned } from '../../trade/operations/purchases.ts';
import { failedTestWarning, falseColumnWarning } from '../../trade/rules/failed-tests.ts';
import { columnNotes, type Origin, originOf } from './origin.ts';

/**
 * The parts of a note that depend on the user's language: `spoken` translates a message, and `conditions` is the translated text of the
 * request's conditions.
 */
export interface NoteLocalization {
  readonly spoken: (message: LocalizedText) => string;
  readonly conditions: string;
}

/** A file with bought data. `notes` says how the file differs from the received table. */
export interface SavedFile {
  readonly path: string;
  readonly notes?: readonly LocalizedText[];
  /** True for the owner's original file, which nobody has compared with the table. */
  readonly isUnchecked?: boolean;
}

export interface JoinedPurchase extends JoinedOffer {
  readonly origin: Origin;
}

/** Writes the note for a file with one purchase. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeOriginNote(
  openHome: TradingHome,
  offerId: string,
  file: SavedFile,
  localization: NoteLocalization,
  options: TransferOptions,
): Promise<void> {
  const origin = await originOf(openHome, offerId, options);
  const message = findMessage(openHome, offerId);
  const terms = origin?.stated.terms ?? message?.terms ?? null;
  const paragraphs = [
    [say`${basename(file.path)} was bought with Vouchsafe in the network "${openHome.network.name}".`],
    file.isUnchecked ? uncheckedLines(offerId) : [],
    [...(origin === null ? [] : tradeLines(origin)), say`Offer: ${offerId}`],
    ...(message === undefined ? proofParagraphs(origin, file, localization) : [[onlySigned], origin ? columnNotes(origin).rounding : []]),
    file.notes ?? [],
    [terms === null ? say`The owner attached no terms of use.` : say`Terms of use (SHA-256 ${terms.slice(2)}):`],
  ];
  const ending = terms === null ? '' : `${await indentedTerms(openHome, terms, localization)}\n`;
  await writeFileAtomically(notePathOf(file.path), utf8(`${noteText(paragraphs, localization)}\n${ending}`));
}

/** Writes the note for a table of several purchases. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeJoinedNote(
  openHome: TradingHome,
  purchases: readonly JoinedPurchase[],
  file: SavedFile,
  localization: NoteLocalization,
): Promise<void> {
  const paragraphs = [
    [
      say`${basename(file.path)} was bought with Vouchsafe in the network "${openHome.network.name}".`,
      say`Its first column names the seller, and its second column has the number of the purchase.`,
      say`Conditions that the data meets: ${localization.conditions}`,
    ],
    file.notes ?? [],
    ...purchases.map(({ offerId, seller, origin }, index) => [
      say`Purchase ${String(index + 1)}: ${seller}`,
      ...tradeLines(origin),
      say`Offer: ${offerId}`,
      ...checkLines(origin),
      ...roundingLines(origin),
      origin.stated.terms === null
        ? say`The owner attached no terms of use.`
        : say`The terms of use with the SHA-256 ${origin.stated.terms.slice(2)} apply. They are at the end of this file.`,
    ]),
  ];
  const parts = [noteText(paragraphs, localization)];
  for (const terms of new Set(purchases.flatMap(({ origin }) => origin.stated.terms ?? []))) {
    const text = await indentedTerms(openHome, terms, localization);
    parts.push(`${localization.spoken(say`Terms of use (SHA-256 ${terms.slice(2)}):`)}\n${text}`);
  }
  await writeFileAtomically(notePathOf(file.path), utf8(`${parts.join('\n\n')}\n`));
}

/** Joins paragraphs into a text. It removes line breaks within a line, because a title could otherwise forge a line of the note. */
function noteText(paragraphs: readonly (readonly LocalizedText[])[], { spoken }: NoteLocalization): string {
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => visibleLine(spoken(line))).join('\n'))
    .join('\n\n');
}

function uncheckedLines(offerId: string): LocalizedText[] {
  return [
    say`This is the owner's original file. Only the table that came with it was checked, and this file can hold other readings.`,
    say`To get the checked table, save it as CSV, Excel or Parquet in the app, or run "vouchsafe purchase export ${offerId} FILE.csv".`,
    say`The rows, times, conditions and checks below describe that table, not this file.`,
  ];
}

function proofParagraphs(origin: Origin | null, { isUnchecked }: SavedFile, { conditions }: NoteLocalization): LocalizedText[][] {
  if (origin === null) return [checkLines(null)];
  const met = isUnchecked ? say`Conditions that the table meets: ${conditions}` : say`Conditions that the data meets: ${conditions}`;
  const heading = (origin.failedTest ?? origin.falseColumn) === undefined ? met : say`Conditions of the request: ${conditions}`;
  return [[heading, ...checkLines(origin)], roundingLines(origin)];
}

function checkLines(origin: Origin | null): LocalizedText[] {
  return [
    say`Checked after delivery: the data is exactly what the owner recorded.`,
    ...(origin?.isSealed ? [say`The data was delivered sealed, with the owner's signature for this share.`] : []),
    ...(origin?.isAsStated === true ? [say`Rows and time range are as the offer stated.`] : []),
    ...(origin?.isAsStated === false ? [say`Rows or time range differ from what the offer stated.`] : []),
    ...(origin?.hasFalsePreview ? [say`The data differs from the preview of the offer.`] : []),
    ...(origin?.falseColumn === undefined ? [] : [falseColumnWarning(origin.requirement, origin.falseColumn)]),
    ...(origin?.failedTest === undefined ? [] : [failedTestWarning(origin.requirement, origin.failedTest)]),
    ...(origin === null ? [] : columnNotes(origin).doubts),
    ...(origin === null ? [] : columnNotes(origin).outliers),
    say`A proof cannot show that readings are genuine.`,
  ];
}

function roundingLines(origin: Origin): LocalizedText[] {
  const { rounding, concealed } = columnNotes(origin);
  if (rounding.length === 0) return [say`According to the owner's record, no column is rounded.`];
  return [
    ...rounding,
    say`The proof and all exported tables use the rounded values. The owner's original file is not rounded.`,
    ...(concealed.length === 0 ? [] : [say`The offer did not state this rounding:`, ...concealed]),
  ];
}

function tradeLines({ owner, confirmed, requirement, request, datasetId, receivedAtMs, extent }: Origin): LocalizedText[] {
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

/** Returns the text of terms of use. The indent stops an owner's text from passing for a line of the note, such as a confirmed name. */
async function indentedTerms(openHome: TradingHome, terms: Hex, { spoken }: NoteLocalization): Promise<string> {
  const text = await termsText(openHome, terms).then(verbatim, (error: unknown) => {
    // After a restore, the text of the terms may be missing locally and must be fetched again.
    // If that fails, the buyer still gets the file, and the note has only the terms' hash.
    if (!isAppError(error, 'TERMS_OF_USE_MISSING')) throw error;
    return error.sentences.what;
  });
  return visibleText(spoken(text)).replaceAll(/^/gm, '    ');
}
