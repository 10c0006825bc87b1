/** Computes witnesses in this process, with each circuit's compiled witness calculator. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { WitnessCalculatorBuilder } from 'circom_runtime';
import { circuitFolder } from '../../circuits/build.ts';
import type { WitnessInputs } from '../../core/proofs/proof.ts';

/**
 * Returns the bytes of the witness file. If a constraint fails, throws an "Assert Failed" error that points to lines in the circuit's
 * source.
 */
export async function calculateWitness(circuit: string, inputs: WitnessInputs): Promise<Uint8Array> {
  let refusal = '';
  const instance = await WebAssembly.instantiate(calculatorOf(circuit), {
    runtime: {
      exceptionHandler(code: number): void {
        throw new Error(code === CONSTRAINT_FAILS ? `Assert Failed: ${refusal}` : `error ${code} of the circuit's program`);
      },
      printErrorMessage(): void {
        const nextCharacter = instance.exports['getMessageChar'] as () => number;
        for (let code = nextCharacter(); code !== 0; code = nextCharacter()) refusal += String.fromCharCode(code);
      },
      writeBufferMessage(): void {},
      showSharedRWMemory(): void {},
    },
  });
  const calculator = await WitnessCalculatorBuilder(instance);
  try {
    return await calculator.calculateWTNSBin(inputs, false);
  } catch (error) {
    // The calculator's own error omits the message that the circuit printed. If the circuit printed a message, throw that message instead.
    throw refusal === '' ? error : new Error(`Assert Failed: ${refusal}`, { cause: error });
  }
}

/** Returns whether the inputs satisfy every constraint. Any other failure of the calculator is thrown. */
export async function isAccepted(circuit: string, inputs: WitnessInputs): Promise<boolean> {
  try {
    await calculateWitness(circuit, inputs);
    return true;
  } catch (error) {
    if (/assert/i.test(String(error))) return false;
    throw error;
  }
}

/** The witness calculator's error code for a failed constraint. */
const CONSTRAINT_FAILS = 4;

/** The compiled calculators are cached, because compiling takes longer than computing a witness. */
const calculators = new Map<string, WebAssembly.Module>();

function calculatorOf(circuit: string): WebAssembly.Module {
  const known = calculators.get(circuit) ?? new WebAssembly.Module(readFileSync(path.join(circuitFolder(circuit), 'circuit.wasm')));
  calculators.set(circuit, known);
  return known;
}

/** Returns the value of each wire in a witness file. */
export function witnessValues(file: Uint8Array): bigint[] {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  const values: bigint[] = [];
  for (let offset = 12; offset < file.byteLength;) {
    const length = Number(view.getBigUint64(offset + 4, true));
    if (view.getUint32(offset, true) === 2) {
      for (let at = offset + 12; at < offset + 12 + length; at += 32)
        values.push([24, 16, 8, 0].reduce((sum, step) => (sum << 64n) | view.getBigUint64(at + step, true), 0n));
    }
    offset += 12 + length;
  }
  return values;
}
