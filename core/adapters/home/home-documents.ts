/** Implements the {@link Documents} port with the sealed documents of a home. */
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { Documents } from '../../sharing/documents.ts';
import { type HomeStore, placesOf } from './home-store.ts';

export function homeDocuments(home: Pick<HomeStore, 'read' | 'write' | 'remove' | 'list'>): Documents {
  return {
    load: async (name, schema) => (await home.read(name, schema)) ?? undefined,
    async save(name, schema, value) {
      const { error } = schema.safeParse(value);
      if (error !== undefined)
        throw new AppError(
          'DOCUMENT_NOT_SAVED',
          {
            what: say`The document ${name} would be unreadable after saving (${placesOf(error)}).`,
            consequence: 'The document was not saved. The last saved version is unchanged.',
            remedy: 'Repeat the step with shorter names and texts. If that does not help, report the fault.',
          },
          { data: { name } },
        );
      await home.write(name, value);
    },
    remove: (name) => home.remove(name),
    list: (prefix) => home.list(prefix),
  };
}
