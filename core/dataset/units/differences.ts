/**
 * Guesses from a column's title whether the column holds temperature differences rather than temperatures.
 * This matters for unit conversion: a difference of 7.5 °C is 7.5 K, but a temperature of 7.5 °C is 280.65 K.
 */

const word = (pattern: string) => new RegExp(`(?<!\\p{L})(?:${pattern})(?!\\p{L})`, 'iu');

const certain = [
  /[Δ∆]|differen[cz]|différence|spreizung|anomal/iu,
  word('delta ?t(emp(eratur|erature)?)?|temp(erature)? (delta|rise|drop|change)|d ?t|diff|std|stdev|stddev|standard deviation'),
];
const possible = [
  /differential|superheat(?!er|ed)|subcool(?!er|ed)|überhitzung|unterkühlung|hysteres|abweichung|deviation|uncertaint|toleran/iu,
  word('delta|rise|drop|change|offset|error|err|spread|range|approach|bias|drift|margin|gradient|sd|sigma|dev|lift|depression'),
];

/** Returns whether a column's title says that the column holds differences. */
export function differenceIn(title: string): 'yes' | 'perhaps' | 'no' {
  const spacedTitle = title.replaceAll(/(?<=\p{Ll})(?=\p{Lu})|_/gu, ' ');
  // In `DT 101` and `Std Temp`, the letters are more likely a tag or the word "standard".
  const isTag = /(?<!\p{L})DT[ -]?\d|^std /iu.test(spacedTitle) && !/dev/i.test(spacedTitle);
  if (certain.some((pattern) => pattern.test(spacedTitle))) return isTag ? 'perhaps' : 'yes';
  return possible.some((pattern) => pattern.test(spacedTitle)) ? 'perhaps' : 'no';
}
