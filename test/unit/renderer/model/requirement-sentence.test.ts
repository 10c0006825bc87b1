/** Tests the sentence that describes a requirement to the user, and the number formats in that sentence, in English and German. */
import { readFileSync } from 'node:fs';
import { createInstance } from 'i18next';
import { describe, expect, test } from 'vitest';
import { KINDS } from '../../../../core/dataset/table/constants.ts';
import { factNames } from '../../../../core/dataset/table/facts.ts';
import { type RequirementWordsView, requirementWordsView } from '../../../../core/operations/requests.ts';
import { localDecimal, localDuration, utcTime } from '../../../../renderer/model/figures.ts';
import { isolated } from '../../../../renderer/model/isolated.ts';
import { requirementSentence, sentencePieces, sentenceText, type Translate } from '../../../../renderer/model/requirement-sentence.ts';

const rows = { fact: 'values', atLeast: '12000' };
const complete = { fact: 'empty', atMost: '0' };
const whole: RequirementWordsView = {
  version: 2,
  slots: [
    {
      asks: 'Pressure',
      kind: 'number',
      unit: 'bar',
      claims: [
        { fact: 'least', atLeast: '-0.50' },
        { fact: 'greatest', atMost: '3.5' },
        { fact: 'meanDown', atLeast: '1' },
        { fact: 'meanUp', atMost: '2' },
        rows,
        complete,
      ],
    },
    {
      asks: 'Site',
      kind: 'text',
      claims: [
        { fact: 'mostFrequent', atLeast: 'North' },
        { fact: 'mostFrequent', atMost: 'North' },
        { fact: 'share', atLeast: '900000' },
      ],
    },
    {
      asks: 'time',
      kind: 'time',
      claims: [
        { fact: 'earliest', atLeast: '2026-01-01T00:00:00Z' },
        { fact: 'latest', atMost: '2026-02-01T00:00:00Z' },
        { fact: 'longestGap', atMost: '600' },
      ],
    },
  ],
  keywords: ['pump', 'steel'],
};

async function translator(language: 'en' | 'de'): Promise<Translate> {
  const file = new URL(`../../../../renderer/texts/${language}/open-requests.json`, import.meta.url);
  const i18n = createInstance();
  await i18n.init({
    lng: language,
    resources: { [language]: { 'open-requests': JSON.parse(readFileSync(file, 'utf8')) } },
    keySeparator: false,
    interpolation: { escapeValue: true, escape: isolated },
  });
  return (key, values) => i18n.t(key, values ?? {});
}

/** Replaces non-breaking spaces with ordinary spaces. */
const plain = (text: string) => text.replace(/[\u00a0\u202f]/g, ' ');

describe('the sentence of a requirement', () => {
  test('states every condition in English', async () => {
    const parts = requirementSentence(whole, await translator('en'), 'en');
    expect(plain(sentenceText(parts, 'en'))).toBe(
      'Every Pressure (bar) between −0.50 and 3.5, the mean of Pressure (bar) between 1 and 2, ' +
        '“North” in at least 90% of the rows of Site, all rows between 1 Jan 2026 UTC and 1 Feb 2026, 00:00 UTC, ' +
        'longest gap of time: at most 10 minutes, at least 12,000 rows, no value missing, with the keywords “pump” and “steel”.',
    );
  });

  test('states every condition in German, with a decimal comma', async () => {
    const parts = requirementSentence(whole, await translator('de'), 'de');
    expect(plain(sentenceText(parts, 'de'))).toBe(
      'Jeder Wert von Pressure (bar) zwischen −0,50 und 3,5, der Mittelwert von Pressure (bar) zwischen 1 und 2, ' +
        '„North“ in mindestens 90 % der Zeilen von Site, alle Zeilen zwischen 01.01.2026 UTC und 01.02.2026, 00:00 UTC, ' +
        'längste Lücke von time: höchstens 10 Minuten, mindestens 12.000 Zeilen, kein Wert fehlt, mit den Schlagwörtern „pump“ und „steel“.',
    );
  });

  test('has a translation for every fact that a condition can use', async () => {
    for (const language of ['en', 'de'] as const) {
      const translate = await translator(language);
      for (const kind of KINDS)
        for (const fact of factNames(kind)) expect(translate(`open-requests:sentence.fact.${fact}`)).not.toContain('sentence.fact');
    }
  });

  test("separates the buyer's values from the app's own wording", async () => {
    const parts = requirementSentence(whole, await translator('en'));
    expect(parts[0]?.pieces).toEqual([
      { text: 'every ', slot: false },
      { text: 'Pressure (bar)', slot: true },
      { text: ' between ', slot: false },
      { text: '−0.50', slot: true },
      { text: ' and ', slot: false },
      { text: '3.5', slot: true },
    ]);
    expect(
      sentencePieces(parts)
        .map(({ text }) => text)
        .join(''),
    ).toBe(sentenceText(parts));
  });

  test("does not let a column name imitate the app's own wording or reverse the text direction", async () => {
    const translate = await translator('en');
    const said = (asks: string) => {
      const claims = [
        { fact: 'least', atLeast: '0' },
        { fact: 'greatest', atMost: '35' },
      ];
      // The window receives requirements through this IPC schema, which replaces hidden characters.
      const words = requirementWordsView.parse({ version: 2, slots: [{ asks, kind: 'number', unit: '', claims }], keywords: [] });
      return requirementSentence(words, translate)[0];
    };
    // The characters U+E000 and U+E001 mark the start and end of a value in the sentence. A column name that contains these characters
    // could imitate the app's own text.
    expect(said('x\ue001 is never looked at and \ue000y')?.pieces).toEqual([
      { text: 'every ', slot: false },
      { text: 'x\ufffd is never looked at and \ufffdy', slot: true },
      { text: ' between ', slot: false },
      { text: '0', slot: true },
      { text: ' and ', slot: false },
      { text: '35', slot: true },
    ]);
    expect(said('Flow\u202e')?.text).toBe('every Flow\ufffd between 0 and 35');
    expect(said('ספיקה')?.text).toBe('every \u2068ספיקה\u2069 between 0 and 35');
  });

  test('states only one bound if the other bound is missing', async () => {
    const [pressure] = whole.slots;
    const words = { ...whole, slots: [{ ...pressure, claims: pressure?.claims.slice(0, 1) }], keywords: [] } as RequirementWordsView;
    expect(sentenceText(requirementSentence(words, await translator('en')))).toBe('Every Pressure (bar) at least −0.50.');
  });
});

describe('the formatters', () => {
  test('keep every digit of a decimal', () => {
    expect(localDecimal('123456789012345678901.000000000000000001', 'en')).toBe('123,456,789,012,345,678,901.000000000000000001');
    expect(localDecimal('not a number', 'en')).toBe('not a number');
  });

  test('show the two largest units of a duration', () => {
    expect(plain(localDuration(90_061_000, 'en'))).toBe('1 day 1 hour');
    expect(plain(localDuration(90_061_000, 'en', Infinity))).toBe('1 day 1 hour 1 minute 1 second');
    expect(plain(localDuration(0.1, 'de'))).toBe('0,1 Millisekunden');
    expect(localDecimal('7.8e-8', 'de')).toBe('7,8e-8');
    expect(plain(localDuration(7 * 86_400_000, 'de'))).toBe('7 Tage');
    expect(plain(localDuration(0, 'en'))).toBe('0 milliseconds');
  });

  test('show a time with its full precision', () => {
    expect(utcTime('2026-01-01T00:00:59Z', 'en')).toBe('1 Jan 2026, 00:00:59 UTC');
    expect(utcTime('2026-01-01T00:00:00.001Z', 'en')).toBe('2026-01-01T00:00:00.001Z');
  });

  test('leave an invalid time unchanged', () => {
    expect(utcTime('soon', 'en')).toBe('soon');
  });
});
