/** Appends the times of each test file to build/test-timings.jsonl, and starts the slowest files first. */
import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { BaseSequencer, type Reporter, type TestCase, type TestModule, type TestSpecification } from 'vitest/node';

const log = new URL('../../../build/test-timings.jsonl', import.meta.url);

interface Timing {
  /** When the run began. */
  readonly run: string;
  readonly file: string;
  readonly seconds: number;
  /** The part of `seconds` outside the tests: imports, `beforeAll` and `afterAll`. */
  readonly setUpSeconds: number;
  /** The work of the file's process and its children. The rest of `seconds` is waiting, also for a busy processor. */
  readonly processorSeconds: number;
}

export default class TimingsReporter implements Reporter {
  readonly #run = new Date().toISOString();

  /** Vitest shows errors only at the end, which can be an hour away. */
  onTestCaseResult(test: TestCase): void {
    for (const { stack, message, diff = '' } of test.result().errors ?? [])
      process.stderr.write(`Failure in ${test.module.relativeModuleId}: ${test.name}\n${stack ?? message}\n${diff}\n`);
  }

  onTestModuleEnd(module: TestModule): void {
    // A file that ran only in part says little about its time.
    if (!module.ok() || [...module.children.allTests('skipped')].length > 0) return;
    const { collectDuration, duration } = module.diagnostic();
    const wallMs = collectDuration + duration;
    const testsMs = [...module.children.allTests()].reduce((sum, test) => sum + (test.diagnostic()?.duration ?? 0), 0);
    const timing: Timing = {
      run: this.#run,
      file: module.relativeModuleId,
      seconds: Math.round(wallMs) / 1000,
      setUpSeconds: Math.round(Math.max(0, wallMs - testsMs)) / 1000,
      processorSeconds: Math.round(1000 * (module.meta().processorSeconds ?? 0)) / 1000,
    };
    appendFileSync(log, `${JSON.stringify(timing)}\n`);
  }
}

/** A long file of this size only starts a simulator, a demo or a crash run. These take long, yet vitest starts small files last. */
const LAUNCHER_BYTES_MAX = 2048;

/** Stands in for a measurement, which a fresh clone lacks. */
function guessSeconds(project: string, file: string): number {
  if (project.startsWith('light')) return 1;
  return project.startsWith('long') && statSync(file).size <= LAUNCHER_BYTES_MAX ? 600 : 60;
}

/** Vitest's own order finishes one project before it begins the next, so a slow file could begin last. */
export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const lines = existsSync(log) ? readFileSync(log, 'utf8').split('\n').slice(0, -1) : [];
    const latest = new Map(lines.map((line): Timing => JSON.parse(line)).map(({ file, seconds }) => [file, seconds]));
    const secondsOf = ({ moduleId, project }: TestSpecification): number => {
      // Vitest reuses a process only for files that follow each other.
      if (!project.config.isolate) return 0;
      return latest.get(posix.relative(project.config.root, moduleId)) ?? guessSeconds(project.name, moduleId);
    };
    return (await super.sort(files)).toSorted((left, right) => secondsOf(right) - secondsOf(left));
  }
}
