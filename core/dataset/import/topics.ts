/**
 * An import can ask the owner questions, and can report losses such as rounding.
 * A *topic* identifies such a question or loss independently of its wording: it has a kind, followed by subjects such as a column name.
 * A *preset*, which is a saved set of import options, stores the topics that the owner has accepted, so that later files can be imported
 * unattended. Because topics are stored, never change a kind or its subjects.
 */

export type Topic = readonly [kind: string, ...subjects: string[]];

/** Returns the text that a preset stores for a topic. */
export function keyOf(topic: Topic): string {
  return JSON.stringify(topic);
}

/** Returns whether an unattended import may continue despite this question or loss. `accepted` holds the keys that the preset stores. */
export function isAccepted(topic: Topic, accepted: readonly string[]): boolean {
  const [kind, code = ''] = topic;
  // The owner has accepted this quality code for a file in which it came with placeholder values.
  // That also covers a file without placeholders, in which the same answer keeps every value.
  if (kind === 'quality-code' && accepted.includes(keyOf([kind, code, 'placeholders']))) return true;
  return accepted.includes(keyOf(topic));
}
