// The settings of a script as a form. A changed setting is a `--set` argument, so the script's text stays as it is.

/** @type {(setting: string) => string} `lease` for `lease=30s` */
const settingPath = (setting) => setting.split("=", 1)[0];

/** @type {(settings: string[], more: string[]) => string[]} `more` replaces the settings with the same paths. */
const withSettings = (settings, more) => [...settings.filter((old) => !more.map(settingPath).includes(settingPath(old))), ...more];

class ScriptSettings {
    /**
     * @param {HTMLElement} host
     * @param {(settings: string[]) => void} onChange
     */
    constructor(host, onChange) {
        this.host = host;
        this.onChange = onChange;
        /** @type {string[]} */
        this.settings = [];
        /** @type {Map<string, Knob>} The defaults, by path. */
        this.defaults = new Map();
        /** The fields that are drawn. They stay while this is equal, so that no check interrupts the user's typing. */
        this.shape = "";
        /** @type {Map<string, string>} The value that each field was last given. */
        this.shown = new Map();
        this.own = tag("div", {class: "settings"});
        this.others = tag("div", {class: "settings"});
        this.more = tag("details", {}, tag("summary", {}, "Settings of handlers, queues and servers"), this.others);
        fill(host, this.own, this.more);
    }

    /**
     * @param {string[]} settings
     * @param {Checked | undefined} checked
     * @param {boolean} keepsFields Whether a script that cannot be read keeps the fields of its last version.
     */
    show(settings, checked, keepsFields) {
        this.settings = settings;
        if (checked?.defaults || !keepsFields) this.defaults = new Map(checked?.defaults?.map((knob) => [knob.path, knob]));
        const chosen = new Map(settings.map((each) => [settingPath(each), each.slice(settingPath(each).length + 1)]));
        // A setting that the script no longer has needs a field too, or nobody could reset it.
        const paths = [...new Set([...this.defaults.keys(), ...chosen.keys()])];
        const shape = JSON.stringify(paths.map((path) => [path, this.defaults.get(path)?.words]));
        if (shape !== this.shape) {
            this.shape = shape;
            this.shown.clear();
            fill(this.own, paths.filter((path) => !path.includes(".")).map((path) => this.field(path)));
            fill(this.others, paths.filter((path) => path.includes(".")).map((path) => this.field(path)));
            this.more.hidden = !this.others.hasChildNodes();
        }
        for (const row of this.host.querySelectorAll(".setting")) {
            /** @type {HTMLInputElement} */
            const control = row.querySelector("[name]");
            const {name} = control;
            // A default may depend on another setting.
            const value = chosen.get(name) ?? (checked?.settings?.find(({path}) => path === name) ?? this.defaults.get(name)).value;
            if (this.shown.get(name) !== value) control.value = value;
            this.shown.set(name, value);
            row.classList.toggle("changed", chosen.has(name));
            row.querySelector("button").disabled = !chosen.has(name);
        }
        if (this.others.querySelector(".changed")) this.more.open = true;
    }

    /** @param {string} path */
    field(path) {
        const {words = [], value = ""} = this.defaults.get(path) ?? {};
        /** @param {string} text */
        const choose = (text) => {
            this.shown.delete(path);
            const rest = this.settings.filter((each) => settingPath(each) !== path);
            this.settings = text === "" || text === this.defaults.get(path)?.value ? rest : [...rest, `${path}=${text}`];
            this.onChange(this.settings);
        };
        const control =
            words.length > 0
                ? menu(words, value, choose, {name: path})
                : tag("input", {name: path, spellcheck: "false", change: ({target}) => choose(target.value.trim())});
        const reset = () => {
            control.focus();
            choose("");
        };
        return tag("span", {class: "setting"}, tag("label", {}, path, control), button("↺", reset, {class: "quiet", "aria-label": `Reset ${path}`}));
    }
}
