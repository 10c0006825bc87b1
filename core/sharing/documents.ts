/** The port through which workflows store their records. The home directory implements it with encrypted files. */
import type { z } from 'zod';

/** A store of JSON documents. `save` is atomic, and survives power loss once it has returned. */
export interface Documents {
  /** Returns the validated document, or undefined if it does not exist. Throws AppError if it is damaged. Do not change the result. */
  load<Value>(name: string, schema: z.ZodType<Value>): Promise<Value | undefined>;
  /**
   * Validates the value against the schema and stores it.
   * @throws AppError `DOCUMENT_NOT_SAVED` if the value does not match the schema
   */
  save<Stored>(name: string, schema: z.ZodType<unknown, Stored>, value: Stored): Promise<void>;
  /** Removes a document durably, if it exists. */
  remove(name: string): Promise<void>;
  /**
   * Returns the names of all documents whose names begin with `prefix`, in sorted order. Do not change the result.
   * A store may return the same array again only if none of these documents has changed since.
   */
  list(prefix: string): Promise<string[]>;
}
