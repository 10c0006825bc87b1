/** Other companies help to run the sample's network, each from its own installation. */

import { expect, onTestFinished, test } from 'vitest';
import { restarted } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import {
  approveProposal,
  backedUp,
  beginValidator,
  expectGoodLayout,
  moved,
  networkOf,
  runAuthority,
  says,
  start,
  startApp,
} from '../kit/installations.ts';
import { running } from '../kit/journey.ts';
import { bilingualPicture } from '../kit/window-checks.ts';

test('a fresh installation runs a validator without a profile, and opens with it after a restart', async () => {
  let newcomer = await beginValidator(running);
  onTestFinished(() => newcomer.close());
  await handsAt(newcomer.window).press('Make and start the validator');
  await says(newcomer, /^This validator copies the network’s records, and has reached block [1-9]/);
  await newcomer.close();
  newcomer = await startApp({ userData: newcomer.userData });
  await ask(newcomer.window, 'lock.unlock', {});
  await says(newcomer, /^This validator copies the network’s records, and has reached block [1-9]/);
  await bilingualPicture(newcomer, 'host-validator-only');
});

test('an invited company restores its backup, approves a payment, and is removed again', async ({ onTestFinished }) => {
  const alder = running;
  let birch = await start();
  onTestFinished(() => birch.close());
  const address = await runAuthority(birch, 'Birch', 'localhost', { asNode: false });
  const { become, open, press, pick, type, agree } = handsAt(alder.window);
  await become('Operator');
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
  const payment = { ...(await networkOf(alder)), address: `0x${'12'.repeat(20)}`, amount: String(10n ** 19n) };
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
