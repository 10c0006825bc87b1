/** Shows why a block is final: what this computer has checked, and which groups of validators signed the block. */
import type { BlockProofView } from '../../../core/platform/operations/network.ts';
import { useTexts } from '../../app/texts.ts';
import { Hint, Notice, Stack, shortHex, Time } from '../../ui/index.ts';
import styles from './network.module.css';
import { ShortTable } from './short-table.tsx';

interface FinalityProps {
  readonly proof: BlockProofView;
  readonly checkedAtMs: number;
  /** Names a validator by its key. Only an operator knows the names. */
  readonly nameOf?: (key: string) => string;
}

export function Finality({ proof, checkedAtMs, nameOf = shortHex }: FinalityProps) {
  const t = useTexts('network');
  const validators = proof.signers.reduce((sum, { keys }) => sum + keys.length, 0);
  return (
    <Stack gap={4}>
      <Notice kind="success" title={t('isFinal', { quorum: proof.signers.length, groups: proof.groups })}>
        <p>
          {t('checkedAt')} <Time ms={checkedAtMs} />
        </p>
        <ul className={styles.checks}>
          <li>{t('checked.hash')}</li>
          <li>{t('checked.transactions')}</li>
          <li>{t('checked.network')}</li>
          <li>{t('checked.signatures', { count: validators })}</li>
          <li>{t('checked.quorum', { quorum: proof.signers.length, groups: proof.groups })}</li>
        </ul>
        <p>{t('notChecked')}</p>
      </Notice>
      <ShortTable
        label={t('signers')}
        rows={proof.signers}
        rowKey={({ group }) => String(group)}
        columns={[
          { header: t('group'), width: '1fr', cell: ({ group }) => t('groupName', { group: group + 1 }) },
          { header: t('signed'), width: '1fr', cell: ({ keys, members }) => t('ofMembers', { signed: keys.length, members }) },
          { header: t('validators'), width: '2fr', cell: ({ keys }) => keys.map(nameOf).join(', ') },
        ]}
      />
      <Hint>{t('certificateOf', { epoch: proof.epoch, view: proof.view })}</Hint>
    </Stack>
  );
}
