/** Reads an exported file as another program would, without Vouchsafe's importer. */
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { type Entry, type Options, open, type ZipFile } from 'yauzl';
import type { ExportFormat } from '../../../core/dataset/table/exported.ts';

/** Returns the names and then the rows. Numbers have a decimal point, and times are in ISO 8601, with an offset if the file has one. */
export function exportedCells(path: string, format: ExportFormat): Promise<string[][]> | string[][] {
  if (format === 'xlsx') return workbookCells(path);
  return format === 'parquet' ? parquetCells(path) : csvCells(path, format === 'csv-comma');
}

function csvCells(path: string, decimalComma: boolean): string[][] {
  const rows: string[][] = [[]];
  const cell = new RegExp(`(?:"((?:[^"]|"")*)"|(.*?))([${decimalComma ? ';' : ','}\\n])`, 'g');
  for (const [, quoted, bare = '', end] of readFileSync(path, 'utf8').replace('\ufeff', '').matchAll(cell)) {
    rows.at(-1)?.push(quoted?.replaceAll('""', '"') ?? bare.replace(',', '.').replace(/^(\d{4}-\d\d-\d\d) /, '$1T'));
    if (end === '\n') rows.push([]);
  }
  return rows.slice(0, -1);
}

async function workbookCells(path: string): Promise<string[][]> {
  const zip = await promisify<string, Options, ZipFile>(open)(path, { autoClose: false });
  const entry = await new Promise<Entry>((found) => zip.on('entry', (each: Entry) => each.fileName.endsWith('sheet1.xml') && found(each)));
  const sheet = await text(await promisify<Entry, NodeJS.ReadableStream>(zip.openReadStream.bind(zip))(entry));
  zip.close();
  return [...sheet.matchAll(/<row>(.*?)<\/row>/gs)].map(([, row = '']) =>
    [...row.matchAll(/<c\/>|<c.*?<\/c>/gs)].map(([xml]) => excelCell(xml)),
  );
}

/** Keeps what Excel keeps: 15 digits of a number, and the milliseconds of a time. */
function excelCell(xml: string): string {
  const number = /<v>(.*)<\/v>/.exec(xml)?.[1];
  if (number !== undefined && xml.startsWith('<c s='))
    return new Date(Math.round((Number(number) - 25_569) * 86_400_000)).toISOString().slice(0, -1);
  if (number !== undefined) return String(Number(Number(number).toPrecision(15)));
  return xml
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(lt|gt|amp);/g, (_, name: 'lt' | 'gt' | 'amp') => ({ lt: '<', gt: '>', amp: '&' })[name])
    .replaceAll(/_x([0-9A-F]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

async function parquetCells(path: string): Promise<string[][]> {
  const file = new Uint8Array(readFileSync(path)).buffer;
  const metadata = parquetMetadata(file);
  const elements = metadata.schema.slice(1);
  // Without the logical types, the library returns the stored integers instead of rounded numbers and dates.
  const schema = metadata.schema.map(({ converted_type: _, logical_type: __, ...element }) => element);
  const rows = await parquetReadObjects({ file, metadata: { ...metadata, schema } });
  const cells = rows.map((row) =>
    elements.map(({ name, scale = 0, logical_type: logical }) => {
      const value = row[name];
      if (value instanceof Uint8Array) return withPoint(BigInt.asIntN(128, BigInt(`0x${Buffer.from(value).toString('hex')}`)), scale);
      if (value === null || logical?.type !== 'TIMESTAMP') return String(value ?? '');
      const [seconds, fraction] = withPoint(value, { MILLIS: 3, MICROS: 6, NANOS: 9 }[logical.unit]).split('.');
      return new Date(Number(seconds) * 1000).toISOString().replace('.000', `.${fraction}`);
    }),
  );
  return [elements.map(({ name }) => name), ...cells];
}

function withPoint(integer: bigint, places: number): string {
  const digits = String(integer < 0n ? -integer : integer).padStart(places + 1, '0');
  return `${integer < 0n ? '-' : ''}${places === 0 ? digits : `${digits.slice(0, -places)}.${digits.slice(-places)}`}`;
}
