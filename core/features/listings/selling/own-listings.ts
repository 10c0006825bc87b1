/**
 * Stores an owner's listings in its home (the folder with its keys and data), and sends them to the storage nodes, where buyers find them.
 * A listing describes a dataset or feed with a price, and each change adds a signed version. Shares, which give data to invited partners,
 * also use listings. If the nodes have newer versions, for example after a restored backup, this file merges them. Invariant: a version is
 * stored before any node sees it, so a retry sends the same signed version.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError, ignoreAppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { createKeyedQueue } from '../../../base/task-queue.ts';
import type { PreviewLevel } from '../../../dataset/table/preview-shape.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import { catalogueSources, sendToProxies } from '../../../platform/member/home/storage-nodes.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import type { ErrorView } from '../../../platform/operations/shapes.ts';
import { noContract } from '../../../platform/rules/chain/chain.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { KEYWORD_LENGTH_MAX, KEYWORDS_MAX, TITLE_LENGTH_MAX } from '../../../proofs/conditions/requirement.ts';
import { uploadTerms } from '../../../trade/datasets/terms-of-use.ts';
import { notSentError } from '../../../trade/market/catalogue/entries.ts';
import { claimOf, ownPreview, savePreviewSent } from '../../../trade/market/previews/previews.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { type KnownListing, newestCopies, newestListings, unknownListing } from '../catalogue/read-listings.ts';
import { listingDocument, newestListing, type StoredListing, storedListings, type Version } from '../listing-records.ts';
import { putListing, putListingPreview } from '../node-requests.ts';
import type { Suspension } from '../operations/listings.ts';
import { requireNoTests } from '../partners/public-conditions.ts';
import { hasValidTests, testedConditions } from '../rules/listed-tests.ts';
import {
  DESCRIPTION_LENGTH_MAX,
  type Listing,
  listingIn,
  openListing,
  SHARES_MAX,
  type SignedListing,
  sealForLink,
  secretOf,
  signListing,
  skippedField,
  VERSIONS_MAX,
} from '../rules/listing.ts';
import { fitsInOrders } from '../rules/order.ts';
import { type Audience, audienceOf, isSealedShare } from '../rules/seals/audience.ts';
import { hasShareEnded, partnerTag, type Share, shareKey } from '../rules/share-rules.ts';

/** The parts of a listing that the owner chooses. The listing's id is `listingIdOf(owner, salt)`. */
export interface ListingDraft
  extends Omit<
    Listing,
    'listingId' | 'version' | 'sinceSeconds' | 'ended' | 'preview' | 'moreColumns' | 'needsApproval' | 'endedShares' | 'partners'
  > {
  /**
   * Whether each buyer of an unlisted (link-only) listing needs the owner's approval. If omitted, the previous version's setting is kept.
   */
  readonly needsApproval?: boolean | undefined;
  readonly salt: Hex;
  readonly pseudonymIndex: number;
  readonly moreColumns?: number;
  /** The dataset that the owner chose to sell. It is set if the listing actually sells a copy of that dataset. */
  readonly sourceId?: Hex | undefined;
  /** The owner's decisions that end or prevent a suspension (suspension.ts). */
  readonly decided?: { readonly original?: boolean | undefined; readonly uncorrected?: boolean | undefined };
  /** Without this field, a new version keeps the preview of the one before. */
  readonly preview?: { readonly datasetId: Hex; readonly level: PreviewLevel } | null | undefined;
}

export interface OwnListing extends KnownListing {
  readonly link: string;
  /** Why the listing is not published, or why a buyer gets no offer. */
  readonly obstacle: ErrorView | null;
  readonly suspended: Suspension | undefined;
}

const previewDocuments = documentFamily('listed-preview-', z.strictObject({ version: z.literal(1), text: z.string() }));
/**
 * Names the document of a preview. Both ids are shortened, because a name has at most 100 characters.
 * Without a hash, the name is the common prefix of the listing's previews.
 */
const previewDocument = (listingId: Hex, hash: Hex = '0x') => previewDocuments(`${listingId.slice(2, 34)}-${hash.slice(2, 34)}`);
const sentLater = say`The change is stored here. Vouchsafe sends it again while it is running.`;
const mutexOf = createKeyedQueue<LocalHome>();

/** Returns the listings of a dataset, and those of the copies that were made to sell it with or without the original file. */
export async function listingsOf(openHome: LocalHome, datasetId: Hex): Promise<StoredListing[]> {
  return (await storedListings(openHome)).filter((stored) => [newestListing(stored).datasetId, stored.sourceId].includes(datasetId));
}

export function loadListing({ documents }: LocalHome, listingId: Hex): Promise<StoredListing | undefined> {
  return documents.load(listingDocument(listingId));
}

/** @throws AppError `LISTING_UNKNOWN` */
export async function requireListing(openHome: LocalHome, listingId: Hex): Promise<StoredListing> {
  const stored = await loadListing(openHome, listingId);
  if (stored === undefined) throw unknownListing();
  return stored;
}

export function knownListing({ keysOf }: LocalHome, stored: StoredListing): KnownListing {
  const listing = newestListing(stored);
  const { account } = keysOf(stored.pseudonymIndex);
  const secret = listing.admits === 'link' ? secretOf(account, listing.listingId, listing.partnersOnly) : null;
  return { listing, owner: account.address, secret };
}

/** Whether the listing's newest version has been sent to the storage nodes of the current market. */
export function isSent({ network }: LocalHome, stored: StoredListing): boolean {
  return stored.sent?.version === newestListing(stored).version && stored.sent.market === network.contracts.tradeMarket;
}

async function save({ documents }: LocalHome, stored: StoredListing): Promise<StoredListing> {
  await documents.save(listingDocument(newestListing(stored).listingId), stored);
  return stored;
}

/**
 * Makes the program send all versions of all listings again.
 * It replaces the stored market address, so each listing counts as not yet sent for the current market.
 */
export async function markListingsUnsent(openHome: LocalHome): Promise<void> {
  for (const stored of await storedListings(openHome))
    if (stored.sent !== null) await save(openHome, { ...stored, sent: { ...stored.sent, market: noContract } });
}

/** Changes a stored listing. @throws AppError `LISTING_UNKNOWN` */
function change(openHome: LocalHome, listingId: Hex, next: (stored: StoredListing) => Promise<StoredListing>): Promise<StoredListing> {
  return mutexOf(openHome, async () => {
    const stored = await requireListing(openHome, listingId);
    const changed = await next(stored);
    return changed === stored ? stored : save(openHome, changed);
  });
}

/** Stores a new listing or version, unless the draft equals the newest version. @throws AppError `LISTING_INVALID` */
export function storeDraft(openHome: OpenHome, draft: ListingDraft): Promise<StoredListing> {
  const { salt, pseudonymIndex, preview, sourceId, decided, needsApproval: _, ...chosen } = draft;
  const listingId = listingIdOf(openHome.keysOf(pseudonymIndex).account.address, salt);
  return mutexOf(openHome, async () => {
    const loaded = (await loadListing(openHome, listingId)) ?? { version: 1, pseudonymIndex, versions: [], sent: null, buyers: {} };
    const stored: StoredListing = { ...loaded, ...(sourceId && { sourceId }) };
    delete stored.isRestored;
    if (decided?.original) stored.hasChosenOriginal = true;
    if (decided?.uncorrected) delete stored.isCorrected;
    const before = stored.versions.at(-1)?.listing;
    const earlierClaim = preview === null ? null : (before?.preview ?? null);
    const claim = preview ? await claimOf(openHome, preview.datasetId, preview.level) : earlierClaim;
    const versionFields = { listingId, version: before?.version ?? 1, sinceSeconds: before?.sinceSeconds ?? 0, ended: false };
    assert(before === undefined || before.sealedData || !draft.sealedData, 'a listing is sealed from its first version');
    const listing = requireValid({ moreColumns: 0, ...chosen, ...admissionOf(draft, before), ...versionFields, preview: claim }, before);
    const isHidden = claim === null && listing.admits === 'link';
    assert(!listing.partnersOnly || isHidden, 'a listing for partners is unlisted, and has no preview');

    if (isDeepStrictEqual(listing, before)) return isDeepStrictEqual(stored, loaded) ? stored : save(openHome, stored);
    if (preview && claim) {
      const text = await ownPreview(openHome, preview.datasetId, preview.level);
      await openHome.documents.save(previewDocument(listingId, claim.hash), { version: 1, text });
      await savePreviewSent(openHome, preview.datasetId, JSON.stringify({ preview: claim }));
    }
    return save(openHome, await withVersion(openHome, stored, salt, listing));
  });
}

/**
 * Returns the fields that decide who may buy under the next version.
 * A listing for partners always stays one, and keeps its end-to-end encryption, its partners and its ended shares.
 */
function admissionOf(
  draft: ListingDraft,
  before: Listing | undefined,
): Pick<Listing, 'needsApproval' | 'partnersOnly' | 'endedShares' | 'partners' | 'sealedData' | 'vouched'> {
  if (draft.partnersOnly || before?.partnersOnly) {
    const { endedShares = [], partners, sealedData, vouched } = before ?? {};
    const seal = { ...(sealedData && { sealedData }), ...(vouched && { vouched }) };
    return { needsApproval: true, partnersOnly: true, endedShares, ...(partners && { partners }), ...seal };
  }
  return draft.admits === 'link' && (draft.needsApproval ?? before?.needsApproval) ? { needsApproval: true } : {};
}

/**
 * Whether the draft is a valid listing even with the largest numbers and lists that a later version can have.
 * This ensures that later versions fit the size limit too.
 */
function isValid(draft: Listing): boolean {
  const full = Array(SHARES_MAX).fill(`0x${'00'.repeat(8)}`);
  const lists = draft.partnersOnly && draft.feed && { endedShares: full, ...(isSealedShare(draft) && { partners: full, vouched: full }) };
  return listingIn(JSON.stringify({ ...draft, ...lists, version: VERSIONS_MAX, sinceSeconds: Number.MAX_SAFE_INTEGER })) !== null;
}

export function invalidListing(what: Sentence, remedy = say`Correct it and try again.`): AppError {
  return new AppError('LISTING_INVALID', { what, consequence: 'Nothing was changed.', remedy });
}

function requireValid(draft: Listing, before: Listing | undefined): Listing {
  if (before?.ended || (before?.version ?? 0) >= VERSIONS_MAX - 1)
    throw invalidListing(say`This listing has ended, or has too many versions.`, say`Make a new listing.`);
  if (draft.sealedData && draft.price !== '0')
    throw invalidListing(
      say`A free share cannot get a price, because its data could not be checked after a complaint.`,
      say`Share the data again with a price.`,
    );
  if (draft.partnersOnly) requireNoTests(testedConditions(draft));
  if (!hasValidTests(draft)) throw invalidListing(say`The quality tests do not fit the columns of the listing.`);
  const listing = isValid(draft) ? listingIn(JSON.stringify(draft)) : null;
  if (listing === null)
    throw invalidListing(
      say`A listing needs a title of 1 to ${TITLE_LENGTH_MAX} characters, and a price below 10^18 coins. It can have a description of ${DESCRIPTION_LENGTH_MAX} characters, and ${KEYWORDS_MAX} keywords of ${KEYWORD_LENGTH_MAX} characters each. With its columns, it must fit into 16 kB.`,
    );
  if (!fitsInOrders(listing)) throw invalidListing(say`The conditions are too long for a request.`);
  return listing;
}

/** Signs `content` as the listing's next version, and returns the listing with that version appended. Saves nothing. */
async function withVersion(openHome: TradingHome, stored: StoredListing, salt: Hex, content: Listing): Promise<StoredListing> {
  const { random, trade, clock } = openHome;
  const sinceSeconds = Number(await whileOnline(() => trade.timeSeconds(), Math.floor(clock.nowMs() / 1000)));
  const version = (stored.versions.at(-1)?.listing.version ?? 0) + 1;
  // A merge can use up the last version number. No version could end the listing after that, so this one ends it.
  const listing = { ...content, version, sinceSeconds, ended: content.ended || version === VERSIONS_MAX };
  const { deployment } = catalogueSources(openHome, stored.pseudonymIndex);
  const signed = await signListing(random, openHome.keysOf(stored.pseudonymIndex).account, deployment, salt, listing);
  return { ...stored, versions: [...stored.versions, { listing, signed }] };
}

export const saltOf = ({ versions }: StoredListing): Hex => (versions[0] as Version).signed.salt;

/** Stores the version that ends a listing. The program makes no offer for it from then on. */
export function storeEnd(openHome: TradingHome, listingId: Hex): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) =>
    newestListing(stored).ended ? stored : withVersion(openHome, stored, saltOf(stored), { ...newestListing(stored), ended: true }),
  );
}

/** Notes that the listing's readings were corrected, which suspends it. */
export function storeCorrected(openHome: LocalHome, listingId: Hex): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => ({ ...stored, isCorrected: true }));
}

/**
 * Stores the owner's approval or refusal of a buyer. A refused buyer could use the listing's link again under another pseudonym.
 * So after the first refusal, an unlisted listing requires approval, and the `present` buyers are approved automatically.
 * @throws AppError `LISTING_IS_SHARED`, `LISTING_INVALID`
 */
export function storeApproval(
  openHome: OpenHome,
  listingId: Hex,
  buyer: Hex,
  approved: boolean,
  present: readonly string[],
): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => {
    const listing = newestListing(stored);
    if (listing.partnersOnly)
      throw new AppError('LISTING_IS_SHARED', {
        what: 'Only the confirmed partners of shares get this data.',
        consequence: 'Nothing was changed.',
        remedy: 'Confirm or end the share instead.',
      });
    const buyers = { ...stored.buyers, [buyer.toLowerCase()]: approved };
    if (approved || listing.admits !== 'link' || listing.needsApproval || listing.ended) return { ...stored, buyers };
    const next = requireValid({ ...listing, needsApproval: true }, listing);
    const staying = Object.fromEntries(present.map((address) => [address, true]));
    return withVersion(openHome, { ...stored, buyers: { ...staying, ...buyers } }, saltOf(stored), next);
  });
}

export function storeShare(openHome: LocalHome, listingId: Hex, share: Share): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => withShare(stored, share));
}

/** Stores whether a share's periods travel through a channel. */
export async function storeChannel(openHome: OpenHome, listingId: Hex, shareId: Hex, state: 'on' | 'off'): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => ({ ...stored, channels: { ...stored.channels, [shareId]: state } }));
}

function withShare(stored: StoredListing, share: Share): StoredListing {
  const others = (stored.shares ?? []).filter(({ shareId }) => shareId !== share.shareId);
  return { ...stored, shares: [...others, share] };
}

/**
 * Stores a confirmed share. With `skipFromMs`, the feed skips all periods from that time to the current one.
 * Both are one write, so no offer can come between them. @throws AppError `LISTING_INVALID`
 */
export function storeConfirmation(openHome: OpenHome, listingId: Hex, share: Share, skipFromMs: number | null): Promise<StoredListing> {
  return change(openHome, listingId, async ({ backupAtMs: _, ...stored }) => {
    const confirmed = withShare(stored, share);
    const listing = newestListing(stored);
    if (skipFromMs === null || listing.feed === null) return confirmed;
    const first = periodAt(listing.feed.cadence, skipFromMs);
    const current = periodAt(listing.feed.cadence, openHome.clock.nowMs());
    // This computer's clock may be behind the one that made the backup.
    const skipped = skippedField(listing.skipped, [[Math.min(first, current), Math.max(first, current)]]);
    const next = requireValid({ ...listing, ...skipped }, listing);
    return withVersion(openHome, confirmed, saltOf(stored), next);
  });
}

/**
 * Returns the newest version with a tag for each partner whom this home has confirmed. A partner recognises its confirmation by that tag.
 */
function withPartners({ keysOf }: LocalHome, stored: StoredListing): Listing {
  const listing = newestListing(stored);
  const { account } = keysOf(stored.pseudonymIndex);
  const partners: Hex[] = [];
  // `vouched` lists the partners who were confirmed only by name, without a code. We keep its published tags, because a restored backup
  // lacks the shares that were added later, and their partners may have read the feed.
  const vouched = new Set(listing.vouched);
  for (const { shareId, confirmed } of stored.shares ?? []) {
    if (confirmed === null) continue;
    const tag = partnerTag(shareKey(account, listing.listingId, shareId), confirmed.partner);
    if (!hasShareEnded(listing, shareId)) partners.push(tag);
    if (confirmed.isVouched) vouched.add(tag);
    else vouched.delete(tag);
  }
  return { ...listing, partners: partners.toSorted(), ...(isSealedShare(listing) && { vouched: [...vouched].toSorted() }) };
}

/**
 * Returns who can read a sealed (end-to-end encrypted) share.
 * Every partner of any version counts, even one whose share has ended or was lost in a restore.
 */
export function audienceOfShare(openHome: LocalHome, stored: StoredListing, share: Share): Audience {
  const listing = withPartners(openHome, stored);
  const { account } = openHome.keysOf(stored.pseudonymIndex);
  const tagOf = ({ shareId, confirmed }: Share) =>
    confirmed && partnerTag(shareKey(account, listing.listingId, shareId), confirmed.partner);
  // Include the local confirmations too.
  // A merge drops versions that the nodes have refused, and those may be the only ones that name a former partner.
  const confirmedHere = (stored.shares ?? []).flatMap((each) => tagOf(each) ?? []);
  const published = stored.versions.flatMap((version) => version.listing.partners ?? []);
  return audienceOf({ ...listing, partners: [...confirmedHere, ...published] }, tagOf(share));
}

/**
 * Stores a version that shows the partners that they are confirmed.
 * Changes nothing if the listing has reached its limit of size or versions.
 */
export function storePartners(openHome: TradingHome, listingId: Hex): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => {
    const listing = newestListing(stored);
    const next = withPartners(openHome, stored);
    const hasRoom = listing.version < VERSIONS_MAX - 1 && isValid(next);
    const isSame = (field: 'partners' | 'vouched') => isDeepStrictEqual(next[field] ?? [], listing[field] ?? []);
    if (listing.ended || !hasRoom || (isSame('partners') && isSame('vouched'))) return stored;
    return withVersion(openHome, stored, saltOf(stored), next);
  });
}

/**
 * Stores the version that ends a share.
 * This ends the whole listing if it is for a dataset, or if it has no room for further versions or ended shares.
 */
export function storeShareEnd(openHome: TradingHome, listingId: Hex, shareId: Hex): Promise<StoredListing> {
  return change(openHome, listingId, async (stored) => {
    const listing = newestListing(stored);
    if (hasShareEnded(listing, shareId)) return stored;
    const isLast = listing.feed === null || listing.version >= VERSIONS_MAX - 1;
    return withVersion(openHome, stored, saltOf(stored), isLast ? { ...listing, ended: true } : withEndedShares(listing, [shareId]));
  });
}

function withEndedShares(listing: Listing, shareIds: readonly Hex[]): Listing {
  const endedShares = [...new Set([...(listing.endedShares ?? []), ...shareIds])];
  return endedShares.length > SHARES_MAX ? { ...listing, ended: true } : { ...listing, endedShares };
}

/** Applies the strictest admission of all `versions`, so a merge admits nobody whom one of them excludes. */
function withStrictest(listing: Listing, ...versions: readonly Listing[]): Listing {
  const ended = versions.flatMap(({ endedShares = [] }) => endedShares);
  const vouched = [...new Set(versions.flatMap((version) => version.vouched ?? []))].slice(0, SHARES_MAX).sort();
  if (listing.partnersOnly) return withEndedShares({ ...listing, ...(vouched.length > 0 && { vouched }) }, ended);
  return listing.admits === 'link' && versions.some(({ needsApproval }) => needsApproval) ? { ...listing, needsApproval: true } : listing;
}

/**
 * Returns the newest version, as the base for a change.
 * It first adopts newer versions from the storage nodes, which a home from a backup may lack.
 * @throws AppError `LISTING_UNKNOWN`
 */
export async function currentListing(openHome: OpenHome, listingId: Hex): Promise<Listing> {
  // The error can be ignored here, because sending the change asks the nodes again and reports it.
  const adopted = async (stored: StoredListing) => (await rebase(openHome, stored).catch(ignoreAppError)) ?? stored;
  return newestListing(await change(openHome, listingId, adopted));
}

/** Adopts the versions that only the nodes have, and sends those that they lack. @throws AppError `STORAGE_NODES_TOO_FEW`, `CATALOGUE_*` */
export async function sendListing(openHome: TradingHome, listingId: Hex): Promise<StoredListing> {
  await change(openHome, listingId, (stored) =>
    rebase(openHome, stored).catch((error: unknown) => {
      if (!isAppError(error, 'CATALOGUE_UNREACHABLE') || isSent(openHome, stored)) throw error;
      // A command fails with this error, so it must say that the change is stored and will be sent later.
      throw new AppError('CATALOGUE_UNREACHABLE', { ...error.sentences, consequence: sentLater }, { cause: error });
    }),
  );
  return change(openHome, listingId, async (stored) => {
    if (isSent(openHome, stored)) return stored;

    const { documents, random } = openHome;
    const { listing, secret } = knownListing(openHome, stored);
    const sources = catalogueSources(openHome, stored.pseudonymIndex);
    const market = tradeTools(openHome).deployment.market.address;
    const sent = stored.sent?.market === market ? stored.sent.version : 0;
    const missing = stored.versions.filter(({ signed }) => signed.version > sent);
    const claim = listing.ended ? null : listing.preview;
    const currentPreview = claim && previewDocument(listingId, claim.hash);
    const text = currentPreview && (await documents.load(currentPreview))?.text;
    const box = text && (await sealForLink(random, { listingId, secret }, 'listing-preview', text));

    if (!listing.ended) await uploadTerms(openHome, stored.pseudonymIndex, listing.terms);
    const failure = await sendToProxies(sources, async (node) => {
      for (const { signed } of missing)
        await putListing(node, signed).catch((error: unknown) => {
          // A node may hold a different copy of an older version. That is harmless, because the newest version replaces it.
          if (signed.version === listing.version || (error as AppError).code !== 'PROXY_ENTRY_OUTDATED') throw error;
        });
      if (claim && box) await putListingPreview(node, listingId, claim.hash, box);
    });
    if (failure !== undefined) throw notSentError(failure, sentLater);

    for (const name of await documents.list(previewDocument(listingId).name))
      if (name !== currentPreview?.name) await documents.remove({ name });
    return { ...stored, sent: { version: listing.version, market } };
  });
}

/**
 * Adopts the newer versions at the storage nodes, which a home from a backup lacks. An unsent local change is then applied on top of them.
 */
async function rebase(openHome: TradingHome, stored: StoredListing): Promise<StoredListing> {
  const own = newestListing(stored);
  const copies = await newestCopies(catalogueSources(openHome, stored.pseudonymIndex), own.listingId);
  const remoteVersion = copies.find(({ signature }) => !stored.versions.some(({ signed }) => signed.signature === signature));
  const sent = stored.sent?.version ?? 0;
  if (remoteVersion === undefined || remoteVersion.version <= sent) return stored;

  const found = await versionsUpTo(openHome, stored.pseudonymIndex, remoteVersion, sent + 1);
  if (found.at(-1)?.signed !== remoteVersion) return stored;
  const next = { ...stored, versions: [...stored.versions.filter(({ signed }) => signed.version <= sent), ...found] };
  const base = stored.versions.find(({ signed }) => signed.version === sent)?.listing;
  const newer = newestListing(next);
  if (own.version > sent && !newer.ended)
    return withVersion(openHome, next, remoteVersion.salt, withStrictest(mergeChange(base, own, newer), own, newer));
  const adopted = { ...next, sent: stored.sent && { ...stored.sent, version: remoteVersion.version } };
  // The nodes may have hidden this version while this home ended the listing or a share. An end must never be undone, so we apply it again.
  const merged = newer.partnersOnly ? withStrictest(newer, newer, own) : newer;
  const strictest = { ...merged, ended: merged.ended || own.ended };
  return newer.ended || isDeepStrictEqual(strictest, newer) ? adopted : withVersion(openHome, adopted, remoteVersion.salt, strictest);
}

/**
 * Applies the fields that `own` has changed since `base` to a newer version of a feed's listing.
 * Otherwise changing the price in a restored home would also bring back the backup's old conditions.
 */
function mergeChange(base: Listing | undefined, own: Listing, newer: Listing): Listing {
  if (base === undefined || own.feed === null) return own;
  const from = (...fields: (keyof Listing)[]) => (fields.every((field) => isDeepStrictEqual(own[field], base[field])) ? newer : own);
  // Conditions name columns, and tests name conditions, so all come from one version.
  const table = from('columns', 'conditions', 'moreSlots', 'tests', 'sampling', 'absent', 'converted');
  const corrections = Math.max(own.corrections ?? 0, newer.corrections ?? 0);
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
    ...skippedField(own.skipped, newer.skipped),
    ...(corrections > 0 && { corrections }),
  };
  return isValid(listing) ? listing : own;
}

async function versionsUpTo(openHome: TradingHome, pseudonymIndex: number, newest: SignedListing, first: number): Promise<Version[]> {
  const { account } = openHome.keysOf(pseudonymIndex);
  const open = (signed: SignedListing, partnersOnly: boolean) => openListing(signed, secretOf(account, newest.listingId, partnersOnly));
  const versions: Version[] = [];
  for (let version = first; version <= newest.version; version++) {
    const [signed] =
      version === newest.version ? [newest] : await newestCopies(catalogueSources(openHome, pseudonymIndex), newest.listingId, version);
    const listing = signed && ((await open(signed, false)) ?? (await open(signed, true)));
    if (signed && listing) versions.push({ listing, signed });
  }
  return versions;
}

/**
 * Downloads the owner's listings that the home lacks.
 * The storage nodes know no corrections, approvals or refusals, so the listing of a dataset is suspended until the owner confirms it.
 * @throws AppError `CATALOGUE_*`
 */
export async function restoreListings(openHome: OpenHome): Promise<void> {
  for (const { index: pseudonymIndex, address } of openHome.pseudonyms)
    for (const newest of await newestListings(catalogueSources(openHome, pseudonymIndex), 'own')) {
      if (newest.owner !== address || (await loadListing(openHome, newest.listingId)) !== undefined) continue;
      const versions = await versionsUpTo(openHome, pseudonymIndex, newest, 1);
      const sent = { version: newest.version, market: tradeTools(openHome).deployment.market.address };
      if (versions.at(-1)?.signed !== newest) continue;
      await save(openHome, { version: 1, pseudonymIndex, versions, sent, buyers: {}, isRestored: true });
    }
}

/** Stores the end of a dataset's listing and of all its shares. Works offline. */
export async function storeEndsOf(openHome: TradingHome, datasetId: Hex): Promise<StoredListing[]> {
  return Promise.all((await listingsOf(openHome, datasetId)).map((stored) => storeEnd(openHome, newestListing(stored).listingId)));
}

/** Ends the listing and the shares of a dataset. @throws the errors of {@link sendListing} */
export async function endListingOf(openHome: TradingHome, datasetId: Hex): Promise<void> {
  for (const stored of await storeEndsOf(openHome, datasetId))
    if (!isSent(openHome, stored)) await sendListing(openHome, newestListing(stored).listingId);
}
