/** Checks the reader of units and the format's conversions against the UCUM library of the US National Library of Medicine. */
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { unitInSi } from '../../../../../core/dataset/table/units.ts';
import { isConverted, readUnit } from '../../../../../core/dataset/units/spelling.ts';
import { doubtfulFactors, doubtfulUnits, names, symbols } from '../../../../../core/dataset/units/vocabulary.ts';

interface Library {
  convertUnitTo(from: string, value: number, to: string): { status: string; toVal: number | null };
  validateUnitString(code: string): { status: string; ucumCode: string | null };
}
const library: Library = createRequire(import.meta.url)('@lhncbc/ucum-lhc').UcumLhcUtils.getInstance();

const spellings = [...symbols.keys(), ...names.keys(), ...doubtfulUnits.keys(), ...doubtfulFactors.keys(), '°C', '°F'];
const isUcum = (text: string) => !/[^!-~]/.test(text) && library.validateUnitString(text).ucumCode === text;

function inSi(code: string, value: number): number {
  const { factor, offset } = unitInSi(code);
  return (value * Number(factor[0])) / Number(factor[1]) + Number(offset[0]) / Number(offset[1]);
}

/** Returns whether the library gives 7 of `ucum` the value that proofs give 7 of `code`. */
function agrees(ucum: string, code: string): boolean {
  const { status, toVal } = library.convertUnitTo(ucum, 7, unitInSi(code).si || '1');
  return status === 'succeeded' && Math.abs((toVal as number) / inSi(code, 7) - 1) < 1e-9;
}

test('proofs convert every unit code that the import can record in the same way as the UCUM library', () => {
  const all = spellings.flatMap((spelling) => [spelling, `${spelling}/h`, `kg/${spelling}`, `${spelling}/m²`]);
  const codes = [...new Set(all.flatMap((spelling) => readUnit(spelling).meanings))].filter(isConverted);
  expect(codes.length).toBeGreaterThan(700);
  expect(codes.filter((code) => !agrees(code, code))).toEqual([]);
});

test('a spelling that is also a UCUM code keeps that meaning, unless people clearly mean something else', () => {
  const read = spellings.filter(isUcum).map((spelling) => [spelling, readUnit(spelling)] as const);
  const other = read.filter(
    ([spelling, { recorded, meanings }]) => meanings.length === 1 && isConverted(recorded) && !agrees(spelling, recorded),
  );
  expect(read.length).toBeGreaterThan(150);
  // In UCUM, C is coulomb, F farad, B bel, Gb gilbert, ft femtotonne, ph phot, and u the atomic mass unit.
  const intended = 'C F GB Gb GiB KiB MB MiB TB TiB ft kB kph mph ms-1 ms-2 ms/cm u/min us/cm';
  expect([...new Set(other.map(([spelling]) => spelling))].toSorted().join(' ')).toBe(intended);
});
