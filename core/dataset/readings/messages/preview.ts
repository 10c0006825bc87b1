/**
 * Lets an owner try out decoding rules before applying them to a connected machine. It decodes the recent messages of one MQTT topic
 * without storing anything. For each message, it lists the readings, the values that would be rejected (*set aside*), and those that would
 * get a warning (docs/spec/messages.md).
 */

import { visibleLine } from '../../../base/visible-text.ts';
import type { ChangeSink, Message } from '../machine-readings.ts';
import { isSameValue, type ReadingValue, type Series, type SeriesName, type SetAside, textOfReading } from '../readings.ts';
import { type DecoderOptions, MessageDecoder } from './decoder.ts';

const MESSAGES_MAX = 10;
const FIELDS_MAX = 200;
const ROWS_MAX = 100;
/** The maximum number of rows for one series. A few samples are enough to show how a list is read, and leave room for the other series. */
const ROWS_OF_SERIES_MAX = 3;
const TEXT_LENGTH_MAX = 2000;
const LINE_LENGTH_MAX = 300;

interface MessagePreview {
  readonly arrivalMs: number;
  readonly text: string;
  readonly readings: { series: string; value: string; unit: string | null; atMs: number }[];
  readonly setAside: { series: string | null; reason: SetAside }[];
  readonly inDoubt: { series: string; reason: SetAside }[];
}

const lineOf = (text: string, length = LINE_LENGTH_MAX) => visibleLine(text.slice(0, length));

/** Returns a preview of each recent message, and the fields that a rule can name. `messages` are those of one topic, oldest first. */
export function previewOf(messages: readonly Message[], options: DecoderOptions): { fields: string[]; messages: MessagePreview[] } {
  const decoder = new MessageDecoder(options);
  const recent = messages.slice(-MESSAGES_MAX);
  const known = new Map<string, Series & SeriesName>();
  const values = new Map<string, ReadingValue>();
  const previews = recent.map((message) => {
    const text = lineOf(new TextDecoder().decode(message.payload.subarray(0, TEXT_LENGTH_MAX)), TEXT_LENGTH_MAX);
    const preview: MessagePreview = { arrivalMs: Math.floor(message.arrivalMs), text, readings: [], setAside: [], inDoubt: [] };
    const counts = new Map<string, number>();
    const setAside: ChangeSink['setAside'] = (reason, about) => {
      if (preview.setAside.length < ROWS_MAX) preview.setAside.push({ series: about === undefined ? null : lineOf(about.series), reason });
    };
    const doubt: ChangeSink['doubt'] = (reason, { series }) => {
      if (preview.inDoubt.length < ROWS_MAX) preview.inDoubt.push({ series: lineOf(series), reason });
    };
    const add: ChangeSink['add'] = (series, ms, ns, value) => {
      const instant = `${ms} ${ns} ${series.name}`;
      if (!Number.isSafeInteger(ms)) return setAside('no-time', { series: series.name });
      if (!isSameValue(values.get(instant) ?? value, value)) return setAside('same-time', { series: series.name });
      values.set(instant, value);
      known.set(series.name, { ...series, kind: typeof value === 'string' ? 'text' : 'number' });
      const unit = series.unit === null ? null : lineOf(series.unit, 100);
      const count = counts.get(series.name) ?? 0;
      counts.set(series.name, count + 1);
      if (preview.readings.length < ROWS_MAX && count < ROWS_OF_SERIES_MAX)
        preview.readings.push({ series: lineOf(series.name), value: lineOf(textOfReading(value)), unit, atMs: ms });
    };
    const sink: ChangeSink = { add, change: add, lose: () => undefined, setAside, doubt, known: (name) => known.get(name) };
    decoder.decode({ ...message, isRetained: false, isLate: false }, sink);
    return preview;
  });
  const fields = new Set(recent.flatMap((message) => decoder.fieldsOf(message, FIELDS_MAX)));
  return { fields: [...fields].filter((field) => field === visibleLine(field)).slice(0, FIELDS_MAX), messages: previews };
}
