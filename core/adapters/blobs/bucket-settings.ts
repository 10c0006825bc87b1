/** Validates what a user enters for an S3-compatible service. */
import { z } from 'zod';
import { regionOf } from '../../base/bucket-region.ts';
import { sessionTokenLengthMax } from '../../base/limits.ts';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';
import type { AskedAccess, BucketAccess } from '../../operations/destination.ts';
import { serviceUrl } from '../../sharing/network-file.ts';

const credential = z.string().regex(/^[!-~]{1,256}$/);

export const bucketKeys = z.object({
  accessKeyId: credential,
  secretAccessKey: credential,
  sessionToken: z
    .string()
    .max(sessionTokenLengthMax)
    .regex(/^[!-~]+$/)
    .optional(),
});
export type BucketKeys = z.infer<typeof bucketKeys>;

export const serviceSettings = z
  .strictObject({
    endpoint: serviceUrl.regex(/^[^?#]*$/),
    region: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/),
    /** If true, the bucket's name is part of the URL's host name. If false, it is part of the URL's path. */
    virtualHosted: z.boolean(),
    ...bucketKeys.partial().shape,
    awsProfile: z
      .string()
      .regex(/^[^\p{C}[\]]{1,256}$/u)
      .optional(),
  })
  .refine(({ awsProfile, accessKeyId, secretAccessKey, sessionToken }) =>
    awsProfile === undefined ? accessKeyId && secretAccessKey : !(accessKeyId || secretAccessKey || sessionToken),
  );
export type ServiceSettings = z.infer<typeof serviceSettings>;

/** The reason of a failed request whose AWS profile has no keys. */
export const NO_PROFILE_KEYS = 'NoKeysInAwsProfile';
export const profileRemedy = say`Check the name of the AWS profile, and that ~/.aws/credentials has its keys for the user who runs Vouchsafe. Vouchsafe uses no single sign-on, role or credential program.`;

/** `stored` are the settings of the same bucket, if it has any. New keys do not change its region. */
export function withDefaults(asked: AskedAccess, stored?: BucketAccess | null): ServiceSettings {
  const region = asked.region ?? (stored?.endpoint === asked.endpoint ? stored.region : regionOf(asked.endpoint));
  return { ...asked, region, virtualHosted: asked.virtualHosted ?? false };
}

export const endpointProblem = say`The endpoint must be an https address without a password, or http on this machine.`;

/** Names the first wrong field, but never its value. */
export function settingsProblem({ issues }: z.ZodError): Sentence {
  if (issues[0]?.path.length === 0) return say`A bucket needs either keys or an AWS profile.`;
  const field = String(issues[0]?.path[0]);
  if (field === 'endpoint') return endpointProblem;
  return say`This setting of the bucket is malformed: ${verbatim(field)}.`;
}
