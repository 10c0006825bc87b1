/** The fields that choose a bucket. */
import type { SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, TextField } from '../../ui/index.ts';
import { Fields } from '../listings/fields.tsx';

/** The secret window asks for the secret key. */
export interface Bucket {
  readonly address: string;
  readonly endpoint: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly virtualHosted: boolean;
}

export function bucketOf({ into, bucket }: Pick<SubscriptionView, 'into' | 'bucket'>): Bucket {
  const blank = { address: '', endpoint: '', region: 'us-east-1', accessKeyId: '', virtualHosted: false };
  return into === null || bucket === null ? blank : { ...blank, ...bucket, address: into };
}

const SCHEME = 's3://';
export const isFilled = (bucket: Bucket) => bucket.address.startsWith(SCHEME) && !Object.values(bucket).includes('');

export function BucketFields({ bucket, onChange }: { readonly bucket: Bucket; readonly onChange: (bucket: Bucket) => void }) {
  const t = useTexts('subscriptions');
  const field = (name: Exclude<keyof Bucket, 'virtualHosted'>) => ({
    label: t(`bucket.${name}`),
    value: bucket[name],
    maxLength: name === 'address' ? 1024 : 300,
    onChange: (typed: string) => onChange({ ...bucket, [name]: typed.trim() }),
  });
  const mayBeBucket = SCHEME.startsWith(bucket.address.slice(0, SCHEME.length));
  return (
    <>
      <Fields>
        <TextField {...field('address')} placeholder="s3://bucket/path" problem={mayBeBucket ? null : t('bucket.address.other')} />
        <TextField {...field('endpoint')} placeholder="https://s3.example.com" />
        <TextField {...field('region')} />
        <TextField {...field('accessKeyId')} />
      </Fields>
      <Checkbox isSelected={bucket.virtualHosted} onChange={(virtualHosted) => onChange({ ...bucket, virtualHosted })}>
        {t('bucket.virtualHosted')}
      </Checkbox>
    </>
  );
}
