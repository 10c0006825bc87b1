/**
 * The schema of the health report that a network's operator sees: whether trading is possible, how many more failures the network can
 * withstand, and the problems (findings) that need fixing (docs/spec/health.md#health-of-a-network).
 */
import { z } from 'zod';
import { line, localizedText } from '../../platform/operations/shapes.ts';

export const findingView = z.strictObject({
  code: z.enum([
    'no-blocks',
    'no-majority',
    'no-storage',
    'transactions-waiting',
    'company-offline',
    'service-offline',
    'other-protocol',
    'unreachable',
    'not-reached',
    'clock',
    'cannot-vote',
    'share-missing',
    'storage-full',
    'disk-filling',
    'service-blocked',
    'chain-unreadable',
    'unknown',
    'task-blocked',
    'ledger-upgrading',
    'ledger-damaged',
    'backup-missing',
    'backup-outdated',
    'backup-overdue',
    'development-keys',
  ]),
  /** A critical finding stops trading. */
  severity: z.enum(['critical', 'warning', 'info']),
  /** Null if the finding is about the whole network, this computer, or a service outside every node. */
  company: line(80).nullable(),
  what: localizedText,
  remedy: localizedText,
});
export type Finding = z.infer<typeof findingView>;

/**
 * Whether other computers can reach the network's only node. Only the state `recent` shows that they can now.
 * A `local` node serves only its own computer.
 */
export const outsideReachView = z.strictObject({ state: z.enum(['recent', 'earlier', 'never', 'local']), lastAtMs: z.int().nullable() });
export type OutsideReach = z.infer<typeof outsideReachView>;

export const networkHealthView = z.strictObject({
  trading: z.enum(['possible', 'stopped', 'unknown']),
  /** How long the oldest transaction has waited for a block. Null if no validator reports it. */
  waitedSeconds: z.int().nullable(),
  /** How many more services of each kind can safely fail, or -1 if too few work already. Null if the network has no such services. */
  spare: z.strictObject({ validators: z.int().nullable(), authorities: z.int(), storage: z.int() }),
  /** Whether trading continues if any one more company fails. Null in a network with fewer than two nodes. */
  toleratesCompanyFailure: z.boolean().nullable(),
  /** Null unless the network has exactly one node. */
  reach: outsideReachView.nullable(),
  /** The most severe come first. */
  findings: z.array(findingView),
});
export type NetworkHealth = z.infer<typeof networkHealthView>;
