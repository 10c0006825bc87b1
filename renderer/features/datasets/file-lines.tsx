/** Shows the first lines of a file as they are written. The user can say which line is the header, the units or the first row. */
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge, Button, Menu, Query, Stack, Text } from '../../ui/index.ts';
import styles from './file-preview.module.css';
import type { OptionsProps } from './import-options.tsx';
import { WideTable } from './wide-table.tsx';

const roles = ['headerLine', 'unitsLine', 'dataLine'] as const;

interface Props extends OptionsProps {
  readonly file: string;
  readonly found?: Readonly<Record<(typeof roles)[number], number | null>>;
}

export function FileLines({ file, found, answers, onChange }: Props) {
  const t = useTexts('datasets');
  const { encoding, sheet } = answers;
  const lines = useCall('file.lines', { file, answers: { ...(encoding && { encoding }), ...(sheet && { sheet }) } });
  const current = { ...found, ...answers };
  const row = ({ line, text }: { readonly line: number; readonly text: string }) => (
    <tr key={line}>
      <th scope="row">
        <Menu
          label={t('lines.line', { line })}
          trigger={
            <Button size="small" label={t('lines.line', { line })}>
              {line}
            </Button>
          }
          items={roles.map((id) => ({ id, label: t(`lines.use-${id}`), onAction: () => onChange({ [id]: line }) }))}
        />
      </th>
      <td>{roles.map((role) => current[role] === line && <Badge key={role}>{t(`lines.${role}`)}</Badge>)}</td>
      <td className={styles.raw}>{text}</td>
    </tr>
  );
  return (
    <Stack gap={3}>
      <Text tone="quiet">{t('lines.lead')}</Text>
      <WideTable label={t('lines.table')}>
        <Query result={lines}>
          {(all) => (
            <table className={styles.table}>
              <tbody>{all.map(row)}</tbody>
            </table>
          )}
        </Query>
      </WideTable>
    </Stack>
  );
}
