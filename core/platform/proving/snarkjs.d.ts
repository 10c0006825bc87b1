/** The part of snarkjs that the project uses. A file argument is a path or an in-memory file. */
declare module 'snarkjs' {
  interface MemoryFile {
    readonly type: 'mem';
    data?: Uint8Array;
  }
  interface Logger {
    debug(message: string): void;
    info(message: string): void;
    warn(message: string): void;
    error(message: string): void;
  }

  export const wtns: {
    /** Computes a witness and stores it in `witness`. The promise rejects if an assertion of the circuit fails. */
    calculate(inputs: unknown, wasm: string | MemoryFile, witness: MemoryFile): Promise<void>;
  };
  export const zKey: {
    exportVerificationKey(zkey: string): Promise<unknown>;
    newZKey(r1cs: string, ptau: string, zkey: string): Promise<unknown>;
    verifyFromR1cs(r1cs: string, ptau: string, zkey: string): Promise<boolean>;
  };
  export const powersOfTau: {
    newAccumulator(curve: unknown, power: number, ptau: string): Promise<unknown>;
    beacon(ptau: string, next: string, name: string, hash: string, iterationsExponent: number): Promise<unknown>;
    truncate(ptau: string, prefix: string): Promise<boolean>;
    preparePhase2(ptau: string, prepared: string): Promise<void>;
  };
  export const groth16: {
    prove(zkey: string | MemoryFile, witness: MemoryFile, logger?: Logger): Promise<{ proof: unknown; publicSignals: string[] }>;
    verify(key: unknown, publicSignals: readonly string[], proof: unknown): Promise<boolean>;
  };
}
