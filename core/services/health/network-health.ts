/** Applies the rules to a new survey, and to what this computer knows. */
import type { Clock } from '../../base/ports.ts';
import type { NetworkHealth } from '../../operations/network-health.ts';
import type { Network } from '../../sharing/network-file.ts';
import { findingsAtAuthority, localFindingsIn } from './local-findings.ts';
import { surveyServices } from './survey.ts';
import { verdictOf } from './verdict.ts';

export async function healthIn(folder: string, network: Network, clock: Clock): Promise<NetworkHealth> {
  return verdictOf(network, await surveyServices(network, clock), await localFindingsIn(folder, clock.nowMs()));
}

export async function healthAtAuthority(home: string, network: Network, clock: Clock): Promise<NetworkHealth> {
  return verdictOf(network, await surveyServices(network, clock), await findingsAtAuthority(home, clock.nowMs()));
}
