/**
 * Compiles a copy of the circuit `requirement` in which a failed check prints its line instead of stopping the witness calculator.
 * One calculation therefore gives all lines that refuse an input. A *check* is a line with `===`, or a range check with `Below`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { WitnessCalculatorBuilder } from 'circom_runtime';
import { constantsSource, inWorkFolder, runCompiler, templatesOf } from '../../circuits/build.ts';
import { circuitNamed, mainSource } from '../../circuits/catalogue.ts';
import type { WitnessInputs } from '../../core/proofs/proof.ts';

export interface Check {
  readonly file: string;
  readonly line: number;
  readonly template: string;
  /** The line without its indentation, semicolon and comment. */
  readonly code: string;
}

/** Returns the code of each check that refuses the inputs. `hint` is added to the 16 bits that select the fact of the first claim. */
export type RefusingChecks = (inputs: WitnessInputs, hint?: readonly bigint[]) => Promise<readonly string[]>;

const projectRoot = path.join(import.meta.dirname, '..', '..');
const files = templatesOf('requirement.circom');
const linesOf = (file: string) => readFileSync(path.join(projectRoot, 'circuits', 'templates', file), 'utf8').split('\n');

export const checks: readonly Check[] = files.flatMap((file) => [...checksIn(file)]);

function* checksIn(file: string): Generator<Check> {
  let template = '';
  for (const [index, text] of linesOf(file).entries()) {
    const code = text.replace(/;?\s*(?:\/\/.*)?$/, '').trim();
    const declared = /^template (\w+)/.exec(code)?.[1];
    if (declared !== undefined) template = declared;
    else if (/===|\bBelow\(/.test(code)) yield { file, line: index + 1, template, code };
  }
}

const zeros = (length: number) => new Array<bigint>(length).fill(0n);

/**
 * A dishonest prover can choose any value for a signal that `<--` assigns. These edits pass the input `hint` down to `OneHot`.
 * The checks of the other two uses of `<--` have false inputs that work with the honest values.
 */
const hintEdits: readonly (readonly [old: string, edited: string])[] = [
  ['signal input original;', '$& signal input hint[8][8][16];'],
  ['slots[s].fact <== fact[s];', '$& slots[s].hint <== hint[s];'],
  ['signal input bound[8];', '$& signal input hint[8][16];'],
  ['claims[i].fact <== fact[i];', '$& claims[i].hint <== hint[i];'],
  ['signal input bound;', '$& signal input hint[16];'],
  ['OneHot(16)(fact)', 'OneHot(16)(fact, hint)'],
  ['OneHot(16)(digits[level])', `OneHot(16)(digits[level], [${zeros(16)}])`],
  ['OneHot(4)(kind)', `OneHot(4)(kind, [${zeros(4)}])`],
  ['signal input index;', '$& signal input hint[N];'],
  ['<-- index == i ? 1 : 0;', '<-- (index == i ? 1 : 0) + hint[i];'],
];

export async function compileCopy(): Promise<RefusingChecks> {
  const program = await inWorkFolder('requirement-copy', async (folder) => {
    for (const file of files) writeFileSync(path.join(folder, file), copyOf(file));
    writeFileSync(path.join(folder, 'constants.circom'), constantsSource());
    writeFileSync(path.join(folder, 'circuit.circom'), mainSource(circuitNamed('requirement')));
    const work = path.relative(projectRoot, folder);
    await runCompiler([path.join(work, 'circuit.circom'), '--O0', '--wasm', '-o', work, '-l', 'node_modules']);
    return new WebAssembly.Module(readFileSync(path.join(folder, 'circuit_js', 'circuit.wasm')));
  });
  return (inputs, hint = zeros(16)) => printedLines(program, { ...inputs, hint: [...hint, ...zeros(8 * 8 * 16 - hint.length)] });
}

function copyOf(file: string): string {
  const lines = linesOf(file);
  for (const { line, code } of checks.filter((check) => check.file === file))
    lines[line - 1] = `if (${failureOf(code)}) { log("${code}"); }`;
  return hintEdits.reduce((source, [old, edited]) => source.replace(old, edited), lines.join('\n'));
}

/** Returns a circom expression that is true if the check fails. */
function failureOf(code: string): string {
  const [, bits, value] = /^Below\((\d+)\)\((.+)\)$/.exec(code) ?? [];
  if (value !== undefined) return `((${value}) >> ${bits}) != 0`;
  const [, left, right] = /^(.+) === (.+)$/.exec(code) ?? [];
  if (right === undefined) throw new Error(`the check "${code}" has an unknown form`);
  return `(${left}) != (${right})`;
}

/** Calculates a witness, and returns the distinct lines that the circuit prints. */
async function printedLines(program: WebAssembly.Module, inputs: WitnessInputs): Promise<readonly string[]> {
  let printed = '';
  const readMessage = (): void => {
    const nextCharacter = instance.exports.getMessageChar as () => number;
    for (let code = nextCharacter(); code !== 0; code = nextCharacter()) printed += String.fromCharCode(code);
  };
  const instance = await WebAssembly.instantiate(program, {
    runtime: {
      exceptionHandler(code: number): void {
        throw new Error(`error ${code} of the copy: ${printed}`);
      },
      printErrorMessage: readMessage,
      writeBufferMessage: readMessage,
      showSharedRWMemory(): void {},
    },
  });
  const calculator = await WitnessCalculatorBuilder(instance);
  await calculator.calculateWTNSBin(inputs, false);
  return [...new Set(printed.split('\n').filter((line) => line !== ''))];
}
