/**
 * Lets an owner choose how much of the data a buyer can preview before paying. The owner sees exactly what the buyer would see.
 * If the same readings were previewed before, a warning also shows what all those previews reveal together.
 */
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import { type PreviewLevel, previewLevels } from '../../../core/dataset/table/preview-shape.ts';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice, Query, RadioCards, Stack, Text } from '../../ui/index.ts';
import { PreviewContent, Readings } from './preview-content.tsx';

interface ChoiceProps {
  readonly datasetId: string;
  /** The part of the dataset that is offered. Without it, the whole dataset is offered. */
  readonly cut?: CutChoice | undefined;
  readonly level: PreviewLevel | null;
  readonly onChange: (level: PreviewLevel | null) => void;
}

export function PreviewChoice({ datasetId, cut = {}, level, onChange }: ChoiceProps) {
  const t = useTexts('previews');
  return (
    <Stack gap={3}>
      <RadioCards
        label={t('choice')}
        value={level ?? 'none'}
        onChange={(id) => onChange(id === 'none' ? null : id)}
        options={(['none', ...previewLevels] as const).map((id) => ({ id, title: t(`level.${id}`), detail: t(`level.${id}.text`) }))}
      />
      {level !== null && <Planned datasetId={datasetId} cut={cut} level={level} />}
    </Stack>
  );
}

function Planned(asked: { readonly datasetId: string; readonly cut: CutChoice; readonly level: PreviewLevel }) {
  const t = useTexts('previews');
  const planned = useCall('offer.planPreview', asked);
  return (
    <Query result={planned}>
      {({ preview, together }) => (
        <>
          <Text strong>{t('buyerSees')}</Text>
          <PreviewContent preview={preview} />
          {together !== null && <Together together={together} />}
        </>
      )}
    </Query>
  );
}

/** Lists the earlier previews of the same readings, and shows what a buyer could learn by combining them with this one. */
export function Together({ together }: { readonly together: NonNullable<ResponseOf<'offer.planPreview'>['together']> }) {
  const t = useTexts('previews');
  const { earlier, leftOut, preview } = together;
  return (
    <>
      <Notice kind="warning" title={t('together.title', { count: earlier.length + leftOut })}>
        <p>{t('together.text')}</p>
        <ul>
          {[...earlier.entries()].map(([index, { name, level }]) => (
            <li key={index}>{`${name}: ${t(`level.${level}`)}`}</li>
          ))}
        </ul>
        {leftOut > 0 && <p>{t('together.leftOut', { count: leftOut })}</p>}
      </Notice>
      <Readings preview={preview} />
    </>
  );
}
