/** Tests reading several files as one table. */
import { describe, expect, test } from 'vitest';
import { english } from '../../../../core/base/sentence.ts';
import { readTable } from '../../../../core/dataset/import/reading.ts';
import { joinedRows } from '../../../../core/dataset/import/rows/joined-rows.ts';
import { textSource } from '../../../kit/tables/text-source.ts';

const joined = async (...texts: string[]) =>
  readTable(
    joinedRows(
      texts.map((text, index) => ({ name: `${index + 1}.csv`, source: textSource(text) })),
      {},
    ),
  );

describe('files with the same columns', () => {
  test('are joined in time order, without their title lines and their rows of totals', async () => {
    const file = (month: string) =>
      `Report of month ${month}\n\ntime;level [m]\n03.${month}.2024 00:00;1,5\n04.${month}.2024 00:00;2,5\nTotal;4\n`;
    const { rows, columns, time } = await joined(file('02'), file('01'), file('03'));
    expect({ rows, time, level: columns[1] }).toMatchObject({
      rows: 6,
      time: { first: '2024-01-03T00:00:00', last: '2024-03-04T00:00:00', order: 'ascending' },
      level: { unit: 'm', sum: '12' },
    });
  });

  test('are all read with the same date format', async () => {
    const { questions } = await joined('date,x\n01/02/2024,1\n03/02/2024,2\n', 'date,x\n28/02/2024,1\n29/02/2024,2\n');
    expect(questions.map(({ about }) => english(about))).toEqual(['In which time zone are the times?']);
  });

  test('can be joined without a header row', async () => {
    const file = (day: number) => `1,2024,${day},800,5.5\n1,2024,${day},900,6.5\n1,2024,${day},1000,7.5\n`;
    const { rows, time, decisions } = await joined(file(32), file(31));
    expect({ rows, first: time?.first, last: time?.last }).toEqual({ rows: 6, first: '2024-01-31T08:00:00', last: '2024-02-01T10:00:00' });
    expect(decisions.map(english).filter((decision) => decision.includes('no header'))).toHaveLength(1);
  });

  test('keep their own start times if they have a column of elapsed seconds', async () => {
    const file = (hour: string) =>
      `LabVIEW Measurement\t\nSeparator\tTab\nDate\t2024/01/30\nTime\t${hour}:00:00\n***End_of_Header***\t\n\nX_Value\tVoltage\n0.0\t1\n0.5\t2\n`;
    expect((await joined(file('09'), file('08'))).time).toMatchObject({ first: '2024-01-30T08:00:00', last: '2024-01-30T09:00:00.500000' });
  });
});

test('a column that one file lacks is missing in its rows', async () => {
  const { columns } = await joined('time,level (m)\n2024-01-01,1\n', 'time,level (m),flow\n2024-01-02,2,7\n');
  expect(columns.slice(1)).toMatchObject([
    { missing: 0, sum: '3' },
    { missing: 1, sum: '7' },
  ]);
});

describe('files that cannot be joined', () => {
  const model = 'time,level (m)\n2024-01-01,1\n';
  test('a file with a damaged row is refused', async () => {
    const what = '2.csv: Line 3 of the file has 3 cells, but the table has 2 columns.';
    await expect(joined(model, `${model}2024-01-02,1,5\n2024-01-03,1\n`)).rejects.toMatchObject({ text: { what } });
  });

  test('two files are refused if they give a column different units', async () => {
    const file = (unit: string) => `time,level\n,${unit}\n2024-01-01,1\n2024-01-02,1\n`;
    await expect(joined(file('m'), file('ft'))).rejects.toMatchObject({
      text: { what: 'The column "level" has the unit "ft" in 2.csv, but "m" in 1.csv.' },
    });
  });
});
