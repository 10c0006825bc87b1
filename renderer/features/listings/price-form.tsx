/** The dialog in which an owner gives a dataset a price. It shows all that becomes public. */
import { useState } from 'react';
import type { PreviewLevel } from '../../../core/dataset/table/preview-shape.ts';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import type { Admitted, OwnListingView } from '../../../core/operations/listings.ts';
import type { RequirementWordsView } from '../../../core/operations/requests.ts';
import { TITLE_LENGTH_MAX } from '../../../core/proofs/conditions/words.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { keywordsOf } from '../../model/keywords.ts';
import { Checkbox, Query, Stack, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { PreviewChoice } from '../previews/preview-choice.tsx';
import { useClauses } from './facts.tsx';
import { AdmitsField, CheckField, CoinsField, DescriptionField, Fields } from './fields.tsx';
import { typedCoins, weiOf } from './typed.ts';

interface PriceFormProps {
  readonly dataset: DatasetView;
  readonly listed: OwnListingView | null;
  readonly onClose: () => void;
}

export function PriceForm({ dataset: { datasetId, name }, listed, onClose }: PriceFormProps) {
  const t = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const language = useLanguage();
  const adding = useTask('listing.add');
  const suggested = useCall('listing.suggest', { datasetId }, { enabled: listed === null });
  const [title, setTitle] = useState(listed?.title ?? name.slice(0, TITLE_LENGTH_MAX));
  const [typedPrice, setPrice] = useState(listed === null ? '' : typedCoins(listed.priced.price, language));
  const [description, setDescription] = useState(listed?.priced.description ?? '');
  const [keywords, setKeywords] = useState(listed?.keywords.join(', ') ?? '');
  const [admits, setAdmits] = useState<Admitted>(listed?.priced.admits ?? 'all');
  const [checkOnDelivery, setCheck] = useState(listed?.priced.everyReading === false);
  const [preview, setPreview] = useState<PreviewLevel | null>(listed?.priced.preview ?? null);
  const [leftOut, setLeftOut] = useState<readonly number[]>([]);
  const offered = listed?.priced.conditions ?? suggested.data?.conditions;
  const price = weiOf(typedPrice, language);
  const publish =
    price === null || offered === undefined || title.trim() === ''
      ? null
      : () =>
          adding.run({
            ...{ datasetId, title, description, price, admits, checkOnDelivery, keywords: keywordsOf(keywords) },
            conditions: { ...offered, slots: offered.slots.filter((_, place) => !leftOut.includes(place)) },
            ...(preview !== null && { preview }),
          });
  return (
    <DecisionDialog
      title={t(listed === null ? 'price.set' : 'price.change')}
      confirmLabel={t('publish')}
      onConfirm={publish}
      onClose={onClose}
    >
      {adding.running && <TaskProgress task={adding} />}
      <Fields>
        <CoinsField label={t('price')} value={typedPrice} onChange={setPrice} help={t('price.help')} autoFocus />
        <AdmitsField value={admits} onChange={setAdmits} />
      </Fields>
      <TextField label={ofCatalogue('entryTitle')} value={title} onChange={setTitle} maxLength={TITLE_LENGTH_MAX} />
      <DescriptionField value={description} onChange={setDescription} />
      {offered === undefined ? (
        <Query result={suggested}>{() => null}</Query>
      ) : (
        <Promises words={offered} leftOut={leftOut} onChange={setLeftOut} />
      )}
      <PreviewChoice datasetId={datasetId} level={preview} onChange={setPreview} />
      <Disclosure title={t('more')}>
        <Stack gap={3}>
          <CheckField value={checkOnDelivery} onChange={setCheck} />
          <TextField label={ofCatalogue('keywords')} value={keywords} onChange={setKeywords} help={ofCatalogue('keywordsHelp')} />
        </Stack>
      </Disclosure>
      <Text tone="quiet">{t('price.consequence')}</Text>
    </DecisionDialog>
  );
}

interface PromisesProps {
  readonly words: RequirementWordsView;
  /** The places of the columns about which the owner promises nothing. */
  readonly leftOut: readonly number[];
  readonly onChange: (leftOut: readonly number[]) => void;
}

function Promises({ words, leftOut, onChange }: PromisesProps) {
  const t = useTexts('listings');
  const clausesOf = useClauses();
  const isLast = leftOut.length === words.slots.length - 1;
  return (
    <Stack gap={2}>
      <div>
        <Text strong>{t('promises.own')}</Text>
        <Text size="small" tone="quiet">
          {t('promises.help')}
        </Text>
      </div>
      {[...words.slots.entries()].map(([place, slot]) => (
        <Checkbox
          key={place}
          isSelected={!leftOut.includes(place)}
          isDisabled={isLast && !leftOut.includes(place)}
          onChange={(isTicked) => onChange(isTicked ? leftOut.filter((other) => other !== place) : [...leftOut, place])}
          help={clausesOf({ ...words, slots: [slot] }).join(', ')}
        >
          {slot.asks}
        </Checkbox>
      ))}
    </Stack>
  );
}
