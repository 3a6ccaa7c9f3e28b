import {
  decodeBytes,
  findCompression,
  formatInputProblem,
  INPUT_TOO_LARGE,
  MAX_INPUT_BYTES,
} from '../../core/base/encoding.ts';

/** Reads a file that the user has chosen or dropped. Rejects with a message that names the file. */
export async function readChosenFile(file: File): Promise<string> {
  if (file.size > MAX_INPUT_BYTES) throw new Error(`${file.name}: ${INPUT_TOO_LARGE}`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  const compression = findCompression(bytes);
  if (compression === 'bzip2')
    throw new Error(`${file.name}: a browser cannot read bzip2; unpack the file with bunzip2`);
  const decoded = decodeBytes(compression === 'gzip' ? await decompress(file) : bytes);
  if (!decoded.ok) throw new Error(formatInputProblem(file.name, decoded));
  return decoded.text;
}

async function decompress(file: File): Promise<Uint8Array> {
  let size = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      size += chunk.length;
      if (size > MAX_INPUT_BYTES) controller.error();
      else controller.enqueue(chunk);
    },
  });
  try {
    const stream = file.stream().pipeThrough(new DecompressionStream('gzip')).pipeThrough(limit);
    return new Uint8Array(await new Response(stream).arrayBuffer());
  } catch {
    throw new Error(
      `${file.name}: ${size > MAX_INPUT_BYTES ? INPUT_TOO_LARGE : 'the gzip data are damaged or incomplete'}`,
    );
  }
}
