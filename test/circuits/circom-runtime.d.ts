/** The part of circom_runtime that the tests use. */
declare module 'circom_runtime' {
  interface Calculator {
    /** Computes a witness, and returns it in snarkjs' file format "wtns". */
    calculateWTNSBin(inputs: unknown, sanityCheck: boolean): Promise<Uint8Array>;
  }
  export function WitnessCalculatorBuilder(program: WebAssembly.Instance): Promise<Calculator>;
}
