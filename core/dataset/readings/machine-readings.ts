/**
 * Types for the decoders that turn a machine's messages, such as those of MQTT or OPC UA, into readings (docs/spec/sources.md#machines).
 * A decoder takes a `Message`, applies the owner's `Rule` for it, and passes the readings to a `ChangeSink`.
 */

import type { listChoices } from '../../base/list-choices.ts';
import type { ReadingSink, ReadingValue, SeriesName } from './readings.ts';

/** Receives decoded readings. Unlike a plain `ReadingSink`, it also supports machines that report a value only when it changes. */
export interface ChangeSink extends ReadingSink {
  /** Like `add`, but the value stays valid until the series' next change, or until `lose` is called. */
  change(series: SeriesName, ms: number, ns: number, value: ReadingValue): void;
  /**
   * Reports that the series has no value from now on, because its quality is bad, its device is offline, or a message was missed.
   * If that may have happened earlier, `sinceMs` is the last time at which the value was certain, and the value is withdrawn from then on.
   */
  lose(series: SeriesName, sinceMs?: number): void;
}

/** How the owner wants a topic or variable to be read. The first rule that matches counts. A field is a path with dots. */
export interface Rule {
  /** A topic filter, a listener's measurement, or the id or series of an OPC UA variable. */
  readonly match: string;
  /** Where a reading's time comes from: a field, or `arrival`. With OPC UA, it is `source`, `server` or `arrival`. */
  readonly time?: string | undefined;
  /** The fields that tell sensors apart. An empty list means that none does. */
  readonly sensor?: readonly string[] | undefined;
  /** The field that holds the quality code, or `none` to ignore quality. */
  readonly quality?: string | undefined;
  /** The codes of good quality. All others are bad. */
  readonly good?: readonly string[] | undefined;
  /** How to read a long JSON array: for example as samples of one sensor, or as one series per position. */
  readonly lists?: (typeof listChoices)[number] | undefined;
  /** The number of samples per second, given as a number or as the field that holds it. */
  readonly sampleRate?: string | undefined;
}

export interface Message {
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly arrivalMs: number;
  /** Whether the broker had kept the message from before the subscription. Its age is unknown, unless it has a time of its own. */
  readonly isRetained: boolean;
  /** Whether the message may have waited at the broker or on its way. Its arrival then says nothing about its time. */
  readonly isLate?: boolean;
}
