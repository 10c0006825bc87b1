/**
 * Handles the window's calls that involve both processes of a user's profile. Each process has its own data folder, its home, so the code
 * calls the pair `homes`. The vault holds the profile's keys and datasets, and stops when the app locks. The delegate can keep selling
 * while the app is locked, from its own copy of a dataset.
 * The calls concern listings (datasets for sale), shares (data for one invited partner), trades and deletions.
 * This module sends each call to the right process, or merges the responses of both, so the user sees one dataset and never its copy.
 */

import type { ShareChoice, ShareView } from '../../../core/features/shares/operations/shares.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import { pageOf } from '../../../core/platform/operations/page.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../../core/platform/operations/table.ts';
import { type HoldersView, newestFirst } from '../../../core/program/operations/holders.ts';
import type { TradeRef } from '../../../core/program/operations/protection.ts';
import { type DeletionView, mergeDeletions } from '../../../core/trade/operations/deletions.ts';
import { type ChannelName, contract, type RequestOf as WindowRequest } from '../../ipc-contract.ts';
import type { SavedInvitations } from '../links/saved-invitations.ts';
import type { Copies } from '../profiles/copies.ts';
import type { Delegates } from '../profiles/delegates.ts';
import type { DelegateCallPorts } from './delegate-calls.ts';

type Ask = <Name extends OperationName>(name: Name, request: RequestOf<Name>) => Promise<ResponseOf<Name>>;

export interface HomePorts extends Pick<DelegateCallPorts, 'ask' | 'vaultOf'> {
  readonly delegates: Delegates;
  readonly copies: Copies;
  log(line: string): void;
}

interface Ports extends HomePorts, Pick<DelegateCallPorts, 'askWhereToSave'> {
  readonly saved: SavedInvitations;
}

/** The context of one call, with functions that call the vault and the delegate of its profile. */
export interface SellingHomes extends HomePorts {
  readonly profile: string;
  readonly context: CallContext;
  readonly vault: Ask;
  readonly delegate: Ask;
}
type Homes = SellingHomes & Ports;

const handlers: { readonly [Name in ChannelName]?: (homes: Homes, request: WindowRequest<Name>) => Promise<unknown> } = {
  'listing.add': addListing,
  'listing.suggest': async (homes, request) =>
    ((await isCopyListed(homes, request.datasetId)) ? homes.delegate : homes.vault)('listing.suggest', request),
  'listing.suggestTests': async (homes, request) =>
    ((await isCopyListed(homes, request.datasetId)) ? homes.delegate : homes.vault)('listing.suggestTests', request),
  'listing.mine': ownListings,
  'listing.approve': async (homes, request) =>
    ((await isDelegateListing(homes, request.listingId)) ? homes.delegate : homes.vault)('listing.approve', request),
  'listing.end': async (homes, request) => {
    if (!(await isDelegateListing(homes, request.listingId))) return homes.vault('listing.end', request);
    return endInDelegate(homes, 'listing.end', request);
  },
  'person.names': ({ delegates, profile, vault, delegate, log }) => {
    // The vault and the delegate each store names for other members.
    // Synchronise them in the background, so the response does not wait for a delegate that is starting or has failed.
    if (delegates.has(profile)) exchangeNames(vault, delegate).catch((error) => log(`no names exchanged: ${viewOfError(error).code}`));
    return vault('person.names', {});
  },
  'share.add': addShare,
  'share.save': saveShare,
  'share.confirm': async (homes, request) =>
    closeInvitation(homes, await (request.inDelegate ? homes.delegate : homes.vault)('share.confirm', request)),
  'share.end': async (homes, request) =>
    closeInvitation(homes, await (request.inDelegate ? endInDelegate(homes, 'share.end', request) : homes.vault('share.end', request))),
  'customer.withdraw': async ({ saved, profile, delegate }, request) => {
    const customer = await delegate('customer.withdraw', request);
    if (customer.admissionId !== null) await saved.withdraw(profile, [customer.admissionId]);
    return customer;
  },
  'invitation.remove': (homes, request) =>
    request.inDelegate ? endInDelegate(homes, 'invitation.remove', request) : homes.vault('invitation.remove', request),
  'invitation.consent': ({ delegates, profile, vault, delegate }, request) => {
    if (!request.inDelegate) return vault('invitation.consent', request);
    const entered = request.budget === undefined ? null : { subscription: null, budget: BigInt(request.budget) };
    return delegates.funded(profile, entered, () => delegate('invitation.consent', request));
  },
  'listing.deposits': async (homes) => {
    const own = await homes.vault('listing.deposits', {});
    if (!(await hasCopy(homes))) return own;
    // Each home applies the deposit limit separately, so report the home that has locked more coins.
    const other = await homes.delegate('listing.deposits', {});
    return BigInt(other.locked) > BigInt(own.locked) ? other : own;
  },
  'listing.limitDeposits': async (homes, request) => {
    if (await hasCopy(homes)) await homes.delegate('listing.limitDeposits', request);
    return homes.vault('listing.limitDeposits', request);
  },
  'protection.get': (homes, request) => askHomeOfTrade(homes, 'protection.get', request),
  'protection.check': (homes, request) => askHomeOfTrade(homes, 'protection.check', request),
  'evidence.plan': (homes, request) => askHomeOfTrade(homes, 'evidence.plan', request),
  'evidence.save': async (homes, request) => {
    const path = await homes.askWhereToSave('evidence.zip');
    return path === null ? { path } : askHomeOfTrade(homes, 'evidence.save', { ...request, path });
  },
  'dataset.delete': deleteDataset,
  'dataset.holders': async (homes, request) => withCopyListings(homes, await homes.vault('dataset.holders', request)),
  'dataset.allHolders': async (homes, request) =>
    Array.fromAsync(await homes.vault('dataset.allHolders', request), (own) => withCopyListings(homes, own)),
  'deletion.list': async (homes, request) => {
    if (!(await hasCopy(homes, request.datasetId))) return homes.vault('deletion.list', request);
    const { offset, limit, unfinished, ...filter } = request;
    const all = await withCopies(homes, (await homes.vault('deletion.list', filter)).items);
    const { deleting = [], deleted = [] } = Object.groupBy(all, ({ state }) => state);
    return pageOf(unfinished ? deleting : [...deleting, ...deleted], { offset, limit });
  },
  'offer.contents': (homes, request) => afterReconciling(homes, 'offer.contents', request),
  'offer.make': (homes, request) => afterReconciling(homes, 'offer.make', request),
  'offer.continue': (homes, request) => afterReconciling(homes, 'offer.continue', request),
};

export function concernsBothHomes(name: ChannelName): boolean {
  return name in handlers;
}

export function askBothHomes(ports: Ports, profile: string, name: ChannelName, request: object, context: CallContext): Promise<unknown> {
  const handler = handlers[name] as (homes: Homes, request: object) => Promise<unknown>;
  return handler({ ...ports, ...homesOf(ports, profile, context) }, request);
}

export function homesOf(ports: HomePorts, profile: string, context: CallContext): SellingHomes {
  const vault = (async (method, value) => ports.ask(await ports.vaultOf(profile), method, value, context)) as Ask;
  const delegate = (async (method, value) => ports.ask(await ports.delegates.of(profile), method, value, context)) as Ask;
  return { ...ports, profile, context, vault, delegate };
}

/**
 * Sends a call to the home that has the trade's records.
 * If a gateway on another computer made the trade, the vault answers from the chain alone.
 */
async function askHomeOfTrade<Name extends OperationName>(homes: Homes, name: Name, trade: RequestOf<Name> & TradeRef): Promise<unknown> {
  const { delegates, profile, vault, delegate } = homes;
  if (!delegates.has(profile)) return vault(name, trade);
  const isDelegated = trade.inDelegate || (await vault('offer.get', { offerId: trade.offerId })).sale?.sides.length === 0;
  if (!isDelegated) return vault(name, trade);
  return delegate(name, trade).catch((error: unknown) => {
    if (viewOfError(error).code !== 'OFFER_UNKNOWN') throw error;
    return vault(name, trade);
  });
}

/**
 * Returns whether the delegate has a copy of the dataset, or any copy if `datasetId` is absent.
 * The delegate is not asked, so calls about other datasets work without its process.
 */
async function hasCopy({ copies, delegates, profile }: SellingHomes, datasetId?: string): Promise<boolean> {
  return delegates.has(profile) && (await copies.list(profile)).some((copied) => copied.datasetId === (datasetId ?? copied.datasetId));
}

async function isCopyListed(homes: SellingHomes, datasetId: string): Promise<boolean> {
  return (await hasCopy(homes, datasetId)) && (await homes.delegate('listing.mine', { datasetId, limit: 0 })).total > 0;
}

async function isDelegateListing(homes: Homes, listingId: string): Promise<boolean> {
  return (await hasCopy(homes)) && (await homes.delegate('listing.mine', {})).items.some(({ priced }) => priced.listingId === listingId);
}

export async function ownListings(homes: SellingHomes, request: RequestOf<'listing.mine'>): Promise<ResponseOf<'listing.mine'>> {
  const { offset, limit, ...filter } = request;
  if (!(await hasCopy(homes, filter.datasetId))) return homes.vault('listing.mine', request);
  const pages = await Promise.all([homes.vault, homes.delegate].map((ask) => ask('listing.mine', filter)));
  const all = pages.flatMap(({ items }) => items).sort((left, right) => left.title.localeCompare(right.title));
  return pageOf(all, { offset, limit });
}

/**
 * Lists a dataset for sale: in the delegate if `keepsSelling` is set, and otherwise in the vault.
 * A dataset that is already listed stays in its current home, because the listing's link names the seller.
 */
export async function addListing(homes: SellingHomes, { keepsSelling, ...request }: WindowRequest<'listing.add'>): Promise<unknown> {
  const { copies, profile, context, vault, delegate } = homes;
  const { datasetId } = request;
  const sell = () => copies.sell(profile, { datasetId, price: BigInt(request.price) }, context, () => delegate('listing.add', request));
  if (await isCopyListed(homes, datasetId)) return sell();
  if (!keepsSelling || (await vault('listing.mine', { datasetId, limit: 0 })).total > 0) return vault('listing.add', request);
  copies.keepRunning();
  return sell();
}

async function addShare(homes: Homes, { keepsSelling, admits, ...choice }: WindowRequest<'share.add'>): Promise<unknown> {
  const { saved, profile } = homes;
  const path = await homes.askWhereToSave(contract['share.add'].saveAs as string);
  if (path === null) return null;
  return inHomeOfShare(homes, { ...choice, inDelegate: keepsSelling ?? choice.inDelegate }, (home) =>
    saved.save(profile, admits ? choice.with : null, (extras) => home('share.add', { ...choice, ...extras, path })),
  );
}

/** Runs `addIn` with the home that will deliver a share. A delegate first gets the coins and the copy that it needs. */
export function inHomeOfShare<Result>(homes: SellingHomes, choice: ShareChoice, addIn: (home: Ask) => Promise<Result>): Promise<Result> {
  const { copies, delegates, profile, context, vault, delegate } = homes;
  const { datasetId } = choice;
  const price = BigInt(choice.price ?? 0);
  // A share without a dataset creates a feed for the partner, and that feed has no name yet.
  if (datasetId === undefined) return delegates.funded(profile, { feed: '', price }, () => addIn(delegate));
  if (!choice.inDelegate) return addIn(vault);
  copies.keepRunning();
  return copies.sell(profile, { datasetId, price }, context, () => addIn(delegate));
}

/**
 * Saves a share's invitation file again. An invitation can carry an admission, a secret that lets a newcomer join the network. That secret
 * is not stored, so the new file gets a new admission. The earlier admission stays valid, because its file may already have been sent.
 */
async function saveShare(homes: Homes, request: WindowRequest<'share.save'>): Promise<unknown> {
  const { saved, profile } = homes;
  const path = await homes.askWhereToSave(contract['share.save'].saveAs as string);
  if (path === null) return null;
  const home = request.inDelegate ? homes.delegate : homes.vault;
  const share = (await home('share.list', {})).find(({ shareId }) => shareId === request.shareId);
  const admits = saved.admits(request.shareId) || (await queueEntryOf(homes, request.shareId))?.share?.admits;
  const invitee = share !== undefined && admits ? share.with : null;
  const file = await saved.save(profile, invitee, (extras) => home('share.save', { ...request, ...extras, path }));
  await removeFromQueue(homes, file.shareId);
  return file;
}

/** Cleans up after a share is confirmed or ended: withdraws its unused admissions, and removes it from the offline queue. */
async function closeInvitation(homes: Homes, share: ShareView): Promise<ShareView> {
  await homes.saved.close(homes.profile, share.shareId);
  await removeFromQueue(homes, share.shareId);
  return share;
}

/**
 * Returns a share's entry in the offline queue, if it has one.
 * The entry stays there until the share's invitation no longer needs to be saved.
 */
async function queueEntryOf({ vault }: Homes, shareId: string) {
  return (await vault('queue.list', {})).find(({ share }) => share?.shareId === shareId);
}

async function removeFromQueue(homes: Homes, shareId: string): Promise<void> {
  const entry = await queueEntryOf(homes, shareId);
  if (entry !== undefined) await homes.vault('queue.settle', { id: entry.id, outcome: { state: 'done' } });
}

/** Runs a call that ends something in the delegate, and then takes back the coins that the delegate does not need any more. */
function endInDelegate<Name extends OperationName>({ delegates, delegate, profile }: Homes, name: Name, request: RequestOf<Name>) {
  return delegate(name, request).finally(() => delegates.release(profile));
}

/**
 * Calls the vault after updating its record of which copies are on sale.
 * Otherwise a copy whose sale has ended would block an exclusive offer.
 */
async function afterReconciling<Name extends OperationName>({ copies, profile, vault }: Homes, name: Name, request: RequestOf<Name>) {
  if ((await copies.list(profile)).some(({ isOnSale }) => isOnSale)) await copies.reconcile(profile);
  return vault(name, request);
}

/** The vault reads the sales of the delegate's copies from the chain, but only the delegate knows their listings and shares. */
async function withCopyListings(homes: Homes, own: HoldersView): Promise<HoldersView> {
  for (const dataset of own.covered) {
    if (!(await hasCopy(homes, dataset.datasetId))) continue;
    const { onOffer, disclosed } = await homes.delegate('dataset.holders', { datasetId: dataset.datasetId });
    own.onOffer.push(...onOffer.filter(({ offerId }) => offerId === null).map((listed) => ({ ...listed, ...dataset })));
    own.disclosed.push(...disclosed.filter(({ step }) => step === 'listing').map((listed) => ({ ...listed, ...dataset })));
  }
  return { ...own, onOffer: own.onOffer.toSorted(newestFirst), disclosed: own.disclosed.toSorted(newestFirst) };
}

async function deleteDataset(homes: Homes, request: RequestOf<'dataset.delete'>): Promise<ResponseOf<'dataset.delete'>> {
  const { copies, delegates, profile, vault } = homes;
  const deleteOwn = () => vault('dataset.delete', request);
  if (!(await hasCopy(homes))) return deleteOwn();
  const { deletedIds } = await vault('deletion.plan', request);
  if (!(await copies.list(profile)).some(({ datasetId }) => deletedIds.includes(datasetId))) return deleteOwn();
  const { parts, ...own } = await copies.delete(profile, deletedIds, deleteOwn);
  await delegates.release(profile);
  const [whole = own, ...partDeletions] = await withCopies(homes, [own, ...parts]);
  return { ...whole, parts: partDeletions };
}

/** Merges the deletion progress of the delegate's copies into that of the original datasets. */
async function withCopies({ ask, delegates, profile, context }: Homes, own: readonly DeletionView[]): Promise<DeletionView[]> {
  const all = (await ask(await delegates.of(profile), 'copyDeletions', {}, context)) as DeletionView[];
  const copyDeletionsById = Map.groupBy(all, ({ datasetId }) => datasetId);
  return own.map((view) => (copyDeletionsById.get(view.datasetId) ?? []).reduce(mergeDeletions, view));
}

/**
 * Synchronises the private names of trading partners. The window reads them from the vault, but both homes use them in notifications.
 * Copies the names of the delegate's partners to the vault, if the vault has none for them. Then copies the vault's names to the delegate,
 * but only for members that the delegate already knows. Each home announces its changes, so the window reloads the names.
 */
async function exchangeNames(vault: Ask, delegate: Ask): Promise<void> {
  const names = new Map((await vault('person.names', {})).map(({ address, name }) => [address, name]));
  for (const { address, name } of await delegate('person.partners', {})) {
    if (names.get(address)) continue;
    await vault('person.name', { address, name, ofShare: true });
    names.set(address, name);
  }
  for (const { address, name, mine } of await delegate('person.names', {})) {
    const wanted = names.get(address) ?? null;
    if (!mine && wanted !== name) await delegate('person.name', { address, name: wanted ?? '' });
  }
}
