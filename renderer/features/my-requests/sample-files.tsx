/** While a buyer writes a request, this card shows whether the buyer's sample files would meet the conditions, and lets a file sharpen them. */
import { Plus, X } from 'lucide-react';
import { testsAsked } from '../../../core/proofs/conditions/requirement.ts';
import type { DryRunView, RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import type { ExampleView, FileView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { boundText, foundText, testFoundText, testText } from '../../model/requirement-sentence.ts';
import { Button, Card, ErrorPanel, Hint, IconButton, Row, Text } from '../../ui/index.ts';
import styles from './request-builder.module.css';
import { useConditionsText } from './request-text.ts';

interface SampleProps {
  readonly files: readonly FileView[];
  /** The request's description. Null until the conditions are complete and have passed `requirement.check`. */
  readonly words: RequirementDescriptionView | null;
  readonly onAdd: (files: readonly FileView[]) => void;
  readonly onExample: (example: ExampleView) => void;
  readonly onRemove: (file: FileView) => void;
}

export function SampleFiles({ files, words, onAdd, onExample, onRemove }: SampleProps) {
  const t = useTexts('my-requests');
  const choosing = useAction('file.choose');
  const advising = useAction('file.advise');
  const choose = () => {
    choosing.run({ kind: 'data' }).then(onAdd, () => undefined); // the error panel below shows the error
  };
  return (
    <Card title={t('samples.title')} gap={3}>
      {files.map((file) => (
        <Row key={file.token} justify="between" align="start">
          <div className={styles.sample} aria-live="polite">
            <Text strong>{file.name}</Text>
            {words === null ? <Text tone="quiet">{t('samples.waiting')}</Text> : <Trial file={file.token} words={words} />}
            {words !== null && (
              <Button
                size="small"
                busy={advising.running}
                onPress={() => advising.run({ file: file.token, words }).then(onExample, () => undefined)}
              >
                {t('samples.sharpen')}
              </Button>
            )}
          </div>
          <IconButton size="small" label={t('removeColumn', { name: file.name })} icon={<X />} onPress={() => onRemove(file)} />
        </Row>
      ))}
      <Hint>{t('samples.lead')}</Hint>
      <ErrorPanel error={choosing.error ?? advising.error} compact />
      <Button icon={<Plus />} onPress={choose}>
        {t('samples.add')}
      </Button>
    </Card>
  );
}

/** Checks one sample file against the conditions, and shows the result. */
function Trial({ file, words }: { readonly file: string; readonly words: RequirementDescriptionView }) {
  const t = useTexts('my-requests');
  const { data, error } = useCall('file.try', { file, words });
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (data === undefined) return <Text tone="quiet">{t('samples.trying')}</Text>;
  if (data.holds && data.slots.every(({ doubt }) => doubt === null)) return <Text tone="success">{t('samples.passes')}</Text>;
  return (
    <>
      <Text tone="danger">{t(data.holds ? 'samples.doubt' : 'samples.fails')}</Text>
      <Reasons words={words} trial={data} />
    </>
  );
}

/** Explains why a sample file does not meet the conditions. */
function Reasons({ words, trial }: { readonly words: RequirementDescriptionView; readonly trial: DryRunView }) {
  const t = useTexts('my-requests');
  const language = useLanguage();
  const localize = useLocalizedText();
  const conditions = useConditionsText();
  const reasons = words.slots.flatMap((slot, index) => {
    const tried = trial.slots[index];
    if (tried === undefined || tried.column === null) return t('samples.noColumn', { column: slot.asks });
    if (!tried.fits) return t('samples.otherUnit', { column: slot.asks });
    const unit = trial.columns[tried.column]?.unit ?? '';
    const { tests: _, ...untested } = slot;
    const missed = slot.claims.flatMap((claim, claimIndex) => {
      const result = tried.claims[claimIndex];
      if (result === undefined || result.holds) return [];
      const found = foundText(claim, unit, language, result);
      if (found === null) return t('samples.otherText', { column: slot.asks });
      const condition = conditions({ ...words, slots: [{ ...untested, claims: [claim] }] });
      if (result.own === null) return t('samples.found', { condition, found });
      return t('samples.converted', { condition, found, bound: boundText(slot, claim, unit, language, result.own.bound) });
    });
    for (const [testIndex, asked] of testsAsked({ slots: [slot] }).entries()) {
      const result = tried.tests[testIndex];
      if (result === undefined || result.holds) continue;
      const condition = `${slot.asks}: ${testText(asked.test, asked.unit, language, words.slots)}.`;
      missed.push(t('samples.found', { condition, found: testFoundText(asked.test, asked.unit, language, result.found) }));
    }
    return tried.doubt === null ? missed : [localize(tried.doubt), ...missed];
  });
  return [...new Set(reasons)].map((reason) => (
    <Text key={reason} size="small">
      {reason}
    </Text>
  ));
}
