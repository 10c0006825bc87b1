/** Steps in the viewer that its tests on datasets and on feeds share. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { running } from '../kit/journey.ts';
import { settled } from '../kit/settled.ts';
import { chooseFile } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

export const check = async (name: string) => expect.soft(await checkWindow(running, `viewer-${name}`)).toEqual([]);
export const see = (text: string | RegExp) => running.window.getByText(text).filter({ visible: true }).first().waitFor();
export const open = (route: string) => running.window.evaluate((hash) => Reflect.set(location, 'hash', hash), route);
export const chart = () => running.window.getByRole('application', { name: 'Chart' });
export const datasetOnSale = () => ask(running.window, 'dataset.get', { datasetId: running.window.url().split('/').at(-2) ?? '' });

export async function statisticsOf(name: RegExp) {
  const row = running.window.getByRole('table', { name: 'Statistics' }).getByRole('row', { name });
  await row.waitFor();
  await settled(running.window);
  const [least, mean, greatest, count, coverage] = (await row.getByRole('cell').allInnerTexts()).map((text) =>
    Number(text.replaceAll(/[^\d.]/g, '')),
  );
  return { least, mean, greatest, count, coverage };
}

/** Imports a week of minutes in 40 columns. The oil has one spike in the very middle, and half of the second day is missing. */
export async function importPress(name: string, oil: number): Promise<string> {
  const tanks = Array.from({ length: 35 }, (_, tank) => `Tank ${tank} (bar)`);
  const minutes = [...Array(7 * 1440).keys()].filter((minute) => minute < 1440 || minute >= 2160);
  const rows = minutes.map((minute) => {
    const wave = (level: number) => (level + 4 * Math.sin(minute / (4 * level)) + Math.sin(minute ** 2)).toFixed(1);
    const time = new Date(Date.UTC(2026, 2, 2, 0, minute)).toISOString();
    return [time, minute === 5040 ? oil + 35 : wave(oil), wave(40), wave(22), 'running', ...tanks.map((_, tank) => wave(30 + 9 * tank))];
  });
  const path = join(newFolder(), `${name}.csv`);
  writeFileSync(path, [['time', 'Oil (°C)', 'Water (°C)', 'Power (kW)', 'State', ...tanks], ...rows].join('\n'));
  const { token } = await chooseFile(running.app, running.window, 'data', path);
  return (await ask(running.window, 'dataset.import', { file: token, name, columns: null, answers: {}, pseudonymIndex: 0 })).datasetId;
}
