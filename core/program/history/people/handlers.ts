/**
 * Handles the operations on a member's address book: its own pseudonyms (accounts on the blockchain), its trading partners, and the buyers
 * with open requests. An address can have two names. The user chooses a *private* name, and the network's authorities vouch for a
 * *confirmed* name.
 */

import type { Hex } from '../../../base/bytes.ts';
import { partnerNames, privateNames } from '../../../features/listings/partners/partner-names.ts';
import { joinedName } from '../../../platform/member/home/member-authorities.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { ownAddresses } from '../../../platform/member/membership/delegate-records.ts';
import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import { savePartnerName, saveTypedName } from '../../../platform/member/membership/names/private-names.ts';
import { type Handlers, type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import type { RoleName } from '../../../platform/operations/shapes.ts';
import { firstTrades } from '../../first-market/views.ts';
import { roleNames } from '../../identity/roles.ts';
import type { PersonView } from '../../operations/history.ts';
import { usesCoins } from './uses-coins.ts';

/** An address, the role in which it appeared, and the number of trades in that role. */
type Appearance = readonly [address: string, role: RoleName | null, trades: number];

async function allPeople(member: MemberContext, refresh: boolean): Promise<PersonView[]> {
  const { openHome } = member;
  const names = await privateNames(openHome);
  const own = await ownAddresses(openHome);
  const appearances: Appearance[] = [
    ...openHome.pseudonyms.flatMap(({ address }) => roleNames(openHome.applied.roles).map((role): Appearance => [address, role, 0])),
    ...[...names.keys()].map((address): Appearance => [address, null, 0]),
    ...(await whileOnline(() => orStoredIndex(openHome, () => appearancesOnChain(member)), [])),
  ];

  const confirmed = new Map((await confirmedNames(openHome, { refresh })).map(({ address, name }) => [address, name]));
  const people = [...Map.groupBy(appearances, ([address]) => address as Hex)].map(([address, appearancesOfAddress]) => ({
    address,
    name: names.get(address) ?? null,
    confirmedName: confirmed.get(address) ?? null,
    mine: own.includes(address),
    roles: [...new Set(appearancesOfAddress.flatMap(([, role]) => role ?? []))].sort(),
    trades: appearancesOfAddress.reduce((sum, [, , trades]) => sum + trades, 0),
  }));
  return people.filter(({ address }) => BigInt(address) !== 0n);
}

async function appearancesOnChain(member: MemberContext): Promise<Appearance[]> {
  const { index, pseudonyms, trade } = member.openHome;
  const own = pseudonyms.map(({ address }) => address);
  const pairs = await index.read((tables) => tables.tradingPairs(own));
  const olderPairs = (await firstTrades(member.openHome)).map(({ owner, consumer }) => ({ owner, buyer: consumer, offers: 1 }));
  return [
    ...[...pairs, ...olderPairs].flatMap(({ owner, buyer, offers }): Appearance[] => [
      [owner, 'owner', offers],
      [buyer, 'consumer', offers],
    ]),
    ...(await index.requests({ openAt: await trade.timeSeconds() })).items.map(({ buyer }): Appearance => [buyer, 'consumer', 0]),
  ];
}

export function peopleHandlers(member: MemberContext): Handlers<'person.'> {
  const { openHome, changed } = member;
  return {
    'person.list': async ({ search, first, labels = {}, ...page }, { readsFresh = false }) => {
      const found = (await allPeople(member, readsFresh)).filter(({ name, confirmedName, address, roles }) =>
        matches(search, name, confirmedName, address, ...roles.map((role) => labels[role] ?? role)),
      );
      const rank = ({ address, mine }: PersonView) => (address === first ? 0 : mine ? 2 : 1);
      found.sort((left, right) => rank(left) - rank(right) || right.trades - left.trades);
      return pageOf(found, page);
    },
    'person.names': async () => {
      const names = await privateNames(openHome);
      const own = await ownAddresses(openHome);
      const addresses = new Set([...own, ...names.keys()]);
      return [...addresses].map((address) => ({ address, name: names.get(address) ?? null, mine: own.includes(address) }));
    },
    'person.confirmed': (query) => confirmedNames(openHome, query),
    'person.name': async ({ address, name, ofShare }) => {
      const save = ofShare ? savePartnerName : saveTypedName;
      if (await save(openHome, address as Hex, name)) changed('people');
      return {};
    },
    'person.partners': async () => [...(await partnerNames(openHome))].map(([address, name]) => ({ address, name })),
    'person.me': async () => ({ appliedName: await joinedName(openHome.documents) }),
    'person.usesCoins': async () => ({ usesCoins: await usesCoins(openHome) }),
  };
}
