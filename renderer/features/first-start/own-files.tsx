/** "Start with my own files": creates a profile without a network. */
import { useAction } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, ErrorPanel, Form, Notice, Text, TextField } from '../../ui/index.ts';

export function OwnFiles({ onDone }: { readonly onDone: (to: string) => void }) {
  const t = useTexts('first-start');
  const ofStandalone = useTexts('standalone');
  const create = useAction('profile.createStandalone');
  const [name, setName] = useField('files.name', t('files.name'));
  const isMissing = name.trim() === '';
  const submit = () => {
    if (isMissing || create.running) return;
    create.start({ name }, () => onDone('/datasets/import'));
  };
  return (
    <Form onSubmit={submit} gap={5}>
      <Card gap={4}>
        <TextField
          label={t('profile.name')}
          value={name}
          onChange={setName}
          help={t('profile.name.help')}
          problem={isMissing ? t('profile.missing') : null}
          isRequired
          autoFocus
          maxLength={80}
        />
        <Text tone="quiet">{t('files.phrase')}</Text>
      </Card>
      <Notice title={ofStandalone('backup')}>{ofStandalone('backup.text')}</Notice>
      <ErrorPanel error={create.error} />
      <ButtonRow justify="end" kind="primary" type="submit" busy={create.running}>
        {t('profile.make')}
      </ButtonRow>
    </Form>
  );
}
