/**
 * A machine maker and each customer who sends readings to its fleet (the maker's table of many machines) exchange messages, called letters,
 * through a mailbox at the storage nodes (docs/spec/invited-fleets.md). The customer's letter lists its machines, and the maker's letter
 * says which of them have joined. Each letter holds its author's whole state, and not just a change. This file defines the letters and
 * encrypts them. The mailbox proves who has written them.
 */
import { z } from 'zod';
import { fallBackTo } from '../../../base/app-error.ts';
import { concatBytes, fromHex, type Hex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { isVisibleName } from '../../../base/names.ts';
import type { Random } from '../../../base/ports.ts';
import { visibleText } from '../../../base/visible-text.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { type BoxLabel, type MessageKey, messageKeyFrom, openBox, sealBox } from '../../../crypto/message-box.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { templateSchema } from '../../feeds/rules/template.ts';
import { boxKeyOf, type InvitationKey, invitationIdOf } from './invitation.ts';
import { CUSTOMER_MACHINES_MAX, DECISIONS_MAX, MACHINE_NAME_MAX, refusalCauses, SECOND_USES_MAX } from './limits.ts';

/**
 * Whether a customer may give a machine this name.
 * The fleet calls the machine `customer/machine`, so with a slash the name could pass for one of another customer's machines.
 */
export const isMachineName = (name: string): boolean =>
  name !== '' &&
  name.length <= MACHINE_NAME_MAX &&
  name === name.trim() &&
  // Refuse invisible characters. They are replaced in user input, so the maker could never enter the name to remove the machine.
  name === visibleText(name) &&
  isVisibleName(name) &&
  !name.includes('/');

const offeredMachineSchema = z.object({
  name: z.string().refine(isMachineName),
  state: z.enum(['running', 'paused', 'ended']),
  /**
   * The secrets with which the maker subscribes to the machine's readings.
   * All other details are in the signed listing that `listingId` names.
   */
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
  /** The customer's signed authorisation. Set only if its delegate (an unattended gateway) wrote the letter. */
  mandate: hexOfLength(65).optional(),
  machines: z.array(offeredMachineSchema).max(CUSTOMER_MACHINES_MAX),
});
export type CustomerLetter = z.infer<typeof customerLetterSchema>;

/**
 * The maker's letter. It contains no names, because anybody who has the invitation file can read it.
 * `bound` is the account that counts as the customer, and `secondUses` are other accounts that have used the invitation.
 */
export const makerLetterSchema = z.object({
  version: z.literal(1),
  bound: hexOfLength(20).nullable(),
  secondUses: z.array(hexOfLength(20)).max(SECOND_USES_MAX),
  isWithdrawn: z.boolean(),
  template: templateSchema,
  machinesMax: z.int().min(1).max(CUSTOMER_MACHINES_MAX),
  /** The maker's decision on each machine, which `shareId` identifies. A null `refusal` means that the machine has joined. */
  decisions: z.array(z.object({ shareId: hexOfLength(8), refusal: z.enum(refusalCauses).nullable() })).max(DECISIONS_MAX),
});
export type MakerLetter = z.infer<typeof makerLetterSchema>;

/**
 * Returns the label that ties an encrypted letter to its mailbox and author.
 * A letter that is copied into another mailbox, or under another author, then fails to decrypt.
 */
export function labelOf(invitation: InvitationKey, author: Hex, purpose: BoxLabel['purpose'] = 'fleet-letter'): BoxLabel {
  return { purpose, context: concatBytes(fromHex(invitationIdOf(invitation)), fromHex(author)) };
}

/** Derives the key for the maker's letters. Everybody who holds the invitation can derive it. */
const holdersKey = ({ key }: InvitationKey) => messageKeyFrom(derived(fromHex(key), 'fleet-holders'));

/** Like `openBox`, but a newer format counts as invalid, because a storage node or anybody who has the invitation can claim one. */
export function openUntrustedBox(key: MessageKey, label: BoxLabel, box: Uint8Array): Promise<Uint8Array | null> {
  return openBox(key, label, box).catch(fallBackTo(null, 'BOX_NEWER_VERSION'));
}

async function open<Letter>(key: MessageKey, label: BoxLabel, box: Uint8Array, schema: z.ZodType<Letter>): Promise<Letter | null> {
  const bytes = await openUntrustedBox(key, label, box);
  return bytes && (schema.safeParse(tryParseJson(new TextDecoder().decode(bytes))).data ?? null);
}

/** Encrypts a customer's letter for the maker alone, because it holds the secrets for access to the machines' data. */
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

/**
 * Decrypts the maker's letter, or returns null if it is invalid.
 * Anybody who has the invitation can encrypt such a letter, so the caller must have checked the maker's signature.
 */
export function openMakerLetter(invitation: InvitationKey, box: Uint8Array): Promise<MakerLetter | null> {
  return open(holdersKey(invitation), labelOf(invitation, invitation.maker), box, makerLetterSchema);
}
