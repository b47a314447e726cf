// Dragging a step. It uses pointer events, because HTML's drag and drop does not work with a finger everywhere.

/**
 * The list under a point, and the index before which a step would land in it.
 * @param {PointerEvent} event
 * @param {HTMLElement} item
 */
function dropPlace({clientX, clientY}, item) {
    let under = document.elementFromPoint(clientX, clientY);
    // A step cannot go into one of its own branches.
    if (item.contains(under)) under = item;
    const list = under?.closest(".list") ?? under?.closest(".handler")?.querySelector(".list");
    if (!list) return undefined;
    const steps = [...list.firstElementChild.children];
    // By the gap above the step, because the row of the dragged one has moved with the pointer.
    const isAbove = (/** @type {Element} */ step) =>
        step.firstElementChild.getBoundingClientRect().bottom + step.querySelector(".row").clientHeight / 2 < clientY;
    const index = steps.filter(isAbove).length;
    return {list, index, before: steps[index] ?? list.lastElementChild};
}

/**
 * @param {HTMLElement} row What the user takes hold of. A finger needs the grip, because elsewhere it scrolls.
 * @param {HTMLElement} item
 * @param {(list: Element, index: number) => void} drop
 */
function makeDraggable(row, item, drop) {
    row.addEventListener("pointerdown", (down) => {
        if (down.button !== 0) return;
        const listening = new AbortController();
        const options = {signal: listening.signal};
        /** @type {ReturnType<typeof dropPlace>} */
        let place;
        const follow = (/** @type {PointerEvent} */ event) => {
            const [x, y] = [event.pageX - down.pageX, event.pageY - down.pageY];
            if (!item.classList.contains("dragged") && Math.hypot(x, y) < 6) return;
            item.classList.add("dragged");
            row.style.translate = `${x}px ${y}px`;
            place?.before.classList.remove("landing");
            place = dropPlace(event, item);
            place?.before.classList.add("landing");
        };
        const end = (/** @type {PointerEvent} */ event) => {
            listening.abort();
            item.classList.remove("dragged");
            row.style.translate = "";
            place?.before.classList.remove("landing");
            if (place && event.type === "pointerup") drop(place.list, place.index);
        };
        addEventListener("pointermove", follow, options);
        addEventListener("pointerup", end, options);
        addEventListener("pointercancel", end, options);
    });
}
