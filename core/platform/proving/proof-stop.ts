/**
 * A manipulated proving key fails only for certain data, so each proof can tell its maker one bit (docs/spec/proving.md#what-a-key-can-still-reveal).
 * After the first invalid proof, a home therefore makes no proof until its member agrees.
 * The stop covers all keys, because the maker of the faulty key could otherwise go on with another one.
 */
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import type { Prover } from '../../proofs/proof.ts';
import { type Documents, singleDocument } from '../rules/documents/documents.ts';
import { keyFaulty } from './prover.ts';

const faultSchema = z.strictObject({ version: z.literal(1), circuit: z.string(), reason: z.string() });
const faultDocument = singleDocument('faulty-key', faultSchema);
type Fault = z.infer<typeof faultSchema>;

export class ProofStop {
  readonly #documents: Documents;
  /** Stops the proofs at once, also if the disk is slow or full. */
  #fault: Fault | undefined;

  constructor(documents: Documents) {
    this.#documents = documents;
  }

  async isStopped(): Promise<boolean> {
    return (await this.#load()) !== undefined;
  }

  /** Allows proofs again, until the next invalid one. */
  async resume(): Promise<void> {
    await this.#documents.remove(faultDocument);
    this.#fault = undefined;
  }

  /** Returns a prover that throws `PROOF_KEY_FAULTY` while the proofs are stopped. */
  guard(prover: Prover): Prover {
    const prove: Prover['prove'] = async (circuit, statement, options) => {
      await this.#refuseIfStopped();
      const proof = await prover.prove(circuit, statement, options).catch(async (error: unknown) => {
        if (!isAppError(error, 'PROOF_KEY_FAULTY')) throw error;
        this.#fault = { version: 1, circuit, reason: String(error.data.reason) };
        await this.#documents.save(faultDocument, this.#fault);
        throw error;
      });
      // A proof that was queued behind the invalid one would tell another bit.
      await this.#refuseIfStopped();
      return proof;
    };
    return { ...prover, prove };
  }

  async #load(): Promise<Fault | undefined> {
    return (await this.#documents.load(faultDocument)) ?? this.#fault;
  }

  async #refuseIfStopped(): Promise<void> {
    const fault = await this.#load();
    if (fault !== undefined) throw keyFaulty(fault.circuit, fault.reason);
  }
}
