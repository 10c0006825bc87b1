/**
 * Builds a case-insensitive regular expression from a list of patterns, one of which must match the whole text.
 * All whitespace becomes `|`, even inside a group. For example, `anyOf('on off')` gives `/^(?:on|off)$/i`.
 */
export function anyOf(patterns: string): RegExp {
  return new RegExp(`^(?:${patterns.trim().replace(/\s+/g, '|')})$`, 'i');
}
