/**
 * Members appear under pseudonyms, and can ask the network's authorities to confirm their company's name publicly (docs/spec/membership.md).
 * This file declares the calls with which a member requests such a name for its pseudonyms and for its delegates (homes that trade
 * unattended), and follows the decision. operation.ts explains the notation.
 */
import { z } from 'zod';
import { NAME_LENGTH_MAX } from '../../base/company-name.ts';
import { nameStates } from '../rules/membership/enrolment.ts';
import { vault } from './operation.ts';
import { address, errorView, line, localizedText, nothing } from './shapes.ts';

export const namingView = z.strictObject({
  address,
  pseudonymIndex: z.int().nullable(),
  delegate: z.int().nullable(),
  name: line(NAME_LENGTH_MAX),
  /** `confirmed` means published, with the signatures of a majority. */
  state: z.enum(nameStates),
  /** Why the name was refused. */
  reason: line(500),
  /** Whether an authority has signed. The pseudonym can then get no other name. */
  isFixed: z.boolean(),
  needed: z.int(),
  /** A company's `state` is null if it has not answered. */
  companies: z.array(z.strictObject({ name: line(80), state: z.enum(nameStates).nullable() })),
  becomesPublic: z.array(localizedText),
  obstacle: errorView.nullable(),
});
export type NamingView = z.infer<typeof namingView>;

const numbers = z.array(z.int().min(0)).max(100);
/** The schema accepts any name, because the handlers validate it, and can explain why they refuse it. */
const request = z.strictObject({ name: z.string(), pseudonyms: numbers, delegates: numbers });

export const namingOperations = {
  'naming.list': vault.query(nothing, z.array(namingView), ['identity']),
  /** Says what a request would reveal. It sends and stores nothing. */
  'naming.plan': vault.query(request, z.array(namingView), ['identity']),
  /** Asks the authorities to confirm the name. Safe to repeat. A pending request continues in the background. */
  'naming.request': vault.task(request, z.array(namingView), { cancellable: false, renewsMembership: true }),
} as const;
