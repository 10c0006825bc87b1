/** A fixture for other tests. Uses the IPC bridge to set up the sample network, its two profiles and a complete trade. */

import type { Page } from '@playwright/test';
import type { QualityTest } from '../../../core/proofs/quality/tests.ts';
import type { AppView } from '../../../electron/views.ts';
import { ask, until } from './bridge.ts';

const COIN = 10n ** 18n;

/** The ids of the two sample profiles. */
export interface Sample {
  readonly owner: string;
  readonly consumer: string;
}

export function sampleOf({ profiles }: AppView): Sample {
  const idOf = (person: string) => profiles.find(({ name }) => name === person)?.id ?? '';
  return { owner: idOf('Ada'), consumer: idOf('Carl') };
}

/**
 * Runs "Try with sample data", with the keychain and no passphrase.
 * By default, it then deletes the dataset with the stuck sensor, which would meet every request without quality tests too.
 */
export async function trySample(window: Page, { keepsStuckSensor = false } = {}): Promise<Sample> {
  await ask(window, 'lock.begin', { withPassphrase: false });
  const sample = await ask(window, 'profile.trySample', {});
  if (keepsStuckSensor) return sample;
  const [stuck] = (await ask(window, 'dataset.list', { search: 'Stuck sensor' })).items;
  await ask(window, 'dataset.delete', { datasetId: stuck?.datasetId ?? '' });
  return sample;
}

/** Switches to the buyer and publishes a request that the sample data meets. */
export async function publishRequirement(window: Page, { consumer }: Sample, minRows = 1000, tests?: QualityTest[]): Promise<string> {
  await ask(window, 'profile.switch', { profileId: consumer });
  return requireValues(window, minRows, 'Temperature', tests);
}

/** Uses the active profile to publish a request for at least `minRows` rows of the sample's values. */
export async function requireValues(window: Page, minRows: number, asks = 'value', tests?: QualityTest[]): Promise<string> {
  const claims = [
    { fact: 'least', atLeast: '0' },
    { fact: 'greatest', atMost: '110' },
    { fact: 'values', atLeast: String(minRows) },
  ];
  const { requestId } = await ask(window, 'requirement.publish', {
    words: { version: 2, slots: [{ asks, kind: 'number', unit: '', claims, ...(tests && { tests }) }], keywords: ['temperature'] },
    price: (5n * COIN).toString(),
    days: 7,
    exclusiveDays: 0,
    pseudonymIndex: 0,
  });
  return requestId;
}

/** Sells the owner's newest dataset to the buyer, and waits for the payment. */
export async function tradeSample(
  window: Page,
  sample: Sample,
  minRows?: number,
): Promise<{ requestId: string; datasetId: string; offerId: string }> {
  const requestId = await publishRequirement(window, sample, minRows);
  await ask(window, 'profile.switch', { profileId: sample.owner });
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  const datasetId = dataset?.datasetId ?? '';
  await ask(window, 'dataset.publish', { datasetId });
  await until(
    'the record of the dataset',
    () => ask(window, 'dataset.get', { datasetId }),
    ({ state }) => state === 'ready',
  );
  const { offerId } = await ask(window, 'offer.make', { requestId, datasetId, columns: null });
  await until(
    'the offer',
    () => ask(window, 'offer.get', { offerId }),
    ({ chainState }) => chainState === 'open',
  );
  await ask(window, 'profile.switch', { profileId: sample.consumer });
  await ask(window, 'purchase.accept', { offerId });
  await paid(window, offerId);
  return { requestId, datasetId, offerId };
}

/** Waits until the buyer has received and checked the data, and the owner is paid. The buyer's profile must be active. */
export async function paid(window: Page, offerId: string): Promise<void> {
  await until(
    'the payment',
    () => ask(window, 'offer.get', { offerId }),
    ({ chainState, received }) => chainState === 'paid' && received,
  );
}
