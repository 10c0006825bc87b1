/** A member's operations on its history, and on the people that it has traded with. */

import { z } from 'zod';
import { action, query, task } from './operation.ts';
import { address, datasetRef, done, id32, line, nothing, offerIdText, path, seconds } from './shapes.ts';

export const activityView = z.strictObject({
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
export type ActivityView = z.infer<typeof activityView>;
export const personView = z.strictObject({
  address,
  name: line(80).nullable(),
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

export const historyOperations = {
  'dataset.activity': query(datasetRef, z.array(activityView)),
  'activity.list': query(nothing, z.array(activityView)),
  'activity.export': task(z.strictObject({ path }), z.strictObject({ path: z.string().max(4096).nullable() })),
  'person.list': query(nothing, z.array(personView)),
  'person.name': action(z.strictObject({ address, name: line(80).trim() }), done),
  'outbox.list': query(nothing, z.array(outboxView)),
} as const;
