/** Checks that the English and German catalogues of UI texts match, and that they contain every key that the screens use. */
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

  test.each(areas)('%s has the same flat keys in both languages, and no empty text', (area) => {
    const english = catalogue('en', area);
    const german = catalogue('de', area);
    expect(Object.keys(german).toSorted()).toEqual(Object.keys(english).toSorted());
    expect([english, german].flatMap(Object.entries).filter(([, text]) => typeof text !== 'string' || text === '')).toEqual([]);
  });

  test.each(areas)('%s has the same placeholders in both languages', (area) => {
    const german = catalogue('de', area);
    const different = Object.entries(catalogue('en', area)).filter(
      ([key, text]) => placeholders(text).join() !== placeholders(german[key]).join(),
    );
    expect(different.map(([key]) => key)).toEqual([]);
  });

  test('no text hard-codes "coins" after an amount, to avoid "1 coins"', () => {
    const texts = ['en', 'de'].flatMap((language) => areas.flatMap((area) => Object.values(catalogue(language, area))));
    expect(texts.filter((text) => /\}\} coins?\b/i.test(String(text)))).toEqual([]);
  });

  test('every literal key in a screen is in the catalogue', () => {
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
