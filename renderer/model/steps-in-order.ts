/**
 * Merges the steps that a task is expected to run with the steps that it has run so far.
 * If the task ran an unexpected step, the result lists that step directly after the step that ran before it.
 */
export function stepsInOrder(expected: readonly string[], seen: readonly string[]): readonly string[] {
  return seen.reduce(
    (names, name, index) => (names.includes(name) ? names : names.toSpliced(names.indexOf(seen[index - 1] ?? '') + 1, 0, name)),
    expected,
  );
}
