// The paths on which tokens travel between boxes, as points in em.

/** @typedef {[number, number]} PicturePoint */

/**
 * @param {PicturePlan} plan
 * @param {PictureBoxPlan} from
 * @param {PictureBoxPlan} to
 * @param {PicturePoint} [start] The path leaves `from` level with this point, and not in the middle.
 * @param {PicturePoint} [end]
 * @returns {PicturePoint[]} from the edge of one box to the edge of the other
 */
function pictureRoute(plan, from, to, start, end) {
    if (to.lane < 0 && from.lane >= 0) return pictureRouteToShelf(plan, from, to);
    // The route is worked out for a flow from left to right, and mirrored if the flow runs downwards.
    const turn = (/** @type {PictureRect} */ {x, y, width, height}) =>
        plan.isUpright ? {x: y, y: x, width: height, height: width} : {x, y, width, height};
    const [a, b] = [turn(from), turn(to)];
    const level = (/** @type {PictureRect} */ rect, /** @type {PicturePoint} */ point) =>
        point && !plan.isUpright ? point[1] : rect.y + rect.height / 2;
    const [y1, y2] = [level(a, start), level(b, end)];
    const isForward = to.lane > from.lane;
    const [x1, x2] = isForward ? [a.x + a.width, b.x] : [a.x, b.x + b.width];
    const out = (isForward ? 1 : -1) * (plan.isUpright ? 0.45 : 0.9);
    /** @type {PicturePoint[]} */
    let points;
    if (from.lane === to.lane) {
        const [right1, right2] = [a.x + a.width, b.x + b.width];
        const x = Math.max(right1, right2) + Math.abs(out) * 1.3;
        points = pictureRounded([
            [right1, y1],
            [x, y1],
            [x, y2],
            [right2, y2],
        ]);
    } else if (Math.abs(from.lane - to.lane) === 1) {
        const middle = (x1 + x2) / 2;
        points = pictureCurve(
            [
                [x1, y1],
                [middle, y1],
                [middle, y2],
                [x2, y2],
            ],
            20,
        );
    } else {
        const [low, high] = [Math.min(from.lane, to.lane), Math.max(from.lane, to.lane)];
        const between = plan.boxes.filter(({lane}) => lane > low && lane < high).map((box) => turn(box).y);
        const y = Math.max(0.12, Math.min(...between, y1 + 0.6, y2 + 0.6) - 0.6);
        points = pictureRounded([
            [x1, y1],
            [x1 + out, y1],
            [x1 + out, y],
            [x2 - out, y],
            [x2 - out, y2],
            [x2, y2],
        ]);
    }
    return plan.isUpright ? points.map(([x, y]) => [y, x]) : points;
}

/**
 * @param {PicturePlan} plan
 * @param {PictureBoxPlan} from
 * @param {PictureBoxPlan} to
 */
function pictureRouteToShelf(plan, from, to) {
    const [right, y] = [from.x + from.width, from.y + from.height / 2];
    const x = Math.min(right + 0.9, plan.width - 0.1);
    if (x > to.x + 0.5)
        return pictureRounded([
            [right, y],
            [x, y],
            [x, to.y],
        ]);
    const level = to.y + to.height / 2;
    return pictureRounded([
        [right, y],
        [Math.min(x, to.x - 0.4), y],
        [Math.min(x, to.x - 0.4), level],
        [to.x, level],
    ]);
}

/**
 * Points on the Bézier curve that has these control points.
 * @param {PicturePoint[]} controls
 * @param {number} count
 * @returns {PicturePoint[]}
 */
function pictureCurve(controls, count) {
    return Array.from({length: count + 1}, (_, index) => {
        let points = controls;
        while (points.length > 1)
            points = points.slice(1).map((point, i) => pictureBetween(points[i], point, index / count));
        return points[0];
    });
}

/**
 * @param {PicturePoint} a
 * @param {PicturePoint} b
 * @param {number} share
 * @returns {PicturePoint}
 */
const pictureBetween = (a, b, share) => [a[0] + (b[0] - a[0]) * share, a[1] + (b[1] - a[1]) * share];

/**
 * @param {PicturePoint} a
 * @param {PicturePoint} b
 */
const pictureDistance = (a, b) => Math.hypot(a[0] - b[0], a[1] - b[1]);

/**
 * The same line with round corners.
 * @param {PicturePoint[]} corners
 */
function pictureRounded(corners) {
    const near = (/** @type {PicturePoint} */ corner, /** @type {PicturePoint} */ other) =>
        pictureBetween(corner, other, Math.min(0.5, 0.45 / (pictureDistance(corner, other) || 1)));
    return corners.flatMap((corner, i) =>
        i === 0 || i === corners.length - 1
            ? [corner]
            : pictureCurve([near(corner, corners[i - 1]), corner, near(corner, corners[i + 1])], 4),
    );
}
