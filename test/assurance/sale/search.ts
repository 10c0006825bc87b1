/** Searches all states of a model, breadth first, so the run that it finds is a shortest one. */

export type Step<State> = readonly [label: string, next: State];

export interface Model<State> {
  readonly start: State;
  steps(state: State): Iterable<Step<State>>;
  /** States with the same key count as one. */
  key(state: State): string;
}

/** Returns the labels of a run that reaches a wanted state, or null if no run does. */
export function findRun<State>(model: Model<State>, isWanted: (state: State) => boolean): string[] | null {
  interface Visit {
    readonly state: State;
    readonly cause?: readonly [label: string, previous: Visit];
  }
  const labelsTo = ({ cause }: Visit): string[] => (cause === undefined ? [] : [...labelsTo(cause[1]), cause[0]]);
  const visits = new Map<string, Visit>([[model.key(model.start), { state: model.start }]]);
  // A Map's iterator also yields the entries that are added on the way, so the Map is the queue.
  for (const visit of visits.values()) {
    if (isWanted(visit.state)) return labelsTo(visit);
    for (const [label, state] of model.steps(visit.state)) {
      const key = model.key(state);
      if (!visits.has(key)) visits.set(key, { state, cause: [label, visit] });
    }
  }
  return null;
}
