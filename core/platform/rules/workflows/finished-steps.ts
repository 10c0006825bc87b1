/**
 * The outbox sends each transaction as a named step of a workflow. This file remembers the results of the latest finished steps in one
 * document, so a step that is repeated after a crash gets its first result. Older steps are forgotten. They cannot take effect twice
 * either, because workflows read the chain before they send, and contracts refuse a repeat.
 */
import { z } from 'zod';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import { type Hex, isHex } from '../../../base/bytes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { type Documents, singleDocument } from '../documents/documents.ts';

const REMEMBERED = 100;

export const finalSchema = z.strictObject({ hash: z.custom<Hex>(isHex), blockNumber: z.int(), gasUsed: z.string() });
const stepsSchema = z.array(finalSchema.extend({ name: z.string() }));
const document = singleDocument('finished-steps', stepsSchema);
export type FinishedStep = z.infer<typeof stepsSchema>[number];

/** Returns whether a step's workflow still has to store the step's result. Such a step is not forgotten. */
export type IsAwaited = (name: string) => Promise<boolean>;

/** Returns whether `error` says that a stored document cannot be decoded. */
export function isDamage(error: unknown): boolean {
  return error instanceof AppError && (error.code.startsWith('SEALED_') || error.code === 'HOME_DOCUMENT_INVALID');
}

export class FinishedSteps {
  readonly #documents: Documents;
  readonly #isAwaited: IsAwaited;
  readonly #mutex = createQueue();

  constructor(documents: Documents, isAwaited: IsAwaited) {
    this.#documents = documents;
    this.#isAwaited = isAwaited;
  }

  /** Returns the remembered steps, oldest first. */
  async all(): Promise<readonly FinishedStep[]> {
    // Treat a damaged document as empty. Forgetting steps is safe, whereas throwing here would block every transaction.
    return (await this.#documents.load(document).catch(fallBackTo(undefined, isDamage))) ?? [];
  }

  /** Forgets every step for which `isKept` returns false. */
  keep(isKept: (step: FinishedStep) => Promise<boolean>): Promise<void> {
    return this.#mutex(async () => {
      const kept = [];
      for (const step of await this.all()) if (await isKept(step)) kept.push(step);
      await this.#documents.save(document, kept);
    });
  }

  add(steps: readonly FinishedStep[]): Promise<void> {
    return this.#mutex(async () => {
      const names = new Set(steps.map(({ name }) => name));
      const known = [...(await this.all()).filter(({ name }) => !names.has(name)), ...steps];
      const awaited = [];
      for (const step of known.slice(0, -REMEMBERED)) if (await this.#isAwaited(step.name)) awaited.push(step);
      await this.#documents.save(document, [...awaited, ...known.slice(-REMEMBERED)]);
    });
  }
}
