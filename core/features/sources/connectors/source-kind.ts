/**
 * A source is a connection through which readings enter Vouchsafe. This is the interface that each kind of source implements, such as MQTT,
 * OPC UA or a folder (see kinds.ts). A source runs in its own child process, and writes readings to its journal, a store on disk. A kind
 * provides a `SourceKind`, and receives a `SourceContext` when it starts.
 */

import { AppError } from '../../../base/app-error.ts';
import type { LocalizedText } from '../../../base/sentence.ts';
import type { Preset } from '../../../dataset/import/preset.ts';
import type { Rule } from '../../../dataset/readings/machine-readings.ts';
import type { Page, SearchRequest } from '../../../platform/operations/page.ts';
import type { JournalWriter } from '../journal/journal-writer.ts';
import type { JournalLocation } from '../journal/segment.ts';
import type { LiveValueView, MachineAccess, MachineItemView, PreviewView } from '../operations/machines.ts';
import type { DateWait } from './date-wait.ts';
import type { Pin, PinnedChoice } from './pins.ts';

export interface SourceAddress {
  /** A URL, or the absolute path of a folder. */
  readonly address: string;
  /** The files of a listener's certificate and private key. */
  readonly tls?: { readonly certificate: string; readonly key: string } | undefined;
}

/** A certificate and its private key, both in PEM. They are in memory only: no library may write them to a file. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

/** How to reach a machine and log in. Certificates and keys are given by their content, and not by their paths. */
export interface MachineTarget extends Readonly<MachineAccess> {
  readonly address: string;
  readonly timeField?: string | undefined;
  readonly rules?: readonly Rule[] | undefined;
  /** Our own client certificate, if the kind has {@link SourceKind.makeOwnCertificate}. */
  readonly own?: KeyPair | undefined;
  /** Whether a source has a session with this `clientId`, which browsing must not end. */
  readonly isClientIdInUse?: boolean;
}

/** A change to these settings restarts the source's process. */
export interface MachineSettings extends MachineTarget {
  /** 16 hexadecimal digits that stay the same for the source's life. */
  readonly id: string;
  readonly picks: readonly string[];
  /** The pins say where each selected OPC UA variable (each pick) was last found. If a pick has several pins, the last one counts. */
  readonly pins?: readonly Pin[] | undefined;
  readonly historyFromMs?: number | undefined;
  readonly rebirth?: boolean | undefined;
  /** Series that the owner continues with another sensor: readings that arrive under the name `from` are stored in `series`. */
  readonly continued?: readonly { readonly series: string; readonly from: string }[] | undefined;
}

/** An open connection through which the user browses a machine's values. It stores nothing, and leaves no session at the machine. */
export interface Explorer {
  readonly isEncrypted: boolean;
  /**
   * Lists or searches the items below `parent`. `note` warns the user if the list is incomplete.
   * @throws AppError `MACHINE_*` if the connection is lost
   */
  browse(parent: string | null, request: SearchRequest): Promise<Page<MachineItemView> & { readonly note: LocalizedText | null }>;
  watch(ids: readonly string[]): Promise<LiveValueView[]>;
  /** Shows how `rules` would decode the recent values of a topic, a series or a variable. */
  preview?(id: string, rules: readonly Rule[]): Promise<PreviewView>;
  /** Returns one pin for each id, in order. */
  pin?(ids: readonly string[]): Promise<Pin[]>;
  close(): Promise<void>;
}

export interface SourceSettings extends SourceAddress {
  /** Set for the kinds that connect to a machine. */
  readonly machine?: MachineSettings | undefined;
  /** The SHA-256 of the token that writers must show, in hex. */
  readonly tokenHash: string | null;
  /** The quality rules of a source that listens for InfluxDB writes. */
  readonly rules?: readonly Rule[] | undefined;
  readonly presets: readonly Preset[];
  /** The name of the preset (saved import settings) for all files of a folder. Without it, a file's column names choose the preset. */
  readonly preset?: string | undefined;
}

export interface SourceContext {
  readonly location: JournalLocation;
  readonly journal: JournalWriter;
  /** A source must store no reading while it waits for the date. */
  readonly dateWait: DateWait;
  /** Returns the current settings. The token and the presets can change while the source runs. */
  settings(): SourceSettings;
  /** Shows the user the error that prevents readings from arriving. Null clears the error. */
  report(blockingError: unknown): void;
  /** Shows the user notes about the source, such as the sampling rate that the machine has granted. They replace the earlier notes. */
  inform?(notes: readonly LocalizedText[]): void;
  /** Stores these settings, without a restart. */
  remember?(choice: PinnedChoice): void;
}

export interface SourceKind {
  readonly hasToken?: true;
  readonly usesPresets?: true;
  /** Set if the machine cannot list its values, so that each value appears only with its first message. */
  readonly discoversByListening?: true;
  /** Set if a login can use a user name or a certificate, but not both. The value is the error text for giving both. */
  readonly singleLogin?: LocalizedText;
  checkChoice?(choice: Pick<MachineSettings, 'picks' | 'timeField' | 'historyFromMs' | 'rules' | 'rebirth' | 'clientId' | 'alpn'>): void;
  /** Checks a new source, and returns the address to store. It runs in the parent process, so it must not load heavy libraries. */
  check(given: SourceAddress): Promise<string>;
  /**
   * Starts recording, in the source's own process. Resolves once the source is running, and the recording continues until the process ends.
   */
  start(context: SourceContext): Promise<void>;
  /**
   * Opens a connection for browsing, in a process without a journal. Only the kinds that connect to a machine have this method.
   * @throws AppError of machine-errors.ts
   */
  explore?(target: MachineTarget): Promise<Explorer>;
  /**
   * Creates the client certificate by which machines recognise us.
   * Runs in a source's process, once for each home (the folder with one user's keys and data).
   */
  makeOwnCertificate?(): Promise<KeyPair>;
}

export function choiceInvalid(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('SOURCE_CHOICE_INVALID', { what, consequence: 'Nothing was done.', remedy });
}

export function addressInvalid(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('SOURCE_ADDRESS_INVALID', { what, consequence: 'The source takes no readings.', remedy });
}
