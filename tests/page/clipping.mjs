/** Runs in a page. Returns the texts that a reader sees only in part, or would have to scroll sideways for. */
export function clippedTexts(exempt = ":not(*)") {
    const found = new Set();
    if (document.documentElement.scrollWidth > innerWidth) found.add("the page scrolls sideways");
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const range = new Range();
    while (texts.nextNode()) {
        const {data, parentElement} = texts.currentNode;
        if (!data.trim() || parentElement.closest(exempt) || !parentElement.checkVisibility({visibilityProperty: true})) continue;
        range.selectNodeContents(texts.currentNode);
        const text = range.getBoundingClientRect();
        for (let box = parentElement; text.width > 0 && box !== document.body; box = box.parentElement) {
            const {overflowX, overflowY} = getComputedStyle(box);
            if (overflowX === "visible") continue;
            const {left, right, top, bottom} = box.getBoundingClientRect();
            // The box of a line is higher than its letters.
            const slack = 0.2 * parseFloat(getComputedStyle(parentElement).fontSize);
            const isBeside = text.left < left - 1 || text.right > right + 1;
            const isBeyond = text.top < top - slack || text.bottom > bottom + slack;
            // A page and a list may scroll down, but a command must be whole.
            const scrollsDown = overflowY === "auto" && box.localName !== "code";
            if (isBeside || (isBeyond && !scrollsDown)) found.add(`${box.id || box.className || box.localName} cuts off "${data.trim().slice(0, 30)}"`);
            if (isBeside || isBeyond) break;
        }
    }
    return [...found];
}
