/** What a kind of source must provide, and what it gets. kinds.ts lists the kinds. */

import { AppError } from '../../base/app-error.ts';
import type { Said } from '../../base/sentence.ts';
import type { Preset } from '../../dataset/import/preset.ts';
import type { JournalWriter } from '../journal/journal-writer.ts';
import type { JournalPlace } from '../journal/segment.ts';

export interface SourceAddress {
  /** A URL, or the absolute path of a folder. */
  readonly address: string;
  /** The files of a listener's certificate and private key. */
  readonly tls?: { readonly certificate: string; readonly key: string } | undefined;
}

export interface SourceSettings extends SourceAddress {
  /** The SHA-256 of the token that writers must show, in hex. */
  readonly tokenHash: string | null;
  readonly presets: readonly Preset[];
  /** The preset for all files. Without it, a file's column names choose the preset. */
  readonly preset?: string | undefined;
}

export interface SourceContext {
  readonly place: JournalPlace;
  readonly journal: JournalWriter;
  /** The token and the presets can change while the source runs. */
  settings(): SourceSettings;
  /** Shows the user what keeps readings from arriving. Null means that nothing does. */
  report(obstacle: unknown): void;
}

export interface SourceKind {
  /** Checks a new source in the member's process, and returns the address to store. It must not load heavy libraries. */
  check(given: SourceAddress): Promise<string>;
  /** Runs in the source's own process. Resolves when the source works; it then goes on until the process ends. */
  start(context: SourceContext): Promise<void>;
}

export function addressInvalid(what: Said, remedy: Said): AppError {
  return new AppError('SOURCE_ADDRESS_INVALID', { what, consequence: 'The source takes no readings.', remedy });
}
