/** Adds up the progress of reading several files. */

/** Each file's progress is counted in this many steps. Whole numbers keep the running sum exact. */
const STEPS = 1000;

/** Returns a function that records one file's progress. An import reads the files in several passes, so a file that starts again resets it. */
export function filesProgress(files: number, onProgress: ((done: number, total: number) => void) | undefined) {
  const stepsByFile = new Map<number, number>();
  let sum = 0;
  return (file: number, done: number, total: number): void => {
    const steps = done >= total ? STEPS : Math.floor((STEPS * done) / total);
    const before = stepsByFile.get(file) ?? 0;
    const isRestart = steps < before || before === STEPS;
    if (isRestart) stepsByFile.clear();
    sum = isRestart ? steps : sum + steps - before;
    stepsByFile.set(file, steps);
    onProgress?.(sum, files * STEPS);
  };
}
