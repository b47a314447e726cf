// The text of a story or a script, in CodeMirror.

/** @type {any} The exports of codemirror.mjs. */
const codeMirror = Reflect.get(globalThis, "CodeMirror");

class TextEditor {
    /**
     * @param {HTMLElement} host
     * @param {{onType: (text: string) => void, onBlur: () => void}} listeners
     */
    constructor(host, {onType, onBlur}) {
        const {EditorView, keymap} = codeMirror;
        this.isScript = false;
        // Tab is not bound, so it moves the focus as on the rest of the page.
        this.extensions = [
            codeMirror.lineNumbers(),
            codeMirror.lintGutter(),
            codeMirror.highlightActiveLineGutter(),
            codeMirror.highlightSpecialChars(),
            codeMirror.history(),
            codeMirror.indentOnInput(),
            codeMirror.bracketMatching(),
            codeMirror.closeBrackets(),
            codeMirror.syntaxHighlighting(codeMirror.classHighlighter),
            keymap.of([codeMirror.closeBracketsKeymap, codeMirror.defaultKeymap, codeMirror.searchKeymap, codeMirror.historyKeymap].flat()),
            EditorView.lineWrapping,
            EditorView.updateListener.of((/** @type {any} */ update) => update.docChanged && onType(this.text)),
            EditorView.domEventHandlers({blur: () => onBlur()}),
        ];
        this.view = new EditorView({parent: host, state: this.stateOf("")});
    }

    /** @returns {string} */
    get text() {
        return this.view.state.doc.toString();
    }

    /** @param {string} text */
    stateOf(text) {
        const [language, indent, label] = this.isScript
            ? [codeMirror.javascript(), "    ", "The script"]
            : [codeMirror.json(), "  ", "The story as JSON"];
        const attributes = codeMirror.EditorView.contentAttributes.of({"aria-label": label, tabindex: "0"});
        return codeMirror.EditorState.create({doc: text, extensions: [this.extensions, language, codeMirror.indentUnit.of(indent), attributes]});
    }

    /**
     * Shows another text, and does not call `onType`. The same text keeps its cursor and its history.
     * @param {string} text
     * @param {boolean} isScript
     */
    show(text, isScript) {
        if (isScript === this.isScript && this.view.state.toText(text).eq(this.view.state.doc)) return;
        this.isScript = isScript;
        this.view.setState(this.stateOf(text));
    }

    /** @param {number} number From 1. An error at the end of the text may name the line after the last. */
    line(number) {
        const {doc} = this.view.state;
        return doc.line(Math.min(number, doc.lines));
    }

    /**
     * Where a mistake begins: at its column, or else at the first word of its line.
     * @param {Pick<Mistake, "line" | "column">} place
     */
    positionOf({line, column}) {
        const {from, text} = this.line(line);
        if (!column) return from + Math.max(0, text.search(/\S/));
        // The simulator counts bytes, and CodeMirror counts UTF-16 units.
        return from + new TextEncoder().encodeInto(text, new Uint8Array(Math.min(column - 1, 3 * text.length))).read;
    }

    /**
     * Underlines a mistake up to the end of its line, or removes the mark.
     * @param {Mistake | undefined} mistake
     */
    mark(mistake) {
        const marks = [];
        if (mistake?.line > 0)
            marks.push({from: this.positionOf(mistake), to: this.line(mistake.line).to, severity: "error", message: mistake.message});
        this.view.dispatch(codeMirror.setDiagnostics(this.view.state, marks));
    }

    /** @param {Pick<Mistake, "line" | "column">} place */
    goTo(place) {
        const anchor = this.positionOf(place);
        this.view.dispatch({selection: {anchor}, effects: codeMirror.EditorView.scrollIntoView(anchor, {y: "center"})});
        this.view.focus();
    }
}
