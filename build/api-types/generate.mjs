// @ts-check
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import openapiTS, { astToString } from 'openapi-typescript';

// The dashboard comes with its node, so it meets no other values than those that the document lists.
const description = readFileSync('../../docs/openapi.json', 'utf8').replaceAll('"x-extensible-enum"', '"enum"');
const types = await openapiTS(JSON.parse(description), { rootTypes: true, rootTypesNoSchemaPrefix: true });
mkdirSync('target', { recursive: true });
writeFileSync('target/openapi.d.ts', astToString(types));
