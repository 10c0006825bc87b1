/** A member's operations after the network was restored from a backup (docs/spec/reconciliation.md). */
import { z } from 'zod';
import { inChosenHome, whichHome } from './network.ts';
import { noWindow, vault } from './operation.ts';
import { address, done, errorView, fileToken, id32, line, nothing, path, wei } from './shapes.ts';

export const lostKinds = ['dataset', 'request', 'offer', 'purchase'] as const;

/** Data that has arrived, and whose payment the network has lost. Only a feed's period has a start and an end. */
export const unpaidView = z.strictObject({
  offerId: z.string(),
  datasetId: id32,
  listingId: id32.nullable(),
  title: z.string(),
  owner: address.nullable(),
  price: wei.nullable(),
  startMs: z.int().nullable(),
  endMs: z.int().nullable(),
});
export type UnpaidView = z.infer<typeof unpaidView>;

export const reconciliationView = z.strictObject({
  state: z.enum(['none', 'checking', 'needs-consent', 'repeating', 'done']),
  foundAtMs: z.number().nullable(),
  /** Whether the user has put the notice away. */
  isDismissed: z.boolean(),
  /** The file that needs the user's consent, and what it takes back. */
  olderFile: z
    .strictObject({
      code: line(40),
      serial: z.int(),
      ownSerial: z.int(),
      lostMarkets: z.int(),
      authorities: z.array(line(80)),
      hasDevelopmentKeys: z.boolean(),
    })
    .nullable(),
  /** How many of the home's items the network had lost. `offer` counts only offers by hand. */
  lost: z.record(z.enum(lostKinds), z.int()),
  /** The offers by hand that the user must make again. */
  lostOffers: z.array(z.strictObject({ requestId: id32, datasetId: id32, name: z.string() })),
  unpaid: z.array(unpaidView),
  obstacle: errorView.nullable(),
});
export type ReconciliationView = z.infer<typeof reconciliationView>;

export function needsAttention({ state, isDismissed }: ReconciliationView): boolean {
  return state !== 'none' && !(state === 'done' && isDismissed);
}

export const reconciliationOperations = {
  'reconciliation.get': vault.query(whichHome, reconciliationView, inChosenHome),
  /** Takes the next steps now. A running program does that by itself. */
  'reconciliation.run': noWindow.task(nothing, done),
  /** Goes back to the older file with this code. */
  'reconciliation.accept': vault.action(whichHome.extend({ code: line(80) }), done, inChosenHome),
  /** Goes back to a file that the operator has sent, and reconciles. */
  'reconciliation.useFile': vault.action(whichHome.extend({ path }), done, {
    ...inChosenHome,
    windowRequest: () => whichHome.extend({ file: fileToken }),
  }),
  'reconciliation.dismiss': vault.action(whichHome, done, inChosenHome),
} as const;
