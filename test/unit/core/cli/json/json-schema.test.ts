/** Tests that one declaration gives both the printed value and a schema that accepts it. */
import { expect, test } from 'vitest';
import { z } from 'zod';
import { say } from '../../../../../core/base/sentence.ts';
import { convert } from '../../../../../core/cli/json/json-conversion.ts';
import { derive, field, flat, optional, renamed } from '../../../../../core/cli/json/json-schema.ts';
import { errorView, localizedText, seconds, wei } from '../../../../../core/platform/operations/shapes.ts';
import { termsOfUseView } from '../../../../../core/trade/operations/catalogue.ts';

const time = '2027-01-15T08:00:00.000Z';
const timeMs = Date.parse(time);
const halfCoin = '500000000000000000';

/** The plan passes through JSON, as it does in the bundle. */
function printed(fields: z.ZodRawShape, view: object): unknown {
  const { schema, plan } = derive(z.strictObject(fields));
  return schema.parse(convert(view, JSON.parse(JSON.stringify(plan))));
}

test('converts amounts, texts, times, terms and errors at any depth', () => {
  const hash = `0x${'ab'.repeat(32)}`;
  const error = { code: 'A', what: say`It costs ${2}.`, consequence: 'B.', remedy: 'C.', data: { path: '/home' } };
  const entry = z.strictObject({ price: wei, notes: z.array(localizedText), due: seconds.nullable(), startMs: z.int(), sampleMs: z.int() });
  const view = {
    entries: [{ price: halfCoin, notes: [say`${3} rows`], due: timeMs / 1000, startMs: timeMs, sampleMs: 250 }],
    terms: { hash, licence: null },
    obstacle: error,
  };
  expect(printed({ entries: z.array(entry), terms: termsOfUseView, obstacle: errorView.nullable() }, view)).toEqual({
    entries: [{ price: '0.5', notes: ['3 rows'], due: time, start: time, sampleMs: 250 }],
    terms: hash,
    obstacle: { code: 'A', what: 'It costs 2.', consequence: 'B.', remedy: 'C.' },
  });
});

test('prints no field that is not declared, at any depth', () => {
  const view = { name: 'a', phrase: 'secret', keys: [{ index: 0, seed: 'secret' }] };
  const fields = { name: z.string(), keys: z.array(z.strictObject({ index: z.int() })) };
  expect(printed(fields, view)).toEqual({ name: 'a', keys: [{ index: 0 }] });
});

test('an exception changes one field, and not the schema that other fields share', () => {
  const fields = {
    ...renamed(z.strictObject({ balance: wei }), { balance: 'coins' }),
    raw: field(wei, { conversion: 'none' }),
    price: field(wei, { inWeiAndCoins: true }),
    spent: wei,
    isOpen: field(z.boolean().optional(), { fallback: false }),
  };
  const view = { balance: halfCoin, raw: halfCoin, price: halfCoin, spent: halfCoin };
  expect(printed(fields, view)).toEqual({ coins: '0.5', raw: halfCoin, price: halfCoin, priceCoins: '0.5', spent: '0.5', isOpen: false });
});

test.each([
  [{ partner: { sinceMs: timeMs } }, { since: time }],
  [{ partner: null }, { since: null }],
  [{}, {}],
])('flattens %j to %j', (view, expected) => {
  expect(printed(optional({ partner: flat(z.strictObject({ sinceMs: z.int() }).nullable()) }), view)).toStrictEqual(expected);
});

test('prints the times of a dataset whose zone is unknown as written', () => {
  const plan = [{ name: 'spans', plan: [{ name: 'first', plan: 'time' }] }] as const;
  expect(convert({ spans: [{ first: 0 }] }, plan, true)).toEqual({ spans: [{ first: '1970-01-01T00:00:00.000' }] });
});
