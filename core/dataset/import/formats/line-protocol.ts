/** Reads the InfluxDB line protocol, such as `home,room=kitchen temp=21.5,co=3i 1706601600000000000`. Each value becomes one row. */
import { say } from '../../../base/sentence.ts';
import type { Row, RowSource } from '../plan.ts';
import { noPoint } from '../refusals.ts';
import type { RowSink } from './records.ts';

const LINE_LENGTH_MAX = 100_000;
const point = /^((?:[^\\ ]|\\.)+) (.+) (\d{9,19})$/;
const field = /((?:[^\\=, ]|\\.)+)=(?:"((?:[^\\"]|\\.)*)"|(-?\d+)[iu]|([^", ]+))(?:,|$)/gy;
const remark = /^(#|CREATE DATABASE |$)/;

/** Returns one row for each field (a `name=value` pair). Returns null if the line is not a valid point, InfluxDB's term for a data line. */
function valuesOf(line: string): readonly (readonly string[])[] | null {
  const [, series = '', fields = '', time = ''] = (line.length < LINE_LENGTH_MAX && point.exec(line)) || [];
  const found = [...fields.matchAll(field)];
  if (found.length === 0 || found.map(([all]) => all).join('') !== fields) return null;
  return found.map(([, name = '', text, whole, other = '']) =>
    [time, series, name, text ?? whole ?? other].map((cell) => cell.replaceAll(/\\([ ,="\\])/g, '$1')),
  );
}

export function isLineProtocol(beginning: string): boolean {
  return valuesOf(beginning.split(/\r?\n/, 100).find((line) => !remark.test(line)) ?? '') !== null;
}

/** Converts points to rows. `lines` must supply each line as a single cell. @throws AppError `DATASET_CSV_MALFORMED` */
export function pointRows(lines: RowSource): RowSource {
  const unfold =
    (sink: RowSink): RowSink =>
    ([text = ''], line) => {
      const values = remark.test(text.trim()) ? [] : valuesOf(text.trim());
      if (values === null) throw noPoint(line);
      for (const cells of values) sink(cells, line);
    };
  const first: Row[] = [];
  const keep = unfold((cells, line) => first.push({ cells, line }));
  for (const { cells, line } of lines.first) keep(cells, line);
  return {
    delimiter: ',',
    decimals: { mark: '.', open: null },
    decisions: [...lines.decisions, say`The file uses the InfluxDB line protocol.`],
    header: { names: ['_time', '_measurement', '_field', '_value'], units: [null, null, null, null] },
    first,
    last: [],
    rows: (sink) => lines.rows(unfold(sink)),
  };
}
