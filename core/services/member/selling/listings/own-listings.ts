/**
 * Keeps an owner's listings in the home, and sends them to the storage nodes.
 * Invariant: a version is stored before any node sees it, so a retry sends the same signed version.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError, isAppError } from '../../../../base/app-error.ts';
import { assert } from '../../../../base/assert.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { say, sentenceOf } from '../../../../base/sentence.ts';
import { createKeyedQueue } from '../../../../base/task-queue.ts';
import type { PreviewLevel } from '../../../../dataset/table/preview-shape.ts';
import { KEYWORD_LENGTH_MAX, KEYWORDS_MAX, TITLE_LENGTH_MAX } from '../../../../proofs/conditions/words.ts';
import { noContract } from '../../../../sharing/chain.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import {
  DESCRIPTION_LENGTH_MAX,
  type Listing,
  listingIdOf,
  listingIn,
  openListing,
  SHARES_MAX,
  type SignedListing,
  sealForLink,
  secretOf,
  signListing,
  VERSIONS_MAX,
} from '../../../../sharing/listings/listing.ts';
import { fitsInOrders } from '../../../../sharing/listings/order.ts';
import { hasShareEnded, partnerTag, type Share, shareKey } from '../../../../sharing/listings/share-rules.ts';
import { whileOnline } from '../../../../sharing/while-online.ts';
import { leaveTerms } from '../../data/terms-of-use.ts';
import { type KeptListing, keptListings, listingDocument, newestOf, type Version } from '../../home/listing-records.ts';
import type { Participant } from '../../home/participant.ts';
import type { LocalHome, TradingHome } from '../../home/ports.ts';
import { catalogueSources, leaveAtProxies } from '../../home/storage-nodes.ts';
import { tradeTools } from '../../home/trade-tools.ts';
import { type KnownListing, newestCopies, newestListings, unknownListing } from '../../market/catalogue/read-listings.ts';
import { claimOf, notePreviewSent, ownPreview } from '../../market/previews/previews.ts';

/** What an owner chooses. The listing's id is `listingIdOf(owner, salt)`. */
export interface ListingDraft
  extends Omit<
    Listing,
    'listingId' | 'version' | 'sinceSeconds' | 'ended' | 'preview' | 'moreColumns' | 'needsApproval' | 'endedShares' | 'partners'
  > {
  /** Without this field, a new version of an unlisted listing is like the one before. */
  readonly needsApproval?: boolean | undefined;
  readonly salt: Hex;
  readonly pseudonymIndex: number;
  readonly moreColumns?: number;
  /** The dataset that the owner gave the price, if the listing sells its copy without the original file. */
  readonly sourceId?: Hex | undefined;
  /** Without this field, a new version keeps the preview of the one before. */
  readonly preview?: { readonly datasetId: Hex; readonly level: PreviewLevel } | null | undefined;
}

const previewDocuments = documentFamily('listed-preview-', z.strictObject({ version: z.literal(1), text: z.string() }));
/** Both ids are cut, because a name has at most 100 characters. Without a hash, the name is the prefix of the listing's previews. */
const previewDocument = (listingId: Hex, hash: Hex = '0x') => previewDocuments(`${listingId.slice(2, 34)}-${hash.slice(2, 34)}`);
const mutexOf = createKeyedQueue<LocalHome>();

/** Returns the listings of a dataset, and those of its copy without the original file. */
export async function listingsOf(participant: LocalHome, datasetId: Hex): Promise<KeptListing[]> {
  return (await keptListings(participant)).filter((kept) => [newestOf(kept).datasetId, kept.sourceId].includes(datasetId));
}

export function keptListing({ documents }: LocalHome, listingId: Hex): Promise<KeptListing | undefined> {
  return documents.load(listingDocument(listingId));
}

export function knownOf({ keysOf }: LocalHome, kept: KeptListing): KnownListing {
  const listing = newestOf(kept);
  const { account } = keysOf(kept.pseudonymIndex);
  return {
    listing,
    owner: account.address,
    secret: listing.admits === 'link' ? secretOf(account, listing.listingId, listing.partnersOnly) : null,
  };
}

/** Whether the nodes of the newest market have the newest version. */
export function isSent({ network }: LocalHome, kept: KeptListing): boolean {
  return kept.sent?.version === newestOf(kept).version && kept.sent.market === network.contracts.tradeMarket;
}

async function save({ documents }: LocalHome, kept: KeptListing): Promise<KeptListing> {
  await documents.save(listingDocument(newestOf(kept).listingId), kept);
  return kept;
}

/** Makes the program send all versions again, as it does to the nodes of a new market. */
export async function markListingsUnsent(participant: LocalHome): Promise<void> {
  for (const kept of await keptListings(participant))
    if (kept.sent !== null) await save(participant, { ...kept, sent: { ...kept.sent, market: noContract } });
}

/** Changes a stored listing. @throws AppError `LISTING_UNKNOWN` */
function change(participant: LocalHome, listingId: Hex, next: (kept: KeptListing) => Promise<KeptListing>): Promise<KeptListing> {
  return mutexOf(participant, async () => {
    const kept = await keptListing(participant, listingId);
    if (kept === undefined) throw unknownListing();
    const changed = await next(kept);
    return changed === kept ? kept : save(participant, changed);
  });
}

/** Stores a new listing or version, unless the draft says what the newest version says. @throws AppError `LISTING_INVALID` */
export function storeDraft(participant: Participant, draft: ListingDraft): Promise<KeptListing> {
  const { salt, pseudonymIndex, preview, sourceId, needsApproval: _, ...chosen } = draft;
  const listingId = listingIdOf(participant.keysOf(pseudonymIndex).account.address, salt);
  return mutexOf(participant, async () => {
    const stored = (await keptListing(participant, listingId)) ?? { version: 1, pseudonymIndex, versions: [], sent: null, buyers: {} };
    const kept = { ...stored, ...(sourceId && { sourceId }) };
    const before = kept.versions.at(-1)?.listing;
    const claim = preview
      ? await claimOf(participant, preview.datasetId, preview.level)
      : preview === null
        ? null
        : (before?.preview ?? null);
    const place = { listingId, version: before?.version ?? 1, sinceSeconds: before?.sinceSeconds ?? 0, ended: false };
    const listing = checked({ moreColumns: 0, ...chosen, ...admissionOf(draft, before), ...place, preview: claim }, before);
    assert(
      !listing.partnersOnly || (claim === null && listing.admits === 'link'),
      'a listing for partners is unlisted, and has no preview',
    );
    if (listing.needsApproval) await participant.membership.noteShares();
    if (isDeepStrictEqual(listing, before)) return isDeepStrictEqual(kept, stored) ? kept : save(participant, kept);
    if (preview && claim) {
      const text = await ownPreview(participant, preview.datasetId, preview.level);
      await participant.documents.save(previewDocument(listingId, claim.hash), { version: 1, text });
      await notePreviewSent(participant, preview.datasetId, JSON.stringify({ preview: claim }));
    }
    return save(participant, await withVersion(participant, kept, salt, listing));
  });
}

/** A listing for partners stays one, and keeps its partners and its ended shares. */
function admissionOf(
  draft: ListingDraft,
  before: Listing | undefined,
): Pick<Listing, 'needsApproval' | 'partnersOnly' | 'endedShares' | 'partners'> {
  if (draft.partnersOnly || before?.partnersOnly)
    return {
      needsApproval: true,
      partnersOnly: true,
      endedShares: before?.endedShares ?? [],
      ...(before?.partners && { partners: before.partners }),
    };
  return draft.admits === 'link' && (draft.needsApproval ?? before?.needsApproval) ? { needsApproval: true } : {};
}

/** The longest numbers and lists leave room for all later versions. */
function isValid(draft: Listing): boolean {
  const ends = draft.partnersOnly && draft.feed && { endedShares: Array(SHARES_MAX).fill(`0x${'00'.repeat(8)}`) };
  return listingIn(JSON.stringify({ ...draft, ...ends, version: VERSIONS_MAX, sinceSeconds: Number.MAX_SAFE_INTEGER })) !== null;
}

function checked(draft: Listing, before: Listing | undefined): Listing {
  const refusal = { consequence: 'Nothing was changed.', remedy: 'Correct it and try again.' };
  if (before?.ended || (before?.version ?? 0) >= VERSIONS_MAX - 1)
    throw new AppError('LISTING_INVALID', {
      what: 'This listing has ended, or has too many versions.',
      consequence: 'Nothing was changed.',
      remedy: 'Make a new listing.',
    });
  const listing = isValid(draft) ? listingIn(JSON.stringify(draft)) : null;
  if (listing === null)
    throw new AppError('LISTING_INVALID', {
      what: say`A listing needs a title of 1 to ${TITLE_LENGTH_MAX} characters, and a price below 10^18 coins. It can have a description of ${DESCRIPTION_LENGTH_MAX} characters, and ${KEYWORDS_MAX} keywords of ${KEYWORD_LENGTH_MAX} characters each. With its columns, it must fit into 16 kB.`,
      ...refusal,
    });
  if (!fitsInOrders(listing.conditions))
    throw new AppError('LISTING_INVALID', { what: 'The conditions are too long for a request.', ...refusal });
  return listing;
}

async function withVersion(participant: TradingHome, kept: KeptListing, salt: Hex, content: Listing): Promise<KeptListing> {
  const { random, trade, clock } = participant;
  const sinceSeconds = Number(await whileOnline(() => trade.timeSeconds(), Math.floor(clock.nowMs() / 1000)));
  const listing = { ...content, version: (kept.versions.at(-1)?.listing.version ?? 0) + 1, sinceSeconds };
  const { place } = catalogueSources(participant, kept.pseudonymIndex);
  const signed = await signListing(random, participant.keysOf(kept.pseudonymIndex).account, place, salt, listing);
  return { ...kept, versions: [...kept.versions, { listing, signed }] };
}

export const saltOf = ({ versions }: KeptListing): Hex => (versions[0] as Version).signed.salt;

/** Stores the last version of a listing. The program makes no offer for it from then on. */
export function storeEnd(participant: TradingHome, listingId: Hex): Promise<KeptListing> {
  return change(participant, listingId, async (kept) =>
    newestOf(kept).ended ? kept : withVersion(participant, kept, saltOf(kept), { ...newestOf(kept), ended: true }),
  );
}

/**
 * A refused buyer could use the link with another pseudonym. So the first refusal makes an unlisted listing need approval,
 * and approves the `present` buyers. @throws AppError `LISTING_IS_SHARED`, `LISTING_INVALID`
 */
export function storeApproval(
  participant: Participant,
  listingId: Hex,
  buyer: Hex,
  approved: boolean,
  present: readonly string[],
): Promise<KeptListing> {
  return change(participant, listingId, async (kept) => {
    const listing = newestOf(kept);
    if (listing.partnersOnly)
      throw new AppError('LISTING_IS_SHARED', {
        what: 'Only the confirmed partners of shares get this data.',
        consequence: 'Nothing was changed.',
        remedy: 'Confirm or end the share instead.',
      });
    const buyers = { ...kept.buyers, [buyer.toLowerCase()]: approved };
    if (approved || listing.admits !== 'link' || listing.needsApproval || listing.ended) return { ...kept, buyers };
    const next = checked({ ...listing, needsApproval: true }, listing);
    const staying = Object.fromEntries(present.map((address) => [address, true]));
    await participant.membership.noteShares();
    return withVersion(participant, { ...kept, buyers: { ...staying, ...buyers } }, saltOf(kept), next);
  });
}

/** Adds a share to its listing, or replaces it. */
export function storeShare(participant: LocalHome, listingId: Hex, share: Share): Promise<KeptListing> {
  return change(participant, listingId, async (kept) => {
    const others = (kept.shares ?? []).filter(({ shareId }) => shareId !== share.shareId);
    return { ...kept, shares: [...others, share] };
  });
}

/** Stores a version that tells the partners of their confirmation. A listing without room for it stays as it is. */
export function storePartners(participant: TradingHome, listingId: Hex): Promise<KeptListing> {
  return change(participant, listingId, async (kept) => {
    const listing = newestOf(kept);
    const { account } = participant.keysOf(kept.pseudonymIndex);
    const tags = (kept.shares ?? []).flatMap(({ shareId, confirmed }) =>
      confirmed === null || hasShareEnded(listing, shareId) ? [] : partnerTag(shareKey(account, listingId, shareId), confirmed.partner),
    );
    const next = { ...listing, partners: tags.toSorted() };
    const hasRoom = listing.version < VERSIONS_MAX - 1 && isValid(next);
    if (listing.ended || !hasRoom || isDeepStrictEqual(next.partners, listing.partners ?? [])) return kept;
    return withVersion(participant, kept, saltOf(kept), next);
  });
}

/** Stores the version that ends a share. The listing of a dataset ends with it, and so does one without room for more. */
export function storeShareEnd(participant: TradingHome, listingId: Hex, shareId: Hex): Promise<KeptListing> {
  return change(participant, listingId, async (kept) => {
    const listing = newestOf(kept);
    if (hasShareEnded(listing, shareId)) return kept;
    const isLast = listing.feed === null || listing.version >= VERSIONS_MAX - 1;
    return withVersion(participant, kept, saltOf(kept), isLast ? { ...listing, ended: true } : withEndedShares(listing, [shareId]));
  });
}

function withEndedShares(listing: Listing, shareIds: readonly Hex[]): Listing {
  const endedShares = [...new Set([...(listing.endedShares ?? []), ...shareIds])];
  return endedShares.length > SHARES_MAX ? { ...listing, ended: true } : { ...listing, endedShares };
}

/** Joining two versions admits nobody whom one of them keeps out. */
function withStrictest(listing: Listing, ...versions: readonly Listing[]): Listing {
  const ended = versions.flatMap(({ endedShares = [] }) => endedShares);
  if (listing.partnersOnly) return withEndedShares(listing, ended);
  return listing.admits === 'link' && versions.some(({ needsApproval }) => needsApproval) ? { ...listing, needsApproval: true } : listing;
}

/** Returns the version on which a change builds. A home from a backup first adopts the newer ones. @throws AppError `LISTING_UNKNOWN` */
export async function currentListing(participant: TradingHome, listingId: Hex): Promise<Listing> {
  const adopted = (kept: KeptListing) =>
    rebased(participant, kept).catch((error: unknown) => {
      // Sending the change asks the nodes again, and reports this error.
      if (isAppError(error)) return kept;
      throw error;
    });
  return newestOf(await change(participant, listingId, adopted));
}

/** Adopts the versions that only the nodes have, and sends those that they lack. @throws AppError `STORAGE_NODES_TOO_FEW`, `CATALOGUE_*` */
export async function sendListing(participant: TradingHome, listingId: Hex): Promise<KeptListing> {
  await change(participant, listingId, (kept) => rebased(participant, kept));
  return change(participant, listingId, async (kept) => {
    if (isSent(participant, kept)) return kept;
    const { documents, random } = participant;
    const { listing, secret } = knownOf(participant, kept);
    const sources = catalogueSources(participant, kept.pseudonymIndex);
    const market = tradeTools(participant).place.market.address;
    const sent = kept.sent?.market === market ? kept.sent.version : 0;
    const missing = kept.versions.filter(({ signed }) => signed.version > sent);
    const claim = listing.ended ? null : listing.preview;
    const currentPreview = claim && previewDocument(listingId, claim.hash);
    const text = currentPreview && (await documents.load(currentPreview))?.text;
    const box = text && (await sealForLink(random, { listingId, secret }, 'listing-preview', text));
    if (!listing.ended) await leaveTerms(participant, kept.pseudonymIndex, listing.terms);
    const failure = await leaveAtProxies(sources, async (node) => {
      for (const { signed } of missing)
        await node.putListing(signed).catch((error: unknown) => {
          // The newest version replaces an older one that differs between the nodes.
          if (signed.version === listing.version || (error as AppError).code !== 'PROXY_ENTRY_OUTDATED') throw error;
        });
      if (claim && box) await node.putListingPreview(listingId, claim.hash, box);
    });
    if (failure !== undefined) throw notSent(failure);
    for (const name of await documents.list(previewDocument(listingId).name))
      if (name !== currentPreview?.name) await documents.remove({ name });
    return { ...kept, sent: { version: listing.version, market } };
  });
}

function notSent(failure: AppError): AppError {
  const isOld = failure.code === 'NOT_FOUND';
  return new AppError('STORAGE_NODES_TOO_FEW', {
    what: isOld
      ? say`The storage nodes need an update before they can keep listings.`
      : say`Too few storage nodes accepted the change. ${sentenceOf(failure.sentences.what)}`,
    consequence: 'The change is stored here. Vouchsafe sends it again while it is running.',
    remedy: isOld ? say`Ask the operator of the network to update the storage nodes.` : failure.sentences.remedy,
  });
}

/** A home from a backup may lack versions. A change that it has not sent yet then comes after them. */
async function rebased(participant: TradingHome, kept: KeptListing): Promise<KeptListing> {
  const own = newestOf(kept);
  const copies = await newestCopies(catalogueSources(participant, kept.pseudonymIndex), own.listingId);
  const foreign = copies.find(({ signature }) => !kept.versions.some(({ signed }) => signed.signature === signature));
  const sent = kept.sent?.version ?? 0;
  if (foreign === undefined || foreign.version <= sent) return kept;
  const found = await versionsUpTo(participant, kept.pseudonymIndex, foreign, sent + 1);
  if (found.at(-1)?.signed !== foreign) return kept;
  const next = { ...kept, versions: [...kept.versions.filter(({ signed }) => signed.version <= sent), ...found] };
  const base = kept.versions.find(({ signed }) => signed.version === sent)?.listing;
  const newer = newestOf(next);
  if (own.version > sent && !newer.ended)
    return withVersion(participant, next, foreign.salt, withStrictest(merged(base, own, newer), own, newer));
  return { ...next, sent: kept.sent && { ...kept.sent, version: foreign.version } };
}

/** Applies an unsent change of a feed to a newer version. Otherwise a new price would bring back the conditions of the backup. */
function merged(base: Listing | undefined, own: Listing, newer: Listing): Listing {
  if (base === undefined || own.feed === null) return own;
  const from = (...fields: (keyof Listing)[]) => (fields.every((field) => isDeepStrictEqual(own[field], base[field])) ? newer : own);
  // Conditions name columns, so both come from one version.
  const table = from('columns', 'conditions', 'sampling');
  const hours = (isDeepStrictEqual(own.feed.hours, base.feed?.hours) ? newer : own).feed?.hours;
  const listing = {
    ...table,
    feed: table.feed && { ...table.feed, ...(hours !== undefined && { hours }) },
    title: from('title').title,
    price: from('price').price,
    description: from('description').description,
    keywords: from('keywords').keywords,
    terms: from('terms').terms,
    preview: newer.preview ?? own.preview,
    ended: own.ended,
  };
  return isValid(listing) ? listing : own;
}

async function versionsUpTo(participant: TradingHome, pseudonymIndex: number, newest: SignedListing, first: number): Promise<Version[]> {
  const { account } = participant.keysOf(pseudonymIndex);
  const open = (signed: SignedListing, partnersOnly: boolean) => openListing(signed, secretOf(account, newest.listingId, partnersOnly));
  const versions: Version[] = [];
  for (let version = first; version <= newest.version; version++) {
    const [signed] =
      version === newest.version ? [newest] : await newestCopies(catalogueSources(participant, pseudonymIndex), newest.listingId, version);
    const listing = signed && ((await open(signed, false)) ?? (await open(signed, true)));
    if (signed && listing) versions.push({ listing, signed });
  }
  return versions;
}

/** Fetches the listings that the home lacks. Approvals and refusals of buyers are not at the nodes. @throws AppError `CATALOGUE_*` */
export async function restoreListings(participant: Participant): Promise<void> {
  for (const { index: pseudonymIndex, address } of participant.pseudonyms)
    for (const newest of await newestListings(catalogueSources(participant, pseudonymIndex), 'own')) {
      if (newest.owner !== address || (await keptListing(participant, newest.listingId)) !== undefined) continue;
      const versions = await versionsUpTo(participant, pseudonymIndex, newest, 1);
      const sent = { version: newest.version, market: tradeTools(participant).place.market.address };
      if (versions.at(-1)?.listing.needsApproval) await participant.membership.noteShares();
      if (versions.at(-1)?.signed === newest) await save(participant, { version: 1, pseudonymIndex, versions, sent, buyers: {} });
    }
}

/** Stores the end of a dataset's listing and of all its shares. Works offline. */
export async function storeEndsOf(participant: TradingHome, datasetId: Hex): Promise<KeptListing[]> {
  return Promise.all((await listingsOf(participant, datasetId)).map((kept) => storeEnd(participant, newestOf(kept).listingId)));
}

/** Ends the listing and the shares of a dataset. @throws the errors of {@link sendListing} */
export async function endListingOf(participant: TradingHome, datasetId: Hex): Promise<void> {
  for (const kept of await storeEndsOf(participant, datasetId))
    if (!isSent(participant, kept)) await sendListing(participant, newestOf(kept).listingId);
}
