/**
 * A share gives a dataset or a feed (a machine's readings, period by period) to one partner, who gets an invitation file and is confirmed
 * with a code (docs/spec/shares.md). A price of 0 means free, and a share is sealed, so that only the owner and its partners
 * can read it. This file declares the calls of both sides: `share.*` for the owner, and `invitation.*` for the partner.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { say } from '../../../base/sentence.ts';
import { cutChoice } from '../../../dataset/table/cut-choice.ts';
import { confirmedNameView } from '../../../platform/operations/confirmed-names.ts';
import { destinationFields } from '../../../platform/operations/destination.ts';
import { machineStateView } from '../../../platform/operations/machine-state.ts';
import { noWindow, vault } from '../../../platform/operations/operation.ts';
import {
  address,
  done,
  errorView,
  id32,
  line,
  localizedText,
  offerIdText,
  path,
  shortName,
  wei,
} from '../../../platform/operations/shapes.ts';
import { invitationExtrasSchema } from '../../../platform/rules/membership/admission.ts';
import { termsOfUseView } from '../../../trade/operations/catalogue.ts';
import { feedChoice, gapWaitSeconds } from '../../feeds/operations/feeds.ts';
import { keepsSelling, shareConsent, shareReadersView } from '../../listings/operations/listings.ts';
import { INVITATION_EXTENSION, INVITATION_LENGTH_MAX } from '../../listings/rules/invitation.ts';

/**
 * A home is the folder with a member's keys and data. A profile of the app has a main home, and a second one that runs in the background
 * (the delegate). The app uses this field to route the call, and the handler ignores it.
 */
const home = z.strictObject({ inDelegate: z.boolean().optional() });
const routingOptions = { inDelegate: (request: Record<string, unknown>) => request.inDelegate === true };
const listOptions = { ...routingOptions, withoutDelegate: 'empty' } as const;
const saveOptions = { ...routingOptions, saveAs: `invitation.${INVITATION_EXTENSION}` };

/** Identifies a share. A command may give a prefix of its id, or the owner's name for the partner. */
const shareRef = home.extend({ shareId: z.string().min(1).max(80) });

/** What to share. Exactly one of `datasetId`, `feed` and `source` (a connection to a machine) must be set. */
const shareChoice = home.extend({
  datasetId: id32.optional(),
  /** If this feed is also for sale to others, a separate copy of it is created for partners. */
  feed: shortName.optional(),
  source: shortName.optional(),
  /**
   * `fromMs` is included, and `untilMs` is not. A feed delivers the whole periods between them.
   * For a feed or source, `fromMs` defaults to now, and 0 shares all stored readings.
   */
  fromMs: cutChoice.shape.fromMs,
  untilMs: cutChoice.shape.toMs,
  /** The default is free, or the price that the feed's other partners pay. */
  price: wei.optional(),
  /**
   * The owner's consent that a free share has public conditions, beyond the default one that its time column has a value.
   * `ranges` implies this consent.
   */
  publicConditions: z.boolean().optional(),
  /** Only for a dataset: the title in the invitation and its mail. The default names only the shared days. */
  title: shortName.optional(),
  /** Only for a dataset: its columns by position, its original file, and a public promise of its ranges. */
  columns: cutChoice.shape.columns,
  original: z.boolean().optional(),
  ranges: z.boolean().optional(),
  /** Only for a source. The default is all series, in periods of an hour. */
  series: feedChoice.shape.columns.optional(),
  periodSeconds: z.int().optional(),
  every: feedChoice.shape.every,
  /** Only for a source: a buyer's template, which determines the periods and rows. `series` must begin with its columns. */
  template: feedChoice.shape.template,
  /** Only with `template`: the feed promises no conditions and no deadline, so every period is sent. Such a share must be free. */
  unpromised: z.boolean().optional(),
  gapWaitSeconds,
  /** Only for a source: the share gets a feed of its own, with this name and these working hours. Repeating the call reuses that feed. */
  feedName: shortName.optional(),
  hours: feedChoice.shape.hours,
  /** Only for a source: the hash of terms of use whose text the home has stored. */
  terms: id32.optional(),
});
export type ShareChoice = z.infer<typeof shareChoice>;

/** What sealing does not hide or prevent. Both sides read this before they agree. */
export const limitsOfSealing = [
  say`Other members of the network can still see who sends data to whom, when, and roughly how much.`,
  say`You and your partner know each other's member address. Each of you can therefore see how many other partners the other has, and at which hours data is sent.`,
  say`A dishonest operator could hide that a stolen gateway or other delegate was revoked, so the thief would keep getting data. After you restore a backup, the operator could also hide that a share has ended.`,
  say`If a share has a price and the partner complains about a delivery, the operator gets the key to that delivery, to check it.`,
  say`If you got Vouchsafe's installer from the operator, you must trust the operator, because a modified app could read your data.`,
];

const sharedData = z.strictObject({
  /** False only if a release up to 0.7.0 has uploaded the share's data without a seal. */
  sealed: z.boolean(),
  readers: shareReadersView,
  kind: z.enum(['dataset', 'feed']),
  title: line(120),
  /** The price of the dataset, or of one period of a feed. */
  price: wei,
  periodSeconds: z.int().nullable(),
  fromMs: z.int().nullable(),
  untilMs: z.int().nullable(),
});

export const sharePlanView = sharedData.extend({
  columns: z.array(line(300)),
  /** Whether the feed has other partners, whose price applies. */
  isPriceFixed: z.boolean(),
  /** A warning if the operator can read these readings already, or if they are publicly listed. It is also in `warnings`. */
  exposure: localizedText.nullable(),
  /** What the share's public conditions would reveal. Set if the share needs `publicConditions`. */
  needsConsent: localizedText.nullable(),
  /** What other members can see, and what a forwarded invitation shows. */
  becomesPublic: z.array(localizedText),
  warnings: z.array(localizedText),
});
export type SharePlanView = z.infer<typeof sharePlanView>;

/**
 * The status of a share's delivery. It is `working` only after a completed delivery, which for a feed must be recent.
 * `blocked` means that somebody must act.
 */
export const shareDeliveryView = z.strictObject({
  state: z.enum(['working', 'waiting', 'blocked']),
  /** `confirmation`, `owner` and `partner` say whose turn it is. */
  cause: z.enum([
    'delivered',
    'flowing',
    'confirmation',
    'other-partner',
    'owner',
    'partner',
    'owner-coins',
    'partner-coins',
    'partner-left',
    'partner-revoked',
    'overdue',
    'offline',
    'error',
  ]),
  why: localizedText,
  remedy: localizedText.nullable(),
});
export type ShareDeliveryView = z.infer<typeof shareDeliveryView>;

/** The other side of a share. It deliberately has no confirmation code, because the owner must get that code from the partner. */
const partyView = z.strictObject({ address, name: confirmedNameView.nullable() });

export const shareView = sharedData.extend({
  shareId: line(18),
  inDelegate: z.boolean(),
  listingId: id32,
  /** The owner's own name for the partner. It is empty after a restore from the recovery phrase. */
  with: line(80),
  /** The dataset that the owner chose, or the name of the feed for partners. */
  datasetId: id32.nullable(),
  feed: line(120).nullable(),
  /** The owner's private name for that dataset. The partner sees only `title`. */
  datasetName: z.string().exactOptional(),
  /** The part of the dataset that the partner gets. Deleting either of the two ends the share. */
  partId: id32.exactOptional(),
  /**
   * `invited`: nobody has used the invitation. `asking`: somebody waits for `share.confirm`. `restored`: after a restore, the partner must
   * be confirmed again. `ending`: an offer may still be open, or the storage nodes do not know of the end yet.
   */
  state: z.enum(['invited', 'asking', 'active', 'restored', 'ending', 'ended']),
  /** The time of the restored backup, until a confirmation has decided on the feed's readings since then. */
  backupAtMs: z.int().nullable(),
  partner: partyView.nullable(),
  /** Whether the partner of a sealed share was confirmed only by name. The owner can still add the partner's code with `share.confirm`. */
  isVouched: z.boolean(),
  /**
   * The other members who have requested the data, with this invitation or only with the link in it.
   * Only those who `canBeConfirmed` have the invitation.
   */
  attempts: z.array(partyView.extend({ atMs: z.int(), canBeConfirmed: z.boolean() })),
  /** The number of deliveries, and for a feed their unbroken stretches of time. */
  delivered: z.int(),
  stretches: z.array(z.strictObject({ fromMs: z.int(), untilMs: z.int() })),
  openOffers: z.int(),
  /** Null unless the share is `active`, which only says that the partner is confirmed. */
  delivery: shareDeliveryView.nullable(),
  /** Set for a machine of a fleet. */
  machineState: machineStateView.nullable(),
  obstacle: errorView.nullable(),
});
export type ShareView = z.infer<typeof shareView>;

/** `mail` is a text to send with the file. The owner tells a newcomer `networkCode` by phone. */
const savedShareView = shareView.extend({
  path,
  networkCode: line(40),
  mail: z.strictObject({ subject: localizedText, body: z.array(localizedText) }),
});

/**
 * Where to write the invitation, and its extra fields, such as the sender's name. The home stores none of them.
 * The app's window may set only `from`.
 */
const invitationFile = { path, ...invitationExtrasSchema.shape };
const notFromWindow = { path: true, admission: true, invitee: true } as const;
/** Whether the invitation also admits the partner to the network. Possible only in the app that runs the network. */
const admits = z.boolean().optional();

/** The owner's consent that a restored feed also sends the periods since the backup. Without it, they are never sent. */
export const sinceBackup = z.boolean().optional();

export const shareOperations = {
  /** A dry run: validates the choice, and reports what it would share. */
  'share.plan': vault.query(shareChoice, sharePlanView, [], routingOptions),
  /**
   * Creates a share, and writes its invitation to `path`.
   * Repeating the same choice for the same partner returns the same share, until that share is ended.
   */
  'share.add': vault.task(shareChoice.extend({ with: shortName, ...invitationFile }), savedShareView, {
    ...saveOptions,
    windowRequest: (request) => request.omit(notFromWindow).extend({ keepsSelling, admits }),
    windowResponse: (response) => response.nullable(),
  }),
  /**
   * Creates a share that was queued while offline, without writing an invitation.
   * Fails if the share would go beyond the plan to which the owner has `agreed`.
   */
  'share.make': noWindow.task(shareChoice.extend({ with: shortName, agreed: sharePlanView.optional() }), shareView.pick({ shareId: true })),
  /** Writes the invitation again. */
  'share.save': vault.action(shareRef.extend(invitationFile), savedShareView, {
    ...saveOptions,
    windowRequest: (request) => request.omit(notFromWindow),
    windowResponse: (response) => response.nullable(),
  }),
  /** Lists the owner's shares, newest first. */
  'share.list': vault.query(home, z.array(shareView), ['shares'], listOptions),
  /**
   * Confirms the partner. It takes one of: the partner's code, its exact confirmed name, or `again` for the partner of a `restored` share.
   */
  'share.confirm': vault.action(
    shareRef.extend({ code: z.string().optional(), name: z.string().optional(), again: z.boolean().optional(), sinceBackup }),
    shareView,
    routingOptions,
  ),
  'share.end': vault.task(shareRef, shareView, { ...routingOptions, cancellable: false }),
} as const;

export const invitationView = sharedData.extend({
  shareId: line(18),
  inDelegate: z.boolean(),
  listingId: id32,
  owner: partyView,
  /** The user's name for the owner, or otherwise the sender's own name with the note that it is unconfirmed. */
  ownerLabel: localizedText.nullable(),
  terms: termsOfUseView,
  /**
   * `joining`: the partner's membership is not ready. `needs-role`: the partner lacks the buyer's role. `needs-delegate`: a delegate must
   * be authorised with `invitation.handOver`. `needs-consent`: the partner must accept the price, terms or budget with
   * `invitation.consent`. `waiting`: nothing has arrived, and `delivery` says why. `receiving`: data arrives. `delivered`: all data has
   * arrived. `ended`: the owner has ended the share. `stopped`: the partner has stopped it.
   */
  state: z.enum(['joining', 'needs-role', 'needs-delegate', 'needs-consent', 'waiting', 'receiving', 'delivered', 'ended', 'stopped']),
  /** The partner tells the owner this code. Null until the request is on the chain. */
  code: line(40).nullable(),
  /** Whether the owner's listing or an offer shows that the owner has confirmed this partner, and so does not need the code. */
  isConfirmed: z.boolean(),
  /** Whether a running sealed share was confirmed only by name. The owner can still add the code. */
  isVouched: z.boolean(),
  /** Null before the partner's request is published, and after either side has ended the share. */
  delivery: shareDeliveryView.nullable(),
  /** Set for a machine of a fleet. */
  machineState: machineStateView.nullable(),
  /** The received dataset, or the subscription of the feed. */
  offerId: offerIdText.nullable(),
  subscriptionId: line(66).nullable(),
  delivered: z.int(),
  into: line(4096).nullable(),
  obstacle: errorView.nullable(),
});
export type InvitationView = z.infer<typeof invitationView>;

const acceptance = shareConsent.extend({
  /** The text of the file. */
  invitation: z.string().max(INVITATION_LENGTH_MAX),
  pseudonymIndex: z.int().min(0).optional(),
  /** A feed's table, or the folder for a dataset's file. Without it, the data stays in the home. */
  path: path.optional(),
  ...destinationFields,
});

export const invitationOperations = {
  /**
   * Stores an invitation, even before the membership is approved, and takes the steps that are possible now. Safe to repeat.
   * With `viaDelegate`, this home publishes no request, and waits for `invitation.handOver`.
   */
  'invitation.accept': noWindow.task(acceptance.extend({ viaDelegate: z.boolean().optional() }), invitationView),
  'invitation.consent': vault.task(shareRef.extend(shareConsent.shape), invitationView, { ...routingOptions, cancellable: false }),
  /** Authorises one of the member's delegates to use the invitation. Returns the request for that delegate's `invitation.accept`. */
  'invitation.handOver': noWindow.action(shareRef.extend({ delegate: address }), acceptance),
  /** Lists the accepted invitations, newest first. `withoutFleets` omits those whose feed is a machine of a fleet. */
  'invitation.list': vault.query(
    home.extend({ shareId: z.string().max(80).optional(), withoutFleets: z.boolean().optional() }),
    z.array(invitationView),
    ['shares'],
    listOptions,
  ),
  /** Stops the order or subscription, if there is one, and forgets the invitation. Received data stays. */
  'invitation.remove': vault.task(shareRef, done, { ...routingOptions, cancellable: false }),
} as const;
