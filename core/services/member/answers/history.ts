/** Answers the operations on history, people, identity and network status. */

import { z } from 'zod';
import { writeFileAtomically } from '../../../adapters/system/atomic-file.ts';
import type { Hex } from '../../../base/bytes.ts';
import { utf8 } from '../../../base/bytes.ts';
import type { ActivityView, PersonView } from '../../../operations/history.ts';
import type { ResponseOf } from '../../../operations/table.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import type { TimelineEntry } from '../../../sharing/timeline.ts';
import { requirements } from '../../../version-1/buying.ts';
import { offers } from '../../../version-1/offers.ts';
import { datasets } from '../datasets/datasets.ts';
import type { Answers, Member } from '../member.ts';
import { isOwn, whileOnline } from '../member.ts';
import { tradesByVersion2 } from '../trade/tools.ts';
import { activityCsv } from './activity-csv.ts';
import { clipped } from './column-view.ts';
import { roleNames } from './identity.ts';
import { saleList, saleTimeline } from './offers.ts';
import { openRequests } from './open-requests.ts';

const peopleDocument = 'people';
const peopleSchema = z.strictObject({ version: z.literal(1), names: z.array(z.tuple([hexOfLength(20), z.string().max(80)])).max(100_000) });

/** Lists the chain events of this profile's datasets, requests and trades, newest first. */
export async function activityList(member: Member): Promise<ActivityView[]> {
  const { participant, chain } = member;
  const own = await requirements(participant);
  const published = own.filter(({ state }) => state === 'published').map(({ requestId }) => requestId);
  const offerIds = new Set((await offers(participant)).map(({ offerId }) => offerId));
  for (const requestId of published) for (const offerId of await chain.offersOf(requestId)) offerIds.add(String(offerId));
  const entries: TimelineEntry[] = [];
  for (const { datasetId } of await datasets(participant)) entries.push(...(await chain.timelineOfDataset(datasetId)));
  for (const requestId of published) entries.push(...(await chain.timelineOfRequirement(requestId)));
  for (const offerId of offerIds) {
    const offer = await chain.offer(offerId);
    if (offer !== null) entries.push(...(await chain.timelineOfOffer(offer)));
  }
  if (tradesByVersion2(participant)) entries.push(...(await saleTimeline(member)));
  return activityViews(member, entries);
}

/** Lists the chain events of one dataset and its offers. */
export async function datasetActivity(member: Member, datasetId: Hex): Promise<ActivityView[]> {
  const { participant, chain } = member;
  const entries = [...(await chain.timelineOfDataset(datasetId))];
  for (const work of await offers(participant)) {
    const offer = work.datasetId === datasetId ? await chain.offer(work.offerId) : null;
    if (offer !== null) entries.push(...(await chain.timelineOfOffer(offer)));
  }
  if (tradesByVersion2(participant)) entries.push(...(await saleTimeline(member, datasetId)));
  return activityViews(member, entries);
}

async function activityViews({ participant }: Member, entries: readonly TimelineEntry[]): Promise<ActivityView[]> {
  // Remove duplicates, because a requirement's publication appears in the timeline of each of its offers.
  const once = new Map(entries.map((entry) => [JSON.stringify([entry.transactionHash, entry.event, entry.fields]), entry]));
  const ordered = [...once.values()].sort((left, right) => right.blockNumber - left.blockNumber);
  const views: ActivityView[] = [];
  for (const { event, contract, blockNumber, transactionHash, fields } of ordered)
    views.push({
      event,
      contract,
      blockNumber,
      atSeconds: await participant.blockClock.secondsOf(blockNumber),
      transactionHash,
      fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, clipped(value, 400)])),
      offerId: fields.offerId ?? null,
      requestId: fields.requestId ?? null,
      datasetId: fields.datasetId ?? null,
    });
  return views;
}

/** Saves the history as CSV. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function activityExport(member: Member, path: string): Promise<{ path: string }> {
  const { name, chain } = member.participant.network;
  const csv = activityCsv({ name, chainId: chain.chainId }, await activityList(member));
  await writeFileAtomically(path, utf8(csv));
  return { path };
}

/** Lists the profile's own pseudonyms, its trading partners, and all buyers who have published a request. */
export async function personList(member: Member): Promise<PersonView[]> {
  const { participant, chain } = member;
  const names = await namesOf(member);
  const trades = new Map<Hex, { trades: number; roles: Set<string> }>();
  const meet = (address: string, role: string, count: number) => {
    const known = trades.get(address as Hex) ?? { trades: 0, roles: new Set<string>() };
    known.trades += count;
    known.roles.add(role);
    trades.set(address as Hex, known);
  };
  const ofVersion2 = tradesByVersion2(participant) ? await saleList(member) : [];
  for (const { owner, consumer } of [...ofVersion2, ...((await (await member.participant.version1)?.views.trades()) ?? [])]) {
    if (!isNobody(owner)) meet(owner, 'owner', 1);
    if (!isNobody(consumer)) meet(consumer, 'consumer', 1);
  }
  await whileOnline(async () => {
    for (const { requirement } of tradesByVersion2(participant) ? (await openRequests(member, { unranked: true })).items : [])
      meet(requirement.publisher, 'consumer', 0);
    for (const requestId of await chain.requirementIds()) {
      const requirement = await chain.requirement(requestId);
      if (requirement !== null) meet(requirement.publisher, 'consumer', 0);
    }
  }, undefined);
  const ownRoles = roleNames(participant.applied.roles);
  for (const { address } of participant.pseudonyms) for (const role of ownRoles) meet(address, role, 0);
  for (const address of names.keys()) if (!trades.has(address)) trades.set(address, { trades: 0, roles: new Set() });
  return [...trades].map(([address, known]) => ({
    address,
    name: names.get(address) ?? null,
    mine: isOwn(member, address),
    roles: [...known.roles].sort(),
    trades: known.trades,
  }));
}

function isNobody(address: string): boolean {
  return /^0x0+$/.test(address);
}

/** Saves a name for an address. Only this profile sees the name. An empty `name` deletes the saved name. */
export async function personName(member: Member, address: Hex, name: string): Promise<Record<string, never>> {
  const names = await namesOf(member);
  if (name === '') names.delete(address);
  else names.set(address, name);
  await member.participant.documents.save(peopleDocument, peopleSchema, { version: 1, names: [...names] });
  member.changed('people');
  return {};
}

export async function namesOf({ participant }: Member): Promise<Map<Hex, string>> {
  return new Map((await participant.documents.load(peopleDocument, peopleSchema))?.names ?? []);
}

const outboxPrefix = 'outbox-';
const outboxEntry = z.looseObject({ final: z.unknown() }).nullable();

/** Lists the sent transactions that are not final yet, and the steps whose transactions have not been sent yet. */
export async function outboxList({ participant, agenda }: Member): Promise<ResponseOf<'outbox.list'>> {
  const waiting = agenda
    .views()
    .filter(({ state }) => state !== 'paused' && state !== 'waiting-for-other')
    .map(({ entry, state }) => ({
      name: `${entry.kind}-${entry.id}`,
      state: 'waiting' as const,
      method: state,
      kind: entry.kind,
      since: entry.sinceMs,
    }));
  const sent: ResponseOf<'outbox.list'> = [];
  for (const document of await participant.documents.list(outboxPrefix)) {
    const entry = await participant.documents.load(document, outboxEntry);
    // The entry is null if its transaction was refused and removed.
    if (entry === undefined || entry === null || entry.final !== null) continue;
    const name = document.slice(outboxPrefix.length);
    const method = name.split('-')[0] ?? name;
    sent.push({ name, state: 'sent', method, kind: kindOf(method), since: await participant.savedAtMs(document) });
  }
  return [...sent, ...waiting];
}

function kindOf(step: string): ResponseOf<'outbox.list'>[number]['kind'] {
  if (step === 'record') return 'dataset';
  if (['publish', 'close', 'fund', 'reclaim'].includes(step)) return 'requirement';
  if (['enrol', 'withdraw'].includes(step)) return 'identity';
  if (['accept', 'confirm', 'acknowledge', 'notdelivered', 'refund'].includes(step)) return 'purchase';
  return ['offer', 'segment', 'aggregate', 'grant', 'post', 'claim', 'expire', 'revoke'].includes(step) ? 'offer' : 'other';
}

export function historyAnswers(member: Member): Answers<'activity.' | 'person.' | 'outbox.' | 'dataset.activity'> {
  return {
    'dataset.activity': ({ datasetId }) => datasetActivity(member, datasetId as Hex),
    'activity.list': () => activityList(member),
    'activity.export': ({ path: target }) => activityExport(member, target),
    'person.list': () => personList(member),
    'person.name': ({ address, name }) => personName(member, address as Hex, name),
    'outbox.list': () => outboxList(member),
  };
}
