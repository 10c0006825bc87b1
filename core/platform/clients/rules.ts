/**
 * Asks a storage node or an authority which "rules" it supports. A rule is the name of a protocol feature that older releases lack.
 * A service that is too old for this route supports none.
 */
import type { ServiceConnection } from '../http/connection/service-connection.ts';
import { rulesSchema } from '../rules/market/rules.ts';
import { nullIfAbsent } from './missing-route.ts';

export async function rulesOf(connection: ServiceConnection, signal: AbortSignal | undefined): Promise<readonly string[]> {
  return (await connection.requestJson({ method: 'GET', path: '/v2/rules', signal }, rulesSchema).catch(nullIfAbsent))?.rules ?? [];
}
