/**
 * Decodes the pages of a Parquet column chunk (one column in one row group), one page at a time.
 * We call the decoders of the hyparquet library directly, because its own reader skips the checksums.
 */

import { brotliDecompressSync, crc32, gunzipSync, zstdDecompressSync } from 'node:zlib';
import type { ColumnMetaData, Compressors, PageHeader, SchemaTree } from 'hyparquet';
import { parquetHeader } from 'hyparquet/src/column.js';
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js';
import { decompressPage, readDataPage, readDataPageV2 } from 'hyparquet/src/datapage.js';
import { readPlain } from 'hyparquet/src/plain.js';
import { getMaxDefinitionLevel } from 'hyparquet/src/schema.js';
import { decompressLz4, decompressLz4Raw } from 'hyparquet-compressors';
import { say } from '../../../../base/sentence.ts';
import { requireCellLength } from '../../../../dataset/import/limits.ts';
import { unsupported, wrongChecksum } from '../format-refusals.ts';
import type { InputBytes } from '../input-bytes.ts';
import { type Cell, isUnsigned, type Stored, type ValueType } from './values.ts';

/** A field that holds values. A column without nested fields has one leaf. */
export interface Leaf {
  /** The fields from the root of the schema to this one. */
  readonly schemaPath: SchemaTree[];
  /** The position of the leaf's chunk in each row group. */
  readonly chunk: number;
  readonly type: ValueType;
}

export interface Page {
  /** The number of entries, including the missing ones. */
  readonly count: number;
  /** Empty if no entry is missing. */
  readonly definitionLevels: ArrayLike<number>;
  /** Empty if the leaf is in no list. */
  readonly repetitionLevels: ArrayLike<number>;
  /** The number of entries that have a value. */
  readonly values: number;
  cell(value: number): Cell;
}

/**
 * We read this many extra bytes, because early versions of the writer parquet-mr leave the header of the dictionary page out of a chunk's
 * size.
 */
const DICTIONARY_HEADER_BYTES = 100;
/** The least memory for one decoded value, by whether it needs an object of its own. */
const VALUE_BYTES = { plain: 8, object: 32 };

/**
 * Wraps a decompressor for hyparquet. An empty page is skipped, because the decompressors disagree about its form.
 * The result is copied, because Node's buffers may share memory, and a decoder could then read past the page's end without failing.
 */
function adaptDecompressor(decompress: (input: Uint8Array, length: number) => Uint8Array) {
  return (input: Uint8Array, length: number) => new Uint8Array(length === 0 ? [] : decompress(input, length));
}

export const compressors: Compressors = {
  GZIP: adaptDecompressor((input, maxOutputLength) => gunzipSync(input, { maxOutputLength })),
  BROTLI: adaptDecompressor((input, maxOutputLength) => brotliDecompressSync(input, { maxOutputLength })),
  ZSTD: adaptDecompressor((input, maxOutputLength) => zstdDecompressSync(input, { maxOutputLength })),
  LZ4: adaptDecompressor(decompressLz4),
  LZ4_RAW: adaptDecompressor(decompressLz4Raw),
};

export function canDecompress({ codec }: ColumnMetaData): boolean {
  return codec === 'UNCOMPRESSED' || codec === 'SNAPPY' || codec in compressors;
}

export function chunkBytes(file: InputBytes, chunk: ColumnMetaData): Promise<Uint8Array> {
  // Ignore an offset of 0, which some writers use to mean that there is no dictionary.
  const offsets = [chunk.dictionary_page_offset, chunk.data_page_offset].map(Number).filter((offset) => offset > 0);
  return file.read(Math.min(...offsets), Number(chunk.total_compressed_size) + DICTIONARY_HEADER_BYTES);
}

/** Yields the header and the stored bytes of each page, up to the chunk's last value. */
function* storedPages(bytes: Uint8Array, chunk: ColumnMetaData): Generator<{ header: PageHeader; stored: Uint8Array; count: number }> {
  const name = chunk.path_in_schema.join('.');
  const reader = { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 };
  for (let left = Number(chunk.num_values); left > 0;) {
    const header = parquetHeader(reader);
    const stored = bytes.subarray(reader.offset, reader.offset + header.compressed_page_size);
    reader.offset += stored.length;
    if (stored.length !== header.compressed_page_size) throw new Error(`a page of the column "${name}" is cut off`);
    const count = header.type?.startsWith('DATA_PAGE') ? ((header.data_page_header ?? header.data_page_header_v2)?.num_values ?? 0) : 0;
    if (count < 0 || count > left) throw new Error(`a page of the column "${name}" has a wrong number of values`);
    left -= count;
    yield { header, stored, count };
  }
}

/** Estimates the memory for decoding a chunk: its dictionary and its largest page, or all pages of a nested column. */
export function decodedBytes(bytes: Uint8Array, chunk: ColumnMetaData, isNested: boolean): number {
  const hasObjects = isNested || /BYTE_ARRAY|INT96/.test(chunk.type);
  let kept = 0;
  let largest = 0;
  for (const { header, count } of storedPages(bytes, chunk)) {
    const { dictionary_page_header: dictionary, data_page_header: data = header.data_page_header_v2 } = header;
    const hasIndexes = !isNested && data?.encoding?.endsWith('_DICTIONARY');
    const valueBytes = hasObjects && !hasIndexes ? VALUE_BYTES.object : VALUE_BYTES.plain;
    const size = Math.max(header.uncompressed_page_size || 0, Math.max(count, dictionary?.num_values ?? 0) * valueBytes);
    if (isNested || dictionary) kept += size;
    else largest = Math.max(largest, size);
  }
  return kept + largest;
}

/** Yields the data pages. @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT`, and other errors for invalid pages */
export function* pagesOf(bytes: Uint8Array, chunk: ColumnMetaData, { schemaPath, type }: Leaf): Generator<Page, undefined> {
  const { element: field, path } = schemaPath.at(-1) as SchemaTree;
  if (field.type !== chunk.type) throw new Error(`the column "${path.join('.')}" has two different types`);
  // Read INT96 timestamps as raw bytes, because hyparquet loses the day if the time of day is negative.
  const stored = chunk.type === 'INT96' ? ({ type: 'FIXED_LEN_BYTE_ARRAY', type_length: 12 } as const) : { type: chunk.type };
  const element = { ...field, ...stored };
  const { codec } = chunk;
  const decoder = { pathInSchema: path, type: element.type, element, schemaPath, codec, compressors, parsers: DEFAULT_PARSERS };
  const cellOf = (value: Stored | undefined): Cell => {
    if (value === undefined) throw new Error(`a value of the column "${path.join('.')}" is not stored`);
    if (value instanceof Uint8Array) requireCellLength(value.length);
    return type.cell(value);
  };
  const maxDefinitionLevel = getMaxDefinitionLevel(schemaPath);
  let dictionary: ArrayLike<Stored> = [];
  let cells: Cell[] = [];
  /** The dictionary's cells that are numbers, and NaN for the others. */
  let numbers = new Float64Array();
  for (const { header, stored: packed, count } of storedPages(bytes, chunk)) {
    const body = new Uint8Array(packed);
    if (header.crc && crc32(body) !== header.crc >>> 0)
      throw wrongChecksum(say`The checksum of a page in the column "${path.join('.')}" is wrong, so the Parquet file is damaged.`);
    const unpacked = () => decompressPage(body, header.uncompressed_page_size, codec, compressors);
    if (header.type === 'DICTIONARY_PAGE' && header.dictionary_page_header) {
      const { buffer, byteOffset, length } = unpacked();
      const entries = { view: new DataView(buffer, byteOffset, length), offset: 0 };
      dictionary = readPlain(entries, element.type, header.dictionary_page_header.num_values, element.type_length);
      cells = new Array(dictionary.length);
      if (type.kind === 'number')
        numbers = Float64Array.from(Array.from(dictionary, cellOf), (cell) => (typeof cell === 'number' ? cell : Number.NaN));
    }
    if (count === 0) continue;
    const { encoding = '' } = header.data_page_header ?? header.data_page_header_v2 ?? {};
    requireKnownEncoding(header, encoding, maxDefinitionLevel);
    // DuckDB encodes the differences of unsigned 32-bit integers with 64 bits, and hyparquet would lose the highest bit.
    const pageDecoder = encoding === 'DELTA_BINARY_PACKED' && isUnsigned(field) ? ({ ...decoder, type: 'INT64' } as const) : decoder;
    const page = header.data_page_header
      ? readDataPage(unpacked(), header.data_page_header, pageDecoder)
      : readDataPageV2(body, header, pageDecoder);
    const { definitionLevels = [], repetitionLevels, dataPage } = page;
    if (exceeds(definitionLevels, maxDefinitionLevel)) throw new Error(`a page of the column "${path.join('.')}" has invalid levels`);
    // Looking up a whole page at once is much quicker, because the dictionary then stays in the processor's cache.
    const found = new Float64Array(encoding.endsWith('_DICTIONARY') && numbers.length > 0 ? dataPage.length : 0);
    for (let value = 0; value < found.length; value++) found[value] = numbers[dataPage[value] as number] as number;
    const lookUp = (value: number): Cell => {
      if (value < found.length && !Number.isNaN(found[value])) return found[value] as number;
      const index = dataPage[value] as number;
      cells[index] ??= cellOf(dictionary[index]);
      return cells[index];
    };
    yield {
      count,
      definitionLevels: definitionLevels.length > count ? definitionLevels.slice(0, count) : definitionLevels,
      repetitionLevels: repetitionLevels.slice(0, count),
      values: dataPage.length,
      cell: encoding.endsWith('_DICTIONARY') ? lookUp : (value) => cellOf(dataPage[value]),
    };
  }
}

/** A loop is several times quicker than `some` of a typed array. */
function exceeds(levels: ArrayLike<number>, levelMax: number): boolean {
  for (let entry = 0; entry < levels.length; entry++) if ((levels[entry] as number) > levelMax) return true;
  return false;
}

function requireKnownEncoding({ data_page_header: first }: PageHeader, encoding: string, maxDefinitionLevel: number): void {
  // hyparquet would decode levels in the obsolete encoding BIT_PACKED as if they were in RLE.
  const hasOldLevels = maxDefinitionLevel > 0 && first?.definition_level_encoding === 'BIT_PACKED';
  if (hasOldLevels || !/^(PLAIN|RLE|DELTA_|BYTE_STREAM_SPLIT)/.test(encoding))
    throw unsupported(say`The Parquet file uses an encoding that Vouchsafe cannot read.`);
}
