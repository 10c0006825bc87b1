/**
 * What a maker and its customer write into their mailbox (docs/spec/invited-fleets.md). A letter holds its author's whole state.
 * The mailbox proves who has written a letter. This file decides who can read it.
 */
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { concatBytes, fromHex, type Hex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { isVisibleName } from '../../base/names.ts';
import type { Random } from '../../base/ports.ts';
import { visibleText } from '../../base/visible-text.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { type BoxLabel, type MessageKey, messageKeyFrom, openBox, sealBox } from '../../crypto/message-box.ts';
import { hexOfLength } from '../enrolment.ts';
import { derived } from '../listings/listing.ts';
import { templateSchema } from '../listings/template.ts';
import { boxKeyOf, type InvitationKey, invitationIdOf } from './invitation.ts';
import { CUSTOMER_MACHINES_MAX, DECISIONS_MAX, MACHINE_NAME_MAX, refusalCauses, SECOND_USES_MAX } from './limits.ts';

/** Without a slash, no customer can name a machine into another customer's names. */
export const isMachineName = (name: string): boolean =>
  name !== '' &&
  name.length <= MACHINE_NAME_MAX &&
  name === name.trim() &&
  // Operations replace such characters, so the maker could not name the machine to remove it.
  name === visibleText(name) &&
  isVisibleName(name) &&
  !name.includes('/');

const offeredMachineSchema = z.object({
  name: z.string().refine(isMachineName),
  state: z.enum(['running', 'paused', 'ended']),
  /** The secrets of the machine's share. Its signed listing says all the rest. */
  share: z.object({
    shareId: hexOfLength(8),
    key: hexOfLength(32),
    listingId: hexOfLength(32),
    secret: hexOfLength(32),
    fromMs: z.int().min(0).max(8.64e15).nullable(),
  }),
  /** How many of the template's columns the customer has decided on, and the positions of those that it does not supply. */
  answered: z.int().min(0),
  declined: z.array(z.int().min(0)),
});
export type OfferedMachine = z.infer<typeof offeredMachineSchema>;

export const customerLetterSchema = z.object({
  version: z.literal(1),
  /** Only in a delegate's letter. */
  mandate: hexOfLength(65).optional(),
  machines: z.array(offeredMachineSchema).max(CUSTOMER_MACHINES_MAX),
});
export type CustomerLetter = z.infer<typeof customerLetterSchema>;

/** Every holder of the file can read it, so it has no names. */
export const makerLetterSchema = z.object({
  version: z.literal(1),
  bound: hexOfLength(20).nullable(),
  secondUses: z.array(hexOfLength(20)).max(SECOND_USES_MAX),
  isWithdrawn: z.boolean(),
  template: templateSchema,
  machinesMax: z.int().min(1).max(CUSTOMER_MACHINES_MAX),
  /** By the id of the share. A machine without a refusal has joined. */
  decisions: z.array(z.object({ shareId: hexOfLength(8), refusal: z.enum(refusalCauses).nullable() })).max(DECISIONS_MAX),
});
export type MakerLetter = z.infer<typeof makerLetterSchema>;

/** A box that was copied into another mailbox, or under another author, does not open. */
function labelOf(invitation: InvitationKey, author: Hex): BoxLabel {
  return { purpose: 'fleet-letter', context: concatBytes(fromHex(invitationIdOf(invitation)), fromHex(author)) };
}

const holdersKey = ({ key }: InvitationKey) => messageKeyFrom(derived(fromHex(key), 'fleet-holders'));

async function open<Letter>(key: MessageKey, label: BoxLabel, box: Uint8Array, schema: z.ZodType<Letter>): Promise<Letter | null> {
  const bytes = await openBox(key, label, box).catch((error: unknown) => {
    // Any holder of the file can write such a box.
    if (isAppError(error, 'BOX_NEWER_VERSION')) return null;
    throw error;
  });
  return bytes && (schema.safeParse(tryParseJson(new TextDecoder().decode(bytes))).data ?? null);
}

/** The letter holds the secrets of shares, so only the maker can open it. */
export function sealCustomerLetter(
  random: Random,
  invitation: InvitationKey & { readonly boxKey: Hex },
  author: Hex,
  letter: CustomerLetter,
) {
  return sealBox(random, fromHex(invitation.boxKey), labelOf(invitation, author), utf8(JSON.stringify(letter)));
}

/** Returns null for a letter that is invalid, or that a newer program has written. */
export function openCustomerLetter(maker: ChainAccount, key: Hex, author: Hex, box: Uint8Array): Promise<CustomerLetter | null> {
  return open(boxKeyOf(maker, key), labelOf({ key, maker: maker.address }, author), box, customerLetterSchema);
}

export function sealMakerLetter(random: Random, invitation: InvitationKey, letter: MakerLetter): Promise<Uint8Array> {
  return sealBox(random, holdersKey(invitation).publicKey, labelOf(invitation, invitation.maker), utf8(JSON.stringify(letter)));
}

/** Any holder of the file can make such a box. The caller must have checked that the maker has signed it. */
export function openMakerLetter(invitation: InvitationKey, box: Uint8Array): Promise<MakerLetter | null> {
  return open(holdersKey(invitation), labelOf(invitation, invitation.maker), box, makerLetterSchema);
}
