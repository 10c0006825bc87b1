/** Validates what a user enters for an S3-compatible service. */
import { z } from 'zod';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';
import { serviceUrl } from '../../sharing/network-file.ts';

const credential = z.string().regex(/^[!-~]{1,256}$/);

export const serviceSettings = z.strictObject({
  endpoint: serviceUrl.regex(/^[^?#]*$/),
  region: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/),
  /** If true, the bucket's name is part of the URL's host name. If false, it is part of the URL's path. */
  virtualHosted: z.boolean(),
  accessKeyId: credential,
  secretAccessKey: credential,
});
export type ServiceSettings = z.infer<typeof serviceSettings>;

/** Names the first wrong field, but never its value. */
export function settingsProblem({ issues }: z.ZodError): Sentence {
  const field = String(issues[0]?.path[0]);
  if (field === 'endpoint') return say`The endpoint must be an https address without a password, or http on this machine.`;
  return say`This setting of the bucket is malformed: ${verbatim(field)}.`;
}
