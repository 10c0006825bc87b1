/**
 * Small deliberate faults (mutants) in Solidity and TypeScript. All mutants go into one copy of the code, so it is compiled only once.
 * Each mutant calls its probe where it could change a value or skip a statement. The probe returns true only if that mutant is active.
 * Without an active mutant, the probes record which tests reach them. No other test can notice the mutant, so no other test runs.
 */
import { createHash } from 'node:crypto';

export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Mutant extends Span {
  readonly file: string;
  /** Has no line number, so edits elsewhere in the file change neither the sample nor the list of equivalent mutants. */
  readonly name: string;
  /** Whether the probe stands for one outcome of an `if` or `?:`. These probes measure the branch coverage. */
  readonly isBranch: boolean;
  /** The code that goes before and after the span. */
  readonly before: string;
  readonly after: string;
  readonly probe: number;
}

/** Runs the tests of one language. */
export interface Runner {
  /** The probes that the tests reach without an active mutant. */
  readonly reached: ReadonlySet<number>;
  /** Returns the first failure of a test while the mutant is active, or undefined if the mutant survives. */
  findFailure(mutant: Mutant): Promise<string | undefined>;
  close(): Promise<void>;
}

/** The text that stands for the call of a mutant's probe in `before` and `after`. */
export const PROBE = '<probe>';

/** Returns the code around a condition that forces the condition to `value`. It calls the probe only if the condition has the other value. */
type Force = (value: boolean) => readonly [string, string];

const shiftedBounds: Record<string, string> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const otherOperators: Record<string, string> = { '+': '-', '-': '+', '*': '/', '/': '*', '%': '*' };

/** Collects the mutants of one file. */
export class Mutator {
  readonly mutants: Omit<Mutant, 'probe'>[] = [];
  readonly #file: string;
  readonly #source: string;
  readonly #force: Force;
  readonly #counts = new Map<string, number>();

  constructor(file: string, source: string, force: Force) {
    this.#file = file;
    this.#source = source;
    this.#force = force;
  }

  branch(condition: Span): void {
    for (const value of [true, false]) this.#add(condition, String(value), this.#force(value), true);
  }

  force(condition: Span, value: boolean): void {
    this.#add(condition, String(value), this.#force(value));
  }

  binary(whole: Span, left: Span, operator: string, right: Span): void {
    if (operator === '&&' || operator === '||') for (const operand of [left, right]) this.force(operand, operator === '&&');
    const [first, second] = [this.#text(left), this.#text(right)];
    // A shifted bound evaluates its operands twice, so they must have no effects.
    if (operator in shiftedBounds && !/\+\+|--|\bawait\b/.test(this.#text(whole)))
      this.#add(whole, `${shiftedBounds[operator]}`, ['((', `) != ((${first}) == (${second}) && ${PROBE}))`]);
    if (operator in otherOperators)
      this.#add(whole, `${otherOperators[operator]}`, [`(${PROBE} ? (${first}) ${otherOperators[operator]} (${second}) : (`, '))']);
  }

  flip(literal: Span): void {
    this.#add(literal, String(this.#text(literal) !== 'true'), [`(${PROBE} != `, ')']);
  }

  remove(statement: Span): void {
    this.#add(statement, 'removed', [`{ if (!${PROBE}) `, ' }']);
  }

  #text({ start, end }: Span): string {
    return this.#source.slice(start, end);
  }

  #add({ start, end }: Span, change: string, [before, after]: readonly [string, string], isBranch = false): void {
    const code = this.#text({ start, end }).replace(/\s+/g, ' ').slice(0, 70).trim();
    const description = `${this.#file.split('/').at(-1)}: ${code} → ${change}`;
    const count = (this.#counts.get(description) ?? 0) + 1;
    this.#counts.set(description, count);
    const name = count === 1 ? description : `${description} (${count})`;
    this.mutants.push({ file: this.#file, name, start, end, isBranch, before, after });
  }
}

/** Returns the mutants of all files, each with its own probe. */
export function numberProbes(mutators: readonly Mutator[]): Mutant[] {
  return mutators.flatMap(({ mutants }) => mutants).map((mutant, probe) => ({ ...mutant, probe }));
}

/** Returns the mutants whose names have the lowest hashes under the seed. */
export function drawSample(mutants: readonly Mutant[], seed: string, size: number): Mutant[] {
  const ranked = mutants.map((mutant) => ({ mutant, rank: createHash('sha256').update(`${seed} ${mutant.name}`).digest('hex') }));
  ranked.sort((left, right) => (left.rank < right.rank ? -1 : 1));
  return ranked.slice(0, size).map(({ mutant }) => mutant);
}

/** Returns a file's source with its mutants. Each probe is a call of the function `mutantProbe`. */
export function insertMutants(file: string, source: string, mutants: readonly Mutant[]): string {
  const outermostFirst = mutants
    .filter((mutant) => mutant.file === file)
    .sort((left, right) => left.start - right.start || right.end - left.end);
  const characters = source.split('');
  for (const { start, end, before, after, probe } of outermostFirst.reverse()) {
    const call = `mutantProbe(${probe})`;
    characters[start] = before.replace(PROBE, call) + characters[start];
    characters[end - 1] += after.replace(PROBE, call);
  }
  return characters.join('');
}

/** Yields each object in a syntax tree before its children. It leaves out the properties in `skipped`. */
export function* walk<Node>(tree: unknown, skipped: readonly string[]): Generator<Node> {
  if (typeof tree !== 'object' || tree === null) return;
  yield tree as Node;
  for (const [key, child] of Object.entries(tree)) if (!skipped.includes(key)) yield* walk<Node>(child, skipped);
}
