/** The vault's handlers for history, people, identity and network status. */

import { z } from 'zod';
import { writeFileAtomically } from '../../core/adapters/system/atomic-file.ts';
import { isAppError } from '../../core/base/app-error.ts';
import { type Hex, utf8 } from '../../core/base/bytes.ts';
import { datasets } from '../../core/services/member/datasets/datasets.ts';
import { tradesByVersion2 } from '../../core/services/member/trade/tools.ts';
import { networkMakesBlocks } from '../../core/services/operator/inspection/validators.ts';
import { noContract } from '../../core/sharing/chain.ts';
import { entityRoles } from '../../core/sharing/chain-reader.ts';
import { hexOfLength } from '../../core/sharing/enrolment.ts';
import type { TimelineEntry } from '../../core/sharing/timeline.ts';
import { requirements } from '../../core/version-1/buying.ts';
import { offers } from '../../core/version-1/offers.ts';
import type { ResponseOf } from '../ipc-contract.ts';
import type { CallContext } from '../link.ts';
import { trustOf } from '../trust-view.ts';
import type { ActivityView, IdentityView, NetworkStatusView, PersonView, RoleName } from '../views.ts';
import { activityCsv } from './activity-csv.ts';
import { clipped } from './data-columns.ts';
import { isOwn, type Vault, whileOnline } from './vault-context.ts';
import { offerList } from './vault-first-trades.ts';
import { openRequests } from './vault-requests.ts';
import { saleList, saleTimeline } from './vault-sales.ts';

const peopleDocument = 'people';
const peopleSchema = z.strictObject({ version: z.literal(1), names: z.array(z.tuple([hexOfLength(20), z.string().max(80)])).max(100_000) });
const statusDocument = 'identity-status';
const statusSchema = z.strictObject({
  version: z.literal(1),
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  reason: z.string().max(500),
  undecided: z.array(z.string()).exactOptional(),
});

/** Lists the chain events of this profile's datasets, requests and trades, newest first. */
export async function activityList(vault: Vault): Promise<ActivityView[]> {
  const { participant, chain } = vault;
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
  if (tradesByVersion2(participant)) entries.push(...(await saleTimeline(vault)));
  return activityViews(vault, entries);
}

/** Lists the chain events of one dataset and its offers. */
export async function datasetActivity(vault: Vault, datasetId: Hex): Promise<ActivityView[]> {
  const { participant, chain } = vault;
  const entries = [...(await chain.timelineOfDataset(datasetId))];
  for (const work of await offers(participant)) {
    const offer = work.datasetId === datasetId ? await chain.offer(work.offerId) : null;
    if (offer !== null) entries.push(...(await chain.timelineOfOffer(offer)));
  }
  if (tradesByVersion2(participant)) entries.push(...(await saleTimeline(vault, datasetId)));
  return activityViews(vault, entries);
}

async function activityViews({ participant }: Vault, entries: readonly TimelineEntry[]): Promise<ActivityView[]> {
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
export async function activityExport(vault: Vault, path: string): Promise<{ path: string }> {
  const { name, chain } = vault.participant.network;
  const csv = activityCsv({ name, chainId: chain.chainId }, await activityList(vault));
  await writeFileAtomically(path, utf8(csv));
  return { path };
}

/** Lists the profile's own pseudonyms, its trading partners, and all buyers who have published a request. */
export async function personList(vault: Vault): Promise<PersonView[]> {
  const { participant, chain } = vault;
  const names = await namesOf(vault);
  const trades = new Map<Hex, { trades: number; roles: Set<string> }>();
  const meet = (address: string, role: string, count: number) => {
    const known = trades.get(address as Hex) ?? { trades: 0, roles: new Set<string>() };
    known.trades += count;
    known.roles.add(role);
    trades.set(address as Hex, known);
  };
  const ofVersion2 = tradesByVersion2(participant) ? await saleList(vault) : [];
  for (const { owner, consumer } of [...ofVersion2, ...(await offerList(vault))]) {
    if (!isNobody(owner)) meet(owner, 'owner', 1);
    if (!isNobody(consumer)) meet(consumer, 'consumer', 1);
  }
  await whileOnline(async () => {
    for (const { requirement } of tradesByVersion2(participant) ? await openRequests(vault) : [])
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
    mine: isOwn(vault, address),
    roles: [...known.roles].sort(),
    trades: known.trades,
  }));
}

function isNobody(address: string): boolean {
  return /^0x0+$/.test(address);
}

/** Saves a name for an address. Only this profile sees the name. An empty `name` deletes the saved name. */
export async function personName(vault: Vault, address: Hex, name: string): Promise<Record<string, never>> {
  const names = await namesOf(vault);
  if (name === '') names.delete(address);
  else names.set(address, name);
  await vault.participant.documents.save(peopleDocument, peopleSchema, { version: 1, names: [...names] });
  vault.changed('people');
  return {};
}

async function namesOf({ participant }: Vault): Promise<Map<Hex, string>> {
  return new Map((await participant.documents.load(peopleDocument, peopleSchema))?.names ?? []);
}

/** Returns the profile's membership status and pseudonyms. */
export async function identityGet(vault: Vault): Promise<IdentityView> {
  const { participant, chain } = vault;
  const { applicationId, roles } = participant.applied;
  const isEnrolled = participant.pseudonyms.length > 0;
  const isRevoked = isEnrolled && (await whileOnline(() => areRevoked(vault), false));
  const status = applicationId === null ? undefined : await applicationStatus(vault, isRevoked);
  const state = isRevoked || status?.state === 'revoked' ? 'revoked' : isEnrolled ? 'enrolled' : (status?.state ?? 'not-applied');
  return {
    state,
    reason: status?.reason ?? '',
    ...(state === 'pending' && status?.undecided && { undecided: status.undecided }),
    roles: roleNames(roles),
    pseudonyms: await Promise.all(
      participant.pseudonyms.map(async ({ index, address }) => ({
        index,
        address,
        balance: await whileOnline(async () => String(await chain.balance(address)), null),
        credit: await whileOnline(async () => String(await chain.credit(address)), null),
      })),
    ),
  };
}

/** Whether all of the profile's pseudonyms are revoked on the chain. */
async function areRevoked({ participant, chain }: Vault): Promise<boolean> {
  return (await Promise.all(participant.pseudonyms.map(({ address }) => chain.isRevoked(address)))).every(Boolean);
}

/** Returns the status of the membership application. If the PKG is unreachable, returns the last known status. */
async function applicationStatus({ participant }: Vault, isRevoked: boolean): Promise<z.infer<typeof statusSchema>> {
  const known = await participant.documents.load(statusDocument, statusSchema);
  // Once a profile is enrolled, the chain shows whether the profile is revoked. So the vault needs the PKG only to learn the reason for a
  // revocation.
  const isSettled = participant.pseudonyms.length > 0 && (!isRevoked || known?.state === 'revoked');
  if (known !== undefined && isSettled) return known;
  try {
    const { state, reason, companies } = await participant.application();
    const undecided = companies.filter((company) => (company.state ?? 'pending') === 'pending').map(({ name }) => name);
    const status = { version: 1, state, reason, ...(companies.length > 1 && { undecided }) } as const;
    if (JSON.stringify(status) !== JSON.stringify(known)) await participant.documents.save(statusDocument, statusSchema, status);
    return status;
  } catch (error) {
    if (!isAppError(error, 'SERVICE_UNREACHABLE')) throw error;
    return known ?? { version: 1, state: 'pending', reason: '' };
  }
}

/** Applies for membership. Only the PKG's operator sees the real name. */
export async function identityApply(
  vault: Vault,
  { realName, contact, roles }: { readonly realName: string; readonly contact: string; readonly roles: readonly RoleName[] },
): Promise<IdentityView> {
  await vault.participant.apply({ name: realName, contact, roles: roles.reduce((bits, role) => bits | entityRoles[role], 0) });
  vault.changed('identity');
  return identityGet(vault);
}

export async function identityEnrol(vault: Vault, count: number, { onProgress }: CallContext): Promise<IdentityView> {
  onProgress({ step: 'enrol', fraction: null });
  await vault.participant.enrol(count);
  vault.changed('identity', 'people');
  return identityGet(vault);
}

/** Withdraws the coins that the market contract holds for a pseudonym, and sends them to the address `to`. */
export async function identityWithdraw({ participant }: Vault, index: number, to: string): Promise<{ blockNumber: number }> {
  const { blockNumber } = await participant.withdraw(participant.keysOf(index).account, to);
  return { blockNumber };
}

/** Converts a bit set of roles to a list of role names. Omits roles that the window does not show. */
export function roleNames(roles: number): RoleName[] {
  return (['owner', 'consumer'] as const).filter((role) => (roles & entityRoles[role]) !== 0);
}

export async function networkStatus({ participant, warnings }: Vault): Promise<NetworkStatusView> {
  const { network, clock } = participant;
  const block = await whileOnline(() => participant.blockClock.newest(), undefined);
  const askedMs = clock.nowMs();
  const chainSeconds = block === undefined ? undefined : await whileOnline(() => participant.blockClock.nowSeconds(), undefined);
  // Assume that the chain's node read its clock halfway between our request and the node's answer.
  const localSeconds = Math.round((askedMs + clock.nowMs()) / 2000);
  const [answering, makesBlocks] = await Promise.all([
    participant.servicesThatAnswer(),
    block === undefined ? null : networkMakesBlocks(network),
  ]);
  return {
    name: network.name,
    development: network.development,
    chainId: network.chain.chainId,
    online: block !== undefined,
    blockNumber: block?.number ?? null,
    blockSeconds: block?.seconds ?? null,
    clockAheadSeconds: chainSeconds === undefined ? null : localSeconds - chainSeconds,
    makesBlocks,
    pkg: answering.pkg ? 'reachable' : 'unreachable',
    proxies: network.proxies.map(({ index, url }, position) => ({ index, url, reachable: answering.proxies[position] === true })),
    threshold: network.threshold,
    trust: trustOf(network),
    warnings: [...warnings.values()],
    contracts: Object.fromEntries(Object.entries(network.contracts).filter(([, address]) => address !== noContract)),
  };
}

const outboxPrefix = 'outbox-';
const outboxEntry = z.looseObject({ final: z.unknown() }).nullable();

/** Lists the sent transactions that are not final yet, and the steps whose transactions have not been sent yet. */
export async function outboxList({ participant, agenda }: Vault): Promise<ResponseOf<'outbox.list'>> {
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
