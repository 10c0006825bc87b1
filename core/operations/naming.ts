/** A member's operations that put a confirmed name on its own pseudonyms and delegates (docs/spec/names.md). */
import { z } from 'zod';
import { NAME_LENGTH_MAX } from '../base/company-name.ts';
import { nameStates } from '../sharing/enrolment.ts';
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
/** The handlers check the name, to explain a refusal. */
const request = z.strictObject({ name: z.string(), pseudonyms: numbers, delegates: numbers });

export const namingOperations = {
  'naming.list': vault.query(nothing, z.array(namingView)),
  /** Says what a request would reveal. It sends and stores nothing. */
  'naming.plan': vault.query(request, z.array(namingView)),
  /** Safe to repeat. The background work continues a pending name. */
  'naming.request': vault.task(request, z.array(namingView), { cancellable: false }),
} as const;
