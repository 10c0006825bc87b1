/** Opens the ZIP archive of a workbook, and streams the XML files in it, which the standard calls parts. */

import { posix } from 'node:path';
import { unescape as unescapeUrl } from 'node:querystring';
import { crc32 } from 'node:zlib';
import { SAXParser } from 'sax';
import type { Entry } from 'yauzl';
import { say } from '../../../../base/sentence.ts';
import { ENTRIES_MAX, requireCellLength, requireDepth, WORKBOOK_PART_BYTES_MAX } from '../../../../dataset/import/limits.ts';
import { notATable, workbookTooComplex } from '../../../../dataset/import/refusals.ts';
import { unicodeOf } from '../../../system/encoding.ts';
import { decodingFailure, unsupported, wrongChecksum } from '../format-refusals.ts';
import { type InputLocation, openBytes } from '../input-bytes.ts';
import { isZipBomb, Zip } from '../zip.ts';

export type Attributes = Readonly<Record<string, string | undefined>>;

/** The callbacks receive names without namespace prefixes. `parents` lists the enclosing tags. */
export interface XmlVisitor {
  open(tag: string, attributes: Attributes, parents: readonly string[]): void;
  text?(text: string, parents: readonly string[]): void;
  close?(tag: string): void;
  /** Reads frequent simple elements many times quicker than the parser. `pattern` matches a whole element, which `take` may decline. */
  readonly shortcut?: { readonly pattern: RegExp; take(match: RegExpExecArray): boolean };
}

export interface Relationship {
  readonly id: string;
  /** The last word of the type's URL, in lower case. Strict and transitional workbooks differ only in the rest of the URL. */
  readonly type: string;
  readonly part: string;
}

export async function withArchive<Result>(input: InputLocation, work: (archive: Archive) => Promise<Result>): Promise<Result> {
  await using file = await openBytes(input);
  const zip = await Zip.open(file).catch(damaged);
  const entries = await Array.fromAsync(zip.entries()).catch(damaged);
  return await work(new Archive(zip, entries));
}

export function damaged(error: unknown): never {
  throw decodingFailure(say`Excel`, error);
}

export function requireFewEntries(count: number): void {
  if (count > ENTRIES_MAX) throw workbookTooComplex(ENTRIES_MAX);
}

/** The names of parts are URL paths in which letter case does not matter. */
function keyOf(part: string): string {
  return posix.join('/', unescapeUrl(part).replaceAll('\\', '/')).toLowerCase();
}

export class Archive {
  readonly #zip: Zip;
  readonly #entries: ReadonlyMap<string, Entry>;

  constructor(zip: Zip, entries: readonly Entry[]) {
    this.#zip = zip;
    this.#entries = new Map(entries.map((entry) => [keyOf(String(entry.fileName)), entry]));
  }

  has(part: string): boolean {
    return this.#entries.has(keyOf(part));
  }

  /** Returns the unpacked size, or 0 if the part does not exist. */
  sizeOf(part: string): number {
    return this.#entries.get(keyOf(part))?.uncompressedSize ?? 0;
  }

  /** Lists the parts that `part` refers to. The empty name stands for the archive itself. */
  async relationshipsOf(part: string): Promise<readonly Relationship[]> {
    const { dir, base } = posix.parse(part);
    const found: Relationship[] = [];
    await this.readWhole(`${dir}/_rels/${base}.rels`, {
      open(tag, { Id: id = '', Type = '', Target = '' }) {
        const target = Target.replaceAll('\\', '/');
        const type = posix.basename(Type).toLowerCase();
        if (tag === 'Relationship') found.push({ id, type, part: posix.join(target.startsWith('/') ? '' : dir, target) });
        requireFewEntries(found.length);
      },
    });
    return found;
  }

  /** Parses a part whose content is kept in memory. Does nothing if the part does not exist. */
  async readWhole(part: string, visitor: XmlVisitor): Promise<void> {
    if (this.sizeOf(part) > WORKBOOK_PART_BYTES_MAX) throw tooLarge(part, this.sizeOf(part));
    if (this.has(part)) await this.read(part, visitor, () => false);
  }

  /** Parses a part until `isDone` returns true. */
  async read(part: string, visitor: XmlVisitor, isDone: (bytesRead: number) => boolean): Promise<void> {
    // The parser keeps a whole tag in memory, and the visitor a whole text, so the characters between two tags are limited.
    let sinceTag = 0;
    const parser = parserFor(visitor, () => {
      sinceTag = 0;
    });
    try {
      for await (const [text, bytesRead] of this.textOf(part)) {
        requireCellLength(sinceTag);
        sinceTag += text.length;
        parser.write(text);
        if (isDone(bytesRead)) return;
      }
      parser.close();
    } catch (error) {
      damaged(error);
    }
  }

  /** Yields a part's text in pieces, each with the number of bytes read so far. Checks the checksum after the last piece. */
  async *textOf(part: string): AsyncGenerator<readonly [string, number]> {
    const entry = this.#entries.get(keyOf(part));
    if (entry === undefined) return damaged(`the part ${part} is missing`);
    const { uncompressedSize: size, compressedSize } = entry;
    if (isZipBomb(size, compressedSize)) throw tooLarge(part, size);
    if (entry.isEncrypted()) throw unsupported(say`The parts of the workbook are encrypted with a password.`);
    if (!entry.canDecodeFileData()) throw unsupported(say`The workbook is compressed with a method that Vouchsafe cannot read.`);
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    let bytesRead = 0;
    let checksum = 0;
    try {
      for await (const chunk of this.#zip.piecesOf(entry)) {
        decoder ??= new TextDecoder(encodingOf(chunk));
        bytesRead += chunk.length;
        checksum = crc32(chunk, checksum);
        yield [decoder.decode(chunk, { stream: true }), bytesRead];
      }
    } catch (error) {
      damaged(error);
    }
    if (checksum !== entry.crc32) throw wrongChecksum(say`The checksum of the part ${part} is wrong, so the workbook is damaged.`);
  }
}

function encodingOf(beginning: Buffer): string {
  // Ignore a declared UTF encoding, because some writers declare UTF-16 but write UTF-8.
  return /^<\?xml[^>]*encoding=["'](?!utf)([\w-]+)/i.exec(beginning.toString('latin1', 0, 100))?.[1] ?? unicodeOf(beginning);
}

function parserFor(visitor: XmlVisitor, onTag: () => void): { write(text: string): void; close(): void } {
  let isAfterTag = false;
  const parents: string[] = [];
  const parser = new SAXParser(true, { position: false, strictEntities: true });
  parser.onopentag = ({ name, attributes }) => {
    onTag();
    isAfterTag = true;
    requireDepth(parents.length + 1);
    const local: Record<string, string> = {};
    for (const attribute in attributes) if (!attribute.startsWith('xmlns')) local[withoutPrefix(attribute)] = String(attributes[attribute]);
    const tag = withoutPrefix(name);
    visitor.open(tag, local, parents);
    parents.push(tag);
  };
  parser.onclosetag = () => {
    isAfterTag = true;
    const tag = parents.pop() as string;
    visitor.close?.(tag);
  };
  parser.ontext = (text) => visitor.text?.(text, parents);
  parser.oncdata = parser.ontext;
  const write = (text: string): void => {
    let at = 0;
    for (const match of visitor.shortcut ? text.matchAll(visitor.shortcut.pattern) : []) {
      // A match is an element only if the character before it ends a tag. Otherwise it may stand in a comment, for example.
      if (match.index > at || at === 0) {
        parser.write(text.slice(at, Math.max(0, match.index - 1)));
        isAfterTag = false;
        parser.write(text.charAt(match.index - 1));
        at = match.index;
      }
      if (!isAfterTag || !visitor.shortcut?.take(match)) continue;
      at += match[0].length;
      onTag();
    }
    parser.write(text.slice(at));
  };
  return { write, close: () => parser.close() };
}

function withoutPrefix(name: string): string {
  return name.slice(name.indexOf(':') + 1);
}

function tooLarge(part: string, bytes: number): Error {
  return notATable(
    say`A part of the workbook unpacks to ${Math.round(bytes / 1e6)} MB (${part}). It is too large or too highly compressed to import.`,
    'Save the table as CSV and import that file.',
  );
}
