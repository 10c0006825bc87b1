/** Reads the exports of historians, and the daily files of a plant. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { ZipFile } from 'yazl';
import { english } from '../../../../../../core/base/sentence.ts';
import { beyondTable } from '../../../../../../core/dataset/import/beyond-table.ts';
import { requireSettled, topicsOf } from '../../../../../../core/dataset/import/doubts.ts';
import { asWritten, type ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { optionsForPreset } from '../../../../../../core/dataset/import/preset-options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { inspectTable, readHeader } from '../../../../../../core/platform/tables/import/inspect.ts';
import { workbookOf, zipOf } from '../../../../../kit/tables/zip.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;

const root = mkdtempSync(join(tmpdir(), 'plant-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes `@5` as the time five minutes after the start, and `|` as a line break. */
function csv(short: string): string {
  return `${short.replaceAll('|', '\n').replace(/@(\d+)/g, (_, minute) => new Date(Date.UTC(2026, 2, 16, 8, Number(minute))).toISOString())}\n`;
}

function lines(count: number, line: (row: number) => string): string {
  return Array.from({ length: count }, (_, row) => line(row)).join('|');
}

/** Imports a folder. `table` has each stored column but the first, with `_` for a gap. */
async function read(files: string | Files, options: ImportOptions = {}) {
  const folder = mkdtempSync(join(root, 'files-'));
  for (const [name, content] of Object.entries(typeof files === 'string' ? { 'export.csv': files } : files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? csv(content) : content);
  }
  const reading = await inspectTable(folder, {}, { defaultsToUtc: true, ...options });
  const stored = await text(Readable.from(csvOf(await tableOf(reading))));
  const [names = [], ...rows] = stored
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(','));
  const table = Object.fromEntries(names.map((name, column) => [name, rows.map((row) => row[column] || '_').join(' ')]).slice(1));
  const asked = reading.questions.map(({ topic }) => topic.join(' '));
  return { ...reading, folder, table, asked, times: rows.map(([time]) => time), notes: reading.decisions.map(english).join('\n') };
}

describe('quality', () => {
  test.each([
    ['DateTime,TagName,Value,OPCQuality', '192', '24'],
    ['DateTime,TagName,Value,Quality,QualityDetail', '0,192', '1,24'],
    ['Timestamp,Tag,Value,Questionable,Substituted', 'False,False', 'True,False'],
    ['Timestamp,Name,Value,IsGood', 'TRUE', 'FALSE'],
    ['TimeString,VarName,VarValue,Validity', '1', '0'],
    ['Timestamp,ValueName,RealValue,Quality,Flags', '128,8392704', '0,8392704'],
    ['t_stamp,tagpath,floatvalue,dataintegrity', '192', '0'],
    ['TimeStamp,Tagname,Value,Quality', 'Good NonSpecific', 'Bad CommFailure'],
    ['_TIMESTAMP,_NAME,_VALUE,_QUALITY,_NUMERICID', '192,0', '0,0'],
    ['IP_TREND_TIME,NAME,IP_TREND_VALUE,IP_TREND_QSTATUS', 'Good', 'Suspect'],
    ['SourceTimestamp,NodeId,Value,StatusCode', '0', '2150694912'],
    ['SourceTimestamp,NodeId,Value,StatusCode', '0x00000000', '0x40900000'],
    ['time,tag,value,status', 'Good', 'BadSensorFailure'],
    ['time,tag,value,q', '0xC0', '0x18'],
    ['Zeitstempel,Messpunkt,Wert,Qualität', 'gut', 'schlecht'],
    ['Zeit,Variable,Messwert,Status', 'gültig', 'ungültig'],
  ])('makes a gap under %s (%s, %s)', async (header, good, bad) => {
    const { table, asked, notes } = await read(`${header}|@0,T,70,${good}|@0,P,2,${good}|@1,T,0,${bad}|@1,P,3,${good}`);
    expect({ table, asked }).toEqual({ table: { T: '70 _', P: '2 3' }, asked: [] });
    expect(notes).toContain('because of their quality: 1 (');
  });

  test.each([
    'temp,temp_quality,flow,flow_quality',
    'temp,Quality,flow,Quality',
    'temp,Tempqualität,flow,Flowstatus',
    'temp,Q_temp,flow,Q_flow',
    'temp,Sts_00,flow,Sts_01',
    'temp,temp (Status),flow,flow (Status)',
  ])('pairs the columns of %s', async (header) => {
    const { table, asked } = await read(`time,${header}|@0,70,192,0,0|@1,0,24,3,192|@2,72,192,4,192`);
    expect({ ...table, asked }).toMatchObject({ temp: '70 _ 72', flow: '_ 3 4', asked: [] });
  });

  test('applies one quality column to all numbers of a row, but not to a text column', async () => {
    const file = 'time,temp,flow,state,quality|@0,70,2,running,Good|@1,0,0,idle,Bad';
    expect((await read(file)).table).toMatchObject({ temp: '70 _', flow: '2 _', state: 'running idle' });
    expect((await read(file, asWritten)).table.temp).toBe('70 0');
  });

  test.each(['T.PV,T.Q', 'T.PV,PLC Quality'])('reads the words under %s', async (header) => {
    expect((await read(`time,${header}|@0,70,Good|@1,0,Bad`)).table['T.PV']).toBe('70 _');
  });

  test('applies to tables side by side', async () => {
    const { table } = await read('Time,A,Quality,Time,B,Quality|@0,1,192,@1,5,192|@2,0,0,@3,6,192');
    expect(table).toMatchObject({ A: '1 _ _ _', B: '_ 5 _ 6' });
  });

  test.each([
    ['status', 'running', 'fault'],
    ['status', '0', '3'],
    ['temp_status', 'running', 'error'],
    ['Status', 'Betrieb', 'Störung'],
    ['Q', '192', '187'],
    ['quality', '98', '97'],
    ['air_quality', 'good', 'bad'],
    ['error_code', '0', '404'],
    ['temp_code', 'running', 'idle'],
    ['temp_error', '-1', '2'],
  ])('keeps %s as data (%s, %s)', async (name, first, second) => {
    const { table, asked } = await read(`time,temp,${name}|@0,70,${first}|@1,71,${second}`);
    expect({ table, asked }).toEqual({ table: { temp: '70 71', [name]: `${first} ${second}` }, asked: [] });
  });

  test('asks about an unknown code, and each answer settles it', async () => {
    const file = 'time,temp,quality|@0,70,192|@1,71,7';
    const open = await read(file);
    expect(open).toMatchObject({ asked: ['quality-code 7 good'], table: { temp: '70 71' } });
    const answered = await Promise.all((open.questions[0]?.answers ?? []).map((answer) => read(file, answer)));
    expect(answered.map(({ table, asked }) => [table.temp, ...asked])).toEqual([['70 _'], ['70 71'], ['70 71']]);
    const later = await read(`${file}|@2,72,9`);
    expect(() => requireSettled(later, { accepted: topicsOf(open) })).toThrow('"9"');
  });

  test('assumes that the most frequent unknown code means good quality', async () => {
    const { table, asked } = await read('time,temp,quality|@0,70,3|@1,0,0|@2,72,3');
    expect([table.temp, ...asked]).toEqual(['70 _ 72', 'quality-code 3 good', 'quality-code 0 placeholders']);
  });

  test('asks about the flags of a column with a short prefix', async () => {
    const { table, asked } = await read('time,DO_Pct,F_DO_Pct|@0,3,<0>|@1,900,<-3> [SDO]|@2,4,<0> (CSM)');
    expect([Object.values(table)[0], ...asked]).toEqual(['3 900 4', 'quality-code -3 good']);
  });

  test('leaves out the words and rows with which a historian logs an outage', async () => {
    expect((await read('time,T|@0,3|@1,I/O Timeout|@2,Data Loss|@3,Data Loss')).table).toEqual({ T: '3 _ _ _' });
    const { table, asked } = await read('TimeString,VarName,VarValue,Validity|@0,T,3,1|@1,$RT_OFF$,0,2');
    expect([table, asked]).toEqual([{ T: '3' }, []]);
  });

  test('judges the codes by the whole file', async () => {
    const { recipe, asked } = await read(`time,temp,status|${lines(1300, (row) => `@${row},70,${row < 1200 ? 0 : 192}`)}`);
    expect([recipe.badValues, asked]).toEqual([1200, []]);
  });
});

describe('machines', () => {
  const presses = 'time,machine,temp,power|@0,p1,70,400|@0,p2,20,10|@1,p1,71,401|@2,p1,72,402|@2,p2,22,12';

  test('get their own columns', async () => {
    const { table, asked } = await read(presses);
    expect(table).toEqual({ 'p1 temp': '70 71 72', 'p1 power': '400 401 402', 'p2 temp': '20 _ 22', 'p2 power': '10 _ 12' });
    expect(asked).toEqual([]);
    expect((await read(presses, asWritten)).table.temp).toBe('70 20 71 72 22');
    expect((await read(presses, { units: { power: { unit: 'kW' } } })).series.map(({ unit }) => unit)).toEqual([null, 'kW', null, 'kW']);
  });

  test.each([
    ['machine_id', '1', '2', 1, []],
    ['Anlage', 'Nord', 'Süd', 1, []],
    ['line', '1', '2', 0, []],
    ['unit', 'North', 'South', 0, []],
    ['room', 'North', 'South', 1, ['split room']],
    ['extruder', 'E1', 'E2', 1, ['split extruder']],
    ['extruder', '1', '2', 0, ['split extruder']],
  ])('are told apart by %s (%s, %s, %i minutes apart)', async (name, first, second, lag, topics) => {
    const file = `time,${name},temp,power|${lines(5, (row) => `@${2 * row},${first},7${row},40${row}|@${2 * row + lag},${second},2${row},1${row}`)}`;
    const { series, asked, questions, table } = await read(file);
    expect([series.map(({ max }) => max), asked]).toEqual([['74', '404', '24', '14'], topics]);
    for (const { answers } of questions) {
      expect(await read(file, answers[0])).toMatchObject({ table, asked: [] });
      expect(await read(file, answers[1])).toMatchObject({ series: [], asked: [] });
    }
  });

  test.each(['machine', 'site', 'extruder'])('may follow each other under %s', async (name) => {
    const { series } = await read(`time,${name},temp|${lines(2400, (row) => `@${row % 1200},${row < 1200 ? 'a,70' : 'b,20'}`)}`);
    expect(series.map((each) => `${each.name} ${each.rows} ${each.max}`)).toEqual(['a temp 1200 70', 'b temp 1200 20']);
  });

  test('get no copy of a constant id', async () => {
    expect((await read('time,plant_id,machine,kw|@0,41,a,1|@0,41,b,2')).table).toEqual({ 'a kw': '1', 'b kw': '2' });
  });

  test('combine with tags, states and quality', async () => {
    const tags = await read('time,machine,tag,value|@0,a,T,1|@0,a,P,2|@0,b,T,3|@0,b,P,4');
    expect(tags.table).toEqual({ 'T a': '1', 'P a': '2', 'T b': '3', 'P b': '4' });
    const states = await read('time,device,state,temp,quality|@0,a,on,1,192|@0,b,on,2,192|@1,a,off,0,0|@1,b,on,3,192');
    expect(states.table).toEqual({ 'a state': 'on off', 'a temp': '1 _', 'b state': 'on on', 'b temp': '2 3' });
  });

  test.each(['batch', 'operator', 'location', 'remark'])('are not told apart by a %s that changes now and then', async (name) => {
    const { series, asked } = await read(`time,${name},temp|${lines(30, (row) => `@${row},N${Math.floor(row / 10)},70`)}`);
    expect([series, asked]).toEqual([[], []]);
  });
});

describe('files of the same time', () => {
  const tags = { 'PI102.csv': 'Timestamp,Value|@0,2|@1,3|@2,4', 'TI101.csv': 'Timestamp,Value|@1,70|@2,71' };

  test('are treated as different sensors, unless the owner says otherwise', async () => {
    expect(await read(tags)).toMatchObject({
      asked: ['overlap sensors'],
      table: { PI102: '2 3 4', TI101: '_ 70 71' },
      header: ['Timestamp', 'Value'],
    });
    expect(await read(tags, { overlap: 'correction' })).toMatchObject({ asked: [], table: { Value: '2 70 71' } });
    expect((await read(tags, { overlap: 'keep' })).table).toEqual({ Value: '2 3 70 4 71' });
    expect((await read(tags, { units: { PI102: { unit: 'bar' } }, kinds: { TI101: 'text' } })).series).toMatchObject([
      { unit: 'bar' },
      { kind: 'text' },
    ]);
  });

  test('may give their values different units', async () => {
    const { series } = await read({ 'A.csv': 'time,Value|,bar|@0,1|@1,2', 'B.csv': 'time,Value|,kW|@0,5|@1,6' });
    expect(series.map(({ name, unit, sum }) => `${name} ${unit} ${sum}`)).toEqual(['A Value (bar) bar 3', 'B Value (kW) kW 11']);
    await expect(read({ 'A.csv': 'time,Value|,bar|@0,1|@1,2', 'B.csv': 'time,Value|,kW|@5,5|@6,6' })).rejects.toThrow('"kW" in B.csv');
  });

  test('keep the days of one sensor together', async () => {
    const { table } = await read({
      'a/2026-03-16.csv': 'time,t|@0,1|@1,2',
      'a/2026-03-17.csv': 'time,t|@1440,3',
      'b/2026-03-16.csv': 'time,t|@0,5|@1,6',
    });
    expect(table).toEqual({ 'a t': '1 2 3', 'b t': '5 6 _' });
  });

  test('correct only the columns that they have', async () => {
    const { table, asked } = await read({ 'log.csv': 'time,a,b|@0,1,5|@1,2,6|@2,3,7', 'log-corrected.csv': 'time,a|@1,9' });
    expect({ table, asked }).toEqual({ table: { a: '1 9 3', b: '5 6 7' }, asked: ['overlap correction'] });
  });

  test.each([
    ['columns', 'time,T|@0,1|@1,2', 'time,P|@0,5|@1,6'],
    ['tags', 'time,tag,value|@0,T,1|@1,T,2', 'time,tag,value|@0,P,5|@1,P,6'],
  ])('raise no question if their %s differ', async (_, first, second) => {
    expect(await read({ 'a.csv': first, 'b.csv': second })).toMatchObject({ asked: [], table: { T: '1 2', P: '5 6' } });
  });

  test('keep the quality of each file to its own columns', async () => {
    const { table, asked } = await read({ 'a.csv': 'time,T,Quality|@0,1,192|@1,0,0', 'b.csv': 'time,P,Quality|@0,5,192|@1,6,192' });
    expect({ table, asked }).toEqual({ table: { T: '1 _', P: '5 6' }, asked: [] });
  });
});

describe('daily files', () => {
  const days = { '16.csv': csv('time,temp|@0,1|@1,2'), '18.csv': csv('time,temp|@2880,3') };

  test.each(['time,temp', '', 'Logger,17|time,temp|,°C', '[]'])('leave out an idle day with "%s"', async (idle) => {
    const { table, notes } = await read({ ...days, '01.csv': idle, 'photo.png': 'x' });
    expect(table).toEqual({ temp: '1 2 3' });
    expect(notes).toMatch(/no rows.*"01.csv".*\n.*"photo.png"/);
  });

  test('may add, drop and reorder columns', async () => {
    const { table, notes, header, folder } = await read({ ...days, '19.csv': 'flow,time,temp|30,@4000,4', '20.csv': 'time,flow|@6000,31' });
    expect(table).toEqual({ temp: '1 2 3 4 _', flow: '_ _ _ 30 31' });
    expect(notes).toContain('"flow" are missing in these files: "16.csv", "18.csv"');
    expect(await readHeader(folder)).toEqual(header);
  });

  test('come with a list of the other files in their archive that a buyer would receive', async () => {
    const reading = await read({ 'a.zip': zipOf({ ...days, 'contract.pdf': 'x' }), 'photo.png': 'x' });
    expect(beyondTable(reading, {}, undefined).files).toEqual(['contract.pdf']);
  });

  test('may be packed', async () => {
    const zip = new ZipFile();
    const cell = (value: string) => `<c t="inlineStr"><is><t>${value}</t></is></c>`;
    zip.addBuffer(gzipSync(csv('time,temp|@5000,5')), 'x/20.csv.gz');
    zip.addBuffer(
      workbookOf({ Day: `<row>${cell('time')}${cell('temp')}</row><row>${cell(csv('@7000').trim())}<c><v>6</v></c></row>` }),
      'x/21.xlsx',
    );
    zip.end();
    const files = {
      'a.zip': zipOf({ ...days, '__MACOSX/._16.csv': '\0' }),
      '19.csv.gz': gzipSync(csv('time,temp|@4000,4')),
      'b.zip': await buffer(zip.outputStream),
    };
    expect((await read(files)).table).toEqual({ temp: '1 2 3 4 5 6' });
  });

  test.each(['2026-03-16', 'log_20260316_220000', '16.03.2026', '2026/03/16', '16Mar2026'])('take the date from %s', async (name) => {
    const { times, asked } = await read({ [`${name}.csv`]: 'Time,temp|22:00:00,1|01:00:00,2' });
    expect([...times, ...asked]).toEqual(['2026-03-16T22:00:00Z', '2026-03-17T01:00:00Z']);
  });

  test('ask about a date in the name, unless another name settles it', async () => {
    const day = 'Time,temp|08:00,1|09:00,2';
    expect((await read({ '03-04-2026.csv': day })).asked).toEqual(['date-order 03-04-2026 day-first month-first']);
    expect(await read({ '03-04-2026.csv': day, '03-14-2026.csv': day })).toMatchObject({
      asked: [],
      time: { first: '2026-03-04T08:00:00Z' },
    });
    await expect(read({ '2026-03-04.csv': day, 'today.csv': day })).rejects.toThrow(/^today.csv: .*no valid date/);
  });

  test.each([
    ['17.csv', 'time,temp|@1500,1|@1501,1|@1502,1,2,3', 'has 4 cells'],
    ['17.csv', 'time,other|@1500,1', 'no column "temp"'],
    ['17.csv.gz', gzipSync(days['16.csv']).subarray(0, 30), 'gzip file is damaged'],
    ['17.zip', zipOf(days).subarray(0, 60), 'ZIP file is damaged'],
    ['17.gz', gzipSync(Buffer.alloc(21e6, '1\n')), 'too highly compressed'],
    ['17.zip', zipOf({ 'a.csv': '1\n'.repeat(11e6) }), 'too highly compressed'],
    ['17.dat', 'TDSm\0\0', 'TDMS.*DIAdem'],
    ['17.dat', 'MDF     4.10', 'MDF.*asammdf'],
    ['17.dat', 'UnFinMF 4.10', 'MDF.*asammdf'],
    ['17.dat', 'MATLAB 5.0 MAT-file', 'MATLAB.*writetable'],
  ])('name the refused file %s (%#)', async (name, content, reason) => {
    await expect(read({ ...days, [name]: content })).rejects.toThrow(new RegExp(`^${name}.*${reason}`));
  });
});

test('offers each burst alone, with its exact times', async () => {
  const file = `time,accel|${lines(64, (row) => `2026-03-${16 + (row >> 5)}T08:00:00.${String((row % 32) * 39).padStart(6, '0')}Z,${row}`)}`;
  expect((await read(file)).questions[0]?.answers).toEqual([{}, { burst: 1 }, { burst: 2 }]);
  const second = await read(file, { burst: 2 });
  expect(second).toMatchObject({ losses: [], asked: [], columns: [{}, { min: '32', max: '63' }] });
  expect(new Set(second.times).size).toBe(32);
  expect(optionsForPreset(second, { burst: 2 })).not.toHaveProperty('burst');
  await expect(read(file, { burst: 3 })).rejects.toThrow('no burst (run of fast samples) with the number 3');
});
