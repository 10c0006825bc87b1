/** A validator list with twelve validators in four groups. They use the same keys as the members in the consensus simulator. */
import { toHex } from '../../../core/base/bytes.ts';
import type { ListedValidator, ValidatorList } from '../../../core/ledger/validators.ts';
import { ed25519Keys } from '../../simulator/keys.ts';

export const listed = (number: number): ListedValidator => ({
  key: toHex(ed25519Keys.publicKey(number)),
  transportKey: `0x${(number + 1).toString(16).padStart(64, '0')}`,
  host: 'validator.example',
  port: 1 + number,
});
export const validators: ValidatorList = [0, 3, 6, 9].map((first) => [first, first + 1, first + 2].map(listed));
