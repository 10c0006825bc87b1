/** The option of every command that can upload readings without a seal. */
import { Option } from 'commander';

export interface UnsealedOptions {
  readonly acceptUnsealed?: boolean;
}

export function acceptUnsealedOption(): Option {
  return new Option('--accept-unsealed', 'agree that readings of a sealed share leave without a seal, so the operator can read them');
}
