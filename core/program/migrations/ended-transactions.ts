/**
 * Early releases kept ended transactions in the outbox: with `final` set after a success, and as null after a failure.
 * This step moves the successful ones to the finished steps, and removes both kinds.
 * An authority has an outbox too, but its home has no format number, so it runs this step at every start.
 */

import { z } from 'zod';
import { awaitedSteps } from '../../platform/member/home/awaited-steps.ts';
import { idsIn } from '../../platform/rules/documents/documents.ts';
import { type FinishedStep, FinishedSteps, finalSchema } from '../../platform/rules/workflows/finished-steps.ts';
import { outboxDocument } from '../../platform/rules/workflows/outbox.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

/** Wraps the entry, because a store returns a stored null like a missing document. */
const entrySchema = z
  .object({ final: finalSchema.nullable() })
  .nullable()
  .transform((entry) => ({ entry }));

export async function migrate(context: Pick<MigrationContext, 'documents' | 'warn'>): Promise<void> {
  const { documents } = context;
  const steps: FinishedStep[] = [];
  for (const name of await idsIn(documents, outboxDocument)) {
    const stored = await loadUnlessDamaged(context, { ...outboxDocument(name), schema: entrySchema });
    if (stored?.entry === null) await documents.remove(outboxDocument(name));
    else if (stored?.entry.final) steps.push({ name, ...stored.entry.final });
  }
  if (steps.length === 0) return;

  // The oldest are removed first, so a repeat after a crash adds only the newest again, and remembers the same steps.
  steps.sort((left, right) => left.blockNumber - right.blockNumber);
  await new FinishedSteps(documents, awaitedSteps(documents)).add(steps);
  for (const { name } of steps) await documents.remove(outboxDocument(name));
}
