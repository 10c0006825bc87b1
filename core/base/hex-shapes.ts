/** The schemas of bytes and large integers in JSON. */
import { z } from 'zod';
import { type Hex, isHex } from './bytes.ts';

/** Returns a schema for exactly `byteLength` bytes in lower-case hexadecimal. */
export const hexOfLength = (byteLength: number) =>
  z.custom<Hex>((text) => isHex(text) && text.length === 2 + 2 * byteLength, `must be ${byteLength} bytes in lower-case hexadecimal`);
/** Returns a schema for at most `byteLengthMax` bytes in lower-case hexadecimal. */
export const hexUpTo = (byteLengthMax: number) =>
  z.custom<Hex>(
    (text) => isHex(text) && text.length <= 2 + 2 * byteLengthMax,
    `must be at most ${byteLengthMax} bytes in lower-case hexadecimal`,
  );
/** An integer of up to 78 digits, which is enough for 256 bits. */
export const decimal = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
