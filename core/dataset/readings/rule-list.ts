/**
 * Edits the list of rules with which an owner says how to read a machine's messages, for example which field holds the time. Each rule has
 * a `match`, such as an MQTT topic filter. Only the first matching rule applies, so specific rules must come before general ones.
 */
import type { Rule } from './machine-readings.ts';
import { ruleFor } from './messages/rules.ts';

export const hasWildcard = (match: string) => match.split('/').some((level) => level === '+' || level === '#');

/**
 * Returns the list with `rule` added or replaced. A rule without any setting is removed instead.
 * A new rule is inserted after the rules that it would otherwise shadow.
 */
export function withRule<Each extends Rule>(rules: readonly Each[], rule: Each): Each[] {
  const isEmpty = [rule.time, rule.sensor, rule.quality, rule.good, rule.lists, rule.sampleRate].every((field) => field === undefined);
  if (isEmpty) return rules.filter(({ match }) => match !== rule.match);
  if (rules.some(({ match }) => match === rule.match)) return rules.map((each) => (each.match === rule.match ? rule : each));
  const hides = ({ match }: Rule) => ruleFor([rule], match) !== undefined && (rule.match.endsWith('#') || !match.endsWith('#'));
  return [...rules.filter(hides), rule, ...rules.filter((each) => !hides(each))];
}

/**
 * Returns the rule for `match`, as the starting point of an edit.
 * If there is none, copies the rule that currently applies, so that changing one setting keeps the others.
 */
export function ruleToEdit<Each extends Rule>(rules: readonly Each[], match: string): Each | { match: string } {
  return rules.find((rule) => rule.match === match) ?? { ...(ruleFor(rules, match) as Each | undefined), match };
}
