/** Durable, sealed records of the workflows: the port that the home directory implements. */
import type { z } from 'zod';

/** A store of JSON documents. `save` is atomic, and survives power loss once it has returned. */
export interface Documents {
  /** Returns the validated document, or undefined if it does not exist. Throws AppError if it is damaged. */
  load<Value>(name: string, schema: z.ZodType<Value>): Promise<Value | undefined>;
  /** Checks the value by the schema with which it will be loaded. @throws AppError `DOCUMENT_NOT_SAVED` when it would not load again */
  save<Stored>(name: string, schema: z.ZodType<unknown, Stored>, value: Stored): Promise<void>;
  /** Names that begin with `prefix`, sorted. */
  list(prefix: string): Promise<string[]>;
}
