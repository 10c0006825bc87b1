/** Checks that the catalogue of German translations has exactly the message templates that the source uses. */
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { listed, say, sentenceOf, verbatim } from '../../core/base/sentence.ts';
import { inLanguage } from '../../electron/language.ts';
import { german } from '../../electron/texts/german.ts';
import { messagesInSource, stringsIn } from './messages-in-source.ts';
import { projectFiles, readProjectFile } from './project.ts';

const { templates, loose } = messagesInSource();
const placeholders = (text: string) => (text.match(/\{\d+\}/g) ?? []).toSorted().join();

describe('sentences', () => {
  test('are found in the source', () => {
    const found = ['The chain does not answer.', 'There is no room on the disk to write {0}.', 'Your data was bought', 'Lock now'];
    expect(found.filter((template) => !templates.has(template))).toEqual([]);
    expect(templates.size).toBeGreaterThan(900);
  });

  test('use the `say` tag if they are error messages that contain values', () => {
    expect(loose).toEqual([]);
  });

  test('all have a German translation', () => {
    const missing = [...templates].filter(([template]) => !Object.hasOwn(german, template) || german[template]?.trim() === '');
    expect(missing.map(([template, file]) => `${file}: ${template}`)).toEqual([]);
  });

  // With --update, this test moves each translation into its file, and removes the unused ones.
  test('are sorted in the German file of their folder, which has no unused entries', async () => {
    const names = readdirSync(new URL('../../electron/texts/de', import.meta.url)).map((file) => basename(file, '.json'));
    const nameFor = (source: string) =>
      source.startsWith('core/') ? (names.find((name) => source.startsWith(`core/${name}/`)) ?? 'base') : 'electron';
    const byName = Map.groupBy([...templates.keys()].sort(), (template) => nameFor(templates.get(template) as string));
    for (const [name, own] of byName) {
      const catalogue = Object.fromEntries(own.map((template) => [template, german[template]]));
      await expect(`${JSON.stringify(catalogue, null, 2)}\n`).toMatchFileSnapshot(`../../electron/texts/de/${name}.json`);
    }
    expect([...byName.keys()].sort()).toEqual(names.sort());
  });

  test('have the same placeholders in both languages', () => {
    const different = Object.entries(german).filter(([template, text]) => placeholders(template) !== placeholders(text));
    expect(different).toEqual([]);
  });
});

describe('users read "request" and "buyer", and not the names in the code,', () => {
  // A word that is joined to other text by a dot, a slash, a hyphen or a backtick is a name, such as that of an operation.
  const codeName = /(?<![\w`./{-])(?:requirement|consumer)s?(?![\w`/}-]|\.\w)/i;
  const hasCodeName = (text: string) => codeName.test(text);
  const filesIn = (pattern: RegExp) => projectFiles().filter((file) => pattern.test(file) && hasCodeName(readProjectFile(file)));

  test('in errors and notices', () => {
    expect([...templates.keys()].filter(hasCodeName)).toEqual([]);
  });

  test('in the help and the output of commands', () => {
    const strings = filesIn(/^core\/(?:cli|demo)\/.*\.ts$/).flatMap(stringsIn);
    // A single word is a value in JSON or in a request to the program.
    expect(strings.filter((text) => text.includes(' ') && hasCodeName(text))).toEqual([]);
  });

  test('on the screens', () => {
    const texts = filesIn(/^renderer\/texts\/en\//).flatMap((file) => Object.values<string>(JSON.parse(readProjectFile(file))));
    expect(texts.filter(hasCodeName)).toEqual([]);
  });
});

describe('inLanguage', () => {
  test('translates a sentence with its nested phrases and values', () => {
    const reason = say`it is longer than ${1_234_567} bytes`;
    const sentence = say`The ${say`storage node ${2}`} gave an answer that cannot be read: ${reason}.`;
    expect(inLanguage(sentence, 'en')).toBe('The storage node 2 gave an answer that cannot be read: it is longer than 1,234,567 bytes.');
    expect(inLanguage(sentence, 'de')).toBe(
      'Der Dienst Speicherknoten 2 hat eine Antwort gegeben, die sich nicht lesen lässt: sie ist länger als 1.234.567 Bytes.',
    );
  });

  test('translates a known plain string, but leaves quoted text unchanged, even if that text contains a placeholder', () => {
    expect(inLanguage('Vouchsafe is locked.', 'de')).toBe('Vouchsafe ist gesperrt.');
    const quoted = say`The ${say`PKG`} says: ${verbatim('Come back on {0} Monday.')}`;
    expect(inLanguage(quoted, 'de')).toBe('PKG meldet: Come back on {0} Monday.');
    expect(inLanguage(listed([sentenceOf('Try again.'), say`Update Vouchsafe.`], ' '), 'de')).toBe(
      'Versuchen Sie es noch einmal. Aktualisieren Sie Vouchsafe.',
    );
  });

  test('keeps all digits of a number', () => {
    expect(inLanguage(say`${0.000000078} ${0.1} ${-42_400_000.125}`, 'de')).toBe('0,000000078 0,1 -42.400.000,125');
  });

  test('keeps every digit of an exact number, and writes the decimal mark of the language', () => {
    const sentence = say`${{ decimal: '-12345.00050' }}`;
    expect([inLanguage(sentence, 'en'), inLanguage(sentence, 'de')]).toEqual(['-12345.00050', '-12345,00050']);
  });

  test('formats times in the style of the chosen language', () => {
    const sentence = say`The trade does not time out until ${new Date(Date.UTC(2030, 4, 17, 12))}.`;
    expect(inLanguage(sentence, 'de')).toMatch(/^Die Frist dieses Geschäfts endet erst am 17\.05\.2030, \d\d:00:00\.$/);
  });
});
