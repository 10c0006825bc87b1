/** Typed access to the statements and circuits in circuits.json. */
import catalogue from './circuits.json' with { type: 'json' };

/** One of the two kinds of statement. */
export type StatementName = keyof typeof catalogue.statements;

/** A circuit: a statement's template with its parameters. */
export interface CircuitEntry {
  readonly name: string;
  readonly statement: StatementName;
  readonly parameters: readonly number[];
  /** How far the compiler simplifies: O2 unless a test needs every signal kept (O0). */
  readonly optimization?: 'O0' | 'O2';
}

/** All circuits; those called `small-*` are instances for tests. */
const circuits = catalogue.circuits as readonly CircuitEntry[];

/** The circuits of every network. */
export const defaultCircuits: readonly string[] = ['requirement', 'readings'];

export function circuitNamed(name: string): CircuitEntry {
  const circuit = circuits.find((entry) => entry.name === name);
  if (circuit === undefined) throw new Error(`circuits.json has no circuit "${name}"`);
  return circuit;
}

/** The text of the main component of a circuit. */
export function mainSource(circuit: CircuitEntry): string {
  const statement = catalogue.statements[circuit.statement];
  return [
    'pragma circom 2.1.6;',
    `include "${circuit.statement}.circom";`,
    `component main { public [${statement.publicSignals.join(', ')}] } = ${statement.template}(${circuit.parameters.join(', ')});`,
    '',
  ].join('\n');
}
