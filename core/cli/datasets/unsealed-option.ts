/**
 * Defines the option `--accept-unsealed`. A *sealed* share is encrypted so that only its owner and partners can read it.
 * If the same readings are also uploaded without a seal, the network's operator can read them.
 * Every command that can do so has this option, with which the owner consents.
 */
import { Option } from 'commander';

export interface UnsealedOptions {
  readonly acceptUnsealed?: boolean;
}

export function acceptUnsealedOption(): Option {
  return new Option(
    '--accept-unsealed',
    "agree that the network's operator can read this data; needed if the same readings are in a sealed share, which is encrypted for your partners",
  );
}
