/**
 * A status message tells a maker how the machines at one computer of a customer are doing now (docs/spec/alarms.md#status-messages).
 * The customer signs it, and encrypts it for the maker alone.
 * Invariant: its size depends only on the numbers of machines and columns, so the size shows no state and no value.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { concatBytes, fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { Random } from '../../../base/ports.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { boxOverheadBytes, sealBox } from '../../../crypto/message-box.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { COLUMNS_MAX, machineStatusSchema, statusTime } from '../../alarms/rules/machine-status.ts';
import { slotName } from '../../channels/rules/channel.ts';
import { boxKeyOf, type InvitationKey } from './invitation.ts';
import { labelOf, openUntrustedBox } from './letters.ts';
import { CUSTOMER_MACHINES_MAX } from './limits.ts';

const PURPOSE = 'fleet-status';
const SIGNATURE_BYTES = 65;
const SPACE = 0x20;
/** The longest JSON of each part, without optional fields. */
const PART_BYTES = { header: 96, machine: 72, column: 128 };

export const statusSchema = z.object({
  atMs: statusTime,
  /** The version of the customer's program. Null, and without machines, if the customer has stopped its status messages. */
  version: z
    .string()
    .regex(/^\d[\w.+-]{0,31}$/)
    .nullable(),
  machines: z.array(machineStatusSchema).max(CUSTOMER_MACHINES_MAX),
});
export type Status = z.infer<typeof statusSchema>;

export const statusSlotName = (invitationKey: Hex) => slotName(invitationKey, 'status');

function jsonBytes(machines: number, columns: number): number {
  return PART_BYTES.header + machines * PART_BYTES.machine + Math.min(machines * columns, COLUMNS_MAX) * PART_BYTES.column;
}

export const statusBytes = (machines: number, columns: number) => boxOverheadBytes + SIGNATURE_BYTES + jsonBytes(machines, columns);

const digestOf = ({ key, maker }: InvitationKey, json: Uint8Array) =>
  hashMessage(derived(fromHex(key), PURPOSE, maker, toHex(sha256(json))));

/** `columns` is the number of the template's columns. If they do not all fit, the last ones are left out. */
export function sealStatus(
  random: Random,
  author: ChainAccount,
  invitation: InvitationKey & { readonly boxKey: Hex },
  status: Status,
  columns: number,
): Promise<Uint8Array> {
  const fitting = Math.min(columns, Math.floor(COLUMNS_MAX / status.machines.length));
  const machines = status.machines.map((machine) => ({ ...machine, columns: machine.columns.slice(0, fitting) }));
  const json = new Uint8Array(jsonBytes(machines.length, columns)).fill(SPACE);
  const encode = (entries: Status['machines']) => utf8(JSON.stringify(statusSchema.parse({ ...status, machines: entries })));
  let text = encode(machines);
  // The optional fields only explain a state, so they give way if the values are so long that they leave no room.
  if (text.length > json.length) text = encode(machines.map(({ shareId, state, columns }) => ({ shareId, state, columns })));
  assert(text.length <= json.length, 'the schema bounds the size of a status');
  json.set(text);
  const signature = fromHex(signDigest(author, digestOf(invitation, json)));
  return sealBox(random, fromHex(invitation.boxKey), labelOf(invitation, author.address, PURPOSE), concatBytes(signature, json));
}

/** Returns null unless `author` has written a valid status for the invitation with this key. */
export async function openStatus(maker: ChainAccount, key: Hex, author: Hex, message: Uint8Array): Promise<Status | null> {
  const invitation = { key, maker: maker.address };
  const opened = await openUntrustedBox(boxKeyOf(maker, key), labelOf(invitation, author, PURPOSE), message);
  if (opened === null || opened.length < SIGNATURE_BYTES) return null;
  const json = opened.subarray(SIGNATURE_BYTES);
  if (!isDigestSignedBy(author, toHex(opened.subarray(0, SIGNATURE_BYTES)), digestOf(invitation, json))) return null;
  return statusSchema.safeParse(tryParseJson(new TextDecoder().decode(json))).data ?? null;
}
