/** Lets an owner choose a feed's terms of use. The value is their text, or null for none. */
import { licenceNames, licences } from '../../../core/base/licences.ts';
import { useTexts } from '../../app/texts.ts';
import { Select, TextField } from '../../ui/index.ts';

export function TermsField({ value, onChange }: { readonly value: string | null; readonly onChange: (text: string | null) => void }) {
  const t = useTexts('catalogue');
  const licenceOf = (id: string) => licenceNames.find((name) => name === id);
  const licence = licenceNames.find((name) => licences[name] === value);
  const choose = (id: string) => {
    const chosen = licenceOf(id);
    onChange(id === 'none' ? null : chosen === undefined ? '' : licences[chosen]);
  };
  return (
    <>
      <Select
        label={t('terms.title')}
        value={value === null ? 'none' : (licence ?? 'own')}
        onChange={choose}
        options={[
          { id: 'none', label: t('terms.none') },
          { id: 'own', label: t('terms.own') },
          ...licenceNames.map((id) => ({ id, label: id, detail: t(`licence.${id}`) })),
        ]}
        help={licence === undefined ? undefined : t('terms.openLicence')}
      />
      {value !== null && licence === undefined && (
        <TextField
          label={t('terms.text')}
          multiline
          value={value}
          onChange={onChange}
          placeholder={t('terms.example')}
          help={t('terms.public')}
        />
      )}
    </>
  );
}
