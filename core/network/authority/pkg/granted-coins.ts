/**
 * Serves the routes through which a new member learns how many starting coins, its initial balance, the operator has granted.
 * The amount is only for information: no payment depends on these routes.
 */
import type { FastifyInstance } from 'fastify';
import { startingCoinsSchema } from '../../../platform/rules/authorities/approvals.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import type { AuthorityContext } from '../context.ts';
import { applicantOf } from './enrolments.ts';
import type { Application } from './state.ts';

const announcedDocument = documentFamily('announced-coins-', startingCoinsSchema);

export function addGrantedCoinsRoutes(app: FastifyInstance, context: AuthorityContext): void {
  const { applications, documents, operatorRoutes } = context;
  // If one operator runs the network alone, the operator's own program pays the coins.
  // The authority service then learns the amount only from this announcement.
  operatorRoutes.post('/v3/granted-coins', startingCoinsSchema, async (announced) => {
    applications.require(announced.applicationId);
    await documents.save(announcedDocument(announced.applicationId), announced);
    return announced;
  });
  app.get('/v3/granted-coins', async (request) => {
    const member = applications.byApplicant(await applicantOf(context, request));
    return { version: 3, wei: member?.state === 'approved' ? await grantedWei(context, member) : '0' };
  });
}

export async function grantedWei({ documents }: AuthorityContext, member: Application): Promise<string> {
  const grant = member.startingCoins ?? (await documents.load(announcedDocument(member.applicationId)));
  return grant?.wei ?? '0';
}
