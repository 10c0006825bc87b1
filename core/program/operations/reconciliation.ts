/**
 * If a network is restored from a backup, its chain loses the latest blocks.
 * Each member's home then reconciles: it finds out which of its datasets, requests and trades were lost, and repeats what it can
 * (docs/spec/recovery.md). This file declares the calls that show and control that process. operation.ts explains the notation.
 */
import { z } from 'zod';
import { inChosenHome, whichHome } from '../../platform/operations/network.ts';
import { noWindow, vault } from '../../platform/operations/operation.ts';
import { address, done, errorView, fileToken, id32, line, nothing, path, wei } from '../../platform/operations/shapes.ts';

export const lostKinds = ['dataset', 'request', 'offer', 'purchase'] as const;

/** Data that the buyer has received, but whose payment the network has lost. `startMs` and `endMs` are set only for a period of a feed. */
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
  /** Whether the user has dismissed the notice. */
  isDismissed: z.boolean(),
  /**
   * Set if the restored network uses an older network file, which the user must accept.
   * The fields say what going back to that file changes.
   */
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
  /** How many of the home's items the network has lost. `offer` counts only manual offers, and not automatic ones. */
  lost: z.record(z.enum(lostKinds), z.int()),
  /** The manual offers that the user must make again. */
  lostOffers: z.array(z.strictObject({ requestId: id32, datasetId: id32, name: z.string() })),
  unpaid: z.array(unpaidView),
  obstacle: errorView.nullable(),
});
export type ReconciliationView = z.infer<typeof reconciliationView>;

export function needsAttention({ state, isDismissed }: ReconciliationView): boolean {
  return state !== 'none' && !(state === 'done' && isDismissed);
}

export const reconciliationOperations = {
  'reconciliation.get': vault.query(whichHome, reconciliationView, ['network'], inChosenHome),
  /** Runs the next steps of the reconciliation now. A running program does that automatically. */
  'reconciliation.run': noWindow.task(nothing, done),
  /** Accepts the older network file that has this code. */
  'reconciliation.accept': vault.action(whichHome.extend({ code: line(80) }), done, inChosenHome),
  /** Switches to an older network file that the operator has sent, and reconciles. */
  'reconciliation.useFile': vault.action(whichHome.extend({ path }), done, {
    ...inChosenHome,
    windowRequest: () => whichHome.extend({ file: fileToken }),
  }),
  'reconciliation.dismiss': vault.action(whichHome, done, inChosenHome),
} as const;
