/** The part of ffjavascript that the project uses: the BN254 engine under snarkjs. */
declare module 'ffjavascript' {
  /** A point's coordinates x, y and z. In G2, each coordinate is a pair of values. */
  export type Coordinates<Value> = readonly (Value | Value[])[];

  export interface Group {
    fromObject(coordinates: Coordinates<bigint>): Uint8Array;
    toObject(point: Uint8Array): Coordinates<bigint>;
    toAffine(point: Uint8Array): Uint8Array;
    add(first: Uint8Array, second: Uint8Array): Uint8Array;
    timesFr(point: Uint8Array, factor: Uint8Array): Uint8Array;
    timesScalar(point: Uint8Array, factor: bigint): Uint8Array;
    isZero(point: Uint8Array): boolean;
    /** Whether the point is on the curve. This does not check the subgroup. */
    isValid(point: Uint8Array): boolean;
  }

  export interface Curve {
    readonly G1: Group;
    readonly G2: Group;
    /** The order of both groups. */
    readonly r: bigint;
    readonly Fr: { e(value: bigint): Uint8Array; inv(value: Uint8Array): Uint8Array };
    /** Stops the worker threads. */
    terminate(): Promise<void>;
  }

  export function buildBn128(singleThread?: boolean): Promise<Curve>;
}
