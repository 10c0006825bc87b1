/**
 * A machine maker collects the readings of its customers' machines in one table, called a fleet.
 * This file creates and checks the invitation that the maker sends to each customer (docs/spec/invited-fleets.md).
 * The invitation holds a secret key, which must never be logged.
 * The customer authenticates the invitation with a code that the maker tells it by phone. The code identifies the maker's account.
 * That account's signature covers everything except the admission (the operator's advance approval of the customer) and the mandate (the
 * customer's authorisation of a delegate, its unattended gateway).
 */
import canonicalize from 'canonicalize';
import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../../crypto/message-box.ts';
import { isDigestSignedBy, signDigest, signerOfDigest } from '../../../platform/rules/chain/signatures.ts';
import { termsSchema } from '../../../platform/rules/market/terms-of-use.ts';
import { invitationExtrasSchema } from '../../../platform/rules/membership/admission.ts';
import { inGroups, isSameCode } from '../../../platform/rules/network/signer-code.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { readTemplate, type Template, templateText } from '../../feeds/rules/template.ts';
import { INVITATION_LENGTH_MAX } from '../../listings/rules/invitation.ts';
import { CUSTOMER_MACHINES_MAX } from './limits.ts';

const FORMAT = 'vouchsafe-invitation-2';

export const mandateSchema = z.strictObject({ delegate: hexOfLength(20), signature: hexOfLength(65) });

/**
 * What the maker asks for. There is deliberately no field for a source, a series, a path, a price or a time, so the maker cannot choose
 * which of the customer's data is sent.
 */
const fleetSchema = z.object({
  /** The secret that opens the mailbox at the storage nodes, through which maker and customer exchange messages. */
  key: hexOfLength(32),
  /** The maker's account, under which it collects the fleet. */
  maker: hexOfLength(20),
  /** The maker's public key, with which the customer encrypts its messages. */
  boxKey: hexOfLength(32),
  /** The columns and periods that the fleet expects, in the format of a template file. */
  template: z.record(z.string(), z.unknown()),
  terms: termsSchema.shape.text.nullable(),
  machinesMax: z.int().min(1).max(CUSTOMER_MACHINES_MAX),
});

/** `network` is the text of the network file. */
const fileSchema = invitationExtrasSchema.extend({
  format: z.literal(FORMAT),
  fleet: fleetSchema,
  signature: hexOfLength(65),
  /** The customer adds this signature to let its delegate use the invitation. */
  mandate: mandateSchema.optional(),
  network: z.string(),
});
export type FleetInvitation = Omit<z.infer<typeof fileSchema>, 'format'>;

export type InvitationKey = Pick<FleetInvitation['fleet'], 'key' | 'maker'>;

export function invitationIdOf({ key, maker }: InvitationKey): Hex {
  return toHex(derived(fromHex(key), 'fleet-id', maker).subarray(0, 8));
}

/**
 * Returns the code that the maker tells its customers by phone: 96 bits of a hash of the maker's address.
 * The network is not part of the hash, and is covered by the maker's signature instead.
 * An operator chooses the network's signer, so a hash of both would let the operator find two files with the same code in 2^48 tries.
 */
export function makerCode(maker: Hex): string {
  return inGroups(toHex(derived(fromHex(maker), 'maker-code')).slice(2, 26));
}

export function boxKeyOf({ privateKey }: ChainAccount, key: Hex): MessageKey {
  return messageKeyFrom(derived(privateKey, 'fleet-box', key));
}

/**
 * Derives the key of a customer's first invitation from the maker's account.
 * A maker who has lost its stored state therefore gets the same mailbox when it invites that customer again.
 */
export function firstKeyOf({ privateKey }: ChainAccount, tableId: Hex, customer: string): Hex {
  return toHex(derived(privateKey, 'fleet-key', tableId, toHex(utf8(nameKey(customer)))));
}

/** Normalises a name for comparison, so that names that differ only in case count as equal. */
export const nameKey = (name: string): string => name.normalize().toLowerCase();

function signedDigest({ invitee, from, fleet, network }: Omit<FleetInvitation, 'signature'>): string {
  const content = utf8(canonicalize({ invitee, from, fleet, network }) ?? '');
  return hashMessage(derived(fromHex(fleet.key), 'fleet-invitation', toHex(content)));
}

interface Offer extends Pick<FleetInvitation['fleet'], 'key' | 'terms' | 'machinesMax'> {
  readonly template: Template;
}

export function signInvitation(
  maker: ChainAccount,
  { key, template, terms, machinesMax }: Offer,
  rest: Pick<FleetInvitation, 'invitee' | 'from' | 'admission' | 'network'>,
): FleetInvitation {
  const boxKey = toHex(boxKeyOf(maker, key).publicKey);
  const fleet = { key, maker: maker.address, boxKey, template: JSON.parse(templateText(template)), terms, machinesMax };
  return { ...rest, fleet, signature: signDigest(maker, signedDigest({ ...rest, fleet })) };
}

export function fleetInvitationText({ invitee, from, admission, fleet, signature, mandate, network }: FleetInvitation): string {
  return `${JSON.stringify({ format: FORMAT, invitee, from, admission, fleet, signature, mandate, network }, null, 2)}\n`;
}

/**
 * Parses an invitation to a fleet, and checks the maker's signature. Returns null if the text is not such an invitation.
 * Does not check the embedded network file.
 * @throws AppError `INVITATION_FALSE`
 */
export function fleetInvitationIn(text: string): FleetInvitation | null {
  const file = text.length > INVITATION_LENGTH_MAX ? undefined : fileSchema.safeParse(tryParseJson(text.trim(), replaceInfinite)).data;
  if (file === undefined) return null;
  const { format: _, ...invitation } = file;
  if (isDigestSignedBy(invitation.fleet.maker, invitation.signature, signedDigest(invitation))) return invitation;
  throw new AppError('INVITATION_FALSE', {
    what: 'This invitation was changed after its sender signed it.',
    consequence: 'Nothing was changed.',
    remedy: 'Ask the sender to send the invitation again.',
  });
}

/** A JSON reviver that replaces an infinite number, such as 1e999, with null, because canonical JSON cannot represent it. */
const replaceInfinite = (_: string, value: unknown) => (typeof value === 'number' && !Number.isFinite(value) ? null : value);

/** @throws AppError `INVITATION_UNREADABLE`, `INVITATION_FALSE`, `TEMPLATE_INVALID` */
export function readFleetInvitation(text: string): FleetInvitation & { readonly template: Template } {
  const invitation = fleetInvitationIn(text);
  if (invitation !== null) return { ...invitation, template: readTemplate(JSON.stringify(invitation.fleet.template)) };
  throw new AppError('INVITATION_UNREADABLE', {
    what: 'This file is not an invitation to a fleet, is damaged, or needs a newer Vouchsafe.',
    consequence: 'Nothing was changed.',
    remedy: 'Update Vouchsafe, or ask the sender to send the invitation again.',
  });
}

/**
 * The hash that a customer signs for its delegate. It covers the maker's address, so the delegate need not check the maker's code again.
 */
const mandateDigest = ({ key, maker }: InvitationKey, delegate: Hex) =>
  hashMessage(derived(fromHex(key), 'fleet-mandate', maker, delegate));

/** Signs a mandate, which lets one delegate supply machines under one invitation on the customer's behalf. */
export function signFleetMandate(customer: ChainAccount, invitation: InvitationKey, delegate: Hex): Hex {
  return signDigest(customer, mandateDigest(invitation, delegate));
}

/**
 * Returns the customer on whose behalf `author` writes, which is the signer of the mandate.
 * If the mandate is missing or malformed, returns the author itself.
 */
export function customerOf(invitation: InvitationKey, author: Hex, mandate: Hex | undefined): Hex {
  return (mandate && signerOfDigest(mandate, mandateDigest(invitation, author))) ?? author;
}

/**
 * Throws unless the user has typed the maker's code.
 * The errors never show the right code, because the user must get it from the maker, and not from the file.
 */
export function requireMakerCode(maker: Hex, enteredCode: string | undefined): void {
  if (enteredCode === undefined)
    throw new AppError('INVITATION_CODE_NEEDED', {
      what: "Anybody could have written this invitation. To check that it is genuine, you need the sender's code.",
      consequence: 'Nothing was sent.',
      remedy: 'Ask the sender for the code by phone. On the command line, add --code CODE.',
    });
  if (!isSameCode(enteredCode, makerCode(maker)))
    throw new AppError('INVITATION_CODE_DIFFERS', {
      what: 'The code that you entered does not match this invitation.',
      consequence: 'Nothing was sent.',
      remedy:
        'Check the code with the sender. If you typed it correctly, do not use this file, because it is not the one that the sender made.',
    });
}
