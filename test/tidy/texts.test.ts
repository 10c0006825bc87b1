/**
 * Checks that the English and German catalogues of UI texts match, and that they contain every key that the screens use.
 * The texts are divided into areas. Each area has one JSON file per language.
 */
import { describe, expect, test } from 'vitest';
import { projectFiles, readProjectFile } from './project.ts';

const files = projectFiles();
const areas = files.flatMap((file) => /^renderer\/texts\/en\/([\w-]+)\.json$/.exec(file)?.[1] ?? []);
const catalogue = (language: string, area: string) =>
  JSON.parse(readProjectFile(`renderer/texts/${language}/${area}.json`)) as Record<string, unknown>;
const placeholders = (text: unknown) => [...String(text).matchAll(/\{\{\s*(\w+)/g)].map(([, name]) => name).toSorted();

describe('texts', () => {
  test('every area exists in both languages', () => {
    const german = files.flatMap((file) => /^renderer\/texts\/de\/([\w-]+)\.json$/.exec(file)?.[1] ?? []);
    expect(german).toEqual(areas);
  });

  test.each(areas)('the area %s has the same keys in both languages, and every value is a non-empty string', (area) => {
    const english = catalogue('en', area);
    const german = catalogue('de', area);
    expect(Object.keys(german).toSorted()).toEqual(Object.keys(english).toSorted());
    expect([english, german].flatMap(Object.entries).filter(([, text]) => typeof text !== 'string' || text === '')).toEqual([]);
  });

  test.each(areas)('the area %s has the same placeholders in both languages', (area) => {
    const german = catalogue('de', area);
    const different = Object.entries(catalogue('en', area)).filter(
      ([key, text]) => placeholders(text).join() !== placeholders(german[key]).join(),
    );
    expect(different.map(([key]) => key)).toEqual([]);
  });

  test('no text has the fixed word "coins" after an amount, because the result could be "1 coins"', () => {
    const texts = ['en', 'de'].flatMap((language) => areas.flatMap((area) => Object.values(catalogue(language, area))));
    expect(texts.filter((text) => /\}\} coins?\b/i.test(String(text)))).toEqual([]);
  });

  test('the catalogue has every key that a screen uses as a string literal', () => {
    const missing = files
      .filter((file) => /^renderer\/.*\.tsx$/.test(file))
      .flatMap((file) => {
        const text = readProjectFile(file);
        const used = [...text.matchAll(/const (\w+) = useTexts\('([\w-]+)'\)/g)];
        const areaOf = new Map<string, Set<string>>();
        for (const [, name, area] of used) areaOf.set(name as string, (areaOf.get(name as string) ?? new Set()).add(area as string));
        return [...areaOf].flatMap(([name, among]) =>
          [...text.matchAll(new RegExp(`(?<![\\w.])${name}\\('([^']+)'`, 'g'))]
            .map(([, key]) => key as string)
            .filter((key) =>
              [...among].every(
                (area) => !Object.keys(catalogue('en', area)).some((own) => own === key || own.replace(/_(?:zero|one|other)$/, '') === key),
              ),
            )
            .map((key) => `${file}: ${key}`),
        );
      });
    expect(missing).toEqual([]);
  });
});
