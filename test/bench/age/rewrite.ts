/** Replaces values in documents, file names, database rows and calls, without knowing their formats. */
import { type Hex, toBigEndian, toHex } from '../../../core/base/bytes.ts';

/** Replacements apply in the order in which they were added, so add a value before its parts. */
export class Rewrite {
  readonly #replacements = new Map<string, string>();

  /** The text must be ASCII. It is also replaced inside a JSON string. */
  addText(from: string, to: string): void {
    const escaped = (text: string) => JSON.stringify(text).slice(1, -1);
    this.#replacements.set(from, to).set(escaped(from), escaped(to));
  }

  /** Replaces the bytes, and their hexadecimal digits. */
  addBytes(from: Hex, to: Uint8Array): void {
    for (const encoding of ['hex', 'latin1'] as const)
      this.#replacements.set(Buffer.from(from.slice(2), 'hex').toString(encoding), Buffer.from(to).toString(encoding));
  }

  /** Replaces a random number of 32 bytes, also in decimal digits. */
  addNumber(from: bigint, to: bigint): void {
    this.addBytes(toHex(toBigEndian(from, 32)), toBigEndian(to, 32));
    this.addText(String(from), String(to));
  }

  readonly text = <Text extends string>(text: Text): Text => {
    let result: string = text;
    for (const [from, to] of this.#replacements) if (result.includes(from)) result = result.replaceAll(from, () => to);
    return result as Text;
  };

  bytes(bytes: Uint8Array): Uint8Array {
    return new Uint8Array(Buffer.from(this.text(Buffer.from(bytes).toString('latin1')), 'latin1'));
  }
}
