/** Defines the options that are shared by the commands that connect to an S3-compatible storage bucket with `--endpoint`. */
import type { Command } from 'commander';

export interface BucketOptions {
  readonly region?: string;
  readonly virtualHosted?: boolean;
  readonly credentialsFd?: string;
  readonly withSessionToken?: boolean;
  readonly awsProfile?: string;
}

export function bucketOptions(command: Command): Command {
  return command
    .option('--region <name>', "region of the bucket (default: the one in a known provider's endpoint, or us-east-1)")
    .option('--virtual-hosted', 'address the bucket as BUCKET.HOST instead of HOST/BUCKET')
    .option('--credentials-fd <number>', 'read access key and secret key from this file descriptor, one per line')
    .option('--with-session-token', 'for temporary keys: also ask for their session token, or read it as a third line')
    .option('--aws-profile <name>', 'use the keys of this AWS profile in ~/.aws; if the keys change there, Vouchsafe uses the new ones');
}
