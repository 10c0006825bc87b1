/** Where the window shows a thing. The rest of the program names the thing alone. */
import type { AboutView } from '../../electron/views.ts';

/** The route of the screen that shows it, from its side. */
export function routeOf({ kind, id, side }: AboutView): string {
  switch (kind) {
    case 'dataset':
      return `/datasets/${id}`;
    case 'requirement':
      return side === 'owner' ? `/open-requirements/${id}` : `/requirements/${id}`;
    case 'offer':
      // A consumer sees an offer among those for its requirement.
      return side === 'owner' ? `/grants/${id}` : `/requirements/offers/${id}`;
    case 'application':
      return `/network/${id}/members`;
    case 'membership':
      return '/';
    case 'received':
      return `/received/${id}`;
  }
}
