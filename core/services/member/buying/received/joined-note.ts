/** Writes the note beside a table of several purchases. It gives the origin and the terms of use of each purchase. */

import { basename } from 'node:path';
import { writeFileAtomically } from '../../../../adapters/system/atomic-file.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { notePathOf } from '../../../../operations/purchases.ts';
import type { TradingHome } from '../../home/ports.ts';
import { checkLines, indentedTerms, type NoteWords, noteText, type Origin, roundingLines, type SavedFile, tradeLines } from './origin.ts';

export interface JoinedPurchase {
  readonly offerId: string;
  readonly seller: string;
  readonly positions: readonly number[];
  readonly origin: Origin;
}

/** @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeJoinedNote(
  participant: TradingHome,
  purchases: readonly JoinedPurchase[],
  file: SavedFile,
  words: NoteWords,
): Promise<void> {
  const paragraphs = [
    [
      say`${basename(file.path)} was bought with Vouchsafe in the network "${participant.network.name}".`,
      say`Its first column names the seller, and its second column has the number of the purchase.`,
      say`Conditions that the data meets: ${words.conditions}`,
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
  const parts = [noteText(paragraphs, words)];
  for (const terms of new Set(purchases.flatMap(({ origin }) => origin.stated.terms ?? []))) {
    const text = await indentedTerms(participant, terms, words);
    parts.push(`${words.spoken(say`Terms of use (SHA-256 ${terms.slice(2)}):`)}\n${text}`);
  }
  await writeFileAtomically(notePathOf(file.path), utf8(`${parts.join('\n\n')}\n`));
}
