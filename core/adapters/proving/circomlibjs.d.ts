/** The part of circomlibjs that the project uses. The package has no types. */
declare module 'circomlibjs' {
  /** A field element in Montgomery form, as the WebAssembly module stores it. */
  type FieldElement = Uint8Array;

  interface Poseidon {
    (inputs: readonly bigint[]): FieldElement;
    readonly F: { toObject(element: FieldElement): bigint };
  }

  /** Compiles the WebAssembly module, which takes about 0.3 s. */
  export function buildPoseidon(): Promise<Poseidon>;
}
