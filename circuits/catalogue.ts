/** Reads the list of circuits from circuits.json, and gives its entries TypeScript types. */
import catalogue from './circuits.json' with { type: 'json' };

/** The name of a statement that can be proved: `requirement`, `readings` or `quality`. */
export type StatementName = keyof typeof catalogue.statements;

/** A circuit is the circom template of a statement, together with values for the template's parameters. */
export interface CircuitEntry {
  readonly name: string;
  readonly statement: StatementName;
  readonly parameters: readonly number[];
  /** The compiler's optimization level. The default is O2. O2 removes some signals, so tests that inspect all signals use O0. */
  readonly optimization?: 'O0' | 'O2';
}

/** All circuits. The `small-*` circuits are only for tests. */
const circuits = catalogue.circuits as readonly CircuitEntry[];

/** The circuits that every network needs. */
export const defaultCircuits: readonly string[] = ['requirement', 'readings'];

/** The circuits that come with Vouchsafe. Only a network that proves quality tests needs `quality`. */
export const releasedCircuits: readonly string[] = [...defaultCircuits, 'quality'];

export function circuitNamed(name: string): CircuitEntry {
  const circuit = circuits.find((entry) => entry.name === name);
  if (circuit === undefined) throw new Error(`circuits.json has no circuit "${name}"`);
  return circuit;
}

/** Generates the circom source of a circuit's main component. */
export function mainSource(circuit: CircuitEntry): string {
  const statement = catalogue.statements[circuit.statement];
  return [
    'pragma circom 2.1.6;',
    `include "${circuit.statement}.circom";`,
    `component main { public [${statement.publicSignals.join(', ')}] } = ${statement.template}(${circuit.parameters.join(', ')});`,
    '',
  ].join('\n');
}
