// mermaid.mjs FILE...: what Mermaid's own parser finds in each, as one JSON object by file.
// Ends with 1 and the parser's words at the first that it refuses.
import fs from 'node:fs';
import { sequence } from '@mermaid-js/diagram-sequence';
import mermaid from 'mermaid';

/** The keys are Mermaid's ArrowKind. */
const kinds = { solid: 'request', dotted: 'answer', solid_cross: 'lost request', dotted_cross: 'lost answer',
                solid_point: 'unknown request', dotted_point: 'unknown answer' };

/** As a browser shows it: Mermaid decodes entities only when it draws. */
const shown = (text) => text.replaceAll(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)));

/** A `rect` holds the statements that it highlights. */
const flattened = (statements) => statements.flatMap((each) => [each, ...flattened(each.statements ?? [])]);

const found = {};
for (const file of process.argv.slice(2)) {
    const text = fs.readFileSync(file, 'utf8');
    try {
        // The first call checks the whole file, and only the second returns what is in it.
        await mermaid.parse(text);
        const { statements, participants } = sequence.parse(text, { config: {} }).model;
        const counts = {};
        const notes = [];
        for (const statement of flattened(statements)) {
            const kind = kinds[statement.arrow] ?? statement.arrow ?? statement.kind;
            counts[kind] = (counts[kind] ?? 0) + 1;
            if (kind === 'note') notes.push(shown(statement.text));
        }
        const actors = participants.map(({ label }) => shown(label));
        found[file] = { characters: text.length, counts, notes, actors };
    } catch (error) {
        console.error(`${file}: ${error.message}`);
        process.exit(1);
    }
}
console.log(JSON.stringify(found));
