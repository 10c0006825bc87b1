/**
 * Builds false witnesses that break exactly one constraint. Such a witness shows that the constraint is needed.
 * 1. An attack changes a few signals of the unsimplified circuit, which still has every signal of the source code.
 * 2. `AttackedCircuit` recomputes the signals that depend on the changed signals.
 * 3. It checks the result against the simplified circuit, which is the compiler's optimised version that real proofs use.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { circuitFolder } from '../../circuits/build.ts';
import type { WitnessInputs } from '../../core/proofs/proof.ts';
import { ConstraintValues } from './constraint-values.ts';
import { parseR1cs } from './r1cs.ts';
import { calculateWitness, witnessValues } from './witness.ts';

/** Maps signal names to new values. The names omit the prefix `main.`. */
export type Attack = Readonly<Record<string, bigint>>;

/** One step in recomputing a witness. It assigns one signal, or all bits of a number. */
type Step =
  | { readonly kind: 'constraint'; readonly constraint: number; readonly wire: number }
  | { readonly kind: 'bits'; readonly input: number; readonly wires: readonly number[] }
  | { readonly kind: 'part'; readonly step: number; readonly wire: number; readonly taken: boolean };

/**
 * Matches the names of hints, except bits and the signals `parts`. A hint is a signal that the circuit assigns with `<--`. The matched
 * hints keep their honest values unless the attack sets them.
 */
const hinted = /^(?:first|last)$|\.(?:unit|inverse|second)$|^OneHot\w+\.hot\[|each\[\d+\]\.(?:row|value)$|flag\[\d+\]\.good$/;
/** Matches the signals that are computed from a constraint `a * b = c` although they are in a or b: a summary's inputs, and inverses. */
const solvedAsFactor = /^(?:cells|values|empty|sum)$|\.runInverse\[/;
/** Matches the output bits of `Num2Bits`, circomlib's range check. */
const bitName = /^(.*)\.out\[(\d+)\]$/;

/** Runs attacks on a circuit. Stores an honest witness for both the simplified and the unsimplified (plain) version of the circuit. */
export class AttackedCircuit {
  readonly #plain: ConstraintValues;
  readonly #simplified: ConstraintValues;
  readonly #names: readonly string[];
  readonly #wires: ReadonlyMap<string, number>;
  /** Maps wires of the plain circuit to wires of the simplified one. */
  readonly #simplifiedWire: readonly (number | undefined)[];
  readonly #steps: Step[] = [];
  readonly #stepsOf: readonly number[][];
  readonly #stepOfConstraint: Int32Array;
  /** For each wire, the constraint that assigns the wire's value, or -1 if no constraint does. */
  readonly #constraintOf: Int32Array;
  readonly #checks: Uint8Array;
  /**
   * In a constraint `terms[i] = hot[i] * values[i]`, the wire `values[i]` has no effect if `hot[i]` is 0. Such a wire is called idle. This
   * field maps the constraint to its idle wire.
   */
  readonly #idle = new Map<number, number>();

  private constructor(
    plain: ConstraintValues,
    simplified: ConstraintValues,
    names: readonly string[],
    simplifiedWire: readonly (number | undefined)[],
    isGiven: (name: string) => boolean,
  ) {
    this.#plain = plain;
    this.#simplified = simplified;
    this.#names = names;
    this.#wires = new Map(names.map((name, wire) => [name, wire]));
    this.#simplifiedWire = simplifiedWire;
    this.#stepOfConstraint = new Int32Array(plain.count).fill(-1);
    this.#constraintOf = new Int32Array(names.length).fill(-1);
    this.#stepsOf = names.map(() => []);
    this.#order(isGiven);
    this.#checks = new Uint8Array(plain.count);
    for (let constraint = 0; constraint < plain.count; constraint++)
      this.#checks[constraint] = this.#stepOfConstraint[constraint] === -1 || this.#idle.has(constraint) ? 1 : 0;
  }

  /**
   * Loads a circuit and its unsimplified version.
   * @param follows a pattern for input names. If an input's name matches, that input is recomputed during an attack.
   */
  static async load(simplified: string, plain: string, inputs: WitnessInputs, follows: RegExp): Promise<AttackedCircuit> {
    const read = async (circuit: string) => {
      const values = witnessValues(await calculateWitness(circuit, inputs));
      return {
        names: signalNames(circuit),
        system: new ConstraintValues(parseR1cs(readFileSync(path.join(circuitFolder(circuit), 'circuit.r1cs'))), values),
      };
    };
    const plainForm = await read(plain);
    const simplifiedForm = await read(simplified);
    const wireOf = new Map(simplifiedForm.names.map((name, wire) => [name, wire]));
    wireOf.delete('');
    return new AttackedCircuit(
      plainForm.system,
      simplifiedForm.system,
      plainForm.names,
      plainForm.names.map((name) => wireOf.get(name)),
      (name) => hinted.test(name) || (Object.hasOwn(inputs, name.replace(/\[\d+\]$/, '')) && !follows.test(name)),
    );
  }

  /** The number of constraints in the simplified circuit. */
  get constraintCount(): number {
    return this.#simplified.count;
  }

  /** Returns the constraints to attack in the unsimplified circuit. These are all constraints that multiply wires. */
  targets(): number[] {
    return Array.from({ length: this.#plain.count }, (_, constraint) => constraint).filter((constraint) =>
      this.#plain.isProduct(constraint),
    );
  }

  /** Returns the signal names in a constraint of the unsimplified circuit. */
  signalsOf(target: number): string[] {
    return this.#plain.wiresOf(target).map((wire) => this.#names[wire] as string);
  }

  /** Returns the signal that a constraint assigns, or undefined if the constraint only checks values. */
  resultOf(target: number): string | undefined {
    const step = this.#steps[this.#stepOfConstraint[target] as number];
    return step?.kind === 'constraint' ? this.#names[step.wire] : undefined;
  }

  /** Returns the value of a signal in the honest witness. */
  honest(name: string): bigint {
    return this.#plain.honest(this.#wire(name));
  }

  signalsMatching(pattern: RegExp): string[] {
    return this.#names.filter((name) => pattern.test(name));
  }

  has(name: string): boolean {
    return this.#wires.has(name);
  }

  /**
   * Runs an attack as if the constraint `target` were missing.
   * If exactly one constraint of the simplified circuit breaks, returns that constraint's index. Otherwise returns undefined.
   */
  breaks(target: number, attack: Attack): number | undefined {
    try {
      if (!this.#carryThrough(target, attack)) return undefined;
      for (const wire of this.#plain.changed()) {
        const twin = this.#simplifiedWire[wire];
        if (twin !== undefined) this.#simplified.set(twin, this.#plain.value(wire));
      }
      const broken = this.#simplified.broken();
      return broken.length === 1 ? broken[0] : undefined;
    } finally {
      this.#plain.reset();
      this.#simplified.reset();
    }
  }

  #carryThrough(target: number, attack: Attack): boolean {
    const plain = this.#plain;
    const pinned = new Set<number>();
    const dirtySteps = new Set<number>();
    const touched = new Set<number>();
    let from = this.#steps.length;
    const set = (wire: number, value: bigint): void => {
      if (!plain.set(wire, value)) return;
      for (const step of this.#stepsOf[wire] as number[]) {
        dirtySteps.add(step);
        if (step < from) from = step;
      }
      for (const user of plain.users[wire] as readonly number[]) if (this.#checks[user] === 1) touched.add(user);
    };
    for (const [name, value] of Object.entries(attack)) {
      const wire = this.#wire(name);
      pinned.add(wire);
      set(wire, value);
      const own = this.#constraintOf[wire] as number;
      if (own !== -1) touched.add(own);
    }
    for (let index = from; index < this.#steps.length; index++) {
      if (!dirtySteps.has(index)) continue;
      const step = this.#steps[index] as Step;
      if (step.kind === 'bits') {
        // Do not recompute bits that the attack has set. A constraint still checks that these bits encode the right number.
        if (step.wires.some((wire) => pinned.has(wire))) continue;
        const number = plain.value(step.input);
        if (number >> BigInt(step.wires.length) !== 0n) return false;
        for (const [bit, wire] of step.wires.entries()) set(wire, (number >> BigInt(bit)) & 1n);
      } else if (step.kind === 'part') {
        if (!pinned.has(step.wire)) set(step.wire, step.taken ? plain.value(step.step) : 0n);
      } else {
        if (step.constraint === target) continue;
        if (pinned.has(step.wire)) {
          touched.add(step.constraint);
          continue;
        }
        const value = plain.solve(step.constraint, step.wire);
        if (value === undefined) return false;
        set(step.wire, value);
      }
    }
    touched.delete(target);
    return [...touched].every((constraint) => plain.holds(constraint));
  }

  /** Finds the order in which signals can be computed from inputs and hints. */
  #order(isGiven: (name: string) => boolean): void {
    const plain = this.#plain;
    const unknown = new Uint8Array(this.#names.length).fill(1);
    unknown[0] = 0;
    const inputOfBits = new Map<number, number[]>();
    for (const [wire, name] of this.#names.entries()) {
      const bit = bitName.exec(name);
      const input = bit === null || this.has(`${bit[1]}.in[0]`) ? undefined : this.#wires.get(`${bit[1]}.in`);
      if (bit !== null && input !== undefined) {
        const bits = inputOfBits.get(input) ?? [];
        bits[Number(bit[2])] = wire;
        inputOfBits.set(input, bits);
      } else if (isGiven(name)) {
        unknown[wire] = 0;
      }
    }
    const wiresOf = (constraint: number): number[] => plain.wiresOf(constraint).filter((wire) => this.#idle.get(constraint) !== wire);
    this.#findIdleWires();
    const missing = Int32Array.from(
      { length: plain.count },
      (_, constraint) => wiresOf(constraint).filter((wire) => unknown[wire] === 1).length,
    );
    const ready = [...missing.keys()].filter((constraint) => missing[constraint] === 1);
    const learn = (wire: number, step: Step, sources: readonly number[]): void => {
      const index = this.#steps.push(step) - 1;
      for (const source of sources) this.#stepsOf[source]?.push(index);
      this.#publish(wire, unknown, missing, ready);
    };
    for (let next = ready.pop(); next !== undefined; next = ready.pop()) {
      if (missing[next] !== 1) continue;
      const constraint = next;
      const wire = wiresOf(constraint).find((candidate) => unknown[candidate] === 1) as number;
      const name = this.#names[wire] as string;
      // Solve a constraint `a * b = c` only for a wire in c. A signal `parts[i]` follows its step, and never a constraint.
      if (plain.isProduct(constraint) && !plain.isResult(constraint, wire) && !solvedAsFactor.test(name)) continue;
      if (name.includes('.parts[')) continue;
      if (plain.solve(constraint, wire) === undefined) continue;
      this.#stepOfConstraint[constraint] = this.#steps.length;
      this.#constraintOf[wire] = constraint;
      learn(
        wire,
        { kind: 'constraint', constraint, wire },
        wiresOf(constraint).filter((other) => other !== wire),
      );
      const bits = inputOfBits.get(wire);
      if (bits !== undefined) {
        const index = this.#steps.push({ kind: 'bits', input: wire, wires: bits }) - 1;
        this.#stepsOf[wire]?.push(index);
        for (const bit of bits) this.#publish(bit, unknown, missing, ready);
      }
      const part = this.#partOf(wire);
      if (part !== undefined) learn(part, { kind: 'part', step: wire, wire: part, taken: plain.honest(part) !== 0n }, [wire]);
    }
    const stuck = this.#names.filter((_, wire) => unknown[wire] === 1);
    if (stuck.length > 0)
      throw new Error(`cannot find an order in which to compute ${stuck.length} signals, such as ${stuck.slice(0, 5).join(', ')}`);
  }

  #publish(wire: number, unknown: Uint8Array, missing: Int32Array, ready: number[]): void {
    unknown[wire] = 0;
    for (const user of this.#plain.users[wire] as readonly number[]) {
      if (this.#idle.get(user) === wire) continue;
      missing[user] = (missing[user] as number) - 1;
      if (missing[user] === 1) ready.push(user);
    }
  }

  /** Fills `#idle`. Ignoring the wires in `#idle` avoids circular dependencies between signals. */
  #findIdleWires(): void {
    for (const [wire, name] of this.#names.entries()) {
      const term = /^(.*)\.terms\[(\d+)\]$/.exec(name);
      if (term === null || this.#plain.honest(this.#wire(`${term[1]}.hot[${term[2]}]`)) !== 0n) continue;
      const product = (this.#plain.users[wire] as readonly number[]).find((user) => this.#plain.isProduct(user)) as number;
      this.#idle.set(product, this.#wire(`${term[1]}.values[${term[2]}]`));
    }
  }

  /**
   * Given the wire of a cell's signal `steps[i]`, returns the wire of that cell's signal `parts[i]`. The circuit requires `parts[i]` to be
   * either 0 or `steps[i]`. So if an attack changes `steps[i]`, a non-zero `parts[i]` gets the same new value. A `parts[i]` that is 0 stays
   * 0.
   */
  #partOf(step: number): number | undefined {
    const cell = /^(.*)\.steps\[(\d+)\]$/.exec(this.#names[step] as string);
    return cell === null ? undefined : this.#wires.get(`${cell[1]}.parts[${cell[2]}]`);
  }

  #wire(name: string): number {
    const wire = this.#wires.get(name);
    if (wire === undefined) throw new Error(`the circuit has no signal ${name}`);
    return wire;
  }
}

/** Returns the signal name of each wire, without the `main.` prefix. Wire 0 is the constant 1. */
function signalNames(circuit: string): string[] {
  const names: string[] = [''];
  for (const line of readFileSync(path.join(circuitFolder(circuit), 'circuit.sym'), 'utf8').split('\n')) {
    const [, wire = '-1', , name = ''] = line.split(',');
    if (Number(wire) > 0) names[Number(wire)] = name.replace(/^main\./, '');
  }
  return names;
}
