/** Handles the operations on the people that a member meets, and on the names that it gives them. */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { PersonView } from '../../../operations/history.ts';
import { matches, pageOf } from '../../../operations/page.ts';
import type { RoleName } from '../../../operations/shapes.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import { ownAddresses } from '../delegates/records.ts';
import { type Handlers, type Member, whileOnline } from '../member.ts';
import { confirmedNames } from '../names/directory.ts';
import { roleNames } from '../roles/adding.ts';
import { orStored } from '../trade/requests-seen.ts';

const peopleDocument = 'people';
const peopleSchema = z.strictObject({ version: z.literal(1), names: z.array(z.tuple([hexOfLength(20), z.string().max(80)])).max(100_000) });

/** An address, the role in which it appeared, and the number of trades in that role. */
type Meeting = readonly [address: string, role: RoleName | null, trades: number];

/** Returns the names that the user has given. */
export async function namesOf({ participant }: Member): Promise<Map<Hex, string>> {
  return new Map((await participant.documents.load(peopleDocument, peopleSchema))?.names ?? []);
}

/** Returns the text by which a search finds each person: the private name and the confirmed one. */
export async function searchedNames(member: Member): Promise<Map<string, string>> {
  const names: Map<string, string> = await namesOf(member);
  for (const { address, name } of await confirmedNames(member.participant)) names.set(address, `${names.get(address) ?? ''} ${name}`);
  return names;
}

async function everybody(member: Member, refresh: boolean): Promise<PersonView[]> {
  const { participant } = member;
  const names = await namesOf(member);
  const own = await ownAddresses(participant);
  const meetings: Meeting[] = [
    ...participant.pseudonyms.flatMap(({ address }) => roleNames(participant.applied.roles).map((role): Meeting => [address, role, 0])),
    ...[...names.keys()].map((address): Meeting => [address, null, 0]),
    ...(await whileOnline(() => orStored(participant, () => meetingsOnChain(member)), [])),
  ];
  const confirmed = new Map((await confirmedNames(participant, { refresh })).map(({ address, name }) => [address, name]));
  const people = [...Map.groupBy(meetings, ([address]) => address as Hex)].map(([address, met]) => ({
    address,
    name: names.get(address) ?? null,
    confirmedName: confirmed.get(address) ?? null,
    mine: own.includes(address),
    roles: [...new Set(met.flatMap(([, role]) => role ?? []))].sort(),
    trades: met.reduce((sum, [, , trades]) => sum + trades, 0),
  }));
  return people.filter(({ address }) => BigInt(address) !== 0n);
}

async function meetingsOnChain(member: Member): Promise<Meeting[]> {
  const { index, pseudonyms, trade } = member.participant;
  const own = pseudonyms.map(({ address }) => address);
  const older = (await (await member.participant.version1)?.views.trades()) ?? [];
  const pairs = await index.read((tables) => tables.tradingPairs(own));
  const olderPairs = older.map(({ owner, consumer }) => ({ owner, buyer: consumer, offers: 1 }));
  return [
    ...[...pairs, ...olderPairs].flatMap(({ owner, buyer, offers }): Meeting[] => [
      [owner, 'owner', offers],
      [buyer, 'consumer', offers],
    ]),
    ...(await index.requests({ openAt: await trade.timeSeconds() })).items.map(({ buyer }): Meeting => [buyer, 'consumer', 0]),
  ];
}

export function peopleHandlers(member: Member): Handlers<'person.'> {
  const { participant, changed } = member;
  const mutex = createQueue();
  return {
    'person.list': async ({ search, first, labels = {}, ...page }, { isCommand = false }) => {
      const found = (await everybody(member, isCommand)).filter(({ name, confirmedName, address, roles }) =>
        matches(search, name, confirmedName, address, ...roles.map((role) => labels[role] ?? role)),
      );
      const rank = ({ address, mine }: PersonView) => (address === first ? 0 : mine ? 2 : 1);
      return pageOf(
        found.sort((left, right) => rank(left) - rank(right) || right.trades - left.trades),
        page,
      );
    },
    'person.names': async () => {
      const names = await namesOf(member);
      const own = await ownAddresses(participant);
      const addresses = new Set([...own, ...names.keys()]);
      return [...addresses].map((address) => ({ address, name: names.get(address) ?? null, mine: own.includes(address) }));
    },
    'person.confirmed': (asked) => confirmedNames(participant, asked),
    'person.name': ({ address, name }) =>
      mutex(async () => {
        const names = await namesOf(member);
        if (name === '') names.delete(address as Hex);
        else names.set(address as Hex, name);
        await participant.documents.save(peopleDocument, peopleSchema, { version: 1, names: [...names] });
        changed('people');
        return {};
      }),
  };
}
