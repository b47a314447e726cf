import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/** Writes for consumer.py. The argument has options of the connection. */
public class Client {
    public static void main(String[] arguments) throws Exception {
        URI url = URI.create(System.getenv("DATABASE_URL"));
        Connection db = DriverManager.getConnection(
                "jdbc:postgresql://" + url.getHost() + ":" + url.getPort() + url.getPath() + "?" + arguments[0],
                url.getUserInfo().split(":")[0], "");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ", 2);
            System.out.println(write(db, words[0], words[1]));
        }
    }

    static long write(Connection db, String mode, String argument) throws Exception {
        String add = "update by_" + mode + " set cents = cents + ?";
        switch (mode) {
            case "plain", "statement" -> {
                Statement statement = db.createStatement();
                statement.execute(mode.equals("plain") ? argument : add.replace("?", "5"));
                return statement.getUpdateCount();
            }
            case "batch" -> {
                PreparedStatement batch = db.prepareStatement("insert into by_batch values (?, ?)");
                for (int cents = 5; cents < 8; cents++) {
                    batch.setString(1, argument);
                    batch.setInt(2, cents);
                    batch.addBatch();
                }
                return batch.executeBatch().length;
            }
            case "copy" -> {
                return db.unwrap(PGConnection.class).getCopyAPI()
                        .copyIn("copy by_copy from stdin", new StringReader(argument + "\t5\n"));
            }
            default -> {
                PreparedStatement statement = mode.equals("keys")
                        ? db.prepareStatement(add, Statement.RETURN_GENERATED_KEYS)
                        : db.prepareStatement(mode.equals("limited") ? add + " returning cents" : add);
                if (mode.equals("limited")) statement.setMaxRows(1);
                if (mode.equals("binary")) statement.unwrap(PGStatement.class).setPrepareThreshold(-1);
                statement.setInt(1, 5);
                statement.execute();
                return 1;
            }
        }
    }
}
