/** Tests the text and the HTML in which copied cells reach a spreadsheet. */
import { expect, test } from 'vitest';
import { decimalMarkOf } from '../../../../electron/language.ts';
import { clipboardFormats, type TypedCell } from '../../../../renderer/model/spreadsheet-cells.ts';

function copied(kind: TypedCell['kind'], text: string) {
  const formats = clipboardFormats([[{ kind, text }]], ',');
  const [, attributes = '', content] = /<td([^>]*)>(.*)<\/td>/s.exec(formats['text/html']) ?? [];
  const isText = [`x:str="${content}"`, 'sdnum="1033;0;@"', "mso-number-format:'\\@'"].every((mark) => attributes.includes(mark));
  return { plain: formats['text/plain'], content, isText, value: /sdval="(.*?)"/.exec(attributes)?.[1] };
}

test.each([
  ['007', '007', '007'],
  ['1-2', '1-2', '1-2'],
  ['a\t=1+1', '"a\t=1+1"', 'a&#9;=1+1'],
  ['a\r\n=1+1', '"a\r\n=1+1"', 'a&#13;&#10;=1+1'],
  ['a  b', 'a  b', 'a &#32;b'],
  ['"</td>&lt;', '"""</td>&lt;"', '&#34;&#60;/td&#62;&#38;lt;'],
])('the text %j stays one cell of text', (text, plain, content) => {
  expect(copied('text', text)).toEqual({ plain, content, isText: true, value: undefined });
});

test.each(['=1+1', '+1+1', '-1+1', '@SUM(A1)', ' =1+1'])('the text %j is no formula in either form, and stays exact for Excel', (text) => {
  const formats = clipboardFormats([[{ kind: 'text', text }]], ',');
  expect(formats['text/plain']).toBe(` ${text.trimStart()}`);
  expect(formats['text/html']).toContain(`x:str="${text}"`);
  expect(copied('text', text).content).toBe(`&#160;${text}`);
});

test.each([
  ['number', '-1234567.125', '-1234567,125', '-1234567.125'],
  ['number', '7.8e-8', '7,8e-8', '7.8e-8'],
  ['number', '0.000000000000000012', '0,000000000000000012', '0.000000000000000012'],
  ['time', '2026-01-01T18:00:00+01:00', '2026-01-01 18:00:00', '46023.75'],
  ['time', '2026-01-01T00:00:00.000000Z', '2026-01-01 00:00:00', '46023'],
  ['time', '2026-01-01T00:01:26.400Z', '2026-01-01 00:01:26,400', '46023.001'],
] as const)("the %s %s has its value, and the system's decimal mark", (kind, text, plain, value) => {
  expect(copied(kind, text)).toEqual({ plain, content: plain, isText: false, value });
});

test.each([
  ['number', '1700000000000001'],
  ['time', '2026-01-01T00:00:00.000001Z'],
  ['time', '1900-01-01T00:00:00Z'],
] as const)('the %s %s becomes text, because a spreadsheet would change it', (kind, text) => {
  expect(copied(kind, text)).toMatchObject({ content: text, isText: true });
});

test('empty cells keep their place', () => {
  const row = (...texts: string[]) => texts.map((text): TypedCell => ({ kind: 'number', text }));
  const formats = clipboardFormats([row('', '1'), row('2', '')], '.');
  expect(formats['text/plain']).toBe('\t1\n2\t');
  expect(formats['text/html'].match(/<td/g)).toHaveLength(4);
});

test("the decimal mark follows the system's region", () => {
  const locales = ['de-DE', 'de-CH', 'de_DE@euro', 'en-DE', 'en-US@posix', 'fr', 'zh-Hans-CN', 'C', ''];
  expect(locales.map(decimalMarkOf).join('')).toBe(',.,,.,...');
});
