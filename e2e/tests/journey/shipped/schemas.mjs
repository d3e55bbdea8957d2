// Checks a manifest against the schemas of its standard: node schemas.mjs XMLLINT SCHEMAS PACKAGE MANIFEST
import { readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const [xmllint, schemas, name, manifest] = process.argv.slice(2);
const { validateXML } = await import(xmllint);

const own = join(dirname(process.argv[1]), 'schemas');
const STANDARDS = {
    scorm12: {
        // The first folder has a valid form of a schema that the second one names.
        folders: [join(schemas, 'scorm20044thedition'), join(schemas, 'scorm12edition')],
        imports: {
            'imscp_rootv1p1p2.xsd': 'http://www.imsproject.org/xsd/imscp_rootv1p1p2',
            'adlcp_rootv1p2.xsd': 'http://www.adlnet.org/xsd/adlcp_rootv1p2',
        },
    },
    scorm2004: {
        folders: [join(schemas, 'scorm20044thedition')],
        imports: {
            'imscp_v1p1.xsd': 'http://www.imsglobal.org/xsd/imscp_v1p1',
            'adlcp_v1p3.xsd': 'http://www.adlnet.org/xsd/adlcp_v1p3',
            'imsss_v1p0.xsd': 'http://www.imsglobal.org/xsd/imsss',
        },
    },
    cmi5: {
        folders: [own],
        imports: { 'CourseStructure.xsd': 'https://w3id.org/xapi/profiles/cmi5/v1/CourseStructure.xsd' },
    },
};

const { folders, imports } = STANDARDS[name];
const files = new Map(folders.flatMap(folder => readdirSync(folder).map(file => [file, readFileSync(join(folder, file), 'utf8')])));
if (files.has('ims_xml.xsd')) files.set('ims_xml.xsd', files.get('xml.xsd'));
const lines = Object.entries(imports).map(([file, space]) => `<xs:import namespace="${space}" schemaLocation="${file}"/>`);
const { valid, errors } = await validateXML({
    xml: [{ fileName: basename(manifest), contents: readFileSync(manifest, 'utf8') }],
    schema: [`<xs:schema xmlns:xs="http://www.w3.org/2001/XMLSchema">${lines.join('')}</xs:schema>`],
    preload: [...files].map(([fileName, contents]) => ({ fileName, contents })),
});
errors.forEach(error => console.error(error.rawMessage));
process.exit(valid ? 0 : 1);
