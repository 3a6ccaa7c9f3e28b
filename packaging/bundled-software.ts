/** The software of others that a package contains: as a CycloneDX SBOM, and as the `Provides` of the .rpm. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Contrib, Enums, Models, Serialize, Spec } from '@cyclonedx/cyclonedx-library';
import { findStaticLibcVersion } from './command-client.ts';

const ROOT = join(import.meta.dirname, '..');

export const NODE_PACKAGE = `node_modules/node-linux-${process.arch}`;

/** These entries of `process.versions` are interfaces or data. */
const NO_LIBRARIES: ReadonlySet<string> = new Set(['modules', 'napi', 'cldr', 'tz', 'unicode']);
/** Where distributions have another name than `process.versions`. */
const USUAL_NAMES: Readonly<Record<string, string>> = { node: 'nodejs', ares: 'c-ares', uv: 'libuv' };
/** Vendor and product, by which scanners find the advisories for software that is not from npm. */
const CPE_NAMES: Readonly<Record<string, string>> = {
  'c-ares': 'c-ares:c-ares',
  glibc: 'gnu:glibc',
  libuv: 'libuv:libuv',
  nghttp2: 'nghttp2:nghttp2',
  nodejs: 'nodejs:node.js',
  openssl: 'openssl:openssl',
  sqlite: 'sqlite:sqlite',
  zlib: 'zlib:zlib',
};

interface Software {
  readonly name: string;
  readonly version?: string;
}

interface LockFile {
  readonly packages: Readonly<Record<string, { readonly version: string; readonly integrity?: string }>>;
}

const readJson = (path: string): unknown => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));
const readManifest = (folder: string): Software => readJson(`${folder}/package.json`) as Software;

/** Node.js, the libraries in it, libxml2, and the C library in our static programs. The build runs with the Node.js that it packs. */
function listNativeSoftware(folders: readonly string[]): readonly Software[] {
  const parts = Object.entries(process.versions)
    .filter(([name, version]) => version && !NO_LIBRARIES.has(name))
    .map(([name, version = '']) => ({
      name: USUAL_NAMES[name] ?? name,
      version: version.replace(/[-+].*/, ''),
    }));
  // The npm package does not reveal which version it has compiled.
  const compiled = folders.includes('node_modules/libxml2-wasm') ? [{ name: 'libxml2' }] : [];
  return [...parts, ...compiled, { name: 'glibc', version: findStaticLibcVersion() }];
}

/** `folders`: those of npm packages, relative to the project. The names are in Fedora's form. */
export function listBundledProvides(folders: readonly string[]): readonly string[] {
  const libraries = folders.map(readManifest).map(({ name, version }) => ({ name: `npm(${name})`, version }));
  return [...listNativeSoftware(folders), ...libraries].map(({ name, version }) =>
    version === undefined ? `bundled(${name})` : `bundled(${name}) = ${version.replaceAll('-', '~')}`,
  );
}

const { Builders, Factories } = Contrib.FromNodePackageJson;
const references = new Factories.ExternalReferenceFactory();
const licences = new Contrib.License.Factories.LicenseFactory(text => {
  if (!/ (?:AND|OR|WITH) /.test(text)) throw new Error(`${text} is no expression of licences`);
});

function describeManifest(manifest: Software, type = Enums.ComponentType.Library): Models.Component {
  const component = new Builders.ComponentBuilder(references, licences).makeComponent(manifest, type);
  if (component === undefined) throw new Error('a package.json has no name');
  component.bomRef.value = manifest.name;
  return component;
}

function describeNpmPackage(folder: string, lockFile: LockFile): Models.Component {
  const manifest = readManifest(folder);
  const { version, integrity } = lockFile.packages[folder] ?? {};
  if (version !== manifest.version || !integrity?.startsWith('sha512-'))
    throw new Error(`package-lock.json has no hash for the installed version of ${folder}`);
  const component = describeManifest(manifest);
  component.bomRef.value = folder;
  component.purl = `pkg:npm/${manifest.name.replace('@', '%40')}@${version}`;
  const digest = Buffer.from(integrity.slice('sha512-'.length), 'base64');
  component.hashes.set(Enums.HashAlgorithm['SHA-512'], digest.toString('hex'));
  return component;
}

function describeNativeSoftware(software: Software): Models.Component {
  const { name, version } = software;
  const component = describeManifest(software);
  if (version === undefined) return component;
  component.purl = `pkg:generic/${name}@${version}`;
  if (name in CPE_NAMES) component.cpe = `cpe:2.3:a:${CPE_NAMES[name]}:${version}:*:*:*:*:*:*:*`;
  return component;
}

/** `folders`: those of npm packages, relative to the project. Node.js is added. */
export function formatSbom(
  { name, version, date }: Required<Software> & { readonly date: Date },
  folders: readonly string[],
): string {
  const lockFile = readJson('package-lock.json') as LockFile;
  const product = describeManifest({ ...readManifest('.'), name, version }, Enums.ComponentType.Application);
  const bom = new Models.Bom({ metadata: new Models.Metadata({ component: product, timestamp: date }) });
  bom.metadata.tools.components.add(
    describeManifest(readManifest('node_modules/@cyclonedx/cyclonedx-library')),
  );
  for (const component of [
    ...[NODE_PACKAGE, ...folders].map(folder => describeNpmPackage(folder, lockFile)),
    ...listNativeSoftware(folders).map(describeNativeSoftware),
  ]) {
    bom.components.add(component);
    product.dependencies.add(component.bomRef);
  }
  const serializer = new Serialize.JsonSerializer(new Serialize.JSON.Normalize.Factory(Spec.Spec1dot6));
  return `${serializer.serialize(bom, { space: 2 })}\n`;
}
