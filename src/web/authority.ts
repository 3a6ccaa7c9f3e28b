/**
 * The certificate authority of the cluster. Its key is derived from the secret of the cluster, so all nodes have the same
 * one without copying it, and a browser that trusts it accepts each node.
 */
import 'reflect-metadata';
import { createECDH, createHmac, hash, KeyObject, subtle } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';

/** A certificate and its key, as PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
  /** The certificate of the cluster's authority, if it has signed `cert`. */
  readonly authority?: string;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;
const VALID_DAYS = 90;

/** `names` are the host names and addresses of the server. */
export async function issueCertificate(secret: Buffer, names: readonly string[]): Promise<Certificate> {
  const { authority, signingKey } = await createAuthority(secret);
  const keys = await subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: 'CN=pacemaker-web',
    issuer: authority.subject,
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + VALID_DAYS * DAY_MS),
    signingAlgorithm: ALGORITHM,
    publicKey: keys.publicKey,
    signingKey,
    extensions: [
      new x509.SubjectAlternativeNameExtension(
        names.map(value => ({ type: isIP(value) ? 'ip' : 'dns', value })),
      ),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      await x509.AuthorityKeyIdentifierExtension.create(authority.publicKey),
    ],
  });
  const key = String(KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }));
  return { cert: certificate.toString('pem'), key, authority: `${authority.toString('pem')}\n` };
}

async function createAuthority(secret: Buffer) {
  const { keys, fingerprint } = await deriveKeys(secret);
  const authority = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=Pacemaker cluster ${fingerprint}`,
    notBefore: new Date('2020-01-01'),
    notAfter: new Date('2100-01-01'),
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { authority, signingKey: keys.privateKey };
}

async function deriveKeys(secret: Buffer) {
  const scalar = createHmac('sha256', secret).update('certificate authority').digest();
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(scalar);
  const publicKey = await subtle.importKey('raw', curve.getPublicKey(), ALGORITHM, true, ['verify']);
  const parts = {
    ...(await subtle.exportKey('jwk', publicKey)),
    d: scalar.toString('base64url'),
    key_ops: ['sign'],
  };
  const privateKey = await subtle.importKey('jwk', parts, ALGORITHM, false, ['sign']);
  return { keys: { publicKey, privateKey }, fingerprint: hash('sha256', curve.getPublicKey()).slice(0, 12) };
}
