/** Generates documents from a RelaxNG grammar in files, such as Pacemaker's. Nearly all of them are valid. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Random } from '../../../src/core/base/random.ts';
import { attribute, COMMENT, child, childrenNamed, type XmlElement } from '../../../src/core/xml/element.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';

interface Scope {
  readonly definitions: ReadonlyMap<string, XmlElement>;
  readonly parent?: Scope;
}

interface Output {
  readonly attributes: string[];
  readonly children: XmlElement[];
  text?: string;
}

const VALUES: Readonly<Record<string, readonly string[]>> = {
  boolean: ['true', 'false', '1', '0', ' true '],
  integer: ['0', '-7', '+3', '007', ' 5', '99999999999999999999'],
  nonNegativeInteger: ['0', '+1', '42', '-0'],
  positiveInteger: ['1', '+2', '09', '10'],
  string: ['1-9', '80', 'a,b.c'],
  // The last ones are also ids.
  text: ['', 'jo@example.org', 'two words', '1', 'true', 'i1', 'i2', 'i3'],
};

const ID_PREFIXES = ['i', 'i', 'i', 'ü', '_.-', '名', 'a\u00b7\u0301'];
const MAX_DEPTH = 8;
const REFERENCE = '\0';

export class DocumentGenerator {
  readonly #folder: string;
  readonly #random: Random;
  readonly #files = new Map<string, XmlElement>();
  #ids: string[] = [];
  #depth = 0;

  constructor(folder: string, random: Random) {
    this.#folder = folder;
    this.#random = random;
  }

  /** A reference refers to an element of any kind, because a grammar cannot restrict that. */
  generate(file: string): XmlElement {
    this.#ids = [];
    const output: Output = { attributes: [], children: [] };
    this.#add(this.#read(file), { definitions: new Map() }, output);
    const resolve = (element: XmlElement): XmlElement => ({
      ...element,
      attributes: element.attributes.map(text =>
        text === REFERENCE ? this.#pick([...this.#ids, this.#ids[0] ?? 'none']) : text,
      ),
      children: element.children.map(resolve),
    });
    return resolve(output.children[0] as XmlElement);
  }

  #read(file = ''): XmlElement {
    const cached = this.#files.get(file);
    if (cached !== undefined) return cached;
    const parsed = parseXml(readFileSync(join(this.#folder, file), 'utf8'));
    assert.ok(parsed.ok, file);
    this.#files.set(file, parsed.root);
    return parsed.root;
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.#random.below(values.length)] as T;
  }

  /** The definitions inside an `include` replace those of its file. `start` has the empty name. */
  #listDefinitions(grammar: XmlElement): readonly (readonly [string, XmlElement])[] {
    return [
      ...childrenNamed(grammar, 'include').flatMap(include => [
        ...this.#listDefinitions(this.#read(attribute(include, 'href'))),
        ...this.#listDefinitions(include),
      ]),
      ...grammar.children
        .filter(({ name }) => name === 'define' || name === 'start')
        .map(definition => [attribute(definition, 'name') ?? '', definition] as const),
    ];
  }

  #add(pattern: XmlElement, scope: Scope, output: Output): void {
    const parts = pattern.children.filter(({ name }) => name !== COMMENT && name !== 'anyName');
    const name = attribute(pattern, 'name') ?? 'any';
    const addAll = (patterns: readonly (XmlElement | undefined)[], target = output, inner = scope) => {
      for (const part of patterns) this.#add(part ?? assert.fail(name), inner, target);
    };
    switch (pattern.name) {
      case 'grammar': {
        const inner = { definitions: new Map(this.#listDefinitions(pattern)), parent: scope };
        addAll([inner.definitions.get('')], output, inner);
        break;
      }
      case 'externalRef':
        addAll([this.#read(attribute(pattern, 'href'))]);
        break;
      case 'ref':
        addAll([scope.definitions.get(name)]);
        break;
      case 'parentRef':
        addAll([scope.parent?.definitions.get(name)], output, scope.parent);
        break;
      case 'element':
      case 'attribute': {
        const content: Output = { attributes: [], children: [] };
        this.#depth += 1;
        addAll(parts, content);
        this.#depth -= 1;
        if (pattern.name === 'element') output.children.push({ name, ...content });
        else if (attribute({ name, ...output }, name) === undefined)
          output.attributes.push(name, content.text ?? this.#pick(VALUES.text ?? []));
        break;
      }
      case 'choice':
        addAll([this.#pick(parts)]);
        break;
      case 'interleave':
        addAll(this.#random.fraction() < 0.5 ? parts : parts.toReversed());
        break;
      case 'optional':
      case 'zeroOrMore':
      case 'oneOrMore':
        addAll(Array.from({ length: this.#chooseCount(pattern.name) }, () => parts).flat());
        break;
      case 'value':
      case 'data':
      case 'text':
        output.text = this.#createValue(pattern);
        break;
      default:
        addAll(parts);
    }
  }

  #chooseCount(repetition: string): number {
    const isMore = (probability: number) =>
      Number(this.#depth < MAX_DEPTH && this.#random.fraction() < probability);
    return (repetition === 'oneOrMore' ? 1 : isMore(0.45)) + (repetition === 'optional' ? 0 : isMore(0.2));
  }

  #createValue(pattern: XmlElement): string {
    const type = attribute(pattern, 'type') ?? 'text';
    if (pattern.name === 'value') return pattern.text ?? '';
    if (type === 'IDREF') return REFERENCE;
    if (type !== 'ID')
      return this.#pick(
        VALUES[type === 'string' && child(pattern, 'param') === undefined ? 'text' : type] ?? [],
      );
    this.#ids.push(`${this.#pick(ID_PREFIXES)}${this.#ids.length}`);
    return this.#ids.at(-1) as string;
  }
}
