/** Tests the rows and the sentence that describe a requirement, and their number formats, in English and German. */
import { readFileSync } from 'node:fs';
import { createInstance } from 'i18next';
import { describe, expect, test } from 'vitest';
import { KINDS } from '../../../../core/dataset/table/constants.ts';
import { factNames } from '../../../../core/dataset/table/facts.ts';
import {
  type DryRunView,
  type RequirementDescriptionView,
  requirementDescriptionView,
} from '../../../../core/trade/operations/requests.ts';
import { checkOf, conditionRows } from '../../../../renderer/model/condition-rows.ts';
import { localDecimal, localDuration, utcTime } from '../../../../renderer/model/figures.ts';
import { isolated } from '../../../../renderer/model/isolated.ts';
import { requirementSentence, type Slot, sentenceText, type Translate } from '../../../../renderer/model/requirement-sentence.ts';

const rows = { fact: 'values', atLeast: '12000' };
const complete = { fact: 'empty', atMost: '0' };
const whole: RequirementDescriptionView = {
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
  const texts = (area: string) =>
    JSON.parse(readFileSync(new URL(`../../../../renderer/texts/${language}/${area}.json`, import.meta.url), 'utf8'));
  const i18n = createInstance();
  await i18n.init({
    lng: language,
    resources: { [language]: { 'open-requests': texts('open-requests'), 'my-requests': texts('my-requests') } },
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
        'longest gap at most 10 minutes, at least 12,000 rows, no value missing, with the keywords “pump” and “steel”.',
    );
  });

  test('states every condition in German, with a decimal comma', async () => {
    const parts = requirementSentence(whole, await translator('de'), 'de');
    expect(plain(sentenceText(parts, 'de'))).toBe(
      'Jeder Wert von Pressure (bar) zwischen −0,50 und 3,5, der Mittelwert von Pressure (bar) zwischen 1 und 2, ' +
        '„North“ in mindestens 90 % der Zeilen von Site, alle Zeilen zwischen 01.01.2026 UTC und 01.02.2026, 00:00 UTC, ' +
        'längste Lücke höchstens 10 Minuten, mindestens 12.000 Zeilen, kein Wert fehlt, mit den Stichwörtern „pump“ und „steel“.',
    );
  });

  test('has a translation for every fact that a condition can use', async () => {
    for (const language of ['en', 'de'] as const) {
      const translate = await translator(language);
      for (const kind of KINDS)
        for (const fact of factNames(kind)) expect(translate(`open-requests:sentence.fact.${fact}`)).not.toContain('sentence.fact');
    }
  });

  test('does not let a column name reverse the text direction', async () => {
    const translate = await translator('en');
    const sentence = (asks: string) => {
      const claims = [
        { fact: 'least', atLeast: '0' },
        { fact: 'greatest', atMost: '35' },
      ];
      // The window receives requirements through this IPC schema, which replaces hidden characters.
      const words = requirementDescriptionView.parse({ version: 2, slots: [{ asks, kind: 'number', unit: '', claims }], keywords: [] });
      return requirementSentence(words, translate)[0];
    };
    expect(sentence('Flow\u202e')).toBe('every Flow\ufffd between 0 and 35');
    expect(sentence('ספיקה')).toBe('every \u2068ספיקה\u2069 between 0 and 35');
  });

  test('states only one bound if the other bound is missing', async () => {
    const [pressure] = whole.slots;
    const words = { ...whole, slots: [{ ...pressure, claims: pressure?.claims.slice(0, 1) }], keywords: [] } as RequirementDescriptionView;
    expect(sentenceText(requirementSentence(words, await translator('en')))).toBe('Every Pressure (bar) at least −0.50.');
  });
});

describe('the rows of a requirement', () => {
  const read = async (words: RequirementDescriptionView, trial?: DryRunView) => conditionRows(words, await translator('en'), 'en', trial);
  const number = (asks: string, claims: Slot['claims']): Slot => ({ asks, kind: 'number', unit: 'bar', claims });
  const found = (text: string, holds = true, own: { bound: string; found: string } | null = null) => ({ holds, found: text, own });
  const trialOf = (unit: string, ...slots: DryRunView['slots'][number]['claims'][]) =>
    ({
      holds: false,
      slots: slots.map((claims, column) => ({ column, fits: true, doubt: null, claims })),
      columns: slots.map((_, source) => ({ source, unit })),
    }) as DryRunView;

  test('call a condition of all columns proved only if the proofs cover every column', async () => {
    const checkFor = async (length: number) => {
      const slots = Array.from(
        { length },
        (_, index): Slot => ({ asks: `c${index}`, kind: 'number', unit: '', claims: [complete], tests: [{ test: 'healthy' }] }),
      );
      const shared = (await read({ version: 3, slots, keywords: [] })).find(({ slotIndex }) => slotIndex === null);
      return shared?.conditions.map((each) => checkOf(shared.slot, each, { checkOnDelivery: false, tests: 'on-delivery' }));
    };
    expect([await checkFor(8), await checkFor(9)]).toEqual([['proved'], ['on-delivery']]);
  });

  test('show a quality test, and call no condition proved if the readings are checked on delivery', async () => {
    const claims = [complete, { fact: 'lowerMedian', atLeast: '1' }];
    const slot: Slot = { asks: 'Oil', kind: 'number', unit: 'bar', claims, tests: [{ test: 'jumps', atMost: 3, above: '0.5' }] };
    const words: RequirementDescriptionView = { version: 2, slots: [slot], keywords: [] };
    const conditions = (await read(words))[0]?.conditions ?? [];
    expect(conditions.at(-1)).toMatchObject({ label: 'Few jumps', asked: 'at most 3 jumps of more than 0.5 bar' });
    expect(requirementSentence(words, await translator('de'), 'de')).toContain('Oil (bar): höchstens 3 Sprünge um mehr als 0,5 bar');
    const trial = { slots: [{ column: 0, fits: true, claims: [], tests: [{ holds: false, found: '5' }] }], columns: [] };
    expect((await read(words, trial as unknown as DryRunView))[0]?.conditions.at(-1)).toMatchObject({ holds: false, yours: '5 jumps' });
    const checks = (checkOnDelivery: boolean) =>
      conditions.map((each) => checkOf(slot, each, { checkOnDelivery, tests: checkOnDelivery ? 'on-delivery' : 'proved' }));
    expect(checks(false)).toEqual(['on-delivery', 'proved', 'proved']);
    expect(checks(true)).toEqual(['on-delivery', 'on-delivery', 'on-delivery']);
  });

  test('give each column one row, and lose no claim', async () => {
    const all = await read(whole);
    expect(all.map(({ name, conditions }) => [name, ...conditions.map(({ label, asked }) => plain(`${label}: ${asked}`))])).toEqual([
      [
        'Pressure',
        'Every value: between −0.50 and 3.5 bar',
        'Mean: between 1 and 2 bar',
        'Rows with a value: at least 12,000',
        'missing values: none',
      ],
      ['Site', 'most frequent text: “North”', 'rows with that text: at least 90%'],
      ['Time', 'All rows: between 1 Jan 2026 UTC and 1 Feb 2026, 00:00 UTC', 'longest gap: at most 10 minutes'],
    ]);
    expect(all.map(({ conditions }) => conditions.flatMap(({ claims }) => claims))).toEqual(whole.slots.map(({ claims }) => claims));
  });

  test("give the owner's range in the owner's unit, and draw it beyond a bound that it misses", async () => {
    const slots = [
      number('Pressure', [
        { fact: 'least', atLeast: '1' },
        { fact: 'greatest', atMost: '3' },
      ]),
    ];
    const trial = trialOf('kPa', [found('2', true, { bound: '100', found: '200' }), found('5', false, { bound: '300', found: '500' })]);
    const [row] = await read({ ...whole, slots }, trial);
    expect(row?.conditions).toMatchObject([
      {
        asked: 'between 1 and 3 bar (100 to 300 kPa)',
        yours: '200 to 500 kPa',
        holds: false,
        drawn: { asked: [0.12, 0.5], yours: [expect.closeTo(0.31), 0.88] },
      },
    ]);
  });

  test('state a shared condition once, unless a column misses it', async () => {
    const words = { ...whole, slots: [number('In', [rows]), number('Out', [rows])] };
    const yours = async (trial: DryRunView) => (await read(words, trial)).map(({ conditions }) => conditions.map((each) => each.yours));
    expect(await yours(trialOf('bar', [found('13000')], [found('12500')]))).toEqual([[], [], ['12,500']]);
    expect(await yours(trialOf('bar', [found('13000')], [found('7', false)]))).toEqual([['13,000'], ['7']]);
  });

  test('repeat a shared condition if a column has no other', async () => {
    const bounded = number('In', [rows, { fact: 'greatest', atMost: '4' }]);
    const counts = async (...slots: Slot[]) => (await read({ ...whole, slots })).map(({ conditions }) => conditions.length);
    expect(await counts(bounded, number('Out', [rows]))).toEqual([2, 1]);
    expect(await counts(bounded, { ...bounded, asks: 'Out' })).toEqual([1, 1, 1]);
  });

  test('draw a value that is close to its only bound near that bound', async () => {
    const slots = [number('Pressure', [{ fact: 'greatest', atMost: '4' }])];
    const [row] = await read({ ...whole, slots }, trialOf('bar', [found('3.5')]));
    expect(row?.conditions[0]?.drawn).toEqual({ asked: [0, 0.88], yours: [expect.closeTo(0.785), expect.closeTo(0.785)] });
  });

  test('draw a range without a lower bound to the edge, and nothing for a bound that is not a number', async () => {
    const slots = ['3', '…'].map((atMost) => number(atMost, [{ fact: 'greatest', atMost }]));
    expect((await read({ ...whole, slots })).map(({ conditions }) => conditions[0]?.drawn)).toEqual([
      { asked: [0, 0.5], yours: null },
      null,
    ]);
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

test('a column without a range shows its unit beside its name, and only once', async () => {
  for (const [asks, name] of Object.entries({ Pressure: 'Pressure (bar)', 'Steam [bar]': 'Steam [bar]' })) {
    const slots: Slot[] = [{ asks, kind: 'number', unit: 'bar', claims: [rows] }];
    expect(conditionRows({ ...whole, slots }, await translator('en'), 'en')).toMatchObject([{ name }]);
  }
});
