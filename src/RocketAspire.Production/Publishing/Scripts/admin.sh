# shellcheck shell=sh disable=SC2154 # This is a part of setup.sh, which sets the variables.
# One process runs all commands of mqadmin, and gets them through a pipe, so that the list of processes shows no secret.
# A request is a line with tabs between its parts: the RocketMQ home whose conf/tools.yml has the account, the command, and its options.
admin_process=

# start_admin: the process ends with its input, so also when this script is killed.
start_admin() {
  if (set +f && ls "$ROCKETMQ_HOME"/lib/rocketmq-tools-*.jar) >/dev/null 2>&1; then
    compile_admin
    [ "$accounts" = none ] || JAVA_OPT="$JAVA_OPT -Drocketmq.home.dir=$work/current"
    # shellcheck disable=SC2086 # The variable holds several options.
    set -- java -Xmx640m -XX:+ExitOnOutOfMemoryError $JAVA_OPT "-Drmq.logback.configurationFile=$ROCKETMQ_HOME/conf/rmq.tools.logback.xml" \
      -cp "$work:$ROCKETMQ_HOME/conf:$ROCKETMQ_HOME/lib/*" SetupAdmin
  else
    # RocketAspire's image has no Java, and its mqadmin reads such requests itself.
    set -- sh "$ROCKETMQ_HOME/bin/mqadmin" -
  fi
  mkfifo "$work/requests" "$work/answers"
  "$@" <"$work/requests" >"$work/answers" 2>&1 &
  admin_process=$!
  exec 3>"$work/requests" 4<"$work/answers"
}

stop_admin() {
  exec 3>&- 4<&-
  [ -z "$admin_process" ] || kill "$admin_process" 2>/dev/null || true
  wait
}

# ask HOME COMMAND OPTION...: writes the answer to the file out.
ask() {
  # If the process has ended, SIGPIPE ends only the subshell.
  (IFS=$(printf '\t') && printf '%s\n' "$*" >&3) 2>/dev/null || true
  while IFS= read -r line <&4 && [ "$line" != 'end of the answer' ]; do
    [ -z "$line" ] || printf '%s\n' "$line"
  done >"$work/out"
  [ "$line" = 'end of the answer' ] || fail "the process of mqadmin has ended during $2"
}

compile_admin() {
  command -v javac >/dev/null || fail 'there is no javac; install a JDK, or set JAVA_HOME to one' /dev/null
  cat >"$work/SetupAdmin.java" <<'END'
import java.io.*;
import java.lang.reflect.Method;
import java.nio.file.*;
import java.util.Arrays;
import org.apache.commons.cli.*;
import org.apache.rocketmq.acl.common.AclUtils;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.srvutil.ServerUtil;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.*;

public class SetupAdmin {
    public static void main(String[] none) throws Exception {
        // Without arguments, mqadmin prepares its commands and its log, and prints its help.
        PrintStream answers = System.out;
        System.setOut(new PrintStream(new ByteArrayOutputStream()));
        MQAdminStartup.main(none);
        System.setOut(answers);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
        for (String line; (line = requests.readLine()) != null; ) {
            String[] request = line.split("\t");
            Thread command = new Thread(() -> {
                try {
                    run(request[0], request[1], Arrays.copyOfRange(request, 2, request.length));
                } catch (Exception error) {
                    error.printStackTrace();
                }
            });
            for (command.start(); command.isAlive(); command.join(10)) {
                // After its work, a command of RocketMQ 5 waits up to 3 s for an idle thread, which ends anyway.
                if (command.getState() == Thread.State.TIMED_WAITING && Arrays.toString(command.getStackTrace())
                    .contains("ServiceThread.shutdown")) command.interrupt();
            }
            answers.println("\nend of the answer");
        }
        System.exit(0);
    }

    // mqadmin's own entry exits at an unknown option, and that of RocketMQ 4 knows only one account.
    static void run(String home, String name, String[] arguments) throws Exception {
        Method find = MQAdminStartup.class.getDeclaredMethod("findSubCommand", String.class);
        find.setAccessible(true);
        SubCommand command = (SubCommand) find.invoke(null, name);
        RPCHook account = AclUtils.getAclRPCHook(home + "/conf/tools.yml");
        System.setProperty("rocketmq.namesrv.addr", valueOf("-n", arguments));
        if (command != null) {
            Options options = command.buildCommandlineOptions(ServerUtil.buildCommandlineOptions(new Options()));
            command.execute(new PosixParser().parse(options, arguments), options, account);
        } else if (name.equals("exportMetadata")) {
            export(arguments, account);
        } else {
            System.out.println("this release has no command " + name);
        }
    }

    // Releases before 4.9.2 lack the command, and later ones lack the method for topics.
    static void export(String[] arguments, RPCHook account) throws Exception {
        boolean topics = Arrays.asList(arguments).contains("-t");
        DefaultMQAdminExt admin = new DefaultMQAdminExt(account);
        admin.start();
        try {
            Object table = DefaultMQAdminExt.class
                .getMethod(topics ? "getAllTopicGroup" : "getAllSubscriptionGroup", String.class, long.class)
                .invoke(admin, valueOf("-b", arguments), 10000L);
            Path file = Paths.get(valueOf("-f", arguments), topics ? "topic.json" : "subscriptionGroup.json");
            System.out.println("export " + Files.write(file, RemotingSerializable.encode(table)) + " success");
        } finally {
            admin.shutdown();
        }
    }

    static String valueOf(String option, String[] arguments) {
        return arguments[Arrays.asList(arguments).indexOf(option) + 1];
    }
}
END
  javac -J-XX:TieredStopAtLevel=1 -source 8 -target 8 -nowarn -proc:none -cp "$ROCKETMQ_HOME/lib/*" "$work/SetupAdmin.java" \
    >"$work/out" 2>&1 || fail "javac can't compile against the jars in $ROCKETMQ_HOME/lib"
}
