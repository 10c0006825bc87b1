/**
 * Caches the series names that the MQTT decoder builds from a topic and a JSON path, such as `plant/press.motor.temp`.
 * Most messages repeat the same names, and building and comparing them for each message would be slow.
 */

import { BoundedMap } from '../../fields/bounded-map.ts';
import type { SeriesName } from '../readings.ts';
import { NAME_LENGTH_MAX } from '../set-aside.ts';
import { seriesBelow } from './values.ts';

export class Names {
  readonly #children = new BoundedMap<Map<string, SeriesName>>(8);

  below(parent: SeriesName, part: string, unit: string | null = null): SeriesName {
    const length = parent.name.length + part.length + (unit?.length ?? 0);
    if (length > NAME_LENGTH_MAX) return seriesBelow(parent, part, unit);
    const children = this.#children.get(parent.origin) ?? this.#children.set(parent.origin, new Map());
    const earlier = children.get(part);
    if (earlier?.unit === unit) return earlier;
    // Line feeds separate the parts of a series' `origin`, so one inside a key could give two names the same origin.
    // Replacing it is harmless, because a name with either character is never stored.
    const series = seriesBelow(parent, part.replaceAll('\n', '\r'), unit);
    children.set(part, series);
    this.#children.grow(200 + 2 * length);
    return series;
  }
}
