/** Records the verdict and the times of each test file (scripts/test-results.mjs), and starts the slowest files first. */
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { BaseSequencer, type Reporter, type TestCase, type TestModule, type TestSpecification, type Vitest } from 'vitest/node';
import { readResults, recordResult, type TestResult } from '../../../scripts/test-results.mjs';

export default class TimingsReporter implements Reporter {
  readonly #run = new Date().toISOString();
  /** The files that count as passed so far, by their absolute paths. */
  readonly #passed = new Map<string, TestResult>();
  /** The files that are running, and the one that ended last. */
  readonly #recent = new Set<string>();
  /** The files that have, or may have, caused an error outside all tests. */
  readonly #blamed = new Set<string>();
  #lastEnded = '';
  #errorsSeen = 0;
  #vitest: Vitest | undefined;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestModuleQueued(module: TestModule): void {
    this.#recent.add(module.moduleId);
  }

  /** Vitest shows errors only at the end, which can be an hour away. */
  onTestCaseResult(test: TestCase): void {
    for (const { stack, message, diff = '' } of test.result().errors ?? [])
      process.stderr.write(`Failure in ${test.module.relativeModuleId}: ${test.name}\n${stack ?? message}\n${diff}\n`);
  }

  onTestModuleEnd(module: TestModule): void {
    const tests = [...module.children.allTests()];
    const { collectDuration, duration } = module.diagnostic();
    const wallMs = collectDuration + duration;
    const testsMs = tests.reduce((sum, test) => sum + (test.diagnostic()?.duration ?? 0), 0);
    const result: TestResult = {
      run: this.#run,
      file: module.relativeModuleId,
      passed: module.state() === 'passed' && tests.every((test) => test.result().state === 'passed'),
      seconds: Math.round(wallMs) / 1000,
      setUpSeconds: Math.round(Math.max(0, wallMs - testsMs)) / 1000,
      processorSeconds: Math.round(1000 * (module.meta().processorSeconds ?? 0)) / 1000,
    };
    recordResult(result);
    if (result.passed) this.#passed.set(module.moduleId, result);
    this.#blameUnhandledErrors();
    this.#recent.delete(this.#lastEnded);
    this.#lastEnded = module.moduleId;
  }

  onTestRunEnd(): void {
    this.#blameUnhandledErrors();
  }

  /**
   * Vitest fails the run for an error outside all tests, but lets the error's file pass. This method records that file as failed.
   * An error that names no file counts against all recent files.
   */
  #blameUnhandledErrors(): void {
    const errors = (this.#vitest?.state.getUnhandledErrors() ?? []) as { VITEST_TEST_PATH?: string }[];
    for (const { VITEST_TEST_PATH: named } of errors.slice(this.#errorsSeen)) {
      for (const path of named === undefined ? this.#recent : [named]) this.#blamed.add(path);
    }
    this.#errorsSeen = errors.length;
    for (const [path, result] of this.#passed) {
      if (!this.#blamed.has(path)) continue;
      recordResult({ ...result, passed: false });
      this.#passed.delete(path);
    }
  }
}

/** Outside `npm test`, a file of this size usually starts a simulator, a demo or a crash run. Vitest would start it last. */
const LAUNCHER_BYTES_MAX = 2048;

/** Stands in for a measurement, which a fresh clone lacks. */
function guessSeconds(project: string, file: string): number {
  if (project.startsWith('quick')) return file.includes('/test/integration/') ? 60 : 1;
  return statSync(file).size <= LAUNCHER_BYTES_MAX ? 600 : 60;
}

/** Vitest's own order finishes one project before it begins the next, so a slow file could begin last. */
export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const latest = new Map(readResults().map(({ file, seconds }) => [file, seconds]));
    const secondsOf = ({ moduleId, project }: TestSpecification): number => {
      // Vitest reuses a process only for files that follow each other.
      if (!project.config.isolate) return 0;
      return latest.get(posix.relative(project.config.root, moduleId)) ?? guessSeconds(project.name, moduleId);
    };
    return (await super.sort(files)).toSorted((left, right) => secondsOf(right) - secondsOf(left));
  }
}
