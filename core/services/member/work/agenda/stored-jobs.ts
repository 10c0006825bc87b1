/** Stores each job of the agenda as a document of its own. */
import { z } from 'zod';
import type { AppError } from '../../../../base/app-error.ts';
import type { Documents } from '../../../../sharing/documents.ts';
import { recordsIn } from '../../home/person-home.ts';

const jobSchema = z.strictObject({
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase', 'deletion']),
  id: z.string().min(1).max(80),
  paused: z.boolean(),
  /** The user's decisions about a purchase. For a dataset, `prove` asks for the proofs of all readings. */
  decided: z.strictObject({ accept: z.boolean(), confirm: z.boolean(), prove: z.boolean().exactOptional() }),
  sinceMs: z.int(),
});
export type Job = z.infer<typeof jobSchema>;
export type JobName = Pick<Job, 'kind' | 'id'>;

const prefix = 'job-';
const documentSchema = z.strictObject({ version: z.literal(1), job: jobSchema });
/** Earlier releases keep all jobs in this one document. */
const listDocument = 'agenda';
const listSchema = z.strictObject({ version: z.literal(1), entries: z.array(jobSchema) });

export function jobDocument({ kind, id }: JobName): string {
  return `${prefix}${kind}-${id}`;
}

export function saveJob(documents: Documents, job: Job): Promise<void> {
  return documents.save(jobDocument(job), documentSchema, { version: 1, job });
}

/** Loads all jobs, oldest first. It writes nothing, so a home on a full disk still opens. */
export async function loadJobs(documents: Documents, onUnreadable: (error: AppError) => void): Promise<Job[]> {
  const single = await recordsIn(documents, prefix, documentSchema, onUnreadable);
  const lists = await recordsIn(documents, listDocument, listSchema, onUnreadable);
  // The list wins, because no job changes before `splitJobList` has removed the list.
  const jobs = [...single.map(({ job }) => job), ...lists.flatMap(({ entries }) => entries)];
  return [...new Map(jobs.map((job) => [jobDocument(job), job])).values()].sort((left, right) => left.sinceMs - right.sinceMs);
}

/** Moves the jobs of an earlier release into single documents. Call it before changing a job. It is safe to repeat after a crash. */
export async function splitJobList(documents: Documents): Promise<void> {
  // `loadJobs` has reported an unreadable list. Such a list stays on the disk.
  for (const { entries } of await recordsIn(documents, listDocument, listSchema, () => undefined)) {
    for (const job of entries) await saveJob(documents, job);
    await documents.remove(listDocument);
  }
}
