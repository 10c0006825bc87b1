/** The option of every command that can upload readings without a seal. */
import { Option } from 'commander';

export interface UnsealedOptions {
  readonly acceptUnsealed?: boolean;
}

export function acceptUnsealedOption(): Option {
  return new Option(
    '--accept-unsealed',
    "agree to send readings unsealed although they are also in a sealed share; the network's operator can then read them",
  );
}
