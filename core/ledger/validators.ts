/**
 * The list of validators, with their keys and addresses, arranged in consensus groups. The genesis document contains the first list.
 * Each membership change replaces the whole list (system-transactions.ts).
 */
import { z } from 'zod';
import { type Format, fields, hash, list, uint } from '../base/binary-format.ts';
import { fromHex } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import { type Sentence, say } from '../base/sentence.ts';
import { groupMembersMax, groupsMax } from '../consensus/limits.ts';
import { type Members, membershipFault, transitionFault } from '../consensus/membership.ts';

const hostLengthMax = 255;
/** A host name or IP address, without characters that could be ambiguous. */
const hostPattern = /^[0-9A-Za-z.:_-]+$/;

const publicKey = z.string().regex(/^0x[0-9a-f]{64}$/, 'must be an Ed25519 key of 32 bytes in lower-case hexadecimal');

export const listedValidatorSchema = z.strictObject({
  key: publicKey,
  transportKey: publicKey,
  host: z.string().min(1).max(hostLengthMax).regex(hostPattern, 'must be a host name or an IP address'),
  port: z.int().min(1).max(65_535),
});

/** A validator's public consensus key, transport key and peer address. */
export type ListedValidator = z.infer<typeof listedValidatorSchema>;

export type ValidatorList = readonly (readonly ListedValidator[])[];

const host: Format<string> = {
  write: (encoder, value) => encoder.text(value),
  read: (decoder) => {
    const value = decoder.text(hostLengthMax);
    if (!hostPattern.test(value)) throw new DecodeError('host must be a name or an IP address');
    return value;
  },
};

const port: Format<number> = {
  write: (encoder, value) => encoder.uint(value, 2),
  read: (decoder) => {
    const value = uint(2).read(decoder);
    if (value === 0) throw new DecodeError('port is 0');
    return value;
  },
};

export const validatorListFormat: Format<ValidatorList> = list(
  list(fields<ListedValidator>({ key: hash as Format<string>, transportKey: hash as Format<string>, host, port }), groupMembersMax),
  groupsMax,
);

/** Returns the validators' public consensus keys, with one list for each group. */
export function membersOf(validators: ValidatorList): Members {
  return validators.map((group) => group.map(({ key }) => fromHex(key)));
}

/** Returns why a validator list is invalid, or null if it is valid. */
export function validatorListFault(validators: ValidatorList): Sentence | null {
  const fault = membershipFault(membersOf(validators));
  if (fault !== null) return fault;
  const keys = validators.flat().map(({ transportKey }) => transportKey);
  return new Set(keys).size === keys.length ? null : say`every transport key must be unique`;
}

/**
 * Returns why the change from `present` to `next` is invalid, or null if it is valid.
 * The two lists must differ in exactly one validator, or in one whole group that is added or removed.
 * This rule protects operators, who make a change by editing a copy of the current list. An attacker could forge entries in that copy.
 * If several validators could change at once, the operator would approve the forged entries along with the intended change.
 */
export function validatorChangeFault(present: ValidatorList, next: ValidatorList): Sentence | null {
  const fault = validatorListFault(next) ?? transitionFault(membersOf(present), membersOf(next));
  if (fault !== null) return fault;
  const nextByKey = new Map(next.flat().map((validator) => [validator.key, validator]));
  const kept = present.flat().filter(({ key }) => nextByKey.has(key));
  const hasOtherKeys = kept.length < present.flat().length || kept.length < nextByKey.size;
  const moved = kept.filter((validator) => !isSameValidator(validator, nextByKey.get(validator.key))).length;
  if (!hasOtherKeys && moved === 0) return say`it changes nothing`;
  return moved > (hasOtherKeys ? 0 : 1) ? say`only one validator may be changed at a time` : null;
}

export function isSameValidator(left: ListedValidator, right: ListedValidator | undefined): boolean {
  return left.key === right?.key && left.transportKey === right.transportKey && left.host === right.host && left.port === right.port;
}
