/**
 * Sends random tables through each import format, a sale and each export format.
 * Every value must arrive with its meaning, unless the owner and the buyer were told why not.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { toHex } from '../../core/base/bytes.ts';
import { english, type LocalizedText } from '../../core/base/sentence.ts';
import { type ExportFormat, exportFormats } from '../../core/dataset/table/exported.ts';
import { greater } from '../../core/dataset/table/integers.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { HomeTables } from '../../core/platform/tables/home-tables.ts';
import { columnMappingOf } from '../../core/proofs/conditions/column-mapping.ts';
import { columnsAsked } from '../../core/proofs/conditions/columns-asked.ts';
import type { Requirement } from '../../core/proofs/conditions/requirement.ts';
import { tryColumns } from '../../core/proofs/conditions/trial.ts';
import { concealedIn, describedOffer, roundingOf, statedIn } from '../../core/trade/rules/offer-description.ts';
import { offerNotes } from '../../core/trade/rules/offer-notes.ts';
import { testKeys } from '../kit/crypto/folder-keys.ts';
import { exportedCells } from '../kit/tables/exported-cells.ts';
import {
  converted,
  fileWriters,
  fixed,
  hugeOutliers,
  type KnownUnit,
  type Measured,
  type MeasuredTable,
  measuredTable,
  ONE,
  quantities,
} from '../kit/tables/measured-table.ts';

const RUNS = 6;
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-meaning-'));
afterAll(() => rmSync(folder, { recursive: true }));
const datasetId = toHex(new Uint8Array(32).fill(1));

/** Imports a file without answering any question, commits to it, encrypts it, and checks it as a buyer does. */
async function sell(table: MeasuredTable, fileName: string) {
  const home = mkdtempSync(join(folder, 'home-'));
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  writeFileSync(join(home, fileName), fileWriters[fileName]?.(table) ?? '');
  const choices = { units: new Map(), answers: { zone: 'Europe/Berlin' }, acceptsAssumed: true };
  const { report } = await tables.importTable(join(home, fileName), datasetId, choices, {});
  await tables.finishImport(datasetId);
  const facts = { datasetId, seed: datasetId };
  const { datasetRoot, payloadBytes } = await tables.commit(facts, {});
  const key = randomBytes(32);
  for (const path of [tables.ciphertextPath(datasetId), tables.receivedFolder('1')]) mkdirSync(dirname(path));
  const label = { context: key, plaintextBytes: payloadBytes, chunkBytes: 4096 };
  const { sha256: ciphertextHash } = await tables.encrypt(facts, key, label, {});
  const verdict = await tables.receive('1', datasetId, { key, label }, { datasetId, datasetRoot, ciphertextHash, asked: null }, {});
  if (!verdict.ok) throw new Error(verdict.reason);
  const columns = verdict.document.columns.map((column, position) => ({
    ...column,
    facts: verdict.commitment.columns[position]?.facts ?? [],
  }));
  const { questions, decisions, losses } = report;
  const about = (messages: readonly LocalizedText[]) => (name: string) =>
    messages
      .map(english)
      .filter((text) => text.includes(`"${name}`))
      .join(' ');
  const leftOut = decisions
    .map(english)
    .filter((text) => text.includes('missing'))
    .flatMap((text) => text.match(/-?\d+(\.\d+)?(e[+-]?\d+)?/g) ?? []);
  const dropsHeat = /Values such as \S+ count as missing in "Temperature/.test(about(decisions)('Temperature'));
  const degreesMax = columns.some(({ title, unit }) => title.startsWith('Temperature') && unit === 'K') ? 100_000 : 6000;
  /** Whether the importer told the owner that this value counts as missing. Only outliers and impossible temperatures may be left out. */
  const isDropped = (cell: string, name: string) =>
    (hugeOutliers.includes(cell) && leftOut.some((number) => fixed(number) === fixed(cell))) ||
    (dropsHeat && name === 'Temperature' && Math.abs(Number(cell)) > degreesMax);
  return { home, tables, columns, isDropped, questionAbout: about(questions.map((question) => question.about)), lossOf: about(losses) };
}
type Sale = Awaited<ReturnType<typeof sell>>;

/** The fields of `datapackage.json` that a buyer reads. */
interface Field {
  readonly name: string;
  readonly unit?: string;
  readonly rounded?: { readonly step: string };
  readonly converted?: { readonly roundedToStep: string | null };
  readonly notes?: readonly string[];
}
interface Arrived {
  readonly field: Field;
  readonly cells: readonly string[];
}

const distance = (left: bigint, right: bigint) => (left < right ? right - left : left - right);
/** The oracle's own divisions are exact to this amount. */
const SLACK = fixed('1e-40');
const halfOf = (step: string | null | undefined) => fixed(step ?? '0') / 2n;
/** Converts a distance, to which no offset applies. */
const scaled = (value: bigint, from: KnownUnit, to: KnownUnit) => converted(value, from, to) - converted(0n, from, to);

function requestFor(
  measured: readonly Measured[],
  claimsOf: (column: Measured) => Requirement['slots'][number]['claims'] = () => [],
): Requirement {
  return {
    version: 2,
    slots: measured.map((each) => ({ asks: each.name, kind: 'number', unit: each.asked.code, claims: claimsOf(each) })),
    keywords: [],
  };
}

/** A bound just above the true greatest value must hold, and a bound just below it must fail. An ambiguous unit must fit no request. */
function checkTrial(column: Measured, position: number, { columns, questionAbout, isDropped }: Sale): void {
  const { unit, asked, name } = column;
  expect(columnsAsked(requestFor([column]), columns), `${column.spelling}: ${column.cells.join()}`).toEqual([position]);
  const tried = (bound: bigint) => {
    const atMost = `${bound < 0n ? '-' : ''}${distance(bound, 0n) / ONE}.${String((distance(bound, 0n) % ONE) + ONE).slice(1)}`;
    return tryColumns(
      requestFor([column], () => [{ fact: 'greatest', atMost }]),
      columns,
      [position],
    )[0];
  };
  if (unit === null) {
    expect([tried(ONE)?.fits, questionAbout(name)]).toEqual([false, expect.stringContaining(column.spelling)]);
    return;
  }
  const { rounded, decimals } = columns[position] as Sale['columns'][number];
  const values = column.cells.filter((cell) => cell !== '' && !isDropped(cell, name)).map(fixed);
  const greatest = converted(values.reduce(greater), unit, asked);
  // Proofs compare multiples of 10^-18 SI units, and refuse a bound that this rounding changes much.
  const margin = fixed('0.0013719377') + (rounded ? scaled(fixed(`1e${-decimals}`), unit, asked) : 0n);
  expect([greatest + margin, greatest - margin].map((bound) => tried(bound)?.claims[0]?.holds)).toEqual([true, false]);
}

function checkNumbers(column: Measured, { field, cells }: Arrived, isRequested: boolean, sale: Sale): void {
  const { name, unit, asked, spelling } = column;
  const isConverted = isRequested && unit !== null && field.notes?.join().includes('is not converted') !== true;
  const target = isConverted ? asked : unit;
  if (target === null) expect(field.name).toContain(spelling);
  else {
    // UCUM has two symbols for the litre.
    expect(field.unit?.replace('l/', 'L/')).toBe(target.code);
    const spellings = quantities[name]?.find(({ code }) => code === target.code)?.spellings ?? [];
    const shown = /[([]([^(]+)[\])]$/.exec(field.name)?.[1];
    expect(isRequested ? spellings : [field.unit]).toContain(shown);
  }
  const from = unit ?? asked;
  const to = target ?? asked;
  const allowed = scaled(halfOf(field.rounded?.step), from, to) + halfOf(field.converted?.roundedToStep) + SLACK;
  const wrong = column.cells.filter((cell, row) => {
    const arrived = cells[row] as string;
    if (cell === '' || arrived === '') return cell !== arrived && !sale.isDropped(cell, name);
    return distance(fixed(arrived), converted(fixed(cell), from, to)) > allowed;
  });
  expect(wrong, `${field.name}: ${cells.join(' ')}`).toEqual([]);
  // A conversion loses no step of the recorded column.
  const recorded = sale.columns.find(({ title }) => title.startsWith(name));
  expect(2n * halfOf(field.converted?.roundedToStep)).toBeLessThan(scaled(fixed(`1e${-(recorded?.decimals ?? 0)}`), from, to));
}

function checkTimes(times: readonly bigint[], { field, cells }: Arrived): void {
  const wrong = times.filter((time, row) => {
    const [, clock, fraction = '0', zone] = /^(.{19})(\.\d+)?(.*)$/.exec(cells[row] as string) ?? [];
    // Summer time ends at 01:00 UTC. In the hours around it, a local time needs the note.
    const sinceChange = Number(time / 10n ** 9n) - Date.UTC(2026, 9, 25, 1) / 1000;
    if (zone === '' && sinceChange >= -3600 && sinceChange < 3600) expect(field.notes?.join()).toContain('hour that repeats');
    const seconds = Date.parse(`${clock}${zone || (sinceChange < 0 ? '+02:00' : '+01:00')}`) / 1000;
    return distance(fixed(`${seconds}`) + fixed(`0${fraction}`), fixed(`${time}e-9`)) > halfOf(field.rounded?.step);
  });
  expect(wrong, cells.join(' ')).toEqual([]);
}

async function checkExport(table: MeasuredTable, sale: Sale, format: ExportFormat, requested: readonly Measured[]): Promise<void> {
  const { measured } = table;
  const path = join(mkdtempSync(join(sale.home, 'export-')), 'data');
  const asked = { requirement: requestFor(requested), positions: requested.map((each) => measured.indexOf(each) + 1) };
  const target = { path, format, replaces: false, ...(requested.length > 0 && { forPeople: true, asked }) };
  const { description } = await sale.tables.export('1', target, {});
  const fields: Field[] = JSON.parse(readFileSync(description as string, 'utf8')).resources[0].schema.fields;
  const [names, ...rows] = await exportedCells(path, format);
  expect([names, rows.length]).toEqual([fields.map(({ name }) => name), table.times.length]);
  const arrived = (position: number): Arrived => ({
    field: fields.at(position) as Field,
    cells: rows.map((row) => row.at(position) as string),
  });
  checkTimes(table.times, arrived(0));
  for (const [index, column] of measured.entries()) checkNumbers(column, arrived(index + 1), requested.length > 0, sale);
  expect(arrived(-2).cells).toEqual(table.ids);
  const hasSpaces = arrived(-1).field.notes?.join().includes('a space is put');
  expect(arrived(-1).cells).toEqual(table.states.map((state) => (hasSpaces ? state.replace(/^=/, ' =') : state)));
}

/** The owner reads of every rounded column before the import, and the buyer before the purchase. */
function checkLosses({ columns, lossOf, questionAbout }: Sale, { measured }: MeasuredTable): void {
  const mapping = columnMappingOf(columns, [1]);
  const { rounding } = statedIn(describedOffer(mapping, { terms: null, extent: null, rounding: roundingOf(columns) }) ?? '');
  expect(concealedIn(rounding, [1], columns)).toEqual([]);
  expect(offerNotes(requestFor(measured.slice(0, 1)), mapping, rounding).isRounded).toBe(columns.some(({ rounded }) => rounded));
  for (const { title, rounded } of columns) if (rounded) expect(lossOf(title), title).not.toBe('');
  // One value that is far from all others must not flatten them without a question.
  for (const [index, { name, cells }] of measured.entries()) {
    const others = cells.filter((cell) => cell !== '' && !hugeOutliers.includes(cell)).map((cell) => distance(fixed(cell), 0n));
    const step = fixed(`1e${-(columns[index + 1]?.decimals ?? 0)}`);
    if (others.every((value) => value < step)) expect(questionAbout(name), name).not.toBe('');
  }
}

test.each([...Object.keys(fileWriters).entries()])(
  'every value of file %i, %s, arrives with its meaning or with an explanation',
  async (index, fileName) => {
    const property = fc.property(measuredTable, async (table) => {
      const sale = await sell(table, fileName);
      checkLosses(sale, table);
      for (const [index, column] of table.measured.entries()) checkTrial(column, index + 1, sale);
      const offered = table.measured.filter(({ unit }) => unit !== null);
      await Promise.all(
        exportFormats.flatMap((format) => [checkExport(table, sale, format, []), checkExport(table, sale, format, offered)]),
      );
    });
    // Each format gets its own tables.
    await fc.assert(property, { numRuns: RUNS, seed: (fc.readConfigureGlobal().seed ?? 0) + index });
  },
);
