/** Tests what a member sees and decides after the operator has restored the network from a backup. */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { ReconciliationView } from '../../../core/program/operations/reconciliation.ts';
import { COIN } from '../kit/feed-views.ts';
import { fileNamed, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const verification = recorded('owner', 'network.verification', {});
const noticed: ReconciliationView = { ...recorded('owner', 'reconciliation.get', {}), state: 'checking', foundAtMs: nowMs };
/** Each step concerns the profile's delegate too. */
const inBothHomes = [{ ofDelegate: true }, { ofDelegate: false }];

test('a member reads that the nodes lack verified blocks, verifies again, and accepts the older network file', async () => {
  const screen = await show('/settings/network', { responses: { 'network.resetAnchor': {}, 'reconciliation.accept': {} } });
  await screen.sees("The network's answers are verified.");
  const summary = say`The nodes lack blocks that were verified earlier. Ask the operator whether the network was restored.`;
  const freshness = recorded('owner', 'network.freshness', {});
  await screen.respond({
    'network.verification': { ...verification, state: 'ahead', summary },
    'network.freshness': { ...freshness, state: 'offline' },
  });
  await screen.sees(/The nodes lack blocks that were verified earlier/);
  await screen.sees(/has stopped reading the network/);
  await screen.check('anchor-lost');
  await screen.press('Verify again…');
  await screen.window.getByText('The operator says that the checkpoint was lost too').click();
  await screen.check('anchor-reset');
  await confirm(screen, 'Verify again');
  await expectCalls(screen, 'network.resetAnchor', { dropCheckpoint: true }, { dropCheckpoint: true, ofDelegate: true });

  const olderFile = {
    code: '7F3A-91C2',
    serial: 1,
    ownSerial: 3,
    lostMarkets: 0,
    authorities: ['Sample network'],
    hasDevelopmentKeys: true,
  };
  await screen.respond({
    'network.verification': verification,
    'network.freshness': freshness,
    'reconciliation.get': { ...noticed, state: 'needs-consent', olderFile },
  });
  await screen.sees(/Trading waits until you accept the older network file/);
  await screen.press('Review the file…');
  await screen.check('restore-consent');
  await confirm(screen, 'Use this file');
  await expectCalls(screen, 'reconciliation.accept', ...inBothHomes.map((home) => ({ ...home, code: olderFile.code })));
});

test("a buyer loads the operator's network file, and keeps seeing data that is received but unpaid", async () => {
  const file = fileNamed('network.json');
  const screen = await show('/settings/network', {
    as: 'buyer',
    responses: { 'reconciliation.get': noticed, 'file.choose': [file], 'reconciliation.useFile': {}, 'reconciliation.dismiss': {} },
  });
  await clickText(screen, 'Was the network restored from a backup?');
  await screen.check('restore-file');
  await screen.press('Choose a file');
  await confirm(screen, 'Use this file');
  await expectCalls(screen, 'reconciliation.useFile', ...inBothHomes.map((home) => ({ ...home, file: file.token })));

  const purchase = { offerId: ids.paidOffer, datasetId: ids.dataset, listingId: null, title: 'Machine temperature', owner: null };
  const unpaid = [{ ...purchase, price: String(5n * COIN), startMs: null, endMs: null }];
  const done = { ...noticed, state: 'done', lost: { ...noticed.lost, purchase: 1 } } as const;
  const answerWith = (view: ReconciliationView) =>
    screen.respond({ 'reconciliation.get': ({ ofDelegate }) => ({ ...view, unpaid: ofDelegate ? [] : unpaid }) });
  await answerWith(done);
  await screen.sees(/trading goes on/);
  await checkAt(screen, 'restore-unpaid', 'Received but unpaid');
  await screen.goTo('/received');
  await screen.check('restore-notice');
  await screen.press('Show details');
  await screen.press('Dismiss');
  await expectCalls(screen, 'reconciliation.dismiss', ...inBothHomes);
  await answerWith({ ...done, isDismissed: true });
  await screen.window.getByText(/trading goes on/).waitFor({ state: 'hidden' });
  expect(await screen.window.getByRole('heading', { name: 'Received but unpaid' }).count()).toBe(1);
});
