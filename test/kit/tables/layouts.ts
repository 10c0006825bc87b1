/** The right answers for the files whose layout the import cannot settle by itself. Commands and screens are tested against them. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ColumnReading } from '../../../core/dataset/import/recipe.ts';

const at = (clock: string) => `2026-04-14T${clock}Z`;
const meter = ['500..515 kWh', '60..67.5 °C', '2..3.5 bar'];

/** Each column or series that has numbers, and the first and the last time. */
const rightAnswers = {
  'counter-and-extra-cell.csv': {
    numbers: ['Record 1..16', 'Pressure 2..3.5', 'Flow 30..45', '(column 5) 0..0'],
    times: [at('08:00:00'), at('08:15:00')],
  },
  'two-meters-mixed.csv': {
    numbers: [
      ...meter.map((range, index) => `1 ${index + 1} ${range}`),
      ...['2 1 600..615 kWh', '2 2 160..167.5 °C', '2 3 102..103.5 bar'],
    ],
    times: [at('08:00:00'), at('23:00:00')],
  },
  'unit-column-dropped.csv': { numbers: meter.map((range, index) => `${index + 1} ${range}`), times: [at('08:00:00'), at('23:00:00')] },
  'unpadded-milliseconds.csv': { numbers: ['Position (mm) 0..149 mm'], times: [at('08:00:00.005000'), at('08:00:02.985000')] },
  'day-numbers.csv': { numbers: ['A71X Power (kW) 30..45 kW', 'B22K Power (kW) 130..145 kW'], times: [at('08:00:00'), at('19:15:00')] },
  'label-before-names.csv': { numbers: ['Pressure 2..3.5', 'Flow 30..45'], times: [at('08:00:00'), at('08:15:00')] },
  'header-changes.csv': {
    numbers: ['Temp (°C) 60..67.5 °C', 'Pressure (bar) 2..3.5 bar', 'Flow (l/min) 32..45 l/min'],
    times: [at('08:00:00'), at('08:15:00')],
  },
  'unit-row-with-settings.csv': {
    numbers: ['N 0..15 Count', 'IN1 2..3.5 Volt', 'IN2 60..67.5 Volt'],
    times: [at('08:00:00'), at('08:00:00.015000')],
  },
  'units-in-names.csv': {
    numbers: ['Belt_2_Avg_m/s 2..3.5 m/s', 'Oil Temp. Deg C 60..67.5 °C', 'Blade wear [min] 30..45 min'],
    times: [at('08:00:00'), at('08:15:00')],
  },
  'zeros-after-power-cut.csv': { numbers: ['Pressure (bar) 2..3.5 bar'], times: [at('08:00:00'), at('08:15:00')] },
};
export type LayoutFile = keyof typeof rightAnswers;

export function layoutPath(name: LayoutFile): string {
  return join(import.meta.dirname, '../../unit/core/platform/tables/import/layouts', name);
}

interface Inspected {
  readonly columns: readonly ColumnReading[];
  readonly series: readonly ColumnReading[];
  readonly time: { readonly first: string | null; readonly last: string | null } | null;
}

export function expectRightAnswer(file: LayoutFile, { columns, series, time }: Inspected): void {
  const measured = (series.length > 0 ? series : columns).filter(({ min }) => min !== null);
  const numbers = measured.map(({ name, min, max, unit }) => `${name} ${min}..${max} ${unit ?? ''}`.trim());
  expect({ numbers, times: [time?.first, time?.last] }).toEqual(rightAnswers[file]);
}
