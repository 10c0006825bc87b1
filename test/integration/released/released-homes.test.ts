/**
 * Opens what the release ffa6960 made: a network, the homes of Ada and Carl, Bea's profile in the app, and a backup of each member.
 * The lists must show what they showed then, and the open trades must end. test/e2e/security/released-profile.test.ts opens the app itself.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { OperationName } from '../../../core/platform/operations/table.ts';
import type { MemberProgram } from '../../../core/program/member/program.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { type ReleasedHomes, startReleasedHomes, withoutAllowance } from '../../kit/released/released-homes.ts';

interface Contents {
  /** Carl has paid `paid`, has not confirmed `sold`, and has not bought `open` and `fromApp`. Bea has not bought `toApp`. */
  readonly offers: Readonly<Record<'paid' | 'sold' | 'open' | 'toApp' | 'fromApp', string>>;
  /** The hash of the terms of use, by offer. */
  readonly terms: Readonly<Record<string, string>>;
  /** What the released commands printed with `--json`. */
  readonly commands: readonly { readonly home: string; readonly command: string; readonly shown: object }[];
  /** What the released app answered to its window. */
  readonly channels: Readonly<Record<string, object>>;
}

let homes: ReleasedHomes<Contents>;
let app: MemberProgram;

const todaysName = (command: string) => command.replace('requirement open', 'request browse').replace(/^requirement/, 'request');

async function expectShown(member: string, home = member, wanted = /./): Promise<void> {
  for (const { command, shown } of homes.contents.commands.filter((entry) => entry.home === member && wanted.test(entry.command)))
    expect(await homes.json(home, ...todaysName(command).split(' ')), command).toMatchObject(shown);
}

function expectSame(copy: string, original: string): void {
  expect(readFileSync(homes.at(copy), 'utf8')).toBe(readFileSync(homes.at(original), 'utf8'));
}

async function expectSaved(home: string, offerId: string, original: string): Promise<void> {
  await homes.run(home, 'purchase', 'save', offerId, homes.at(`${home}-${original}`));
  expectSame(`${home}-${original}`, original);
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-ffa6960.tar.zst');
  app = await homes.openApp('profile');
});
afterAll(async () => {
  await app.close();
  await homes.end();
});

test('the commands list the same entries as in the second preview', async () => {
  await Promise.all([expectShown('ada'), expectShown('carl')]);
});

/** The list of offers has another order than the released one, and leaves an offer's columns to `offer.get`. */
async function wholeOffers(shown: readonly { readonly offerId: string }[]): Promise<object[]> {
  const ids = shown.map(({ offerId }) => offerId);
  expect((await app.call('offer.list', {})).items.map(({ offerId }) => offerId).sort()).toEqual(ids.toSorted());
  return Promise.all(ids.map((offerId) => app.call('offer.get', { offerId })));
}

test('the app lists the same entries as in the second preview', async () => {
  for (const [name, shown] of Object.entries(homes.contents.channels) as [OperationName, object][]) {
    const listed = async () => {
      if (name === 'offer.list') return wholeOffers(shown as { offerId: string }[]);
      const response: object = JSON.parse(JSON.stringify(operations[name].response.parse(await app.call(name, {})), withoutAllowance));
      // The released app answers with a whole list, and this program with a page.
      return Array.isArray(shown) && 'items' in response ? response.items : response;
    };
    // Only a request of version 1 had coins in `escrow`, and the app's view has no such field.
    const expected = JSON.parse(JSON.stringify(shown), (key, value) => (key === 'escrow' && value === '0' ? undefined : value));
    // An open request of an older release names no key for seals, and now says so.
    if (name === 'requirement.mine')
      for (const request of expected) if (request.state === 'open') request.obstacle = { code: 'REQUEST_WITHOUT_KEY' };
    await expect.poll(listed, { timeout: 300_000, message: name }).toMatchObject(expected);
  }
});

test('the backups restore the datasets, presets and purchases', async () => {
  const [ada = '', carl = '', bea = ''] = await Promise.all(['ada', 'carl', 'app'].map(homes.restore));
  await Promise.all([expectShown('ada', ada, /^dataset/), expectShown('carl', carl, /^purchase/)]);
  await expectSaved(carl, homes.contents.offers.paid, 'paid.csv');
  expect(await homes.json(bea, 'dataset', 'list')).toMatchObject([{ state: 'ready' }]);
});

test('Carl ends the unconfirmed sale and buys the open offers, and each saved file equals the file that was sold', async () => {
  const { paid, sold, open, fromApp } = homes.contents.offers;
  for (const offerId of [open, fromApp])
    await homes.run('carl', 'purchase', 'accept', offerId, '--terms', homes.contents.terms[offerId] ?? '');
  for (const offerId of [sold, open, fromApp])
    expect(await homes.json('carl', 'purchase', 'confirm', offerId)).toMatchObject({ state: 'ended', outcome: 'paid' });
  for (const [name, offerId] of Object.entries({ paid, sold, open, pump: fromApp })) await expectSaved('carl', offerId, `${name}.csv`);
});

test('the app buys the offer that it had received', async () => {
  const offerId = homes.contents.offers.toApp;
  expect(await app.call('purchase.accept', { offerId })).toMatchObject({ chainState: 'paid', received: true });
  await app.call('received.save', { offerId, path: homes.at('app-sold.csv') });
  expectSame('app-sold.csv', 'sold.csv');
});

test('both owners are paid', async () => {
  // Ada had 8.2 coins to withdraw. A sale adds its price and its deposit of 10%: Ada's prices were 5, 5 and 3.
  expect((await homes.json('ada', 'identity', 'show')).pseudonyms[0]).toMatchObject({ toWithdraw: '22.5' });
  // Bea got 4.4 coins for her sale, and paid the 3 coins of her purchase from them.
  expect(await app.call('identity.get', {})).toHaveProperty('pseudonyms.0.credit', String(14n * 10n ** 17n));
});
