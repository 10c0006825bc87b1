/** Merges a task's expected steps with the steps seen so far. An unexpected step is inserted after the step that ran just before it. */
export function stepsInOrder(expected: readonly string[], seen: readonly string[]): readonly string[] {
  return seen.reduce(
    (names, name, index) => (names.includes(name) ? names : names.toSpliced(names.indexOf(seen[index - 1] ?? '') + 1, 0, name)),
    expected,
  );
}
