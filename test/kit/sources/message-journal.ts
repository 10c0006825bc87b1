/** Sends messages through a decoder into a real journal, and reads back what it holds. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type DecoderOptions, MessageDecoder } from '../../../core/dataset/readings/messages/decoder.ts';
import { Ids, type KnownId } from '../../../core/dataset/readings/messages/ids.ts';
import { reasons } from '../../../core/dataset/readings/set-aside.ts';
import { ValueHolder } from '../../../core/dataset/readings/value-holder.ts';
import { Journal } from '../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../core/features/sources/journal/journal-writer.ts';
import type { JournalLocation } from '../../../core/features/sources/journal/segment.ts';
import type { SeriesSettings } from '../../../core/features/sources/journal/series-register.ts';
import { randomKey } from '../../../core/platform/system/keyed-file.ts';
import { messageOf, NOW } from './decoded.ts';

/** Whole minutes, about an hour before the messages arrive. */
export const minuteMs = (minute: number) => NOW - 3_640_000 + minute * 60_000;

export function messageJournal(options: DecoderOptions & SeriesSettings = {}) {
  const root = mkdtempSync(join(tmpdir(), 'vouchsafe-messages-'));
  const location = { folder: join(root, 'journals', 'one'), key: randomKey() };
  let arrivalMs = NOW;
  const knownIds = new Map<string, KnownId>();
  const start = (settings: typeof options) => {
    const writer = new JournalWriter(
      location,
      { keepDays: 30, keepBytes: 1e9, neededFrom: null },
      { wallMs: () => NOW, steadyMs: () => 0 },
    );
    writer.series.configure({ ...settings, isMachine: true });
    const ids = new Ids(knownIds, (key, known) => knownIds.set(key, known));
    return { writer, decoder: new MessageDecoder({ ...settings, ids }) };
  };
  let source = start(options);
  onTestFinished(() => {
    source.writer.finishSegment();
    rmSync(root, { recursive: true });
  });
  return {
    async send(topic: string, ...contents: unknown[]) {
      const batch = source.writer.batch();
      const sink = new ValueHolder().into(batch);
      for (const content of contents) source.decoder.decode({ ...messageOf(topic, content), arrivalMs: arrivalMs++ }, sink);
      await source.writer.store(batch);
    },
    restart(settings = options) {
      source.writer.finishSegment();
      source = start(settings);
    },
    read: () => readingsIn(location),
  };
}

export async function readingsIn(location: JournalLocation) {
  const journal = new Journal(location);
  const { series, problems, origins } = await journal.contents();
  const readings = await journal.read(
    series.map(({ name }) => name),
    0,
    2 * NOW,
  );
  return {
    values: Object.fromEntries(readings.map(({ name, values }) => [name, values])),
    times: Object.fromEntries(readings.map(({ name, timesNs }) => [name, [...timesNs].map((ns) => Number(ns / 1_000_000n))])),
    units: Object.fromEntries(series.map(({ name, unit }) => [name, unit])),
    origins,
    problems,
    questions: [...new Set(problems.map(({ code }) => code).filter((code) => !reasons[code].isQuiet))],
  };
}
