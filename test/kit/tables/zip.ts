/** Builds ZIP archives and Excel workbooks in memory, and reads ZIP archives. */

import { readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { crc32, deflateRawSync } from 'node:zlib';
import { fromBufferPromise } from 'yauzl';

const ENTRY = 0x04034b50;
const DIRECTORY = 0x02014b50;
const END = 0x06054b50;
const DEFLATED = 8;

/** Builds a ZIP archive from a map of file names to contents. */
export function zipOf(files: Readonly<Record<string, string | Buffer>>): Buffer {
  const parts: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const [name, text] of Object.entries(files)) {
    const data = deflateRawSync(text);
    const facts = Buffer.alloc(26);
    facts.writeUInt16LE(20, 0);
    facts.writeUInt16LE(DEFLATED, 4);
    facts.writeUInt32LE(crc32(text), 10);
    facts.writeUInt32LE(data.length, 14);
    facts.writeUInt32LE(Buffer.byteLength(text), 18);
    facts.writeUInt16LE(Buffer.byteLength(name), 22);
    const entry = Buffer.concat([uint32(ENTRY), facts, Buffer.from(name), data]);
    const more = Buffer.alloc(14);
    more.writeUInt32LE(offset, 10);
    directory.push(Buffer.concat([uint32(DIRECTORY), Buffer.from([20, 0]), facts, more, Buffer.from(name)]));
    parts.push(entry);
    offset += entry.length;
  }
  const listed = Buffer.concat(directory);
  const end = Buffer.alloc(18);
  end.writeUInt16LE(directory.length, 4);
  end.writeUInt16LE(directory.length, 6);
  end.writeUInt32LE(listed.length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...parts, listed, uint32(END), end]);
}

/** Reverses {@link zipOf} for the archive at `path`. */
export async function unzip(path: string): Promise<Record<string, Buffer>> {
  const zip = await fromBufferPromise(readFileSync(path));
  const files: Record<string, Buffer> = {};
  for await (const entry of zip.eachEntry()) files[entry.fileName] = await buffer(await zip.openReadStreamPromise(entry));
  return files;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

export interface WorkbookExtras {
  /** The number formats of the styles from 4 on, each as a code or as the id of a built-in format. */
  readonly formats?: readonly (string | number)[];
  /** Further XML for the workbook, and for each sheet. */
  readonly book?: string;
  readonly sheet?: string;
}

/**
 * Builds a workbook. `sheets` maps each sheet's name to the XML of its rows. `texts` is the shared string table.
 * Cells can use three styles: style 1 is a date, style 2 is a date with a time, and style 3 is a time of day.
 */
export function workbookOf(sheets: Readonly<Record<string, string>>, texts: readonly string[] = [], extras: WorkbookExtras = {}): Buffer {
  return zipOf(workbookParts(sheets, texts, extras));
}

/** Returns the files that {@link workbookOf} packs. */
export function workbookParts(
  sheets: Readonly<Record<string, string>>,
  texts: readonly string[] = [],
  { formats = [], book = '', sheet = '' }: WorkbookExtras = {},
): Record<string, string> {
  const names = Object.keys(sheets);
  const main = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
  const styles = [0, 14, 'dd/mm/yyyy\\ hh:mm', 21, ...formats];
  const escaped = (code: string) => code.replaceAll('"', '&quot;').replaceAll('<', '&lt;');
  const codes = styles.map((code, style) =>
    typeof code === 'string' ? `<numFmt numFmtId="${164 + style}" formatCode="${escaped(code)}"/>` : '',
  );
  const ids = styles.map((code, style) => `<xf numFmtId="${typeof code === 'string' ? 164 + style : code}"/>`);
  return {
    'xl/workbook.xml': `<workbook ${main} xmlns:r="r">${book}<sheets>${names.map((name, index) => `<sheet name="${name}" sheetId="${index + 1}" r:id="r${index}"/>`).join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${names.map((_, index) => `<Relationship Id="r${index}" Target="worksheets/${index}.xml"/>`).join('')}</Relationships>`,
    'xl/styles.xml': `<styleSheet ${main}><numFmts>${codes.join('')}</numFmts><cellXfs>${ids.join('')}</cellXfs></styleSheet>`,
    'xl/sharedStrings.xml': `<sst ${main}>${texts.map((text) => `<si><t>${text}</t></si>`).join('')}</sst>`,
    ...Object.fromEntries(
      names.map((name, index) => [
        `xl/worksheets/${index}.xml`,
        `<worksheet ${main}><sheetData>${sheets[name]}</sheetData>${sheet}</worksheet>`,
      ]),
    ),
  };
}
