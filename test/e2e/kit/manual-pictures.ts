/** Plays the sample trade, and takes the manual's pictures on the way. `npm run pictures` runs this program. */
import { fileURLToPath } from 'node:url';
import { launch, savePicture } from './app.ts';
import { ask, until } from './bridge.ts';
import { drop } from './drop.ts';
import { handsAt } from './hands.ts';
import { paid, publishRequirement, trySample } from './sample-trade.ts';
import { settled } from './settled.ts';

const { app, window, close } = await launch();
const hands = handsAt(window);
window.setDefaultTimeout(120_000);

async function open(route: string): Promise<void> {
  await window.evaluate((target) => {
    location.hash = target;
  }, route);
  await settled(window);
}

async function take(name: string): Promise<void> {
  await window.mouse.move(0, 0);
  for (const dismiss of await hands.button('Dismiss').all()) await dismiss.click();
  await settled(window);
  await savePicture(app, name);
}

try {
  await ask(window, 'app.settings', { theme: 'light', language: 'en' });
  // renderer/features/help/help.module.css reserves space of this shape.
  await (await app.browserWindow(window)).evaluate((frame) => frame.setContentSize(1200, 760));
  const sample = await trySample(window, { keepsStuckSensor: true });
  const requestId = await publishRequirement(window, sample, 1000, [{ test: 'flat', readings: 60 }]);
  await hands.become('Carl');
  await open('/requirements/new/sample');
  await window.getByText('Change the conditions', { exact: true }).click();
  await take('request');

  await hands.become('Ada');
  const datasetId = (await ask(window, 'dataset.list', {})).items[0]?.datasetId ?? '';
  await take('home');
  await open(`/open-requirements/${requestId}`);
  await take('offer');
  await open('/datasets/import');
  await drop(
    window,
    'Drop files or a folder here',
    fileURLToPath(new URL('../../../resources/sample/machine-temperature.csv', import.meta.url)),
  );
  await window.getByRole('button', { name: /^Import [\d,]+ rows/ }).waitFor();
  await take('import');

  const { offerId } = await ask(window, 'offer.make', { requestId, datasetId, columns: null });
  await until(
    'the offer',
    () => ask(window, 'offer.get', { offerId }),
    ({ chainState }) => chainState === 'open',
  );
  await hands.become('Carl');
  await ask(window, 'purchase.accept', { offerId });
  await paid(window, offerId);
  await open(`/received/${offerId}`);
  await take('received');
  await hands.become('Operator');
  await open('/overview');
  await take('operator');
  await hands.become('Carl');
  // The app's help does not show this picture, so it can be high enough for all steps.
  await (await app.browserWindow(window)).evaluate((frame) => frame.setContentSize(1200, 996));
  await open(`/received/${offerId}/protection`);
  await take('protection');
} finally {
  await close();
}
