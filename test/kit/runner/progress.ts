/** Shows how far a whole suite has come. It prints whole lines, because the linter and the window tests write to the same terminal. */
import type { Reporter, TestModule, TestSpecification } from 'vitest/node';

const PAUSE_MS_MIN = 15_000;

export default class ProgressReporter implements Reporter {
  readonly #startMs = performance.now();
  #files = 0;
  #done = 0;
  #failed = 0;
  #timer: NodeJS.Timeout | undefined;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
    process.stdout.write(`tests: running ${files.length} files, the slowest first\n`);
    this.#timer = setTimeout(() => this.#print(), PAUSE_MS_MIN);
  }

  onTestModuleEnd(module: TestModule): void {
    this.#done++;
    if (!module.ok()) this.#failed++;
  }

  onTestRunEnd(): void {
    clearTimeout(this.#timer);
  }

  #print(): void {
    const elapsedMs = performance.now() - this.#startMs;
    process.stdout.write(
      `tests: ${this.#done} of ${this.#files} files after ${Math.round(elapsedMs / 1000)} s, failures: ${this.#failed}\n`,
    );
    // The pauses grow, so a suite that runs for hours still prints only about a screen of lines.
    this.#timer = setTimeout(() => this.#print(), Math.max(PAUSE_MS_MIN, elapsedMs / 10));
  }
}
