/**
 * Asks a network's authorities, the companies' key services, whether they can issue keys.
 * A majority of them must be running and hold their share of the master secret. This survey needs no passphrase.
 */

import { join } from 'node:path';
import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { majorityOf } from '../../../base/quorums.ts';
import { ownDestination, shareStatusOf } from '../../../network/company/authority-cards.ts';
import { isHandOverPending } from '../../../network/founding/hand-over.ts';
import { abilitiesOf, authoritiesOf, type ListedAuthority, type Service } from '../../../network/health/abilities.ts';
import { surveyFrom } from '../../../network/health/network-health.ts';
import { askAll } from '../../../platform/http/connection/several-hosts.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { renewedNetwork } from '../../../platform/network-file/renewal.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';

const RESPONSE_TIMEOUT_MS = 4000;

export interface SurveyedAuthority extends Omit<ListedAuthority, 'authority'> {
  /** Whether the authority answered. If an authority cannot read the chain, it counts as not answering. */
  readonly answers: boolean;
  readonly hasShare: boolean;
  /** The verdict of `network health`, which also gives the reason. */
  readonly ability: Service['ability'];
  readonly isOwn: boolean;
}

export interface AuthoritiesSurvey {
  readonly threshold: number;
  /** The number of further authority failures that the network tolerates. Negative if fewer than a majority of the authorities work now. */
  readonly mayFail: number;
  /**
   * Whether the first operator still has to hand over control of the treasury or of the validators to the authorities.
   * Null if the chain does not answer.
   */
  readonly handOverPending: boolean | null;
  readonly members: readonly SurveyedAuthority[];
}

/**
 * Updates the network file in `home`, and asks each authority for its status.
 * If the network file lists no authorities, as in version 1, the survey treats the PKG as the only authority.
 */
export async function surveyAuthorities(home: string): Promise<AuthoritiesSurvey> {
  const { network } = await renewedNetwork(home);
  const listed = authoritiesOf(network);
  const own = await ownDestination(home);
  const asked = askAll([{ ...own, name: network.name }, ...listed], (service, signal) => statusOf(service, network, signal));
  const surveying = surveyFrom(join(home, 'pkg'), network, systemClock);
  const [handOverPending, outcomes, survey] = await Promise.all([askHandOver(home, network), asked, surveying]);
  const abilities = abilitiesOf(network, survey).authorities;
  const [ownStatus, ...statuses] = outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
  const members = listed.map(({ name, url, account }, position) => {
    const status = statuses[position];
    const responds = status?.account === account;
    return {
      name,
      url,
      account,
      answers: responds,
      hasShare: responds && status.hasShare,
      ability: responds && status.hasShare ? (abilities[position] as Service).ability : 'unable',
      isOwn: ownStatus ? ownStatus.account === account : url === own.url,
    };
  });
  const threshold = majorityOf(members.length);
  return { threshold, mayFail: members.filter(({ ability }) => ability !== 'unable').length - threshold, handOverPending, members };
}

function askHandOver(home: string, network: Network): Promise<boolean | null> {
  return withProvider(home, network, (provider) => isHandOverPending(provider, network)).catch(fallBackTo(null, 'CHAIN_UNREACHABLE'));
}

async function statusOf(
  service: Omit<ListedAuthority, 'account'>,
  network: Network,
  late: AbortSignal,
): Promise<{ account: Hex; hasShare: boolean } | null> {
  const signal = AbortSignal.any([late, responseTimeout(RESPONSE_TIMEOUT_MS)]);
  return shareStatusOf(service, network, signal).catch(fallBackTo(null, (error) => isAppError(error) || signal.aborted));
}
