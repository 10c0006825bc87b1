/**
 * Shows a member the status of the network that the active profile has joined: the connection, the authorities, the storage nodes and the
 * chain. Each problem appears as a notice with an explanation.
 */

import { storageQuorum } from '../../../core/base/quorums.ts';
import { explainParts } from '../../../core/platform/operations/connection.ts';
import { hasDevelopmentKeys, type NetworkStatusView } from '../../../core/platform/operations/network.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Badge, Button, Copyable, Count, KeyValueList, Notice, Query, Row, Section, Stack, StateBadge, Time } from '../../ui/index.ts';
import { FaultyAuthorities, Judges } from '../authorities/trust.tsx';
import { MemberKeys } from '../ceremony/contribute.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { type NetworkProblem, networkProblems, partsBehind } from './network-health.ts';
import { RestoreSection } from './restore-section.tsx';
import { useConnectionState } from './use-connection-state.ts';
import { Verification } from './verification.tsx';

export function JoinedNetwork({ isOwn }: { readonly isOwn: boolean }) {
  const t = useTexts('network');
  const asked = useCall('network.status', { readsClock: true });
  // The title bar polls this same query, so its result may be newer than the one above.
  const polled = useCall('network.status', {});
  const status = polled.dataUpdatedAt > asked.dataUpdatedAt ? polled : asked;
  const { standing } = useConnectionState();
  const restore = useCall('reconciliation.get', {}).data?.state;
  const isWaiting = restore === 'checking' || restore === 'needs-consent';
  return (
    <Query result={status}>
      {(network) => (
        <Stack gap={6}>
          <Row gap={3} wrap>
            <StateBadge state={standing === 'halted' ? 'impaired' : (standing ?? 'unknown')} />
            {hasDevelopmentKeys(network.trust) && <Badge tone="warning">{t('development')}</Badge>}
            <Button kind="quiet" size="small" busy={asked.isFetching} onPress={() => void Promise.all([asked.refetch(), polled.refetch()])}>
              {t('lookAgain')}
            </Button>
          </Row>
          <Verification />
          {networkProblems(network)
            .filter((problem) => !isWaiting || problem !== 'offline')
            .map((problem) => (
              <Problem key={problem} problem={problem} status={network} />
            ))}
          <RestoreSection isOnline={network.connection.state !== 'offline'} />
          <FaultyAuthorities />
          <MemberKeys trust={network.trust} />
          <Section title={t('authorities')}>
            <Judges trust={network.trust} />
          </Section>
          <Proxies network={network} />
          <Disclosure title={t('details')} gap={6}>
            <Status network={network} />
            {isOwn && <Notice title={t('ordering')}>{t('orderingText')}</Notice>}
            <Contracts contracts={network.contracts} />
          </Disclosure>
        </Stack>
      )}
    </Query>
  );
}

function Problem({ problem, status }: { readonly problem: NetworkProblem; readonly status: NetworkStatusView }) {
  const t = useTexts('network');
  const language = useLanguage();
  const localize = useLocalizedText();
  const explanation = explainParts(partsBehind(problem, status.connection)).map(localize);
  const reachable = status.proxies.filter((proxy) => proxy.reachable).length;
  return (
    <Notice kind={problem === 'someProxies' || problem === 'someAuthorities' ? 'info' : 'warning'} title={t(`problem.${problem}`)}>
      <p>
        {t(`problem.${problem}.text`, {
          reachable,
          threshold: status.threshold,
          forOffer: storageQuorum(status.threshold),
          proxies: status.proxies.length,
          difference: localDuration(Math.abs(status.clockAheadSeconds ?? 0) * 1000, language),
        })}
      </p>
      {explanation.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </Notice>
  );
}

function Status({ network }: { readonly network: NetworkStatusView }) {
  const t = useTexts('network');
  return (
    <Section title={network.name}>
      <KeyValueList
        items={[
          {
            label: t('block'),
            value: network.blockNumber === null ? t('unknown') : <Count value={network.blockNumber} />,
            help: t('blockHelp'),
          },
          { label: t('blockTime'), value: network.blockSeconds === null ? t('unknown') : <Time seconds={network.blockSeconds} relative /> },
          { label: t('pkg'), value: <StateBadge state={network.pkg} />, help: t('pkgHelp') },
          { label: t('chainId'), value: String(network.chainId) },
        ]}
      />
    </Section>
  );
}

function Proxies({ network: { proxies, threshold } }: { readonly network: NetworkStatusView }) {
  const t = useTexts('network');
  return (
    <Section title={t('proxies')} lead={t('proxiesLead', { threshold, forOffer: storageQuorum(threshold), count: proxies.length })}>
      <KeyValueList
        items={proxies.map(({ index, url, reachable }) => ({
          label: t('proxy', { index }),
          value: (
            <Row gap={3} wrap>
              <StateBadge state={reachable ? 'reachable' : 'unreachable'} />
              <span>{url}</span>
            </Row>
          ),
        }))}
      />
    </Section>
  );
}

function Contracts({ contracts }: { readonly contracts: NetworkStatusView['contracts'] }) {
  const t = useTexts('network');
  return (
    <Disclosure title={t('contracts')} gap={3}>
      <p>{t('contractsText')}</p>
      <KeyValueList
        items={Object.entries(contracts).map(([name, address]) => ({ label: name, value: <Copyable text={address} label={name} /> }))}
      />
    </Disclosure>
  );
}
