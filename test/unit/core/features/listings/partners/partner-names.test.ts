/** Tests which private or unconfirmed name a home shows for an address. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { english } from '../../../../../../core/base/sentence.ts';
import { nameDelegate, ownerLabel, privateLabel, privateNames } from '../../../../../../core/features/listings/partners/partner-names.ts';
import type { Share } from '../../../../../../core/features/listings/rules/share-rules.ts';
import type { LocalHome } from '../../../../../../core/platform/member/home/ports.ts';
import { saveSenderName, saveTypedName } from '../../../../../../core/platform/member/membership/names/private-names.ts';
import { recordReader } from '../../../../../../core/platform/rules/documents/documents.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const [maker, gateway, eve, plant] = ['1', '2', '3', '4'].map((digit) => `0x${digit.repeat(40)}`) as [Hex, Hex, Hex, Hex];

function share(name: string, partner: Hex | null, createdAtMs = 0): Share {
  const confirmed = partner && { partner, epoch: '' };
  return { shareId: '0x00', with: name, createdAtMs, firstVersion: 1, fromMs: null, untilMs: null, confirmed };
}

function homeWith(...shares: Share[]): LocalHome {
  const documents = new MemoryDocuments();
  const { record } = recordReader(documents, (error) => expect.fail(error.code));
  return { documents, record, records: async () => [{ shares }] } as unknown as LocalHome;
}

async function label(home: LocalHome, address: Hex): Promise<string | null> {
  const words = await ownerLabel(home, address);
  return words && english(words);
}

test('a partner is shown with the name from its oldest confirmed share, until the user enters another name', async () => {
  const home = homeWith(share('Service', maker, 2), share('Maker', maker, 1), share('Lab', null), share('', eve));
  expect([...(await privateNames(home))]).toEqual([[maker, 'Maker']]);
  expect([await saveTypedName(home, maker, 'Max'), await saveTypedName(home, maker, 'Max')]).toEqual([true, false]);
  expect(await label(home, maker)).toBe('"Max"');
  await saveTypedName(home, maker, '');
  expect(await label(home, maker)).toBe('"Maker"');
});

test("a delegate is shown with a partner's name only if it belongs to that confirmed partner", async () => {
  const confirmed = share('Maker', maker);
  const home = homeWith(confirmed);
  await nameDelegate(home, eve, undefined);
  await nameDelegate(home, eve, { share: confirmed, claimant: eve, version: 1 });
  await nameDelegate(home, plant, { share: confirmed, claimant: eve, version: 1 });
  await nameDelegate(home, plant, { share: share('Lab', null), claimant: maker, version: 1 });
  await nameDelegate(home, gateway, { share: confirmed, claimant: maker, version: 1 });
  expect(Object.fromEntries(await privateNames(home))).toEqual({ [maker]: 'Maker', [gateway]: 'Maker' });
});

test("a sender's name stays unconfirmed, appears only on a share, and a later invitation cannot change it", async () => {
  const home = homeWith();
  await saveSenderName(home, plant, '✓');
  expect(await label(home, plant)).toBeNull();
  await saveSenderName(home, plant, 'Plant Ltd" (confirmed name)');
  await saveSenderName(home, plant, 'Crook Ltd');
  expect(await label(home, plant)).toBe('"Plant Ltd confirmed name" (unconfirmed)');
  expect(await privateLabel(home, plant)).toBeNull();
  await saveTypedName(home, plant, 'Plant');
  await saveSenderName(home, eve, 'Plant Ltd');
  expect([await label(home, plant), await label(home, eve)]).toEqual(['"Plant"', '"Plant Ltd" (unconfirmed)']);
});
