/**
 * Parses `vouchsafe:` links. A link only identifies an item, and never triggers an action.
 * The window asks the user before it shows the item.
 */
import { z } from 'zod';
import { AppError } from '../../../core/base/app-error.ts';
import { linkOf, listingNameIn } from '../../../core/features/listings/rules/link.ts';
import { type AboutView, id32, line, offerIdText, type RoleName } from '../../../core/platform/operations/shapes.ts';
import type { InvitationView } from '../../views.ts';
import { linkLengthMax, linkScheme } from './link-scheme.ts';

const network = z.strictObject({
  /** The key that must have signed the network file. The link does not contain the file itself. */
  signer: id32,
  name: line(80).trim().min(1).optional(),
});

/**
 * Parses a link. `roles` are the roles of the active profile.
 * @throws AppError `LINK_INVALID`
 */
export function readLink(
  link: string,
  roles: readonly RoleName[],
): { readonly about: AboutView } | { readonly invitation: InvitationView } | { readonly listing: string } {
  if (link.length > linkLengthMax || !URL.canParse(link)) throw invalid();
  const { protocol, host, pathname, searchParams, username, password, port, hash } = new URL(link);
  if (protocol !== `${linkScheme}:` || username !== '' || password !== '' || port !== '' || hash !== '') throw invalid();
  const listing = listingNameIn(link);
  if (listing !== null) return { listing: linkOf(listing) };
  const side = roles.includes('owner') ? 'owner' : 'consumer';
  const [id, ...more] = pathname.split('/').filter((part) => part !== '');
  if (more.length > 0) throw invalid();
  if (host === 'network' && id === undefined) {
    const query = network.safeParse(Object.fromEntries(searchParams));
    if (!query.success || [...searchParams].length !== Object.keys(query.data).length) throw invalid();
    const { signer, name } = query.data;
    return { invitation: { signer, name: name ?? null } };
  }
  if (searchParams.size > 0) throw invalid();
  if (host !== 'requirement' && host !== 'offer') throw invalid();
  if (!(host === 'offer' ? offerIdText : id32).safeParse(id).success) throw invalid();
  return { about: { kind: host, id: id as string, side } };
}

function invalid(): AppError {
  return new AppError('LINK_INVALID', {
    what: 'Vouchsafe does not recognise this link.',
    consequence: 'The link was not opened, and nothing was changed.',
    remedy: 'Ask the sender for a new link. This one may be incomplete or changed.',
  });
}
