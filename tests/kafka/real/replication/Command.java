package redeliver.replication;

/** One line of a script. */
record Command(String[] words) {
    String name() {
        return words[0];
    }

    String word(int at) {
        return words[at];
    }

    int number(int at) {
        return Integer.parseInt(words[at]);
    }
}
