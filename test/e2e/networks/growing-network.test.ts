/**
 * The operator of a network with one authority invites a second company, and later removes that company.
 * The operator then holds a ceremony with the real circuits.
 */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { cachedKnownPowers } from '../../kit/crypto/ceremony-files.ts';
import type { RunningApp } from '../kit/app.ts';
import { restarted } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { approveProposal, backedUp, expectGoodLayout, moved, runAuthority, says, start } from '../kit/installations.ts';
import { launchSample } from '../kit/sample-app.ts';
import { willChoose } from '../kit/system-dialogs.ts';

/** The timeout for one computation of the ceremony on a busy machine. */
const COMPUTING_MS = 900_000;
let alder: RunningApp;

beforeAll(async () => {
  alder = await launchSample({ separateGroups: true });
  alder.window.setDefaultTimeout(120_000);
  await handsAt(alder.window).become('Operator');
  await handsAt(alder.window).open('Authorities');
}, COMPUTING_MS);
afterAll(() => alder.close());

test('an invited company restores its backup, approves a payment, and is removed again', async ({ onTestFinished }) => {
  let birch = await start();
  onTestFinished(() => birch.close());
  const address = await runAuthority(birch, 'Birch', 'localhost', { asNode: false });
  const { open, press, pick, type, agree } = handsAt(alder.window);
  await backedUp(alder);
  await open('Authorities');
  await says(alder, 'This network has one authority');
  await press('Invite a company');
  await type({ 'Name of your company': 'Alder', 'Addresses of the other companies': address });
  await agree('Continue');
  await says(alder, /^Invite a third company\./);
  await expectGoodLayout(alder, 'authorities-invite');
  await agree('Propose the change');
  await says(alder, 'Waits for others');
  await approveProposal(birch, /Birch/);
  for (const company of [alder, birch]) await says(company, '2 of 2 authorities work, and 2 are needed');
  await open('Overview');
  await says(alder, 'There is no current backup of this network');
  await open('Authorities');
  await says(alder, /^These earlier backups contain the network’s whole secret/);

  await approveProposal(birch, 'Keep the following members');
  await handsAt(birch.window).open('Members');
  await birch.window.getByRole('row', { name: /Ada/ }).waitFor();
  birch = await moved(birch);
  const networkId = (await ask(alder.window, 'app.get', {})).networks[0]?.id ?? '';
  const payment = { networkId, address: `0x${'12'.repeat(20)}`, amount: String(10n ** 19n) };
  await expect(ask(alder.window, 'ownNetwork.fund', payment)).rejects.toThrow('AUTHORITIES_WAITING');
  await approveProposal(birch, payment.address);
  await handsAt(birch.window).press('Run a validator here');
  await says(birch, /^Your authority reads the chain only from http:\/\/127\.0\.0\.1:/);
  await restarted(birch, 'pkg', 0); // a planned restart is not counted

  await pick('Actions for Birch', 'Remove');
  await agree('Propose the change');
  await alder.window.getByRole('dialog').waitFor({ state: 'detached' });
  await approveProposal(birch, 'Alder wants to remove Birch');
  await says(alder, 'This network has one authority');
  await says(birch, 'Your company is not an authority of this network');
});

test('a member contributes to a ceremony and finds the contribution in the final keys', { timeout: 3 * COMPUTING_MS }, async () => {
  const { become, open, press, type, agree } = handsAt(alder.window);
  await press('Begin a ceremony');
  await willChoose(alder.app, await cachedKnownPowers(17));
  await press('Choose a file');
  await expectGoodLayout(alder, 'ceremony-begin');
  await agree('Begin');
  await says(alder, /^Ceremony hosted by/, COMPUTING_MS);

  await become('Ada');
  await press('Show the ceremony');
  await type({ 'Public name': 'Ada Pumps' });
  await expectGoodLayout(alder, 'ceremony-contribute');
  await press('Contribute to the network’s keys');
  await says(alder, /^Contributing to key/, COMPUTING_MS);
  await says(alder, /^Your contribution is saved/, COMPUTING_MS);

  await become('Operator');
  await open('Authorities');
  await says(alder, 'Ada Pumps');
  await press('Finish the ceremony');
  await agree('Finish the ceremony');
  await says(alder, /^The contributors below made the keys/, COMPUTING_MS);

  await become('Ada');
  await alder.window.evaluate(() => {
    location.hash = '/settings/network';
  });
  await says(alder, /^The contributors below made the keys/, COMPUTING_MS);
  await says(alder, 'Your contribution');
  await expectGoodLayout(alder, 'ceremony-finished');
});
