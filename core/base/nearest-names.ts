/** Builds the "did you mean" part of an error message, when a user has typed a name that does not exist. */

import { listed, type Sentence, say } from './sentence.ts';

const NAMES_MAX = 3;

/** Returns up to three names in quotes, the most similar first. Similar names share pairs of letters. */
export function nearestNames(wanted: string, names: readonly string[]): string {
  const pairs = pairsOf(wanted);
  const scored = names.map((name) => {
    const own = pairsOf(name);
    const shared = [...own].filter((pair) => pairs.has(pair)).length;
    return { name, score: shared / (own.size + pairs.size) };
  });
  const nearest = scored.sort((left, right) => right.score - left.score).slice(0, NAMES_MAX);
  return nearest.map(({ name }) => `"${name}"`).join(', ');
}

/** Follows a sentence about an unknown name with the nearest names, if there are any. */
export function withNearestNames(unknown: Sentence, wanted: string, names: readonly string[]): Sentence {
  return names.length === 0 ? unknown : listed([unknown, say`Nearest names: ${nearestNames(wanted, names)}.`], ' ');
}

function pairsOf(name: string): Set<string> {
  const text = ` ${name.toLowerCase().replaceAll(/[^\p{L}\p{N}]+/gu, ' ')} `;
  return new Set(Array.from({ length: text.length - 1 }, (_, at) => text.slice(at, at + 2)));
}
