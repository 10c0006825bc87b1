/** The released program meets shares: as a buyer, and on the owner's home, backup and recovery phrase. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createParticipant } from '../../../core/services/member/home/participant-home.ts';
import { linkOf } from '../../../core/sharing/listings/link.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { draft, memberAt } from '../../kit/commands/typing-member.ts';
import { lock, type Person, type ShareScene, shareIn, startShareScene } from '../../kit/feeds/share-scene.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';

const released = { passphrase: lock.passphrase, checkout: await releasedCheckout('61c4464') };
let scene: ShareScene;
let plant: Person;
let datasetId: string;
let share: { readonly shareId: string; readonly listingId: string; readonly file: string };

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  ({ datasetId } = await draft(plant));
  share = await plant.types('share', 'add', datasetId, '--with', 'Maker', '--original', '--out', scene.at('invitation'));
  const { code } = await (await scene.member('maker')).types('share', 'accept', share.file);
  await plant.types('share', 'confirm', 'Maker', '--code', code);
});
afterAll(() => scene.end());

test('it refuses the home, and its own backup and restore drop the confirmations', async () => {
  const restored = scene.personAt('from-backup');
  const twice = { ...released, passphrase: `${lock.passphrase}\n${lock.passphrase}` };
  await memberAt(plant.home, twice).types('backup', 'save', scene.at('backup'), '--backup-passphrase-fd', '3');
  await memberAt(restored.home, twice).types('backup', 'restore', scene.at('backup'), '--backup-passphrase-fd', '3');
  for (const { home } of [plant, restored])
    expect(await vouchsafe(['run', '--home', home], released)).toMatchObject({
      code: 1,
      errors: expect.stringContaining('HOME_DOCUMENT_INVALID'),
    });
  expect(await restored.share(share.shareId)).toMatchObject({ state: 'restored' });
});

test('it restores no share from the recovery phrase', async () => {
  const { phrase } = await plant.types('identity', 'phrase');
  const restored = scene.personAt('from-phrase');
  await (await createParticipant({ home: restored.home, lock, networkFile: scene.networkFile, phrase })).participant.close();
  await memberAt(restored.home, released).types('identity', 'restore');
  expect(await restored.types('catalogue', 'show', datasetId)).toMatchObject({ listed: false });
});

test('it buys an unlisted listing that needs approval, but gets no share with a link', async () => {
  const buyer = memberAt((await scene.member('buyer')).home, released);
  const { link } = await plant.types('catalogue', 'add', datasetId, '--price', '1', '--unlisted', '--ask-me', '--check-on-delivery');
  await plant.start();
  const { requestId } = await buyer.types('catalogue', 'buy', linkOf(shareIn(share.file)), '--wait', '0');
  await buyer.types('catalogue', 'buy', link, '--wait', '0');
  const { buyers } = await plant.types('catalogue', 'show', link);
  expect(buyers).toMatchObject([{ state: 'asking', openOffers: 0 }]);
  await plant.types('catalogue', 'approve', link, buyers[0].buyer);
  expect(await buyer.types('catalogue', 'buy', link, '--wait', '300')).toMatchObject({ order: 'paid' });
  expect(await buyer.types('request', 'offers', requestId)).toEqual([]);
});
