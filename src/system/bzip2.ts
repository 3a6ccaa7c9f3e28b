/**
 * Compression with the system's libbz2, for Pacemaker's IPC messages and remote frames, and for the scheduler inputs, which `pacemakerd` saves without a
 * fork. All functions throw if it is not installed. input-file.ts reads files with the program bzip2: they have no known length.
 */
import { promisify } from 'node:util';
import koffi from 'koffi';

const BLOCK_SIZE = 4;
const BZ_OK = 0;

function load() {
  const library = koffi.load('libbz2.so.1');
  return {
    compress: library.func(
      'int BZ2_bzBuffToBuffCompress(uint8_t *to, _Inout_ uint32_t *size, const uint8_t *from, uint32_t length, int blockSize, int verbosity, int workFactor)',
    ),
    decompress: library.func(
      'int BZ2_bzBuffToBuffDecompress(uint8_t *to, _Inout_ uint32_t *size, const uint8_t *from, uint32_t length, int small, int verbosity)',
    ),
  };
}

let library: ReturnType<typeof load> | undefined;

/** Runs in another thread. Resolves to `undefined` if the result is longer than `maxSize`. */
export async function compress(data: Buffer, maxSize: number): Promise<Buffer | undefined> {
  library ??= load();
  const output = Buffer.alloc(maxSize);
  const size = [maxSize];
  const status = await promisify(library.compress.async)(output, size, data, data.length, BLOCK_SIZE, 0, 0);
  return status === BZ_OK ? output.subarray(0, size[0]) : undefined;
}

/** Returns `undefined` if the data are damaged, or the result is longer than `length`. */
export function decompress(data: Uint8Array, length: number): Buffer | undefined {
  library ??= load();
  const output = Buffer.alloc(length);
  const size = [length];
  const status: number = library.decompress(output, size, data, data.length, 0, 0);
  return status === BZ_OK ? output.subarray(0, size[0]) : undefined;
}
