/**
 * Fuzzes a decoder with inputs that are generated from a seed. If the decoder accepts an input, the decoded value must encode to that same
 * input.
 */
import { concatBytes, equalBytes } from '../../../core/base/bytes.ts';
import { DecodeError } from '../../../core/base/codec.ts';
import { Seeded } from '../../simulator/seeded.ts';

interface FuzzOutcome {
  /** The number of inputs that the decoder accepted. */
  readonly taken: number;
  /** The number of inputs refused with a {@link DecodeError}. */
  readonly refused: number;
}

/**
 * Feeds a decoder `count` inputs. Each input is either random bytes or a mutated sample. A mutation flips a bit, truncates the sample, or
 * joins parts of two samples. It can also overwrite, insert or delete bytes.
 * @throws If the decoder throws anything but a DecodeError, or accepts an input that is not canonical.
 */
export function fuzz<T>(options: {
  readonly seed: number;
  readonly count: number;
  readonly samples: readonly Uint8Array[];
  readonly decode: (input: Uint8Array) => T;
  readonly encode: (value: T) => Uint8Array;
}): FuzzOutcome {
  const { count, samples, decode, encode } = options;
  const random = new Seeded(options.seed);
  let taken = 0;
  let refused = 0;
  for (let run = 0; run < count; run++) {
    const input = mutated(random, samples);
    let value: T;
    try {
      value = decode(input);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      refused++;
      continue;
    }
    if (!equalBytes(encode(value), input))
      throw new Error(`the decoder accepted a non-canonical input: ${Buffer.from(input).toString('hex')}`);
    taken++;
  }
  return { taken, refused };
}

export function mutated(random: Seeded, samples: readonly Uint8Array[]): Uint8Array {
  if (random.chance(0.05)) return noise(random, random.below(200));
  let bytes = Uint8Array.from(random.pick(samples));
  for (let change = random.below(3); change >= 0; change--) bytes = changed(random, bytes, samples);
  return bytes;
}

function changed(random: Seeded, bytes: Uint8Array, samples: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const at = random.below(bytes.length + 1);
  const copy = Uint8Array.from(bytes);
  switch (random.below(6)) {
    case 0:
      if (at < copy.length) copy[at] = (copy[at] ?? 0) ^ (1 << random.below(8));
      return copy;
    case 1:
      if (at < copy.length) copy[at] = random.pick([0, 1, 2, 0x7f, 0x80, 0xff]);
      return copy;
    case 2:
      return copy.slice(0, at);
    case 3:
      return Uint8Array.from(concatBytes(copy.slice(0, at), noise(random, 1 + random.below(8)), copy.slice(at)));
    case 4:
      return Uint8Array.from(concatBytes(copy.slice(0, at), copy.slice(at + 1 + random.below(8))));
    default: {
      const other = random.pick(samples);
      return Uint8Array.from(concatBytes(copy.slice(0, at), other.slice(random.below(other.length + 1))));
    }
  }
}

function noise(random: Seeded, length: number): Uint8Array<ArrayBuffer> {
  return Uint8Array.from({ length }, () => random.below(256));
}
