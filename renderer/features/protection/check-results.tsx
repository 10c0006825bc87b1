/**
 * On the page that explains how a trade was protected, the button "Check now" verifies the trade's proof and data again.
 * This component shows the results, with a table that compares the values on this computer with those on the chain.
 */
import { CircleCheck, CircleX } from 'lucide-react';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { hasText, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Copyable, Notice, Stack, TableHead } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './check-results.module.css';

const kinds = { passed: 'success', failed: 'danger', 'not-checked': 'info' } as const;

export function CheckResults({ results, checks, isOnlySigned }: ResponseOf<'protection.check'>) {
  const t = useTexts('protection');
  const localize = useLocalizedText();
  return (
    <div role="status">
      <Stack gap={2}>
        {results.map(({ subject, outcome, text }) => (
          <Notice key={subject} kind={kinds[outcome]} title={t(`result.${isOnlySigned ? 'signed' : subject}.${outcome}`)}>
            {localize(text)}
          </Notice>
        ))}
        {checks.length > 0 && <Comparisons checks={checks} expected={t(isOnlySigned ? 'checkSigned' : 'checkChain')} />}
      </Stack>
    </div>
  );
}

function Comparisons({ checks, expected }: Pick<ResponseOf<'protection.check'>, 'checks'> & { readonly expected: string }) {
  const t = useTexts('protection');
  const value = (text: string) => (text.length > 24 ? <Copyable text={text} /> : text);
  return (
    <Disclosure title={t('checks')}>
      <table className={styles.checks}>
        <caption className={styles.caption}>{t('checks')}</caption>
        <TableHead titles={[t('checkWhat'), t('checkHere'), expected, t('checkResult')]} />
        <tbody>
          {checks.map(({ what, local, chain, holds }) => (
            <tr key={what}>
              <th scope="row">{hasText('protection', `check.${what}`) ? t(`check.${what}`) : what}</th>
              <td>{value(local)}</td>
              <td>{value(chain)}</td>
              <td className={holds ? styles.holds : styles.fails}>
                {holds ? <CircleCheck aria-hidden /> : <CircleX aria-hidden />}
                {t(holds ? 'holds' : 'fails')}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Disclosure>
  );
}
