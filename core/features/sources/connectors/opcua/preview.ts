/**
 * Previews how an OPC UA variable would be recorded. The user chooses which timestamp to use: the source's, the server's or the arrival
 * time. For each recent value, the preview shows the resulting reading, or why the value would be rejected ("set aside").
 */

import type { DataValue } from 'node-opcua-client';
import { visibleLine } from '../../../../base/visible-text.ts';
import { type SetAside, textOfReading } from '../../../../dataset/readings/readings.ts';
import { reasonText } from '../../../../dataset/readings/set-aside.ts';
import type { PreviewView } from '../../operations/machines.ts';
import { isPlausible, type TimeState } from './marks.ts';
import { timeChoices } from './time-choices.ts';
import { type Arrival, checkTime, chosenMoment, exampleOf } from './times.ts';
import { readingOf, type Variable } from './variables.ts';

export interface Sample extends Arrival {
  readonly dataValue: DataValue;
}

export function previewOf({ id, series }: Variable, samples: readonly Sample[], choice: string | undefined): PreviewView {
  let state: TimeState | undefined;
  const messages = samples.map((sample) => {
    const { dataValue, arrivalMs } = sample;
    const message = { arrivalMs, text: visibleLine(exampleOf(dataValue, arrivalMs)), readings: [], setAside: [] };
    const setAside = (reason: SetAside) => ({ ...message, setAside: [{ series: series.name, why: reasonText(reason) }] });
    const reading = readingOf(dataValue, chosenMoment(choice, dataValue, arrivalMs));
    if (typeof reading === 'string') return setAside(reading);
    state = checkTime(state, choice, reading, sample);
    if (state.fault !== undefined) return setAside(state.fault);
    if (!isPlausible(reading)) return setAside(reading.ms > arrivalMs ? 'future' : 'no-time');
    const value = visibleLine(textOfReading(reading.value).slice(0, 300));
    return { ...message, readings: [{ series: series.name, value, unit: series.unit, atMs: reading.ms }] };
  });
  return { match: id, fields: [...timeChoices], messages };
}
