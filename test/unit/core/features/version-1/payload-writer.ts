/** Writes a payload of version 1. The program only reads them. */
import { assert } from '../../../../../core/base/assert.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { Encoder } from '../../../../../core/base/codec.ts';
import { columnLength } from '../../../../../core/features/version-1/canonical-column.ts';
import type { DatasetFolder } from '../../../../../core/features/version-1/dataset-folder.ts';
import type { DatasetDescription } from '../../../../../core/features/version-1/description.ts';
import {
  contentLength,
  MAGIC,
  manifestShape,
  PAYLOAD_VERSION,
  type PayloadManifest,
  VERSION_BYTES,
} from '../../../../../core/features/version-1/payload.ts';
import { committedColumns, keywordTags } from '../../../../../core/features/version-1/schema.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';

/** The content of a dataset, streamed. */
export interface PayloadContent {
  /** Yields the bytes of the committed column at `position`. */
  columnBytes(position: number): AsyncIterable<Uint8Array>;
  /** Yields the bytes of the original file. */
  sourceBytes(): AsyncIterable<Uint8Array>;
}

export function contentOf(folder: DatasetFolder): PayloadContent {
  return {
    async *columnBytes(position) {
      yield await folder.read(position, 0, folder.document.rows);
    },
    sourceBytes: () => KeyedFile.pieces(folder.source, 4096),
  };
}

/** Builds a dataset's manifest. The keywords are normalized and sorted. */
export function payloadManifest(description: DatasetDescription, seed: Hex, keywordList: readonly string[]): PayloadManifest {
  const { schema, reading, rows, file } = description;
  return manifestShape.parse({ schema, reading, rows, file, seed, keywords: keywordTags(keywordList).map((tag) => tag.keyword) });
}

/** Returns the size of the whole payload in bytes. */
export function payloadLength(manifest: PayloadManifest): number {
  return payloadHead(manifest).length + contentLength(manifest);
}

/** Yields exactly {@link payloadLength} bytes. An assertion fails if the content has a different length. */
export async function* payloadBytes(manifest: PayloadManifest, content: PayloadContent): AsyncGenerator<Uint8Array> {
  yield payloadHead(manifest);
  for (const [position, column] of committedColumns(manifest.schema).entries()) {
    yield* ofLength(content.columnBytes(position), columnLength(column.width, manifest.rows));
  }
  yield* ofLength(content.sourceBytes(), manifest.file.size);
}

async function* ofLength(chunks: AsyncIterable<Uint8Array>, length: number): AsyncGenerator<Uint8Array> {
  let seen = 0;
  for await (const chunk of chunks) {
    seen += chunk.length;
    assert(seen <= length, 'each part of the payload must have the length given in the manifest');
    yield chunk;
  }
  assert(seen === length, 'each part of the payload must have the length given in the manifest');
}

function payloadHead(manifest: PayloadManifest): Uint8Array {
  const head = new Encoder().fixed(MAGIC, MAGIC.length).uint(PAYLOAD_VERSION, VERSION_BYTES);
  return head.text(JSON.stringify(manifestShape.parse(manifest))).finish();
}
