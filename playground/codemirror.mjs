// The parts of CodeMirror that page/text_editor.js uses. bundle.mjs makes one script of them.

// @ts-nocheck: the packages are in build/playground, where the type checker does not look.
export {closeBrackets, closeBracketsKeymap} from "@codemirror/autocomplete";
export {defaultKeymap, history, historyKeymap} from "@codemirror/commands";
export {javascript} from "@codemirror/lang-javascript";
export {json} from "@codemirror/lang-json";
export {bracketMatching, indentOnInput, indentUnit, syntaxHighlighting} from "@codemirror/language";
export {lintGutter, setDiagnostics} from "@codemirror/lint";
export {searchKeymap} from "@codemirror/search";
export {EditorState} from "@codemirror/state";
export {EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers} from "@codemirror/view";
export {classHighlighter} from "@lezer/highlight";
