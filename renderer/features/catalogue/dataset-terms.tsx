/** Lets an owner choose a dataset's terms of use: none, a standard licence or a custom text. */

import { type Licence, licenceNames, licences } from '../../../core/base/licences.ts';
import type { TermsOfUseView } from '../../../core/trade/operations/catalogue.ts';
import { call, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { DialogButton, ErrorPanel, Query, Select, Text, TextField } from '../../ui/index.ts';
import styles from './catalogue.module.css';
import { DecisionDialog } from './decision-dialog.tsx';

type Choice = Licence | 'none' | 'own';

export function DatasetTerms({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('catalogue');
  return (
    <Query result={useCall('terms.attached', { datasetId })}>
      {(terms) => (
        <div className={styles.setting}>
          <div>
            <Text strong>{t('terms.title')}</Text>
            <Text tone="quiet">{terms === null ? t('terms.noneYet') : (terms.licence ?? t('terms.own'))}</Text>
          </div>
          <DialogButton label={t(terms === null ? 'terms.set' : 'terms.change')}>
            {(close) => <TermsForm datasetId={datasetId} terms={terms} onClose={close} />}
          </DialogButton>
        </div>
      )}
    </Query>
  );
}

interface TermsFormProps {
  readonly datasetId: string;
  readonly terms: TermsOfUseView;
  readonly onClose: () => void;
}

function TermsForm({ datasetId, terms, onClose }: TermsFormProps) {
  const t = useTexts('catalogue');
  const [choice, setChoice] = useField<Choice>('terms.choice', terms?.licence ?? 'own');
  const [typed, setTyped] = useField<string | undefined>('terms.typed', undefined);
  const stored = useCall('terms.text', { hash: terms?.licence === null ? terms.hash : '' }, { enabled: terms?.licence === null });
  const own = typed ?? stored.data?.text ?? '';
  const text = choice === 'none' ? null : choice === 'own' ? own : licences[choice];
  const save = () => call('terms.attach', { datasetId, text });
  return (
    <DecisionDialog title={t('terms.title')} confirmLabel={t('save')} onConfirm={text?.trim() === '' ? null : save} onClose={onClose}>
      <Select
        label={t('terms.choice')}
        value={choice}
        onChange={(id) => setChoice(id as Choice)}
        options={[
          { id: 'own', label: t('terms.own') },
          ...licenceNames.map((id) => ({ id, label: id, detail: t(`licence.${id}`) })),
          { id: 'none', label: t('terms.none') },
        ]}
      />
      <ErrorPanel error={stored.error} compact />
      {choice === 'own' && (
        <TextField
          label={t('terms.text')}
          multiline
          value={own}
          onChange={setTyped}
          placeholder={t('terms.example')}
          help={t('terms.public')}
        />
      )}
      {choice !== 'own' && text !== null && (
        <>
          <p className={styles.terms}>{text}</p>
          <Text>{t('terms.openLicence')}</Text>
        </>
      )}
      <Text tone="quiet">{t('terms.help')}</Text>
    </DecisionDialog>
  );
}
