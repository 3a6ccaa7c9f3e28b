/** `compile-all-functions PROGRAM` saves the compiled code of all functions of a bundled program, without running it. */
const { readFileSync, writeFileSync } = require('node:fs');
const { setFlagsFromString } = require('node:v8');
const { Script } = require('node:vm');

const [, , filename] = process.argv;
setFlagsFromString('--no-lazy');
const script = new Script(readFileSync(filename, 'latin1'), { filename });
// V8 records its options in the code, and loads it only with the same ones.
setFlagsFromString('--lazy');
writeFileSync(`${filename}.code`, script.createCachedData());
