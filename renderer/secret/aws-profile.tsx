/**
 * The form in which the user names the AWS profile whose credentials Vouchsafe may use for an S3 bucket.
 * It appears in the separate window for secrets. The field starts empty, so an accidental key press cannot approve a profile.
 */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { TextField } from '../ui/fields.tsx';
import { Frame, useGiving } from './frame.tsx';

export function AwsProfile({ table, address }: { readonly table: string; readonly address: string }) {
  const t = useTexts('secret');
  const [name, setName] = useState('');
  const giving = useGiving();
  return (
    <Frame
      title={t('aws.title')}
      lead={t('aws.lead', { table, address })}
      done={t('bucket.done')}
      giving={giving}
      onDone={() => giving.give(name)}
    >
      <TextField label={t('aws.name')} help={t('aws.name.help')} value={name} maxLength={256} autoFocus onChange={setName} />
    </Frame>
  );
}
