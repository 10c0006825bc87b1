/** The port for reading the contract `Authorities`. It reads only final blocks. */
import type { Hex } from '../../base/bytes.ts';
import type { AuthoritiesCall } from './calls.ts';

/** The contract's state at one block. */
export interface AuthoritiesState {
  /** The number of completed changes to the authorities or their shares. It is 0 until the first shares are published. */
  readonly changes: number;
  /** The authorities in the order of their shares. */
  readonly accounts: readonly Hex[];
  readonly threshold: number;
  /** The authorities' encrypted shares and the public points Ha and Hb, as `encodePublishedShares` writes them. */
  readonly shares: Hex;
  /** The SHA-256 of the current network file, or null before the hand-over. Until then, the operator's signature makes a file valid. */
  readonly networkFile: Hex | null;
  /** The time of that block in Unix seconds, or 0 if the time is unknown. */
  readonly blockSeconds: number;
}

/** @throws AppError `CHAIN_UNREACHABLE` */
export interface AuthoritiesReader {
  state(): Promise<AuthoritiesState>;
  isMade(call: AuthoritiesCall): Promise<boolean>;
}
