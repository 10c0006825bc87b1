/** Sends messages through one decoder, and returns what each gave as lines of text. */
import type { ChangeSink, Message } from '../../../core/dataset/readings/machine-readings.ts';
import { MessageDecoder } from '../../../core/dataset/readings/messages/decoder.ts';
import { type ReadingValue, type SeriesName, textOfReading } from '../../../core/dataset/readings/readings.ts';

/** 2025-06-15T15:06:40Z. The lines show times as milliseconds after it, and leave out the time itself. */
export const NOW = 1_750_000_000_000;

export function decoding(timeField?: string) {
  const decoder = new MessageDecoder({ timeField });
  const send = (topic: string, content: unknown, more: Partial<Message> = {}): string[] => {
    const lines: string[] = [];
    const line =
      (sign: string) =>
      ({ name, unit }: SeriesName, ms: number, ns: number, value: ReadingValue) => {
        const shown = typeof value === 'string' ? `"${value}"` : textOfReading(value);
        const time = ms === NOW && ns === 0 ? '' : ` @${ms - NOW}${ns === 0 ? '' : `+${ns}ns`}`;
        lines.push(`${name} ${sign} ${shown}${unit === null ? '' : ` ${unit}`}${time}`);
      };
    const sink: ChangeSink = {
      add: line('='),
      change: line(':='),
      lose: ({ name }, sinceMs = NOW) => lines.push(`lost ${name}${sinceMs === NOW ? '' : ` @${sinceMs - NOW}`}`),
      setAside: (reason) => lines.push(`aside ${reason}`),
    };
    decoder.decode({ ...messageOf(topic, content), ...more }, sink);
    return lines;
  };
  return { decoder, send };
}

export function messageOf(topic: string, content: unknown): Message {
  const payload = content instanceof Uint8Array ? content : Buffer.from(typeof content === 'string' ? content : JSON.stringify(content));
  return { topic, payload, arrivalMs: NOW, isRetained: false };
}
