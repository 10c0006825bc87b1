export interface TestResult {
  /** When the run began. */
  readonly run: string;
  /** The test file, or the command of a check that has no test file. */
  readonly file: string;
  /** Whether every test of the file ran and passed. */
  readonly passed: boolean;
  readonly seconds: number;
  /** The part of `seconds` outside the tests: imports, `beforeAll` and `afterAll`. */
  readonly setUpSeconds?: number;
  /** The work of the file's process and its children. The rest of `seconds` is waiting, also for a busy processor. */
  readonly processorSeconds?: number;
}

export const checkedCommitVariable: string;
export function recordResult(result: TestResult): void;
export function readResults(file?: string): TestResult[];
