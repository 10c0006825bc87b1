/**
 * A machine maker invites its customers to send their machines' readings into one table, a fleet, whose columns a template prescribes
 * (docs/spec/invited-fleets.md). This file declares the calls of both sides: `customer.*` for the maker, and `supply.*` for a customer.
 * An invitation is a file, which is bound to the first account (pseudonym) that uses it.
 * A home is the folder with a member's keys and data. A delegate is a member's second home, which runs unattended.
 * Each call has a request schema and a response schema. Its prefix (`vault`, `delegate` or `noWindow`) says which of the app's processes
 * runs it, or that no window may make it (see operation.ts).
 */

import { z } from 'zod';
import { type Sentence, say } from '../../../base/sentence.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { machineStateView } from '../../../platform/operations/machine-state.ts';
import { delegate, noWindow, vault } from '../../../platform/operations/operation.ts';
import { pageRequest, pageView } from '../../../platform/operations/page.ts';
import { address, errorView, id32, line, localizedText, path, shortName } from '../../../platform/operations/shapes.ts';
import { invitationExtrasSchema, statedName } from '../../../platform/rules/membership/admission.ts';
import { templateSchema } from '../../feeds/rules/template.ts';
import { INVITATION_LENGTH_MAX } from '../../listings/rules/invitation.ts';
import { type Cadence, periodAt, periodRange } from '../../periods/rules/periods.ts';
import { shareDeliveryView, sharePlanView, shareView, sinceBackup } from '../../shares/operations/shares.ts';
import { exportedView, exportFields } from '../../subscriptions/operations/subscriptions.ts';
import { CUSTOMER_MACHINES_MAX, CUSTOMER_NAME_MAX } from '../rules/limits.ts';

export const customerName = statedName.max(CUSTOMER_NAME_MAX);
/** The web page from which a maker's customers get the program. A login before the host is refused, because it can disguise the host. */
export const downloadUrl = z
  .url()
  .max(500)
  .regex(/^https:\/\/[^\s\p{C}/@]+(?:\/[^\s\p{C}]*)?$/u);
const fleetRef = z.strictObject({ name: shortName });
const customerRef = fleetRef.extend({ customer: customerName });
const titles = z.array(line(300));

export const customerMachineView = z.strictObject({
  /** The customer's name for the machine. */
  name: line(80),
  /** The machine's name in the fleet. */
  machine: line(80),
  /** `joining`: the maker's program has not decided yet. `removed`: by the maker. */
  state: z.enum(['joining', 'running', 'paused', 'ended', 'refused', 'removed']),
  /** Set while the machine is in the fleet. */
  machineState: machineStateView.nullable(),
  refusal: localizedText.nullable(),
  /** The template's columns that the customer does not supply, and those on which it has not decided. */
  declined: titles,
  unanswered: titles,
});
export type CustomerMachineView = z.infer<typeof customerMachineView>;

export const customerView = z.strictObject({
  customer: line(80),
  invitationId: line(18),
  /** `invited`: nobody has used the file. `contested`: several pseudonyms have used it, and none is bound. */
  state: z.enum(['invited', 'bound', 'contested', 'withdrawn']),
  /** The code that the maker tells the customer by phone, to show that the invitation is genuine. It is the same for all customers. */
  code: line(40),
  invitedAtMs: z.int(),
  machinesMax: z.int(),
  terms: id32.nullable(),
  /** The id of the admission (the operator's advance approval of the customer) in the newest invitation file. */
  admissionId: line(18).nullable(),
  bound: address.nullable(),
  secondUses: z.array(address),
  machines: z.array(customerMachineView),
  /** The versions of Vouchsafe on the customer's computers. Empty unless the customer sends status messages. */
  versions: z.array(line(32)),
  obstacle: errorView.nullable(),
});
export type CustomerView = z.infer<typeof customerView>;

export const customerOperations = {
  /**
   * Creates a customer's invitation. If one exists, only its limit of machines is updated. `terms` is the text of the terms of use.
   * `again` withdraws the current invitation, and creates a new one.
   */
  'customer.invite': delegate.action(
    customerRef.extend({
      machinesMax: z.int().min(1).max(CUSTOMER_MACHINES_MAX).optional(),
      terms: z.string().optional(),
      again: z.boolean().optional(),
    }),
    customerView,
  ),
  /** Writes the invitation file. If the file includes an admission, the maker stores only that admission's id. */
  'customer.save': noWindow.action(
    customerRef.extend({ path, ...invitationExtrasSchema.omit({ invitee: true }).shape }),
    customerView.extend({ path }),
  ),
  /** Lists a fleet's customers by name, without contacting the storage nodes. */
  'customer.list': delegate.query(fleetRef, z.array(customerView), ['subscriptions']),
  /** Fetches the customers' messages from the storage nodes now, and adds their new machines. The background work does the same. */
  'customer.refresh': delegate.action(fleetRef, z.array(customerView)),
  /** Ends the invitation and all its machines. Their rows stay. */
  'customer.withdraw': delegate.action(customerRef, customerView),
  /** Lets a removed machine join again. `machine` is the customer's name for it. */
  'customer.readmit': delegate.action(customerRef.extend({ machine: shortName }), customerView),
} as const;

/**
 * A column of the template, and the series (one sensor's readings) that fills it. A null `series` declines an optional column.
 * `unit` is the unit of the series.
 */
export const matchedColumn = z.strictObject({
  title: z.string().max(300),
  series: z.string().max(300).nullable(),
  unit: z.string().max(100).optional(),
  /** Whether a temperature whose unit must be converted is a temperature difference. */
  isDifference: z.boolean().optional(),
});
export type MatchedColumn = z.infer<typeof matchedColumn>;

export const suppliedMachineView = z.strictObject({
  name: line(80),
  /** The name of the feed that sends the machine's readings, and the id under which that feed is listed. */
  feed: line(120),
  listingId: id32,
  source: line(80),
  /** `restored` means that the home was restored from a backup, and sends nothing until `supply.confirm` is called. */
  state: z.enum(['running', 'paused', 'ended', 'restored']),
  backupAtMs: shareView.shape.backupAtMs,
  /** Whether the maker has added it to the fleet. */
  hasJoined: z.boolean(),
  refusal: localizedText.nullable(),
  columns: z.array(matchedColumn),
  /** Whether the customer has agreed that a period is sent again if readings arrive late. */
  revises: z.boolean(),
  /** Says how many periods still have the values from before a correction, and why. */
  uncorrected: z.array(localizedText),
  /** The new columns, which wait for `supply.answer`. */
  unanswered: titles,
  /** Whether the maker now wants each period recorded on the chain. The machine sends nothing until `supply.allowRecords` is called. */
  asksForRecords: z.boolean(),
  delivered: z.int(),
  /** The periods that wait on this computer or at a storage node. If the machine ends, they are not delivered. */
  unconfirmed: z.int(),
  /** The periods whose newest revision the maker has refused. */
  refused: z.int(),
  delivery: shareDeliveryView.nullable(),
  machineState: machineStateView,
  /** The end of the latest period that the maker has received. */
  lastDeliveryMs: z.int().nullable(),
  /** When the next period is due to be sent. Null while something keeps the machine from sending. */
  nextDeliveryMs: z.int().nullable(),
});
export type SuppliedMachineView = z.infer<typeof suppliedMachineView>;

/** One revision of one period that a machine has sent. The first version of a period has the revision 0. */
export const sentPeriodView = z.strictObject({
  machine: line(80),
  startMs: z.int(),
  endMs: z.int(),
  revision: z.int(),
  /** `replaced`: the maker has a later revision. `reported`: the maker says that it has this one, but this home has no record of it. */
  state: z.enum(['unconfirmed', 'delivered', 'replaced', 'refused', 'reported']),
  reason: localizedText.nullable(),
  /** When it was first uploaded, or offered for sale. */
  sentAtMs: z.int().nullable(),
  rows: z.int().nullable(),
  /** Whether it was a sale on the chain. */
  isRecorded: z.boolean(),
  /** Whether this home still has its readings. */
  isKept: z.boolean(),
});
export type SentPeriodView = z.infer<typeof sentPeriodView>;

export const supplyView = z.strictObject({
  supplyId: line(18),
  /** The name of the maker's template. */
  fleet: line(80),
  maker: address,
  /** The names in the file, which the maker has signed. */
  from: line(200).nullable(),
  invitee: line(200).nullable(),
  /**
   * `joining`: the customer's membership is not ready. `needs-role`: the customer lacks the owner's role.
   * `delegated`: the customer's delegates send the data (see `supply.handOver`). `waiting`: the maker has not answered.
   * `taken`: another pseudonym has used the invitation too.
   */
  state: z.enum(['joining', 'needs-role', 'delegated', 'waiting', 'bound', 'taken', 'withdrawn']),
  /** How a command names this invitation: by the fleet's name, or by `supplyId` if that name could mean something else. */
  reference: z.string(),
  /** Whether somebody else has tried the file after it was bound to this customer. */
  hasSecondUse: z.boolean(),
  template: templateSchema,
  /** The text of the terms of use. */
  terms: z.string().nullable(),
  machinesMax: z.int(),
  machines: z.array(suppliedMachineView),
  /** How many machines have joined from the customer's other homes, such as gateways. It does not say whether they are sending. */
  machinesElsewhere: z.int(),
  /** Whether the customer has agreed to status messages. Null if it has not answered, and then none are sent. */
  sendsStatus: z.boolean().nullable(),
  /** Whether the maker can receive status messages, and the customer should answer with `supply.status`. */
  asksForStatus: z.boolean(),
  /** The keys for proofs that this computer must download before its first delivery. Null if it has them. */
  download: z.strictObject({ bytes: z.int(), doneBytes: z.int() }).nullable(),
  obstacle: errorView.nullable(),
});
export type SupplyView = z.infer<typeof supplyView>;

export function suppliedMachineName(supplies: readonly SupplyView[], listingId: string | undefined): string | undefined {
  return supplies.flatMap(({ machines }) => machines).find((machine) => machine.listingId === listingId)?.name;
}

export const takenRemedy = say`Somebody else has also used this invitation, so your machines cannot join the fleet. Call the maker, and ask for a new invitation.`;
export const recordsNote = say`Every member of the network can then see when your machines run, also for the periods that are still waiting. The readings stay sealed. Ask the maker first whether it has made this change.`;
export const secondUseNote = say`Somebody else has tried to accept your invitation, but could not add any machines. If that was your own gateway, sign the invitation for the gateway first.`;

/** Why a home in one of these states can add no machine. */
export const supplyProblems: Readonly<Partial<Record<SupplyView['state'], { readonly what: Sentence; readonly remedy: Sentence }>>> = {
  joining: { what: say`Your membership is not approved yet.`, remedy: say`The invitation is stored. Add the machines after the approval.` },
  'needs-role': {
    what: say`To send data, you need the owner's role, which your membership does not have yet.`,
    remedy: say`Add that role, and then add the machines.`,
  },
  delegated: {
    what: say`The data for this fleet is sent by your delegates: computers that act for you, such as a gateway.`,
    remedy: say`Add the machines on such a computer, in the home (data folder) of the delegate.`,
  },
  taken: { what: say`This invitation was used twice.`, remedy: takenRemedy },
  withdrawn: {
    what: say`This invitation was withdrawn.`,
    remedy: say`To send data to the fleet again, ask the maker for a new invitation.`,
  },
};

/** Says which readings a pause that begins now would drop. A pause covers whole periods, so it reaches back before its start. */
export function pauseNote(cadence: Cadence, nowMs: number): Sentence {
  const { fromMs } = periodRange(cadence, periodAt(cadence, nowMs));
  return say`The pause drops all readings from ${new Date(fromMs)}, when the current period began, until the end of the period in which you resume. When you resume, you can still choose to send them.`;
}

/** Identifies an accepted invitation. A command may give a prefix of its id, or the fleet's name. */
const supplyRef = z.strictObject({ supply: z.string().min(1).max(80) });
const machineRef = supplyRef.extend({ machine: shortName });
/** The default is all machines that have not ended. */
const machinesRef = supplyRef.extend({ machines: z.array(shortName).optional() });
const machineChoice = machineRef.extend({
  source: shortName,
  /** Each column of the template, in any order. */
  columns: z.array(matchedColumn),
  /** Readings before this time are never sent. The default is now, and 0 includes all past readings. */
  fromMs: z.int().min(0).optional(),
});
export type MachineChoice = z.infer<typeof machineChoice>;

export const machinePlanView = sharePlanView.extend({
  /** What goes beyond the customer's earlier consent. If there is any, `supply.add` needs `acceptChanges`. */
  changes: z.array(localizedText),
});
export type MachinePlanView = z.infer<typeof machinePlanView>;

const correctionChoice = machineRef.extend({
  /** The other columns stay as they are. */
  columns: z.array(matchedColumn).min(1).max(COLUMNS_MAX),
  /** The correction starts with the period that holds this time. The default is now, and 0 means the machine's first period. */
  fromMs: machineChoice.shape.fromMs,
});
export type CorrectionChoice = z.infer<typeof correctionChoice>;

export const correctionPlanView = z.strictObject({
  fromMs: z.int(),
  columns: z.array(z.strictObject({ title: line(300), before: localizedText, after: localizedText })),
  /** The number of finished periods that get the new values. */
  periods: z.int(),
  /** The numbers of periods that keep their values, because the source lacks their readings, or because the maker takes no revisions. */
  outOfReach: z.int(),
  notTaken: z.int(),
  warnings: z.array(localizedText),
});
export type CorrectionPlanView = z.infer<typeof correctionPlanView>;

/**
 * `invitation` is the text of the file.
 * The maker's `code` is required, unless the home already knows this maker, or is a delegate for which its member has signed the file.
 */
const acceptance = z.strictObject({ invitation: z.string().max(INVITATION_LENGTH_MAX), code: z.string().max(100).optional() });

/** A profile of the app has a main home and a delegate. The app uses this field to route the call, and the handler ignores it. */
const home = z.strictObject({ inDelegate: z.boolean().optional() });

export const supplyOperations = {
  /** Checks the file, and the code if one is given. It stores and sends nothing. */
  'supply.inspect': noWindow.query(acceptance, supplyView.extend({ needsCode: z.boolean() }), []),
  /**
   * Stores an invitation, even before the membership is approved, and answers it as soon as possible. Safe to repeat.
   * With `viaDelegate`, this home sends the maker no message, and waits for `supply.handOver`.
   */
  'supply.accept': noWindow.action(acceptance.extend({ viaDelegate: z.boolean().optional() }), supplyView),
  /** Authorises one of the member's delegates to use the invitation. Returns the request for that delegate's `supply.accept`. */
  'supply.handOver': noWindow.action(supplyRef.extend({ delegate: address }), acceptance),
  /** Lists the accepted invitations, newest first, without contacting the storage nodes. */
  'supply.list': vault.query(home, z.array(supplyView), ['shares', 'feeds'], {
    inDelegate: (request) => request.inDelegate === true,
    withoutDelegate: 'empty',
  }),
  /** Fetches the maker's messages for one invitation or for all, and sends this home's changes. The background work does the same. */
  'supply.refresh': delegate.action(supplyRef.partial(), z.array(supplyView)),
  /**
   * Suggests a series for each column, and omits the columns without a suggestion. The origin `earlier` follows the customer's own choice
   * for another machine. The origin `name` is a guess from the maker's column title, so the customer must check it.
   */
  'supply.suggest': delegate.query(
    machineChoice.omit({ columns: true, fromMs: true }).extend({ invitation: acceptance.shape.invitation.optional() }),
    z.array(matchedColumn.extend({ origin: z.enum(['earlier', 'name']) })),
    [],
    { windowRequest: (request) => request.omit({ invitation: true }) },
  ),
  /** A dry run that reports what a machine would share. With `invitation`, it works before the file is accepted. */
  'supply.plan': delegate.query(machineChoice.extend({ invitation: acceptance.shape.invitation.optional() }), machinePlanView, [], {
    windowRequest: (request) => request.omit({ invitation: true }),
  }),
  /** Starts sending a machine's readings: creates its feed, shares that with the maker, and notifies the maker. Safe to repeat. */
  'supply.add': delegate.action(machineChoice.extend({ acceptChanges: z.boolean().optional() }), supplyView, { funds: 'feed' }),
  /** Lists what was sent of the periods that overlap a time range, newest first. The default is all machines, including ended ones. */
  'supply.sent': delegate.query(
    machinesRef.extend({ ...pageRequest.shape, fromMs: exportFields.fromMs, untilMs: exportFields.untilMs }),
    pageView(sentPeriodView),
    ['shares'],
  ),
  /** Writes the readings of what `supply.sent` lists to one file. */
  'supply.export': delegate.task(machinesRef.extend(exportFields), exportedView, {
    saveAs: 'export',
    windowRequest: (request) => request.omit({ path: true, replaces: true }),
    windowResponse: (response) => response.nullable(),
  }),
  'supply.pause': delegate.action(machinesRef, supplyView),
  'supply.resume': delegate.action(machinesRef.extend({ withPaused: z.boolean() }), supplyView),
  'supply.end': delegate.action(machinesRef, supplyView),
  /** Supplies or declines the next columns that the maker has added, or gives a declined column a series. */
  'supply.answer': delegate.action(
    machineRef.extend({ columns: z.array(matchedColumn).min(1), fromMs: machineChoice.shape.fromMs }),
    supplyView,
  ),
  /** Agrees that each period becomes a sale on the chain. It applies only to the machines for which the maker asks for that now. */
  'supply.allowRecords': delegate.action(machinesRef, supplyView),
  /** A dry run of `supply.correct`. */
  'supply.planCorrection': delegate.query(correctionChoice, correctionPlanView, []),
  /** Changes the series or units of a machine's columns from a time on. The affected periods are sent again. Safe to repeat. */
  'supply.correct': delegate.action(correctionChoice, supplyView),
  /** Sets whether a period that was sent is sent again with its late readings. */
  'supply.revise': delegate.action(machinesRef.extend({ isOn: z.boolean() }), supplyView),
  /** Turns the status messages of all machines on or off. */
  'supply.status': delegate.action(supplyRef.extend({ isOn: z.boolean() }), supplyView),
  /** Confirms after a restore from a backup that all machines should deliver to the same maker again. */
  'supply.confirm': delegate.action(supplyRef.extend({ sinceBackup }), supplyView),
} as const;
