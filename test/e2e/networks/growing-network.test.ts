/** The operator of a network with one authority invites a second company, and later removes that company. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunningApp } from '../kit/app.ts';
import { restarted } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { approveProposal, backedUp, expectGoodLayout, moved, runAuthority, says, start } from '../kit/installations.ts';
import { launchSample } from '../kit/sample-app.ts';

let alder: RunningApp;

beforeAll(async () => {
  alder = await launchSample({ separateGroups: true });
  alder.window.setDefaultTimeout(120_000);
  await handsAt(alder.window).become('Operator');
  await handsAt(alder.window).open('Authorities');
}, 900_000);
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
