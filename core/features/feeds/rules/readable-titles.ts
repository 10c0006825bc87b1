/**
 * Suggests readable column titles for a machine's series (its sensors), whose names are technical paths such as MQTT topics.
 * For example, `plant/press/oilTemp` becomes "Oil temp".
 * Titles become public, so each keeps only as much of the path as is needed to distinguish it from the others.
 */

/** These parts of a name say nothing about what is measured. */
const filler = /^(value|val|wert|data|payload|reading|pv|mqtt_consumer)$/i;
/**
 * Matches the dots and slashes that separate the parts of a path.
 * A dot inside a number and the slash in a unit such as `km/h` do not count.
 */
const separator = /\/(?!(?:s[2²]?|min|h|kg|m[23²³])[)\]]?$)|(?<!\d)\.(?! )|\.(?![\d ])/;
/**
 * Matches a last part that means nothing alone, such as the axis `x` or the phase `L1`. The title then also includes the part before it.
 */
const suffix = /^(\p{L}?\d*|min|max|avg|mean|rms)$/iu;

/** Returns the parts of a name, from the most to the least specific. */
function partsOf(name: string, kind: string): string[] {
  const split = (path: string) => path.split(separator).reverse();
  // A name from InfluxDB's line protocol has the form `measurement.field`, followed by tags such as the host.
  const [path = '', ...tags] = kind === 'influx' ? name.split(/(?<=\..*) /) : [name];
  const topicsFirst = tags.toSorted((left, right) => Number(right.includes('/')) - Number(left.includes('/')));
  const parts = [path, ...topicsFirst].flatMap(split).map(separateWords);
  const meaningful = parts.filter((part) => part !== '' && !filler.test(part.replaceAll(' ', '_')));
  return meaningful.length > 0 ? meaningful : ['value'];
}

/** `oilTemp` and `oil_temp` become `oil temp`. Units and formulas such as `kWh`, `mA` and `CO2` keep their case. */
function separateWords(part: string): string {
  return part
    .replaceAll(/(?<=\p{Ll}{2})(?=\p{Lu})|(?<=\p{Ll}{3})(?=\d)|[_\s]+/gu, ' ')
    .replaceAll(/(?<!\S)\p{Lu}\p{Ll}{2,}(?!\S)/gu, (word) => word.toLowerCase())
    .trim();
}

function titleOf(parts: readonly string[], all: readonly (readonly string[])[]): string {
  const length = suffix.test(parts[0] ?? '') ? 2 : 1;
  const shown: string[] = [];
  let rivals = all;
  for (const [index, part] of parts.entries()) {
    const alike = rivals.filter((other) => other[index] === part);
    if (index < length || alike.length < rivals.length) shown.unshift(part);
    rivals = alike;
  }
  return shown.join(' ').replace(/^\p{Ll}(?!\p{Lu})/u, (letter) => letter.toUpperCase());
}

/**
 * Returns a unique title for each series, avoiding the titles in `taken`. `kind` is the kind of source, such as `influx` or `folder`.
 * Column names from a folder's files are usually readable already, and are kept unless they look like paths.
 */
export function readableTitles(names: readonly string[], kind: string, taken: readonly string[] = []): string[] {
  const all = names.map((name) => partsOf(name, kind));
  const used = new Set(['time', ...taken].map((title) => title.trim().toLowerCase()));
  return names.map((name, index) => {
    const isTitle = kind === 'folder' && !/^\S+\/\S+\/\S+$/.test(name);
    const wanted = isTitle ? name : titleOf(all[index] ?? [], all);
    let title = wanted;
    for (let count = 2; used.has(title.toLowerCase()); count++) title = `${wanted} ${count}`;
    used.add(title.toLowerCase());
    return title;
  });
}

/** Gives each column without a title its default one. `taken` lists the titles that the feed already uses. */
export function withDefaultTitles<Column extends { readonly series: string | null; readonly title?: string | undefined }>(
  columns: readonly Column[],
  kind: string,
  taken: readonly string[] = [],
): Column[] {
  const untitled = columns.flatMap(({ series, title }) => (title === undefined && series !== null ? series : []));
  const titles = readableTitles(untitled, kind, [...taken, ...columns.flatMap(({ title }) => title ?? [])]);
  return columns.map((column) => ({ ...column, title: column.title ?? titles[untitled.indexOf(column.series ?? '')] }));
}
