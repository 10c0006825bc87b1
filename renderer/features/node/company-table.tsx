/**
 * The table on the operator's Overview screen that lists the companies which run the network together.
 * Each row shows the state of one company's node: its software version, block height, validators, storage nodes and missing copies of data.
 */
import { type CompanyStatus, shownState } from '../../../core/network/operations/node-status.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, Count, type DataColumn, Hint, Section } from '../../ui/index.ts';
import { ShortTable } from '../network/short-table.tsx';
import { useNodeStatus } from './node-status.ts';
import { SwitchOff } from './switch-off.tsx';

const tones = { working: 'success', unknown: 'neutral', joining: 'accent', impaired: 'warning', offline: 'danger' } as const;
const unknown = '–';

export function CompanyTable({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const localize = useLocalizedText();
  const { data, error } = useNodeStatus(network);
  const { companies = [], limits = [] } = (error === null && data) || {};
  const count = (value: number | null) => (value === null ? unknown : <Count value={value} />);
  const part = (value: CompanyStatus['storage']) => (value === null ? unknown : t('of', value));
  const badge = (state: keyof typeof tones) => <Badge tone={tones[state]}>{t(`state.${state}`)}</Badge>;
  const columns: DataColumn<CompanyStatus>[] = [
    { header: t('company'), width: '1.3fr', cell: ({ name, isOwn }) => (isOwn ? t('own', { name }) : name) },
    { header: t('state'), width: '1.2fr', cell: (company) => badge(shownState(company)) },
    { header: t('release'), width: '0.8fr', cell: ({ release }) => release ?? unknown },
    { header: t('height'), align: 'end', cell: ({ height }) => count(height) },
    { header: t('validators'), align: 'end', secondary: true, cell: ({ validators }) => part(validators) },
    { header: t('storage'), align: 'end', secondary: true, cell: ({ storage }) => part(storage) },
    { header: t('copies'), width: '1.5fr', align: 'end', cell: ({ missingCopies }) => count(missingCopies) },
  ];
  return (
    <Section title={t('companies')} gap={3}>
      {companies.length > 0 && <ShortTable label={t('companies')} rows={companies} rowKey={({ url }) => url} columns={columns} />}
      <SwitchOff network={network} />
      {limits.length > 0 && <Hint>{limits.map((limit) => localize(limit)).join(' ')}</Hint>}
    </Section>
  );
}
