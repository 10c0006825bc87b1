/** Asks a proxy or an authority which rules it knows. */
import { isAppError } from '../../../base/app-error.ts';
import { rulesSchema } from '../../../sharing/trade/rules.ts';
import type { ServiceConnection } from '../connection/service-connection.ts';

export async function rulesOf(connection: ServiceConnection, signal: AbortSignal | undefined): Promise<readonly string[]> {
  try {
    return (await connection.requestJson({ method: 'GET', path: '/v2/rules', signal }, rulesSchema)).rules;
  } catch (error) {
    if (isAppError(error, 'NOT_FOUND')) return [];
    throw error;
  }
}
