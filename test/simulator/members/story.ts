/** Records what happens in a run, for the reader of a failure. */
import { today } from './time.ts';

export class Violation extends Error {
  static of(check: string, found: readonly string[]): Violation {
    return new Violation(`"${check}" is violated: ${found.join('\n  ')}`);
  }
}

export async function requireNone(check: string, violations: Iterable<string> | AsyncIterable<string>): Promise<void> {
  const found: string[] = [];
  for await (const violation of violations) found.push(violation);
  if (found.length > 0) throw Violation.of(check, found);
}

export class Story {
  readonly lines: string[] = [];
  /** The errors that no program should ever have. */
  readonly faults: string[] = [];
  readonly #trace: ((line: string) => void) | undefined;

  constructor(trace?: (line: string) => void) {
    this.#trace = trace;
  }

  add(text: string): void {
    const line = `day ${today()}: ${text}`;
    if (this.lines.includes(line)) return;
    this.lines.push(line);
    this.#trace?.(line);
  }

  addFault(text: string): void {
    this.faults.push(text);
    this.add(text);
  }
}
