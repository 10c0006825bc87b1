/** Tests what both sides are told if a request and a column have different units. */
import { expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { askedUnit, misreadUnit } from '../../../../../core/proofs/conditions/asked-unit.ts';
import { columnsAsked } from '../../../../../core/proofs/conditions/columns-asked.ts';
import { matchOf } from '../../../../../core/proofs/conditions/matching.ts';
import type { Requirement, RequirementSlot } from '../../../../../core/proofs/conditions/requirement.ts';
import { isMet, type KnownColumn, tryColumns } from '../../../../../core/proofs/conditions/trial.ts';
import { unitDoubt } from '../../../../../core/proofs/conditions/unit-doubt.ts';

const slot = (asks: string, unit: string, atMost = '1000'): RequirementSlot => ({
  asks,
  kind: 'number',
  unit,
  claims: [{ fact: 'greatest', atMost }],
});
const request = (...slots: RequirementSlot[]): Requirement => ({ version: 2, slots, keywords: [] });
/** A column whose readings all have the same value. */
const column = (title: string, unit: string, value: bigint, decimals = 0): KnownColumn => ({
  kind: 'number',
  title,
  unit,
  decimals,
  rounded: false,
  facts: new Array<bigint>(16).fill(value),
});

test('does not let 2,400 ppm meet a bound of 1000 without a unit, unless the owner accepts the conversion', () => {
  const asked = request(slot('CO2', ''));
  const columns = [column('CO2 (ppm)', '[ppm]', 2400n)];
  const tried = tryColumns(asked, columns, [0]);
  expect([isMet(tried), isMet(tried, true)]).toEqual([false, true]);
  expect(english(tried[0]?.doubt ?? '')).toMatch(/^The request gives no unit for "CO2", but the column "CO2 \(ppm\)" is in ppm\./);
  expect(tried[0]?.claims[0]?.own).toEqual({ bound: '1000000000', found: '2400' });
  expect(matchOf(asked, columns).verdict).toBe('doubt');
});

test.each([
  ['', '%'],
  ['', 'g/kg'],
  ['', 'kg/kg'],
  ['N.m', 'J'],
  ['[lbf_av].[ft_i]', 'kW.h'],
  ['/min', 'Hz'],
  ['V.A', 'W'],
  ['kV.A.h', 'kW.h'],
  ['mg/kg', 'mL/L'],
  ['mg/kg', '[ppm]'],
  ['um/m', '%'],
  ['MJ/m3', 'MPa'],
  ['W.h/km', 'N'],
  ['L/km', 'mm2'],
  ['L/m2', 'mm'],
  ['kJ/kg', 'm2/s2'],
])('doubts "%s" against "%s", in both directions', (left, right) => {
  expect(unitDoubt(slot('x', left), { title: 'x', unit: right })).not.toBeNull();
  expect(unitDoubt(slot('x', right), { title: 'x', unit: left })).not.toBeNull();
});

test.each([
  ['', ''],
  ['%', '[ppm]'],
  ['mg/kg', 'g/t'],
  ['bar', '[psi]'],
  ['N/mm2', 'MPa'],
  ['m[H2O]', 'kPa'],
  ['kW.h', 'MJ'],
  ['[Btu_IT]/h', 'kW'],
  ['m3/h', 'L/s'],
  ['mg/L', 'kg.m-3'],
  ['[gal_us]/min', 'm3/d'],
  ['cP', 'mPa.s'],
  ['mA.h', 'C'],
  ['/min', '/s'],
  ['Cel', '[degF]'],
  ['Cel', 'K'],
  ['bar', 'm'],
])('has no doubt about "%s" against "%s"', (left, right) => {
  expect(unitDoubt(slot('x', left), { title: 'x', unit: right })).toBeNull();
});

test.each([
  ['bar', '3', column('x', '[psi]', 30n), { holds: true, found: '2.068427', own: { bound: '43.51', found: '30' } }],
  ['Cel', '20', column('x', 'K', 300n), { holds: false, found: '26.85', own: { bound: '293.15', found: '300' } }],
  ['mbar', '0', column('x', 'mbar', 78n, 9), { holds: false, found: '0.000000078', own: null }],
  ['mbar', '0', column('x', 'mbar', -78n, 9), { holds: true, found: '-0.000000078', own: null }],
  ['m', '1', column('x', 'm', 100_000_001n, 8), { holds: false, found: '1.00000001', own: null }],
  ['m', '1000', column('x', 'm', 12n, -2), { holds: false, found: '1200', own: null }],
  ['bar', '3', column('x', '[psi]', 43_511n, 3), { holds: true, own: { bound: '43.5113', found: '43.511' } }],
  ['bar', '3', column('x', 'm', 1n), { holds: false, found: null, own: null }],
])('shows figures that agree with the verdict (%s, at most %s, case %#)', (unit, bound, known, expected) => {
  expect(tryColumns(request(slot('x', unit, bound)), [known], [0])[0]?.claims[0]).toMatchObject(expected);
});

test.each([
  ['a recorded difference', slot('Delta T', 'K', '300'), column('Delta T (°C)', 'Cel', 7n), /temperature difference/],
  ['a published difference', slot('Delta T', 'Cel', '20'), column('Delta T (°C)', 'K', 7n), /temperature difference/],
  ['a possible difference', slot('Temperature offset', 'Cel'), column('x', '[degF]', 7n), /temperature difference/],
  ['bounds that are too cold for temperatures', slot('Hub', 'K', '20'), column('Hub', 'Cel', 7n), /temperature difference/],
  ['values that are too cold for temperatures', slot('Hub', 'Cel', '20'), column('Hub', 'K', 7n), /temperature difference/],
  ['a title with another unit', slot('Pressure', 'bar'), column('Pressure (psi)', 'bar', 2n), /says psi, but .* recorded in bar/],
  ['a title whose letter case was folded', slot('Flow', 'm3/s'), column('Flow (ML/d)', 'mL/d', 5000n), /says ML\/d/],
  ['titles with different units', slot('CO2 (%)', ''), column('CO2 (ppm)', '', 400n), /say different units/],
])('doubts %s', (_, asked, known, words) => {
  const tried = tryColumns(request(asked), [known], [0]);
  expect(english(tried[0]?.doubt ?? '')).toMatch(words);
  expect(isMet(tried)).toBe(false);
});

test.each([
  [slot('Delta T', 'K', '20'), column('Delta T (°C)', 'K', 75n, 1)],
  [slot('Delta T', 'Cel', '20'), column('Delta T (°C)', 'Cel', 7n)],
  [slot('Room', 'K', '300'), column('Room (°C)', 'Cel', 20n)],
  [slot('Pressure', 'bar'), column('Pressure [bar]', 'bar', 2n)],
  [slot('Pressure (psi)', 'bar'), column('Pressure (psi)', '[psi]', 2n)],
  [slot('Flow', 'm3/s'), column('Flow (ML/d)', 'ML/d', 5000n)],
])('lets a column meet a request without a question (case %#)', (asked, known) => {
  expect(matchOf(request(asked), [known])).toEqual({ verdict: 'meets', columns: [0] });
});

test('prefers the exact title, and then the column that measures what is asked for', () => {
  const columns = [column('Power (%)', '%', 1n), column('Power [W]', 'W', 1n), column('Power [kW]', 'kW', 1n)];
  expect(columnsAsked(request(slot('power', 'kW'), slot('Power [kW]', 'kW')), columns)).toEqual([1, 2]);
});

test.each([
  ['Energy', 'kWh', 'kW.h', null],
  ['Temperature', '°C', 'Cel', null],
  ['Flow', 'm³/h', 'm3/h', null],
  ['CO2 (ppm)', '', '[ppm]', null],
  ['Count', '', '', null],
  ['Delta T', '°C', 'K', /temperature difference/],
  ['Delta T', '°F', '[degR]', /"Δ°F" is not converted/],
  ['Pressure (psi)', 'bar', 'bar', /says psi, but the bounds are in bar/],
  ['Output', 'widgets', 'widgets', /not converted/],
])('reads the column %s with the unit "%s" as "%s", which needs no correction later', (name, typed, unit, note) => {
  const read = askedUnit(name, typed);
  expect({ ...read, note: read.note && english(read.note) }).toEqual({ unit, choices: [], note: note && expect.stringMatching(note) });
  expect(misreadUnit(slot(name, unit))).toBeNull();
});

test.each([
  ['x', 'g'],
  ['Gas (Mm3)', ''],
  ['Gas', 'Mm3'],
  ['Temperature offset', '°C'],
])('offers choices for the column %s with the unit "%s", and accepts each of them', (name, typed) => {
  const { choices } = askedUnit(name, typed);
  const chosen = choices.map((choice) => askedUnit(name, choice));
  expect(chosen.flatMap((each) => each.choices)).toEqual([]);
  expect(new Set(chosen.map(({ unit }) => unit)).size).toBe(2);
  expect(chosen.map(({ unit }) => misreadUnit(slot(name, unit)))).toEqual([null, null]);
});

test.each([slot('Energy', 'kWh'), slot('Temperature', '°C'), slot('Temperature', 'C'), slot('CO2 (ppm)', ''), slot('Delta T', 'Cel')])(
  'says that the published unit "$unit" of $asks cannot be corrected',
  (published) => {
    expect(english(misreadUnit(published) ?? '')).toMatch(/Only a new request can correct this/);
  },
);
