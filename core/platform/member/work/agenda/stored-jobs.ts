/**
 * Saves and loads the jobs of the agenda, a member's queue of unfinished work such as offers and purchases.
 * Each job is a separate document in the home.
 */
import { z } from 'zod';
import type { AppError } from '../../../../base/app-error.ts';
import { type Documents, documentFamily, recordReader } from '../../../rules/documents/documents.ts';

export const jobSchema = z.strictObject({
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase', 'deletion']),
  id: z.string().min(1).max(80),
  paused: z.boolean(),
  /**
   * The user's decisions: whether to buy an offer (`accept`), and whether to confirm the purchase.
   * For a dataset, `prove` asks for the proofs of all readings.
   */
  decided: z.strictObject({ accept: z.boolean(), confirm: z.boolean(), prove: z.boolean().exactOptional() }),
  sinceMs: z.int(),
});
export type Job = z.infer<typeof jobSchema>;
export type JobName = Pick<Job, 'kind' | 'id'>;

const jobDocuments = documentFamily('job-', z.strictObject({ version: z.literal(1), job: jobSchema }));

export const jobKey = ({ kind, id }: JobName): string => `${kind}-${id}`;
export const jobDocument = (job: JobName) => jobDocuments(jobKey(job));

export function saveJob(documents: Documents, job: Job): Promise<void> {
  return documents.save(jobDocument(job), { version: 1, job });
}

/** Loads all jobs, oldest first. It writes nothing, so a home on a full disk still opens. */
export async function loadJobs(documents: Documents, onUnreadable: (error: AppError) => void): Promise<Job[]> {
  const stored = await recordReader(documents, onUnreadable).records(jobDocuments);
  return stored.map(({ job }) => job).sort((left, right) => left.sinceMs - right.sinceMs);
}
