/** The status notice on the operator's screens. It says whether the network works, and how many more failures the network can tolerate. */

import type { ReactNode } from 'react';
import type { NetworkHealth } from '../../../core/network/operations/network-health.ts';
import type { ProxyStorageView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ErrorPanel, Notice, Skeleton } from '../../ui/index.ts';
import { useIsAlone } from '../node/node-status.ts';
import { runOnOneComputer } from './one-computer.ts';
import { HEALTH_REFRESH_MS, useNetworkHealth } from './use-health.ts';

const kinds = { working: 'success', weakened: 'warning', troubled: 'warning', unknown: 'warning', down: 'danger' } as const;
const polling = { everyMs: HEALTH_REFRESH_MS };

/**
 * Matches the codes of maintenance findings.
 * This notice omits them, because the Overview screen shows each one beside the controls that fix it.
 */
const maintenanceCodes = /^(backup-|development-keys|not-reached)/;

/** `children` are extra lines about fault tolerance. They show only while the network is known to work. */
export function Health({ network, children }: { readonly network: OwnNetworkView; readonly children?: ReactNode }) {
  const { id: networkId, state } = network;
  const t = useTexts('network');
  const localize = useLocalizedText();
  const health = useNetworkHealth(network);
  const validators = useCall('ownNetwork.validators', { networkId }, polling);
  const storage = useCall('ownNetwork.proxies', { networkId }, polling);
  const services = useCall('app.services', {});
  // If the whole network runs on one node, all its services fail together.
  // Counting spare validators and storage nodes would then be misleading.
  const isLoneNode = useIsAlone(network) && network.isNode;
  const upgrade = health.data?.findings.find(({ code }) => code === 'ledger-upgrading');
  if (upgrade !== undefined && state === 'starting') return <Notice title={localize(upgrade.what)}>{localize(upgrade.remedy)}</Notice>;
  const error = health.error ?? validators.error ?? storage.error ?? services.error;
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (health.data === undefined || validators.data === undefined || storage.data === undefined || services.data === undefined)
    return <Skeleton lines={2} />;
  const { trading, spare, waitedSeconds, toleratesCompanyFailure } = health.data;
  const findings = health.data.findings.filter(({ code }) => !maintenanceCodes.test(code));
  const level = classifyHealth(trading, findings);
  if (trading !== 'possible' && state === 'starting') return <Notice title={t('health.starting')} />;
  const isOwnPkgRunning = services.data.some((service) => service.id === `pkg-${networkId}` && service.state === 'running');
  const { groups } = validators.data;
  const spareText = runOnOneComputer(groups) ? 'spareMembersOneComputer' : 'spareMembers';
  const tolerance = (
    <>
      {spare.validators !== null && <p>{t(spareText, { count: spare.validators, all: groups.flat().length })}</p>}
      {children}
      <p>{t('spareStorage', { count: spare.storage })}</p>
      {toleratesCompanyFailure === false && <p>{t('health.noSpareCompany')}</p>}
    </>
  );
  return (
    <Notice kind={kinds[level]} title={t(`health.${level}`)} gap={2}>
      <DownParts groups={groups} storage={storage.data.filter(({ retired }) => !retired)} isPkgDown={!isOwnPkgRunning} />
      {findings.map(({ company, what, remedy }) => (
        <p key={`${company} ${localize(what)}`}>
          {company !== null && <strong>{company}: </strong>}
          {localize(what)} {localize(remedy)}
        </p>
      ))}
      {trading === 'possible' && (
        <div>
          {isLoneNode ? <p>{t('health.alone')}</p> : tolerance}
          {waitedSeconds !== null && <p>{t('health.waited', { count: waitedSeconds })}</p>}
        </div>
      )}
    </Notice>
  );
}

function classifyHealth(trading: NetworkHealth['trading'], findings: NetworkHealth['findings']): keyof typeof kinds {
  if (trading !== 'possible') return trading === 'stopped' ? 'down' : 'unknown';
  if (findings.some(({ code }) => code.endsWith('-offline'))) return 'weakened';
  return findings.some(({ severity }) => severity === 'warning') ? 'troubled' : 'working';
}

interface DownPartsProps {
  readonly groups: ValidatorsView['groups'];
  readonly storage: readonly ProxyStorageView[];
  readonly isPkgDown: boolean;
}

/**
 * Lists the failed services in the operator's notice about a network's health: validators, storage nodes, and the key service (PKG).
 * Validators that are reachable but do not vote are listed separately.
 */
function DownParts({ groups, storage, isPkgDown }: DownPartsProps) {
  const t = useTexts('network');
  const validators = (isAffected: (state: string) => boolean) =>
    groups.flatMap((members, index) => {
      const affected = members.flatMap(({ state }, memberIndex) => (isAffected(state) ? [memberIndex + 1] : []));
      if (affected.length === members.length) return [t('part.validator', { number: index + 1 })];
      return affected.map((member) => t('memberName', { group: index + 1, member }));
    });
  const nodes = storage.filter(({ reachable }) => !reachable);
  const lists = {
    down: [
      ...validators((state) => state === 'unreachable'),
      ...(isPkgDown ? [t('part.pkg')] : []),
      ...nodes.map(({ index, url }) => (index === null ? t('part.external', { url }) : t('part.proxy', { number: index }))),
    ],
    notVoting: validators((state) => state !== 'unreachable' && state !== 'running'),
  };
  return Object.entries(lists).map(
    ([list, names]) =>
      names.length > 0 && (
        <p key={list}>
          <strong>{t(`parts.${list}`, { names: names.join(', ') })}</strong>
        </p>
      ),
  );
}
