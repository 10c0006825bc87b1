/**
 * Reads the responses that record.ts has recorded from the real sample. They are in test/e2e/recording, one call on each line.
 * The owner and the buyer have a file each, and `installation` has the calls that do not depend on the active profile.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ErrorView } from '../../../core/platform/operations/shapes.ts';
import type { ChannelName, RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';

export type Role = 'owner' | 'buyer';
export type RecordingName = Role | 'installation';

/** A call has either a response or an error. */
export interface RecordedCall {
  readonly channel: ChannelName;
  readonly request: Readonly<Record<string, unknown>>;
  readonly response?: unknown;
  readonly error?: ErrorView;
}

/** The ids and names of the recorded things. */
export interface RecordedIds {
  readonly owner: string;
  readonly buyer: string;
  readonly network: string;
  /** The sample's dataset. It is sold, listed and on offer. */
  readonly dataset: string;
  /** Only imported. */
  readonly newDataset: string;
  readonly sharedDataset: string;
  readonly paidRequest: string;
  readonly paidOffer: string;
  readonly offeredRequest: string;
  readonly openOffer: string;
  /** It has no offer, and the owner's datasets fit. */
  readonly openRequest: string;
  readonly listing: string;
  readonly feedListing: string;
  readonly feed: string;
  readonly source: string;
  readonly subscription: string;
  /** Its partner has the data. */
  readonly share: string;
  /** It has no partner yet. */
  readonly invitedShare: string;
  readonly fleet: string;
  readonly machine: string;
  readonly block: string;
}

const folder = join(import.meta.dirname, '../recording');
const read = (name: string) => JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8'));

/** `nowMs` is the end of the recording. The clock of a recorded screen stands still at that time. */
export const { ids, nowMs }: { readonly ids: RecordedIds; readonly nowMs: number } = read('sample');

export const recordings: Readonly<Record<RecordingName, readonly RecordedCall[]>> = {
  installation: read('installation'),
  owner: read('owner'),
  buyer: read('buyer'),
};

/**
 * Returns the recorded call that is closest to a request. No field that both requests have may differ.
 * A recording therefore still answers when a screen begins to send a further field.
 */
export function findCall(role: Role, channel: ChannelName, request: object): RecordedCall | undefined {
  const asked = Object.entries(request).filter(([, value]) => value !== undefined);
  const fitting = [...recordings[role], ...recordings.installation].filter(
    (call) =>
      call.channel === channel &&
      asked.every(([field, value]) => !(field in call.request) || isDeepStrictEqual(call.request[field], value)),
  );
  // A field that only the recorded request has may have narrowed its response, so it counts against the call.
  const closeness = (call: RecordedCall) => Object.keys(call.request).reduce((sum, field) => sum + (field in request ? 1 : -1), 0);
  return fitting.toSorted((one, other) => closeness(other) - closeness(one))[0];
}

/** Returns a copy of a recorded response, for a test to change. */
export function recorded<Name extends ChannelName>(role: Role, channel: Name, request: Partial<RequestOf<Name>>): ResponseOf<Name> {
  const call = findCall(role, channel, request as object);
  if (call === undefined || call.error !== undefined)
    throw new Error(`The recording lacks ${channel} ${JSON.stringify(request)} of the ${role}.`);
  return structuredClone(call.response) as ResponseOf<Name>;
}
