// The words of the picture, and how it writes times and long values.

/** The default words and sentence patterns. A translation may reorder or omit each {placeholder}. */
const pictureWords = {
    "picture.label": "Animated picture of the system",
    "picture.play": "Play",
    "picture.pause": "Pause",
    "picture.previous": "Previous step",
    "picture.next": "Next step",
    "picture.speed": "Speed",
    "picture.time": "Time",
    "picture.position": "Step {index} of {length}, at {time}",
    "picture.deliveries": "deliveries",
    "picture.executions": "executions",
    "picture.effects": "effects",
    "picture.milliseconds": "{count} ms",
    "picture.seconds": "{count} s",
    "picture.minutes": "{count} min",
    "picture.hours": "{count} h",
    "picture.more_rows": "+{count}",
    "picture.more_nodes": "{count} more",
    "picture.gauge": "{name} / {threshold}",
    "picture.empty": "empty",
    "picture.cursor": "cursor",
    "picture.state.waiting": "waiting",
    "picture.state.busy": "busy",
    "picture.state.working": "working",
    "picture.state.paused": "paused",
    "picture.state.dead": "dead",
    "picture.state.restarted": "restarted",
    "picture.state.overloaded": "overloaded",
    "picture.state.faulty": "has a fault",
    "picture.start": "The system is ready. Press Play, or step with the arrow keys.",
    "picture.wait": "{time} pass.",
    "picture.wait_idle": "{time} later, {message} is still not acknowledged.",
    "picture.wait_due": "{time} later, {message} has been idle for longer than the threshold of {threshold}.",
    "picture.end": "The trial ends.",
    "picture.submitted": "{actor} submits {message}.",
    "picture.arrived": "{actor} has a new message to send: {message}.",
    "picture.answered": "{actor} gets an answer: {how}.",
    "picture.accepted": "{actor} records {message} in {node}.",
    "picture.sent": "{actor} sends {message} to {node}.",
    "picture.confirmed": "{actor} is told that {message} was written.",
    "picture.copied": "{message} is copied to {node}.",
    "picture.row_added": "{message} is added to {table}.",
    "picture.row_written": "{actor} writes {row} to {node}.",
    "picture.row_read": "{actor} reads {how}.",
    "picture.row_kept": "{actor} changes nothing for {message}.",
    "picture.row_changed": "{message} changes a row in {table}: {how}.",
    "picture.refused": "{actor} is overloaded, and refuses {message}.",
    "picture.row_removed": "{message} is removed from {table}.",
    "picture.published": "{actor} publishes {message} to {node}.",
    "picture.readable": "{message} can now be read from {node} ({how}).",
    "picture.delivered": "{actor} receives {message} ({how}).",
    "picture.delivered_again": "{actor} receives {message} again ({how}).",
    "picture.claimed": "{actor} claims {message} from {from}.",
    "picture.work_started": "{actor} starts to work on {message}.",
    "picture.work_started_again": "{actor} starts to work on {message}. This is execution {count}.",
    "picture.work_finished": "{actor} finishes its work on {message}.",
    "picture.work_failed": "{actor} fails to process {message}.",
    "picture.effect": "{message} takes effect at {node} ({what}).",
    "picture.effect_again": "{message} takes effect again at {node} ({what}).",
    "picture.effect_here": "{message} takes effect.",
    "picture.effect_here_again": "{message} takes effect again.",
    "picture.stored": "{node} stores {message} in {table}.",
    "picture.absorbed": "{node} already has {message}, and ignores the duplicate.",
    "picture.enqueued": "{message} arrives at {node}.",
    "picture.reply_stored": "{actor} commits the reply to {message}.",
    "picture.reply_stored_again": "{actor} commits another reply to {message}.",
    "picture.absorbed_retry": "The user has sent {original} again, and it got the id {message}. {node} recognises it, and saves no second row.",
    "picture.not_poison": "{message} does not count as poison yet ({detail}).",
    "picture.poison": "{actor} decides that {message} is poison ({detail}).",
    "picture.status": "{actor} marks {message} as {status}.",
    "picture.rolled_back": "{node} rolls back the transaction of {actor}.",
    "picture.settled": "{actor} acknowledges {message} ({what}).",
    "picture.requeued": "{message} is {how}.",
    "picture.dead_lettered": "{message} becomes a dead letter.",
    "picture.dropped": "{node} drops {message}.",
    "picture.forgot": "{node} loses {message}.",
    "picture.crashed": "{actor} crashes.",
    "picture.crashed_how": "{actor} crashes {how}.",
    "picture.restarted": "{actor} restarts, with nothing in its memory.",
    "picture.server_restarted": "{actor} is running again.",
    "picture.paused": "{actor} freezes. It is alive, but does nothing.",
    "picture.resumed": "{actor} wakes up, and continues where it stopped.",
    "picture.fault": "A fault begins at {node} ({what}): {how}.",
    "picture.fault_over": "A fault ends at {node}: {how}.",
    "picture.healed": "All faults end.",
    "picture.reply": "{actor} gets the reply to its {what} ({message}): {how}.",
    "picture.request_failed": "{actor} sees its {what} fail ({message}): {how}.",
    "picture.network_loss": "{message}: {how}.",
    "picture.listing": "Steps of the handlers",
    "picture.step_run": "{actor} runs “{step}” for {message}.",
    "picture.step_found": "{actor} runs “{step}” for {message}, and {finding}.",
    "picture.step_published": "{actor} publishes {message} to the queue “{queue}”.",
    "picture.step_delivered": "{actor} receives {message} from the queue “{queue}”.",
    "picture.step_delivered_again": "{actor} receives {message} from the queue “{queue}” again.",
    "picture.step_inserted": "{actor} adds a row for {message} to {table} ({how}).",
    "picture.step_updated": "{actor} updates a row in {table} for {message}: {how}.",
    "picture.step_deleted": "{actor} deletes the row of {message} from {table}.",
    "picture.due": "{message} is due.",
    "picture.answered_nobody": "{actor} executes {what} ({message}), but the process that sent it is gone.",
    "picture.commit_refused": "The commit of {actor} past {message} is refused ({how}).",
    "picture.subscribed": "{actor} subscribes to {how}.",
    "picture.half_checked": "{actor} asks whether the transaction of {message} was committed ({how}).",
    "picture.half_parked": "{actor} gives up on {message}: {how}.",
    "picture.half_stored": "{actor} sends {message} as a half message, which consumers cannot see.",
    "picture.isr_changed": "The in-sync replicas change for {how}.",
    "picture.leader_changed": "The leader changes for {how}.",
    "picture.local_commit": "{actor} commits its local transaction for {message}.",
    "picture.partitions_added": "Partitions are added: {how}.",
    "picture.queues_assigned": "After a rebalance, {actor} {how}.",
    "picture.result_readable": "The result of {message} can now be read ({how}).",
    "picture.run_unknown": "{actor} looks for {message}, but {how}.",
    "picture.send_returned": "In {actor}, the call that sends {message} {how}.",
    "picture.transaction_ended": "A Kafka transaction ends for {how}.",
    "picture.sends": "{actor} sends {what} ({message}): {how}.",
    "picture.does": "{actor} {what} {how}.",
    "picture.does_to": "{actor} {what} {message}: {how}.",
    "picture.does_about": "{actor} {what} ({message}): {how}.",
    "picture.other": "{actor} reports “{what}” ({message}): {how}.",
};

/**
 * Fills in a pattern. Brackets around an empty value are left out, and so is the colon after an empty name.
 * @param {string} pattern
 * @param {Record<string, string | number>} values
 * @returns {{text: string, name?: string}[]} the pieces, each value with the name of its placeholder
 */
function picturePieces(pattern, values) {
    const isEmpty = (/** @type {string} */ name) => (values[name] ?? "") === "";
    return pattern
        .replace(/ ?\(\{(\w+)\}\)/g, (all, name) => (isEmpty(name) ? "" : all))
        .replace(/^\{(\w+)\}: /, (all, name) => (isEmpty(name) ? "" : all))
        .replace(/:? \{(\w+)\}/g, (all, name) => (isEmpty(name) ? "" : all))
        .split(/\{(\w+)\}/)
        .map((text, index) => (index % 2 ? {text: String(values[text] ?? ""), name: text} : {text}));
}

/**
 * @param {string} pattern
 * @param {Record<string, string | number>} values
 */
function pictureText(pattern, values) {
    return picturePieces(pattern, values)
        .map(({text}) => text)
        .join("");
}

/**
 * A length of time in two or three digits, such as `30 s`.
 * @param {Record<string, string>} words
 * @param {number} microseconds
 */
function pictureDuration(words, microseconds) {
    const seconds = Math.max(0, microseconds) / 1e6;
    const write = (/** @type {string} */ unit, /** @type {number} */ count) =>
        pictureText(words[`picture.${unit}`], {count: Number(count.toFixed(count < 10 ? 1 : 0))});
    if (seconds >= 7200) return write("hours", seconds / 3600);
    if (seconds >= 120) return write("minutes", seconds / 60);
    if (seconds >= 0.1 || seconds < 0.001) return write("seconds", seconds);
    return write("milliseconds", Math.round(seconds * 1000));
}

/**
 * Shortens a value. Long numbers keep their last digits, and long names keep both ends, because ids differ there.
 * @param {string} text
 */
function pictureShort(text, most = 22) {
    const letters = [...text.replace(/\d{8,}/g, (digits) => "…" + digits.slice(-3))];
    if (letters.length <= most) return letters.join("");
    const tail = Math.floor(most / 2);
    return letters.slice(0, most - tail - 1).join("") + "…" + letters.slice(-tail).join("");
}
