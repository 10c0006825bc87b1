/**
 * Declares the calls with which an owner manages sources (docs/spec/sources.md).
 * A source collects readings from a machine, from a folder, or from a listener to which machines write.
 * It stores them in its journal, as one series for each sensor. A feed can then sell these series.
 * Each call has a request schema and a response schema. The app runs these calls in a background process, the `delegate`.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { type Sentence, say } from '../../../base/sentence.ts';
import { healthView } from '../../../platform/operations/health.ts';
import { delegate } from '../../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../../platform/operations/page.ts';
import {
  done,
  errorView,
  line,
  localId,
  localizedText,
  nothing,
  path,
  seriesName,
  shortName,
} from '../../../platform/operations/shapes.ts';
import { keyPairTokens, machineAccess, machineChoice, machineView, rule, sourceUrl, timeFieldChange } from './machines.ts';

export const sourceRef = z.strictObject({ name: shortName });

/** Readings of one series that were rejected for the same reason, or that are stored with a warning. */
export const problemView = z.strictObject({
  code: line(40),
  /** The affected series. If none is known, this is the topic, node or file instead. */
  series: line(300).nullable(),
  why: localizedText,
  example: line(200).nullable(),
  count: z.int(),
  lastMs: z.int(),
  isStored: z.boolean(),
  /** The names of the feeds that sell the affected series. */
  feeds: z.array(z.string()),
  /** Whether the problem is a question that the owner has yet to answer. */
  isOpen: z.boolean(),
  /** Set if a repair has confirmed the doubt, so feeds and imports leave out the stored readings. */
  isLeftOut: z.boolean().optional(),
  step: localizedText,
  action: z.enum(['rule', 'answer', 'reset', 'continue', 'rebirth', 'pick']).nullable(),
});
export type ProblemView = z.infer<typeof problemView>;

export const gapView = z.strictObject({
  fromMs: z.int(),
  toMs: z.int(),
  reason: z.enum(['offline', 'lost-session', 'overflow']),
  why: localizedText,
  series: line(300).nullable(),
  count: z.int(),
});

export const sourceView = z.strictObject({
  name: line(80),
  kind: line(20),
  /** The source's URL or folder. */
  address: line(4096),
  /** Whether machines write with https. */
  hasTls: z.boolean(),
  /** `stopped`: the program that collects the readings is not running. `full`: the journal accepts no more readings. */
  state: z.enum(['stopped', 'waiting', 'receiving', 'silent', 'full', 'failed']),
  series: z.int(),
  /** The readings in the journal, and the times of the first and the last of them. */
  readings: z.int(),
  firstMs: z.int().nullable(),
  lastMs: z.int().nullable(),
  lastArrivalMs: z.int().nullable(),
  bytes: z.int(),
  /** Null if the readings have no age limit. */
  keepDays: z.int().nullable(),
  keepBytes: z.int(),
  /** Readings that were rejected, such as those with a time in the future. */
  setAside: z.array(z.strictObject({ reason: localizedText, count: z.int() })),
  /** Open questions come first. */
  problems: z.array(problemView),
  /** The times in which readings may have been lost, newest first. */
  gaps: z.array(gapView),
  /** The connection settings that the machine has granted, such as the length of its queue. */
  facts: z.array(localizedText),
  /** The owner's rules for a machine or a listener. */
  rules: z.array(rule),
  continued: z.array(z.strictObject({ series: line(300), from: line(300) })),
  /** What keeps readings from arriving, or otherwise the first open question. */
  obstacle: errorView.nullable(),
  health: healthView,
  /** Null for a listener or a folder. */
  machine: machineView.nullable(),
});
export type SourceView = z.infer<typeof sourceView>;

export const sourceSeriesView = z.strictObject({
  name: line(300),
  kind: z.enum(['number', 'text']),
  unit: line(100).nullable(),
  readings: z.int(),
  lastMs: z.int(),
  last: line(300),
});
export type SourceSeriesView = z.infer<typeof sourceSeriesView>;

/** Says which readings a series will lack if it is continued with those of `from`. */
export function continuationNote({ name, lastMs }: SourceSeriesView, from: string): Sentence {
  return say`Only new readings of "${from}" are taken over. So "${name}" stays empty from ${new Date(lastMs)} until now, and its feeds send no values for that time.`;
}

/** A machine needs this token to write to a source. It gives no right to read. */
const withToken = sourceView.extend({ token: line(200).nullable() });

/**
 * What to read from a machine, and how to log in. `connectionId` reuses the login of a successful `source.connect`.
 * A login in `access` is used without a test.
 */
const machineRequest = machineChoice.extend({ connectionId: localId.optional(), access: machineAccess.optional() });
const tls = z.strictObject({ certificate: path, key: path }).optional();
/** The oldest readings are deleted beyond these limits. A null `keepDays` means no age limit. */
const limits = { keepDays: z.int().min(1).nullish(), keepBytes: z.int().min(1).optional() };

export const sourceOperations = {
  /**
   * Adds a source. `url` may also be a folder.
   * A listener that other computers can reach needs `tls`, the files of its certificate and its key.
   */
  'source.add': delegate.task(
    sourceRef.extend({
      url: path,
      preset: z.string().optional(),
      ...limits,
      tls,
      ...machineRequest.shape,
    }),
    withToken,
    {
      cancellable: false,
      withoutDelegate: 'create',
      // If `url` is null, a dialog asks for a folder.
      windowRequest: (request) => request.omit({ access: true }).extend({ url: sourceUrl.nullable(), tls: keyPairTokens.optional() }),
      windowResponse: (response) => response.nullable(),
    },
  ),
  /** Changes a source's address, its login, its limits or what it takes from a machine. `picks` replaces the earlier ones. */
  'source.change': delegate.action(
    sourceRef.extend({ url: path.optional(), tls, ...limits, ...machineRequest.shape, timeField: timeFieldChange }),
    sourceView,
    {
      windowRequest: (request) => request.omit({ access: true }).extend({ url: sourceUrl.optional(), tls: keyPairTokens.optional() }),
    },
  ),
  /**
   * A source asks its owner about ambiguous readings. This call answers all open questions that match `series` and `code`. `keep` continues
   * as before, without a warning. `split` reads the series in question as a newly added source would. For files that cover the same time,
   * `split` means that they come from different sensors, and `replace` that one file corrects the other.
   */
  'source.answer': delegate.action(
    sourceRef.extend({ series: seriesName.optional(), code: line(40).optional(), answer: z.enum(['keep', 'split', 'replace']) }),
    sourceView,
  ),
  /** Restarts a series with its next reading. Its earlier readings can then no longer be read. Fails while a feed sells the series. */
  'source.resetSeries': delegate.action(sourceRef.extend({ series: seriesName }), sourceView),
  /** From now on, stores the readings that arrive for the series `from` in `series`. A null `from` ends this redirection. */
  'source.continueSeries': delegate.action(sourceRef.extend({ series: seriesName, from: seriesName.nullable() }), sourceView),
  'source.list': delegate.query(nothing, z.array(sourceView), ['sources'], { withoutDelegate: 'empty' }),
  'source.get': delegate.query(sourceRef, sourceView, ['sources']),
  /** Replaces a source's token. Only a hash of it is stored, so it cannot be shown again. */
  'source.renewToken': delegate.action(sourceRef, withToken),
  'source.series': delegate.query(searchRequest.extend(sourceRef.shape), pageView(sourceSeriesView), ['sources']),
  /** Deletes the source and its journal. Fails while a feed uses the source. */
  'source.remove': delegate.action(sourceRef, done),
} as const;
