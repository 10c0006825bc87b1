/**
 * Declares the calls with which the app and the command line show a member's history of chain events, its pending transactions, and the
 * other members that it has dealt with. Members appear under pseudonyms, which are their accounts on the chain.
 * A home is the folder with a member's keys and data.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { confirmedNameView } from '../../platform/operations/confirmed-names.ts';
import { noWindow, vault } from '../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../platform/operations/page.ts';
import {
  address,
  done,
  id32,
  line,
  nothing,
  offerIdText,
  offerRef,
  path,
  roleName,
  savedFile,
  seconds,
  wei,
} from '../../platform/operations/shapes.ts';
import { requirementDescriptionView } from '../../trade/operations/requests.ts';

/** The categories of events. */
export const activityKind = z.enum(['requirement', 'offer', 'trade', 'data', 'money', 'identity']);
export type ActivityKind = z.infer<typeof activityKind>;

/** Returns the kind of an item, or a name that begins with it, as users read it. JSON calls a request `requirement`. */
export const kindLabel = (kind: string) => kind.replace(/^requirement/, 'request');

export const eventView = z.strictObject({
  event: line(80),
  contract: line(40),
  blockNumber: z.int(),
  atSeconds: seconds,
  transactionHash: id32,
  /** The event's fields. Integers are decimal strings. */
  fields: z.record(z.string(), line(400)),
  offerId: offerIdText.nullable(),
  requestId: id32.nullable(),
  datasetId: id32.nullable(),
});
export type EventView = z.infer<typeof eventView>;
/** An event, with what it means to the member. */
export const activityView = eventView.extend({
  kind: activityKind,
  /** The event's name. If the event ends an offer, the outcome follows, as in `Ended.paid`. */
  step: line(100),
  /** Set if the event publishes or closes a request that orders a listing, or the data of a share. */
  order: z.enum(['purchase', 'subscription', 'share']).exactOptional(),
  /** The title of the ordered listing, if this home knows it. A share's request is public, so it does not have the title. */
  listingTitle: line(120).exactOptional(),
  /** Set if the event belongs to a free trade. */
  isFree: z.literal(true).exactOptional(),
  /** Set if the event belongs to a trade that delivers a channel's key, and no readings. */
  isKeyTrade: z.literal(true).exactOptional(),
  /** The feed whose period or key is traded. */
  listingId: id32.exactOptional(),
  /** The start of the traded period. */
  periodFromMs: z.int().exactOptional(),
  /** The published description of the request that the event concerns. */
  words: requirementDescriptionView.nullable(),
  datasetName: line(200).nullable(),
  /** The other party of the trade, or the owner of another member's dataset. */
  other: z.strictObject({ address, role: roleName }).nullable(),
  moved: z.strictObject({ how: z.enum(['locked', 'paid', 'returned', 'compensated', 'deposited', 'earned', 'forfeited']), wei }).nullable(),
});
export type ActivityView = z.infer<typeof activityView>;
export const personView = z.strictObject({
  address,
  /** The private name that the user has given this member, directly or when sharing data with it. */
  name: line(80).nullable(),
  confirmedName: confirmedNameView.shape.name.nullable(),
  mine: z.boolean(),
  roles: z.array(line(20)),
  trades: z.int(),
});
export type PersonView = z.infer<typeof personView>;
/** A step whose transaction has not been sent yet, or a sent transaction that is not final yet. */
export const outboxView = z.strictObject({
  name: line(200),
  state: z.enum(['waiting', 'sent']),
  method: line(80),
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase', 'identity', 'other']),
  /** In Unix milliseconds. */
  since: z.int(),
});

/**
 * The displayed labels of steps and roles, keyed by ids such as `Ended.paid` and `owner`.
 * The caller sends them so that a search also matches what the user sees.
 */
const labels = z.record(z.string().max(100), z.string().max(200)).optional();

export const historyOperations = {
  /** The events of the member's requests, datasets and trades, newest first. Enrolments and withdrawals appear only under their `kind`. */
  'activity.list': vault.query(
    searchRequest.extend({ kind: activityKind.optional(), offerId: offerIdText.optional(), datasetId: id32.optional(), labels }),
    pageView(activityView),
    ['activity'],
    { filtersByDataset: true },
  ),
  /** The events of any member's offer, its request and its dataset, oldest first. Null if the chain has no such offer. */
  'activity.offer': noWindow.query(
    offerRef,
    z.array(eventView.pick({ event: true, blockNumber: true, transactionHash: true })).nullable(),
    [],
  ),
  'activity.export': vault.task(z.strictObject({ path }), savedFile, { saveAs: 'activity.csv', windowRequest: () => nothing }),
  'outbox.list': vault.query(nothing, z.array(outboxView), ['outbox']),
} as const;

export const peopleOperations = {
  /**
   * Lists trading partners, the buyers of open requests, named addresses and the member's own pseudonyms.
   * The address in `first` leads the list, followed by those with the most trades.
   */
  'person.list': vault.query(searchRequest.extend({ first: z.string().optional(), labels }), pageView(personView), [
    'requirements',
    'people',
  ]),
  /** The own pseudonyms, and the addresses with a private name. This query needs no network. */
  'person.names': vault.query(nothing, z.array(personView.pick({ address: true, name: true, mine: true })), [
    'requirements',
    'shares',
    'people',
  ]),
  /**
   * Returns the names that the network's operator has confirmed for `addresses`, or for all members.
   * The program fetches them from the storage nodes every ten minutes, or at once with `refresh`. Works offline.
   */
  'person.confirmed': vault.query(
    z.strictObject({ addresses: z.array(address).optional(), refresh: z.boolean().optional() }),
    z.array(confirmedNameView),
    ['requirements', 'people'],
  ),
  /**
   * Gives an address a private name. `ofShare` means that the name was copied from another home, which shares data with that address.
   * A name that the user typed takes precedence over such a name.
   */
  'person.name': vault.action(z.strictObject({ address, name: line(80).trim(), ofShare: z.boolean().optional() }), done, {
    windowRequest: (request) => request.omit({ ofShare: true }),
  }),
  /**
   * Lists the confirmed partners with whom this home shares data.
   * The app copies them from a profile's background home (its delegate) to its main home.
   */
  'person.partners': noWindow.query(nothing, z.array(z.strictObject({ address, name: line(80) })), []),
  /** Returns the real name under which the member applied. Call it only from a form that shows this name. Works offline. */
  'person.me': vault.query(nothing, z.strictObject({ appliedName: line(1000).nullable() }), ['requirements', 'people']),
  /** Whether this home has done anything with a price. Works offline. */
  'person.usesCoins': vault.query(
    z.strictObject({ inDelegate: z.boolean().optional() }),
    z.strictObject({ usesCoins: z.boolean() }),
    ['requirements', 'listings', 'people'],
    {
      inDelegate: (request) => request.inDelegate === true,
    },
  ),
} as const;
