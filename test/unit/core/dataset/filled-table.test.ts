/** Checks imported tables against the rules in docs/spec/proofs.md. */
import { describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../core/dataset/import/options.ts';
import { readTable } from '../../../../core/dataset/import/reading.ts';
import { tableOf } from '../../../../core/dataset/import/rows/filled-table.ts';
import { EMPTY } from '../../../../core/dataset/table/table.ts';
import { textSource } from '../../../kit/tables/text-source.ts';

/** Imports `text` and formats each column as `kind title [unit] decimals: cells`. */
async function filled(text: string, importOptions?: ImportOptions): Promise<string[]> {
  const table = await tableOf(await readTable(textSource(text), importOptions));
  return Promise.all(
    table.columns.map(async ({ kind, title, unit, decimals, rounded }, position) => {
      const cells: string[] = [];
      for await (const block of kind === 'text' ? table.texts(position) : table.integers(position))
        for (const cell of block) cells.push(cell === EMPTY ? '' : String(cell));
      return `${kind} ${title} [${unit}] ${decimals}${rounded ? ' rounded' : ''}: ${cells.join()}`;
    }),
  );
}

describe('an imported table', () => {
  test('is sorted stably by time, and rows without a time come last', async () => {
    const text =
      'x,time,state\n1,2024-01-30T10:00:00Z,on\n2,2024-01-30T09:00:00.5Z,\n3,,off\n4,2024-01-30T10:00:00Z,n/a\n5,2024-01-30T08:00:00Z,on\n';
    expect(await filled(text)).toEqual([
      'number x [] 0: 5,2,1,4,3',
      'time time [s] 1: 17066016000,17066052005,17066088000,17066088000,',
      'text state [] 0: on,,on,,off',
    ]);
  });

  test('is sorted even if its rows do not fit in the sort buffer', async () => {
    const rows = 50_000;
    const lines = Array.from(
      { length: rows },
      (_, row) => `${row % 2 === 0 ? rows - row : row},${1.6e9 + (row % 2 === 0 ? rows - row : row)},,`,
    );
    const table = await tableOf(await readTable(textSource(`x,timestamp,y,z\n${lines.join('\n')}\n`)));
    let next = 0;
    let isSorted = true;
    for await (const block of table.integers(0)) for (const cell of block) isSorted &&= Number(cell) === ++next;
    expect({ next, isSorted }).toEqual({ next: rows, isSorted: true });
  });

  test('keeps all significant decimals, and rounds only if the range of values is too wide', async () => {
    const cells = ['1.50;0.1;1e15;120000000000000000000', '-2.25;5000000000.26;0;1', ';;;'];
    expect(await filled(`a;b;c;d\n${cells.join('\n')}\n`)).toEqual([
      'number a [] 2: 150,-225',
      'number b [] -1 rounded: 0,500000000',
      'number c [] -6: 1000000000,0',
      'text d [] 0: 120000000000000000000,1',
    ]);
  });

  test('writes units in the standard notation UCUM, and understands units such as "0.1 degrees Celsius"', async () => {
    const text =
      'T = Temperature (in 0.1 degrees Celsius)\nF = Flow (in m³/h)\n\ntime,T,F,Energy [kwh],Level (mm)\n2024-01-30,215,1.5,2,3\n2024-01-31,220,2.5,2,3\n';
    expect((await filled(text)).slice(1)).toEqual([
      'number T [Cel] 1: 215,220',
      'number F [m3/h] 1: 15,25',
      'number Energy [kwh] [kW.h] 0: 2,2',
      'number Level (mm) [mm] 0: 3,3',
    ]);
  });

  test('has only one time column, and stores other date columns as numbers', async () => {
    const text = 'Date;Time;x;written\n30/01/2024;08:00;1;2024-01-30 08:00:10\n31/01/2024;08:00;2;2024-01-31 08:00:10\n';
    expect(await filled(text, { zone: '+01:00' })).toEqual([
      'time Date Time [s] 0: 1706598000,1706684400',
      'number x [] 0: 1,2',
      'number written [s{since1970}] 0: 1706598010,1706684410',
    ]);
  });

  test('has one column per sensor if the file has one row per sensor and time', async () => {
    const text =
      'sensor,time,value\nT1,2024-01-30T08:00Z,1.5\nT2,2024-01-30T08:00Z,7\nT1,2024-01-30T09:00Z,2.5\nT2,2024-01-30T09:30Z,8\nT2,2024-01-30T09:30Z,9\n';
    expect(await filled(text)).toEqual([
      'time time [s] 0: 1706601600,1706605200,1706607000,1706607000',
      'number T1 [] 1: 15,25,,',
      'number T2 [] 0: 7,,8,9',
    ]);
  });

  test('stores times in a number column if the first and the last time are too far apart', async () => {
    expect((await filled('time,x\n1850-01-01T00:00:00Z,1\n2020-01-01T00:00:00Z,2\n'))[0]).toBe(
      'number time [s{since1970}] -1: -378682560,157783680',
    );
  });
});
