package redeliver.replication;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Kafka's side of the suites `replication` and `transactions`. An unexpected exception ends it. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Clients clients = null;
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            var command = new Command(line.trim().split(" +"));
            if (command.name().equals("reset")) {
                if (clients != null) clients.cluster.close();
                clients = new Clients(command);
                System.out.println("done");
            } else {
                System.out.println(clients.answer(command));
            }
        }
    }
}
