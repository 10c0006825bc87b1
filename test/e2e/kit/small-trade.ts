/** Performs the steps of a trade with a tiny dataset. The dataset is tiny so that the proofs take little time. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from '@playwright/test';
import { newFolder, type RunningApp } from './app.ts';
import { ask, until } from './bridge.ts';
import { paid, requireValues } from './sample-trade.ts';
import { chooseFile } from './system-dialogs.ts';

const sample = fileURLToPath(new URL('../../../resources/sample/machine-temperature.csv', import.meta.url));

/** Writes the first rows of the sample data to a new file, and returns its path. */
function fewRows(rows = 40): string {
  const path = join(newFolder(), 'few-rows.csv');
  writeFileSync(
    path,
    `${readFileSync(sample, 'utf8')
      .split('\n', rows + 1)
      .join('\n')}\n`,
  );
  return path;
}

/** Imports a tiny dataset for the active profile. */
export async function importFewRows({ app, window }: RunningApp, name: string, rows = 40): Promise<string> {
  const { token } = await chooseFile(app, window, 'data', fewRows(rows));
  const { datasetId } = await ask(window, 'dataset.import', {
    file: token,
    name,
    columns: null,
    pseudonymIndex: 0,
  });
  return datasetId;
}

/** Uses the active profile to publish a request that the tiny dataset meets. */
export function requireFewRows(window: Page): Promise<string> {
  return requireValues(window, 10);
}

/** Publishes a dataset of the active profile. The dataset can then be offered. */
export async function record(window: Page, datasetId: string): Promise<void> {
  await ask(window, 'dataset.publish', { datasetId });
  await recorded(window, datasetId);
}

/** Waits until a dataset of the active profile can be offered. */
export async function recorded(window: Page, datasetId: string): Promise<void> {
  await until(
    'the record of the dataset',
    () => ask(window, 'dataset.get', { datasetId }),
    ({ state }) => state === 'ready',
  );
}

/** Waits until an offer can be bought. */
export async function offered(window: Page, offerId: string): Promise<void> {
  await until(
    'the offer',
    () => ask(window, 'offer.get', { offerId }),
    ({ chainState }) => chainState === 'open',
  );
}

/** Switches to the profile `consumer`, buys an offer, and waits until the owner is paid. */
export async function buy(window: Page, consumer: string, offerId: string): Promise<void> {
  await ask(window, 'profile.switch', { profileId: consumer });
  await ask(window, 'purchase.accept', { offerId });
  await paid(window, offerId);
}
