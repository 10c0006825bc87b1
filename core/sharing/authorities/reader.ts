/** The port for reading the contract `Authorities`. It reads only final blocks. */
import type { Hex } from '../../base/bytes.ts';
import type { AuthoritiesCall } from './calls.ts';

/** The contract's state at one block. */
export interface AuthoritiesState {
  /** The number of final changes. It is 0 until the first shares are published. */
  readonly changes: number;
  /** The authorities in the order of their shares. */
  readonly accounts: readonly Hex[];
  readonly threshold: number;
  /** The encoded twins and sealed shares. */
  readonly shares: Hex;
  /** The SHA-256 of the current network file, or null while the operator's signature decides which file is valid. */
  readonly networkFile: Hex | null;
  /** The time of that block in Unix seconds, or 0 if the time is unknown. */
  readonly blockSeconds: number;
}

/** @throws AppError `CHAIN_UNREACHABLE` */
export interface AuthoritiesReader {
  state(): Promise<AuthoritiesState>;
  isMade(call: AuthoritiesCall): Promise<boolean>;
}
