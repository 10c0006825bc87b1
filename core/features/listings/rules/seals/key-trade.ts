/**
 * The dataset of a key trade, the one real sale that gives a maker the key of a machine's channel (docs/spec/channels.md#key-trades).
 * Its only row holds the request's time and the key, which is encrypted for the partner.
 * Code that shows or exports a table therefore cannot reveal the key.
 */
import { fallBackTo } from '../../../../base/app-error.ts';
import { concatBytes, fromHex, type Hex, toHex } from '../../../../base/bytes.ts';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import type { Random } from '../../../../base/ports.ts';
import { type BoxLabel, boxOverheadBytes, type MessageKey, openBox, sealBox } from '../../../../crypto/message-box.ts';
import { type MadeTable, TIME_TITLE } from '../../../../dataset/readings/table-of-readings.ts';
import type { SizeBound } from '../../../../dataset/table/size-limit.ts';
import { derived } from '../../../../platform/rules/seals/derived.ts';

const KEY_BYTES = 32;
const boxSchema = hexOfLength(KEY_BYTES + boxOverheadBytes);
/** The position of the column with the encrypted key. */
export const KEY_COLUMN = 1;
/** The maker keeps each key for good, so a key's table must not be as large as a period's. */
export const keyBound: SizeBound = { rowsMax: 1, bytesMax: 1024 };

/** The request that a key trade answers. `partnerKey` is the public key that the maker has signed in that request. */
export interface KeyRequest {
  readonly listingId: Hex;
  readonly shareId: Hex;
  readonly requestId: Hex;
  readonly partnerKey: Hex;
}

function labelOf({ listingId, shareId, requestId }: Omit<KeyRequest, 'partnerKey'>): BoxLabel {
  return { purpose: 'channel-key', context: concatBytes(fromHex(listingId), fromHex(shareId), fromHex(requestId)) };
}

/** Builds the table that is traded. @throws AppError `BOX_RECIPIENT_INVALID` */
export async function buildKeyTable(random: Random, request: KeyRequest, atSeconds: number, key: Uint8Array): Promise<MadeTable> {
  const box = await sealBox(random, fromHex(request.partnerKey), labelOf(request), key);
  return {
    rows: 1,
    columns: [
      { kind: 'time', title: TIME_TITLE, unit: 's', decimals: 0, rounded: false },
      { kind: 'text', title: 'encrypted key', unit: '', decimals: 0, rounded: false },
    ],
    cells: [BigInt64Array.of(BigInt(atSeconds)), [toHex(box)]],
  };
}

/** Decrypts the key in a traded table's cell. Returns null unless the cell was made for this partner and this request. */
export async function openKeyCell(
  partnerKey: MessageKey,
  request: Omit<KeyRequest, 'partnerKey'>,
  cell: string | null,
): Promise<Uint8Array | null> {
  const box = boxSchema.safeParse(cell).data;
  if (box === undefined) return null;
  return openBox(partnerKey, labelOf(request), fromHex(box)).catch(fallBackTo(null, 'BOX_NEWER_VERSION'));
}

type SaltedRequest = Omit<KeyRequest, 'shareId'>;

const listingMark = (listingId: Hex) => derived(fromHex(listingId), 'key-dataset').subarray(0, 8);

function requestMark({ listingId, requestId, partnerKey }: SaltedRequest): Uint8Array {
  return concatBytes(listingMark(listingId), derived(fromHex(listingId), 'key-dataset', requestId, partnerKey).subarray(0, 14));
}

/** Returns the salt of a key's dataset. Its start names the listing and the request. Its end is random, so no id is used twice. */
export function keySalt(request: SaltedRequest, random: Random): Hex {
  return toHex(concatBytes(requestMark(request), random.bytes(10)));
}

export const isKeySalt = (listingId: Hex, salt: Hex): boolean => salt.startsWith(toHex(listingMark(listingId)));

export const isKeySaltFor = (request: SaltedRequest, salt: Hex): boolean => salt.startsWith(toHex(requestMark(request)));
