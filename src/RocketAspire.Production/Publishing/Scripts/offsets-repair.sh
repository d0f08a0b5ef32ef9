# shellcheck shell=sh
# A master of RocketMQ 5.5.0 puts pullOffsetTable into its offsets' JSON. Its replicas can't parse that table, and so copy no offsets.
# This Java agent leaves the table out. It needs a JDK and a writable folder, and downloads nothing.

# build_offsets_agent FOLDER TOOLS: fails, and prints why, unless a JVM has started with the new FOLDER/fix.jar.
build_offsets_agent() (
  case $1 in
    *[[:space:]=]*) echo "RocketMQ's scripts can't pass on a path with a blank or =, such as $1" && exit 1 ;;
  esac
  tools=$2
  [ -n "$tools" ] || [ ! -x "${JAVA_HOME:-/none}/bin/javac" ] || tools=$JAVA_HOME/bin/
  command -v "${tools}javac" >/dev/null || { echo "there is no ${tools}javac; use a JDK" && exit 1; }
  # These options are for the broker, and may name its ports. The programs in /usr/bin of macOS would follow JAVA_HOME.
  unset JAVA_HOME JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS
  mkdir -p "$1" && cd "$1" && rm -f fix.jar OffsetsFix.class || exit
  cat >OffsetsFix.java <<'END' || exit
import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.annotation.JSONType;
import org.apache.rocketmq.broker.offset.ConsumerOffsetManager;
import org.apache.rocketmq.broker.offset.LmqConsumerOffsetManager;

@JSONType(ignores = "pullOffsetTable")
public class OffsetsFix {
    public static void premain(String unused) {
        try {
            // fastjson2 reads a private field of Lookup, which Java 8 has not yet set when an agent starts.
            java.lang.invoke.MethodHandles.lookup();
            JSON.mixIn(ConsumerOffsetManager.class, OffsetsFix.class);
            JSON.mixIn(LmqConsumerOffsetManager.class, OffsetsFix.class);
        } catch (Throwable error) {
            System.err.println("The replicas of this broker will copy no consumer offsets: " + error);
        }
    }
}
END
  echo 'Premain-Class: OffsetsFix' >manifest || exit
  quick=-XX:TieredStopAtLevel=1
  # RocketMQ's scripts may choose an older Java than this one.
  "${tools}javac" "-J$quick" -source 8 -target 8 -nowarn -proc:none -cp "$ROCKETMQ_HOME/lib/*" OffsetsFix.java || exit
  "${tools}jar" cfm fix.jar manifest OffsetsFix.class || exit
  # An agent that a JVM can't load would end the broker, and one that fails only prints a line.
  "${tools}java" "$quick" -cp "$ROCKETMQ_HOME/lib/*" "-javaagent:$1/fix.jar" -version >trial.log 2>&1 || { cat trial.log; exit 1; }
  ! grep 'will copy no consumer offsets' trial.log
)

# repair_offsets SETTINGS FOLDER [TOOLS]: adds the agent to JAVA_OPT_EXT. It never fails, so that the broker starts in any case.
# FOLDER belongs to this broker alone. TOOLS is the folder of javac with a last slash; default: that of JAVA_HOME, or the PATH.
repair_offsets() {
  repair_state=skipped
  if [ -f "$ROCKETMQ_HOME/lib/rocketmq-broker-5.5.0.jar" ] && [ -f "$ROCKETMQ_HOME/lib/fastjson2-2.0.59.jar" ]; then
    if repair_output=$(build_offsets_agent "$2" "${3:-}" 2>&1); then
      export JAVA_OPT_EXT="${JAVA_OPT_EXT:-} -javaagent:$2/fix.jar"
      repair_state=applied
      echo "This broker runs with the offsets repair for RocketMQ 5.5.0"
    else
      repair_state=failed
      printf '%s\n' "The replicas of this broker will copy no consumer offsets, because the offsets repair failed: $repair_output" >&2
    fi
  else
    echo "This broker runs without the offsets repair, which is only for RocketMQ 5.5.0 with fastjson2 2.0.59"
  fi
  # A broker reports each key of its file with the last value, so the AppHost, the doctor and the drill learn the outcome.
  if [ "$(sed -n 's/^offsetsRepairState=//p' "$1" | tail -n 1)" != "$repair_state" ]; then
    printf '\noffsetsRepairState=%s\n' "$repair_state" >>"$1" || true
  fi
}
