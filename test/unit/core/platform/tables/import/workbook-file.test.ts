/** Tests reading Excel workbooks. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { requireSettled } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { workbookRows } from '../../../../../../core/platform/tables/import/workbook-file.ts';
import { workbookOf, workbookParts, zipOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-files-'));
const path = join(folder, 'file');
afterAll(() => rmSync(folder, { recursive: true }));

const sample = (name: string) => readFileSync(join(import.meta.dirname, 'files', name));
const what = (text: string) => ({ text: { what: expect.stringContaining(text) as string } });

function read(content: Uint8Array, importOptions: ImportOptions = {}): ReturnType<typeof inspectTable> {
  writeFileSync(path, content);
  return inspectTable(path, {}, importOptions);
}

/** Returns the rows as the reader passes them on, before any detection. */
async function cellsIn(content: Uint8Array) {
  writeFileSync(path, content);
  const source = await workbookRows({ path, key: null, onRead: () => undefined }, {});
  const rows: (readonly string[])[] = [];
  await source.rows((cells) => rows.push(cells));
  return { rows, decisions: source.decisions.map(english) };
}

const text = (value: string) => `<c t="inlineStr"><is><t>${value}</t></is></c>`;
const number = (value: number | string, style = 0) => `<c s="${style}"><v>${value}</v></c>`;
const sheet = (...rows: string[]) => ({ Data: rows.map((cells) => `<row>${cells}</row>`).join('') });

test('asks about short rows that a spreadsheet has taken over from a text file', async () => {
  const rowsWith = (short: number[]) => {
    const rows = [[60, 4, 300], [61, 4, 301], short, [62, 4, 302]];
    const cells = rows.map((row, hour) => text(`2026-02-16T0${hour}:00:00Z`) + row.map((value) => number(value)).join(''));
    return workbookOf(sheet(['time', 'temp', 'pressure', 'flow'].map(text).join(''), ...cells));
  };
  expect(await read(rowsWith([60, 303]))).toMatchObject({ rows: 3, questions: [{ topic: ['short-rows', '1'], needsAnswer: true }] });
  const answered = await read(rowsWith([60, 303]), { shortRows: ['pressure'] });
  expect(answered.columns.map(({ missing }) => missing)).toEqual([0, 0, 1, 0]);
  expect(await read(rowsWith([60, 4]))).toMatchObject({ rows: 4, questions: [] });
});

test('reads simple cells among others, but not those in a comment or in character data', async () => {
  const cell = (address: string, value: number) => `<c r="${address}"><v>${value}</v></c>`;
  const quoted = `<c r="C1" t="str"><v><![CDATA[<b>${cell('D1', 4)}]]></v></c>`;
  const content = workbookOf(sheet(`${cell('A1', 1)}<!-- <b>${cell('A1', 2)} -->${cell('B1', 3)}${quoted} ${cell('E1', 5)}${number(6)}`));
  expect((await cellsIn(content)).rows).toEqual([['1', '3', `<b>${cell('D1', 4)}`, '', '5', '6']]);
});

describe('a workbook', () => {
  const texts = ['Electricity [kWh]', 'Date', 'Meter', 'Used', 'State', 'ok &amp; new'];
  const header =
    '<row r="1"><c r="B1" t="s"><v>0</v></c></row><row r="2"><c r="A2" t="s"><v>1</v></c><c r="B2" t="s"><v>2</v></c><c r="C2" t="s"><v>3</v></c><c r="D2" t="s"><v>4</v></c></row>';

  test('may have serial dates, rows with missing cells, and a unit in a heading above several columns', async () => {
    const rows = `${header}<row r="3"><c r="A3" s="1"><v>45321</v></c><c r="B3"><v>0.30000000000000004</v></c><c r="C3"><v>2</v></c><c r="D3" t="s"><v>5</v></c></row><row r="5"><c r="A5" s="2"><v>45322.5</v></c><c r="B5"><v>1E3</v></c></row>`;
    const reading = await read(workbookOf({ Notes: '<row><c t="inlineStr"><is><t>Read me</t></is></c></row>', Data: rows }, texts));
    expect(reading.columns).toMatchObject([
      { name: 'Date', kind: 'time' },
      { name: 'Meter', unit: 'kWh', sum: '1000.3' },
      { name: 'Used', unit: 'kWh', sum: '2', missing: 1 },
      { name: 'State', kind: 'category', missing: 1 },
    ]);
    expect(reading.time).toMatchObject({ first: '2024-01-30T00:00:00', last: '2024-01-31T12:00:00' });
    expect(reading.decisions.map(english)).toContain('Only the sheet "Data" is read. Number of other sheets: 1.');
  });

  test('is refused if it is a ZIP without a table, empty, damaged or a zip bomb', async () => {
    await expect(read(zipOf({ 'notes.txt': 'x' }))).rejects.toMatchObject(what('notes.txt: The file holds no rows'));
    await expect(read(workbookOf({ Data: '' }))).rejects.toMatchObject(what('no rows of data'));
    await expect(read(workbookOf({ Data: '<row><c><v>1</c></row>' }))).rejects.toMatchObject(what('The Excel file is damaged'));
    await expect(read(workbookOf({ Data: header }, texts).subarray(0, 500))).rejects.toMatchObject(what('The Excel file is damaged'));
    await expect(read(workbookOf({ Data: '<row/>'.repeat(5_000_000) }))).rejects.toMatchObject(what('too large or too highly compressed'));
  });
});

describe('a column of durations', () => {
  const formats = ['[hh]:mm:ss', 45, 'd "days" h:mm'];
  const styles = { plain: 0, clock: 3, elapsed: 4, minutes: 5, days: 6 };
  const cells = (style: keyof typeof styles, ...seconds: number[]) => seconds.map((each) => number(each / 86_400, styles[style]));
  const bookOf = (title: string, column: readonly string[], firstDay = 45_321.5, dateTitle = 'Date') => {
    const rows = column.map((cell, row) => number(firstDay + row, 2) + cell + number(row));
    return workbookOf(sheet(text(dateTitle) + text(title) + text('Parts'), ...rows), [], { formats });
  };
  const zone = 'UTC';

  test.each([
    ['Shift', cells('elapsed', 3600, 3600), [3600, 3600]],
    ['Runtime (h)', cells('elapsed', 5400, 90_000), [5400, 90_000]],
    ['Duration [h:mm:ss]', cells('clock', 5400, 7201), [5400, 7201]],
    ['Taktzeit', cells('minutes', 90.5, 61), [90.5, 61]],
    ['Pump', cells('days', 5400, 129_600), [5400, 129_600]],
    ['Mixed', [...cells('clock', 5400), ...cells('elapsed', 90_000)], [5400, 90_000]],
    ['Offset', cells('clock', -60, 7200), [-60, 7200]],
    ['Python', ['1 day, 0:00:01', '-1 days +23:59:58.500000'].map(text), [86_401, -1.5]],
  ])('named %s is stored in seconds', async (title, column, seconds) => {
    const reading = await read(bookOf(title, column), { zone });
    const table = await tableOf(reading);
    const stored: bigint[] = [];
    for await (const block of table.integers(1)) stored.push(...block);
    expect(table.columns[1]).toMatchObject({ kind: 'number', unit: 's', rounded: false });
    expect(stored.map((value) => Number(value) / 10 ** (table.columns[1]?.decimals ?? 0))).toEqual(seconds);
    expect(reading.questions).toEqual([]);
  });

  test.each([
    ['Pump', cells('clock', 5400, 7200), { kind: 'category' }, { unit: 's', sum: '12600' }],
    ['Press', cells('minutes', 90, 30), { kind: 'number' }, { unit: 's', sum: '120' }],
    ['Downtime', cells('plain', 5400, 10_800), { unit: null }, { unit: 'd', sum: '0.1875' }],
  ])('named %s is a question, which stops no unattended import', async (title, column, assumed, answered) => {
    const reading = await read(bookOf(title, column), { zone });
    expect(reading.columns[1]).toMatchObject(assumed);
    expect(() => requireSettled(reading, {})).not.toThrow();
    const again = await read(bookOf(title, column), { zone, ...reading.questions[0]?.answers[0] });
    expect(again.columns[1]).toMatchObject(answered);
    expect(again.questions).toEqual([]);
  });

  test('is told apart from times of day', async () => {
    const column = cells('clock', 600, 1200);
    expect((await read(bookOf('Run time', column, 45_321))).time?.columns).toEqual(['Date']);
    expect((await read(bookOf('Run time', column, 45_321, 'Run date'))).time?.columns).toEqual(['Run date', 'Run time']);
    const oneDay = sheet(text('Date') + text('Elapsed'), ...column.map((cell) => number(45_321, 1) + cell));
    expect((await read(workbookOf(oneDay))).time?.columns).toEqual(['Date', 'Elapsed']);
    expect((await read(bookOf('Downtime start', column))).columns[1]?.kind).toBe('category');
  });
});

describe('a number format', () => {
  test.each<[format: string | number, stored: number | string, read: string]>([
    [9, 0.07, '7 %'],
    [68, 0.456, '45.6 %'],
    ['"▲"0%;"▼"0%', -0.2, '-20 %'],
    ['0"%"', 45, '45 %'],
    ['0.0 "kW"', 1.25, '1.25 kW'],
    ['0.0\\ \\k\\W;\\(0.0\\ \\k\\W\\);"-"', -1.25, '-1.25 kW'],
    ['0.0 m/s', 3, '3 m/s'],
    ['General" days"', 3, '3 days'],
    ['# ?/8 "in"', 1.125, '1.125 inch'],
    ['0.0E+00 "mbar"', '7.8E-8', '7.8E-8 mbar'],
    ['[$€-407] #,##0.00', 12.5, '12.5 €'],
    ['_-* #,##0.00\\ _€_-;\\-* #,##0.00\\ _€_-;_-* "-"??\\ _€_-;_-@_-', 3, '3'],
    [44, 3, '3'],
    ['0.0,, "MW"', 2_500_001, '2.500001 MW'],
    ['0.0,"m"', 1500, '1.5 m'],
    ['0.0,"K"', 1500, '1500'],
    ['0"."0,"万"', 123_456, '123456'],
    ['[>=1000]0.0,"kW";0"W"', 1500, '1500 W'],
    ['0.0"°N";0.0"°S"', -12.5, '-12.5'],
    ['"KW "0', 7, '7'],
    ['"On";"On";"Off"', 1, '1'],
    ['00000', 501, '00501'],
    ['000-0000', 123_456, '012-3456'],
    ['000"°"', 45, '45 °'],
    ['00', 4.5, '4.5'],
    ['#\\ ##0', 1234, '1234'],
    ['Standard', 2, '2'],
    [0, '1234567890123456789', '1234567890123456789'],
    [46, 1.104166666666667, '95400 s'],
    ['[mm]:ss.0', -0.0001, '-8.64 s'],
    ['dd:hh:mm', 1.5, '36:00:00'],
    [47, 45321.50000115741, '2024-01-30 12:00:00.100'],
    [20, 1, '24:00:00'],
    [20, 0.9999999999, '24:00:00'],
    [55, 0.5, '12:00:00'],
    [55, 45321, '2024-01-30'],
    [81, 45321, '2024-01-30'],
    ['mmmm', 45321, '2024-01-30'],
    ['[$-404]e/m/d;@', 45321, '2024-01-30'],
    ['[$-411]ggge"年"m"月"d"日"', 45321, '2024-01-30'],
    ['[$-F400]h:mm:ss\\ AM/PM', 0.75, '18:00:00'],
    ['yyyy-mm-dd"T"hh:mm"Z"', 45321, '2024-01-30 00:00:00Z'],
    ['yyyy-mm-dd hh:mm "UTC+1"', 45321.5, '2024-01-30 12:00:00+01:00'],
    [14, 0, '1900-01-00'],
    [14, 1, '1900-01-01'],
    [14, 61, '1900-03-01'],
    [14, 1_782_907_200, '1782907200'],
  ])('%s reads %s as %s', async (format, stored, expected) => {
    expect((await cellsIn(workbookOf(sheet(number(stored, 4)), [], { formats: [format] }))).rows).toEqual([[expected]]);
  });

  test('of percent gives the numbers that the owner sees, and the reading says so', async () => {
    const { columns, decisions } = await read(sample('percent.xlsx'));
    expect(columns[1]).toMatchObject({ unit: '%', min: '45', max: '95' });
    expect(decisions.map(english)).toContain('Cell B2 stores 0.45, and its format shows this as 45 %. Such cells are read as shown.');
  });

  test('that shows thousands without a unit raises a question', async () => {
    const book = workbookOf(sheet(text('Energy'), number(1500, 4), number(2500, 4)), [], { formats: ['#,##0.0,'] });
    const { columns, questions } = await read(book);
    expect([columns[0]?.sum, questions.map(({ about }) => english(about))]).toEqual(['4', [expect.stringContaining('stores 1500')]]);
    expect(await read(book, questions[0]?.answers[1])).toMatchObject({ columns: [{ sum: '4000' }], questions: [] });
  });

  test('with a text that is no unit is reported, even far below the first rows', async () => {
    const book = workbookOf(sheet(text('Count'), ...Array(1500).fill(number(1)), number(2, 4)), [], { formats: ['0 "crates"'] });
    expect((await read(book)).decisions.map(english)).toContainEqual(expect.stringContaining('Cell A1502 shows "crates"'));
  });
});

describe('a cell', () => {
  test.each([
    ['<c t="d"><v>2024-01-30T07:59:59.99999979</v></c>', '2024-01-30 08:00:00'],
    ['<c t="d"><v>2024-01-30T08:00:00.000Z</v></c>', '2024-01-30T08:00:00.000Z'],
    ['<c t="d" s="3"><v>1899-12-31T08:15:00</v></c>', '08:15:00'],
    ['<c t="d"><v>PT26H30M</v></c>', '95400 s'],
    ['<c t="b"><v>true</v></c>', 'TRUE'],
    ['<c t="b"><v>0</v></c>', 'FALSE'],
    ['<c t="b"/>', ''],
    ['<c t="e"><v>#SPILL!</v></c>', '#N/A'],
    ['<c><f>1-1</f><v>0</v></c>', '0'],
    ['<c t="str"><f>A1</f><v>a_x0009_b</v></c>', 'a\tb'],
    [text('_x005F_x0041_'), '_x0041_'],
    ['<c t="inlineStr"><v>1</v><is>\n<r><rPr><b/></rPr><t>温</t></r><r><t>度</t></r><rPh><t>オンド</t></rPh></is></c>', '温度'],
  ])('%j is read as %j', async (cell, expected) => {
    expect((await cellsIn(workbookOf(sheet(cell)))).rows).toEqual([[expected]]);
  });

  test('may have a line break in its text', async () => {
    expect((await read(sample('cr.xlsx'))).columns[1]).toMatchObject({ name: expect.stringMatching(/^Temp\s+\(°C\)$/), unit: '°C' });
  });

  test('may count its date from 1904', async () => {
    const book = workbookOf(sheet(number(43_859.5, 2) + number(1, 1)), [], { book: '<workbookPr date1904="true"/>' });
    expect((await cellsIn(book)).rows).toEqual([['2024-01-30 12:00:00', '1904-01-02']]);
  });

  test.each([
    ['no result', '<v/>', '<v/>', ['', '']],
    ['only zeros as placeholders', '<v>0</v>', '<v>0</v>', ['', '']],
    ['real results', '<v>0</v>', '<v>2</v>', ['0', '2']],
  ])('with a formula is read correctly if the writer stored %s', async (_, first, second, expected) => {
    const book = workbookOf(sheet(`<c><f>X1</f>${first}</c><c><f>X2</f>${second}</c>`), [], { book: '<calcPr fullCalcOnLoad="1"/>' });
    const { rows, decisions } = await cellsIn(book);
    expect(rows).toEqual([expected]);
    expect(decisions.join().includes('no result for the formula in cell A1')).toBe(expected[0] === '');
  });

  test('that is merged over rows gives its text or date to each row, but not its number', async () => {
    const merged = ['A1:A2', 'A3:A4', 'B3:B4', 'C3:C4'].map((range) => `<mergeCell ref="${range}"/>`).join('');
    const rows = sheet(text('Day'), `<c/>${text('Pump')}`, number(45321, 1) + text('P1') + number(7), `<c r="D4"><v>2</v></c>`);
    expect(await cellsIn(workbookOf(rows, [], { sheet: `<mergeCells>${merged}</mergeCells>` }))).toEqual({
      rows: [
        ['Day', '', '', ''],
        ['', 'Pump', '', ''],
        ['2024-01-30', 'P1', '7', ''],
        ['2024-01-30', 'P1', '', '2'],
      ],
      decisions: [expect.stringContaining('A3:A4 are merged'), expect.stringContaining('C3:C4 are merged')],
    });
  });
});

describe('the parts of a workbook', () => {
  const parts = workbookParts(sheet('<c t="s"><v>0</v></c>', number(45321, 1)), ['Day']);

  test('may be named in any letter case', async () => {
    const { columns } = await read(sample('shared-capital.xlsx'));
    expect(columns).toMatchObject([{ name: 'time' }, { name: 'Temp (°C)', unit: '°C' }, { name: 'state', kind: 'category' }]);
  });

  test('are found through their relationships, in a strict workbook with prefixes', async () => {
    const related = (...targets: string[][]) =>
      `<p:Relationships xmlns:p="p">${targets.map(([type, target]) => `<p:Relationship Id="${type}" Type="http://purl.oclc.org/ooxml/officeDocument/relationships/${type}" Target="${target}"/>`).join('')}</p:Relationships>`;
    const book = zipOf({
      '_rels/.rels': related(['officeDocument', '/Book/main.xml']),
      'book/main.xml': '<x:workbook><x:sheets><x:sheet name="A" rel:id="worksheet"/></x:sheets></x:workbook>',
      'book\\_rels\\main.xml.rels': related(['worksheet', '../my%20sheet.xml'], ['sharedStrings', '/TEXTS.xml'], ['styles', './looks.xml']),
      '/my sheet.xml': (parts['xl/worksheets/0.xml'] as string).replaceAll(/<\/?/g, '$&x:'),
      'texts.xml': parts['xl/sharedStrings.xml'] as string,
      'book/looks.xml': parts['xl/styles.xml'] as string,
    });
    expect((await cellsIn(book)).rows).toEqual([['Day'], ['2024-01-30']]);
  });

  test('that are hidden are reported, and a hidden sheet can be chosen by name', async () => {
    const hidden = workbookParts(
      { A: `<row>${text('a')}</row><row hidden="1">${number(1)}</row>`, B: sheet(text('b'), number(2)).Data },
      [],
      {
        sheet: '<cols><col min="27" max="27" hidden="1"/></cols>',
      },
    );
    const book = zipOf({ ...hidden, 'xl/workbook.xml': (hidden['xl/workbook.xml'] as string).replace('"B"', '"B" state="veryHidden"') });
    expect((await cellsIn(book)).decisions).toEqual([
      'These hidden sheets are not read: B.',
      'Hidden rows are read too. The first is line 2.',
      'Hidden columns are read too. The first is column AA.',
    ]);
    expect((await read(book, { sheet: 'B' })).columns).toMatchObject([{ name: 'b', sum: '2' }]);
  });

  test('must have the right checksum', async () => {
    const book = zipOf(parts);
    // The sheet is the last entry of the directory, and an entry has its checksum at byte 16.
    book.writeUInt32LE(1, book.lastIndexOf('PK\x01\x02') + 16);
    await expect(read(book)).rejects.toMatchObject(what('The checksum of the part xl/worksheets/0.xml is wrong'));
  });

  test.each<[string, Record<string, string>]>([
    ['the text of cell A1 is missing', { ...parts, 'xl/sharedStrings.xml': '<sst/>' }],
    ['(.xlsb)', { '_rels/.rels': '<Relationship Type="a/officeDocument" Target="xl/workbook.bin"/>', 'xl/workbook.bin': '' }],
    ['not a workbook', { '_rels/.rels': '<Relationship Type="a/officeDocument" Target="text.xml"/>', 'text.xml': '<document/>' }],
    ['OpenDocument', { 'META-INF/manifest.xml': '', 'content.xml': '' }],
  ])('are refused with the cause "%s"', async (cause, files) => {
    await expect(read(zipOf(files))).rejects.toMatchObject(what(cause));
  });
});
