/**
 * Records the origin of bought data. When the user saves the data as a file, this module writes a note on the origin next to the file.
 * The home stores the origin, so the user can save a file with its note while offline.
 */
import { basename } from 'node:path';
import { z } from 'zod';
import { writeFileAtomically } from '../adapters/system/atomic-file.ts';
import { isAppError } from '../base/app-error.ts';
import { type Hex, utf8 } from '../base/bytes.ts';
import { formatCoins } from '../base/coins.ts';
import { type Said, say, verbatim } from '../base/sentence.ts';
import { visibleText } from '../base/visible-text.ts';
import { type Extent, isSameExtent } from '../dataset/table/extent.ts';
import { hexOfLength } from '../sharing/enrolment.ts';
import { statedShape } from '../sharing/trade/terms-of-use.ts';
import type { Participant } from './participant.ts';
import { type KnownRequest, requestNamed } from './selling.ts';
import { termsText } from './terms-of-use.ts';

const originDocument = (offerId: string) => `origin-${offerId}`;
const originSchema = z.strictObject({
  version: z.literal(1),
  owner: hexOfLength(20),
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  stated: statedShape,
  receivedAtMs: z.number(),
});
type KeptOrigin = z.infer<typeof originSchema>;

export interface Origin extends KeptOrigin, KnownRequest {
  /** The row count and time period of the received data. */
  readonly extent: Extent;
  /** Whether the row count and the period of the received data match what the offer stated. Null if the offer did not state them. */
  readonly isAsStated: boolean | null;
}

/** Stores the details of an offer that the buyer has bought. These details cannot change after the sale. */
export function keepOrigin(
  { documents, clock }: Participant,
  offerId: string,
  facts: Omit<KeptOrigin, 'version' | 'receivedAtMs'>,
): Promise<void> {
  return documents.save(originDocument(offerId), originSchema, { version: 1, ...facts, receivedAtMs: clock.nowMs() });
}

/** Returns the origin of received data, or null for a version 1 trade. */
export async function originOf(participant: Participant, offerId: string): Promise<Origin | null> {
  const kept = await participant.documents.load(originDocument(offerId), originSchema);
  if (kept === undefined) return null;
  const { stated } = kept;
  const extent = await (await participant.tables).receivedExtent(offerId);
  const isAsStated = stated.extent && isSameExtent(stated.extent, extent);
  return { ...kept, ...(await requestNamed(participant, kept.requestId)), extent, isAsStated };
}

/** Functions that render a note in the user's language. */
export interface NoteWords {
  readonly spoken: (said: Said) => string;
  readonly conditions: (origin: Origin) => string;
}

/** Writes the note next to a saved file, and returns the path of the note. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeOriginNote(participant: Participant, offerId: string, file: string, words: NoteWords): Promise<string> {
  const origin = await originOf(participant, offerId);
  const paragraphs = [
    [say`${basename(file)} was bought with Vouchsafe in the network "${participant.network.name}".`],
    [...(origin === null ? [] : tradeLines(origin)), say`Offer: ${offerId}`],
    [
      ...(origin === null ? [] : [say`Conditions that the data meets: ${words.conditions(origin)}`]),
      say`Checked after delivery: the data is exactly what the owner recorded.`,
      ...(origin?.isAsStated === true ? [say`Rows and period are as the offer stated.`] : []),
      ...(origin?.isAsStated === false ? [say`Rows or period differ from what the offer stated.`] : []),
      say`A proof cannot show that readings are genuine.`,
    ],
    await termsLines(participant, origin?.stated.terms ?? null),
  ];
  const path = `${file}.about.txt`;
  await writeFileAtomically(path, utf8(visibleText(`${paragraphs.map((lines) => lines.map(words.spoken).join('\n')).join('\n\n')}\n`)));
  return path;
}

function tradeLines({ owner, requirement, request, datasetId, receivedAtMs, extent: { rows, period } }: Origin): Said[] {
  return [
    say`Request: ${requirement.title ?? request.requestId}`,
    say`Received: ${new Date(receivedAtMs)}`,
    say`Price in coins: ${formatCoins(request.price)}`,
    say`Rows: ${rows}`,
    ...(period === null ? [] : [say`Period: ${period[0]} to ${period[1]} (UTC)`]),
    say`Owner: ${owner}`,
    say`Dataset: ${datasetId}`,
  ];
}

async function termsLines(participant: Participant, terms: Hex | null): Promise<Said[]> {
  if (terms === null) return [say`The owner attached no terms of use.`];
  const text = await termsText(participant, terms).then(verbatim, (error: unknown) => {
    // After a restore, the home must fetch the text of the terms again. If that fetch fails, the buyer still gets the data.
    // The note then contains the hash of the terms, but not their text.
    if (!isAppError(error, 'TERMS_OF_USE_MISSING')) throw error;
    return error.sentences.what;
  });
  return [say`Terms of use (SHA-256 ${terms.slice(2)}):`, text];
}
