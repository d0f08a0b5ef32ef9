using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using RocketAspire.Operations;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Moving;

internal static class MoveOperations
{
    private const string Noun = "message";
    private const int FlushBytes = 64 * 1024;

    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<string> FromFile = Inputs.Text("file", "read this file instead of standard input");
    private static readonly Input<long?> Skip = Inputs.Number(
        "skip", "skip this many messages at the start of the input", 0, long.MaxValue);
    private static readonly Input<string> Fingerprint =
        Inputs.Text("fingerprint", "with --skip: refuse an input that begins with other messages than that of the interrupted command");

    private static readonly Input<long?> TargetQueues =
        Inputs.Number("target-queues", "when continuing: refuse another number of queues, which would break the order", 1);

    private static readonly Input<string> ToContext = Inputs.Text("to-context", "the saved cluster that gets the messages");
    private static readonly Input<IReadOnlyList<string>?> ToNameServers =
        Inputs.Addresses("to-name-servers", "the cluster that gets the messages, when it needs no account");

    private static readonly Input<string> ToCluster = Inputs.Text("to-cluster", "the target's name, when its name servers know several");

    private static readonly Input<string> ToTopic =
        Inputs.Text("to-topic", "the topic that gets them, with its namespace; by default the same");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "export", "Writes a topic's messages to standard output, one JSON object a line.", ExportAsync)
        {
            Inputs = [Topic, .. TopicExport.Inputs],
            IsLocal = true,
        },
        new(Noun, "import", "Stores the messages of an export in a topic.", static call => ImportAsync(call, isDry: false))
        {
            PreviewAsync = static call => ImportAsync(call, isDry: true),
            Inputs = [Topic, FromFile, Skip, Fingerprint, TargetQueues, Pace.Rate],
            IsLocal = true,
        },
        new(Noun, "copy", "Copies a topic's messages to another cluster or topic.", static call => CopyAsync(call, isDry: false))
        {
            Inputs = [Topic, ToContext, ToNameServers, ToCluster, ToTopic, TargetQueues, .. TopicExport.Inputs],
            PreviewAsync = static call => CopyAsync(call, isDry: true),
            IsLocal = true,
        },
    ];

    private static async Task<IAnswer> ExportAsync(OperationCall call)
    {
        var export = await TopicExport.OpenAsync(call, call.Need(Topic));
        var (host, pace, output) = (call.Host!, new Pace(call, "exported") { Total = export.Total }, call.Host!.OpenStreams().Output);
        var (written, buffered, lines) = (0L, new List<ExportedRecord>(), new ArrayBufferWriter<byte>());
        using var json = new Utf8JsonWriter(
            lines, new() { Encoder = host.ExportsAscii ? JavaScriptEncoder.Default : JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        try
        {
            await foreach (var read in export.ReadAsync(done => pace.Report(done, export.Total, "read"), call.Token))
            {
                await pace.AdvanceAsync(1);
                json.Reset();
                MessageJson.Write(json, read.Record, read.Broker);
                json.Flush();
                lines.Write("\n"u8);
                buffered.Add(read);
                if (lines.WrittenCount >= FlushBytes || pace.PerSecond is not null) Flush();
            }

            Flush();
        }
        catch (Exception e) when (Pace.Explains(e) && e is not ToolException)
        {
            // A full disk may have taken a part of the last write.
            var torn = e is IOException ? $"keep only the first {written} lines, and " : "";
            throw Pace.Stopped(e, host.IsOutputPipe ? $"{written} messages went into the pipe; {PipeAdvice(export.Position)}"
                : $"{written} messages are written; {torn}append the rest with {export.Position.ToOption()}");
        }

        host.Errors.WriteLine($"exported {written} messages of topic {call.Need(Topic)} from {string.Join(", ", export.Brokers)}");
        return new WrittenAnswer();

        // Ctrl+C doesn't interrupt a write, so the output ends with a whole line.
        void Flush()
        {
            if (host.IsOutputClosed())
            {
                throw new ToolException(
                    ToolExit.Failed, $"the export is incomplete, because its reader has ended; {PipeAdvice(export.Position)}");
            }

            output.Write(lines.WrittenSpan);
            output.Flush();
            lines.ResetWrittenCount();
            written += buffered.Count;
            buffered.ForEach(export.Position.Pass);
            buffered.Clear();
        }
    }

    /// <summary>Only the reader of a pipe knows how much of it has arrived, so the export offers no position.</summary>
    private static string PipeAdvice(ExportPosition position) =>
        $"repeat the export{(position.From == 0 ? "" : $" with --from {position.From}")}, and let the reader skip what it has taken, "
        + "for message import with the options that it prints (--skip)";

    private static async Task<IAnswer> ImportAsync(OperationCall call, bool isDry)
    {
        var (topic, skip) = (call.Need(Topic), call.Get(Skip) ?? 0);
        if (!call.Has(FromFile) && !call.Host!.IsInputRedirected)
            throw ToolException.WrongArgument("the messages are missing: give --file, or a pipe");
        using var input = call.Host!.OpenInput(call.Get(FromFile));
        var writer = await TopicWriter.OpenAsync(call, topic, call.Get(TargetQueues));
        var rows = new ImportInput(skip, call.Get(Fingerprint));
        var messages = rows.ReadAsync(input, call.Token);
        var move = new MessageMove(call, writer, new Pace(call, "imported"), () => rows.Position);
        if (isDry)
            return await move.CountAsync(messages, count => $"would import {count} messages into topic {topic}");
        var answer = await move.RunAsync(messages, count => $"imported {count} messages into topic {topic}");
        // A pipe also ends when the program before it fails.
        return call.Has(FromFile) ? answer : answer.With("continueWith", rows.Position);
    }

    private static async Task<IAnswer> CopyAsync(OperationCall call, bool isDry)
    {
        var (topic, toTopic) = (call.Need(Topic), call.Get(ToTopic) ?? call.Need(Topic));
        await using var session = OpenTarget(call);
        session.GapFound += (_, reason) => call.Note($"in the target {session.Name}: {ClusterSession.TextOf(reason)}");
        var target = new OperationCall(session, call.Values, call.Host, call.Token);
        var export = await TopicExport.OpenAsync(call, topic);
        var writer = await OpenAsync(target, toTopic);
        // Two lists of name servers may lead to the same brokers.
        var brokers = await Task.WhenAll(call.Admin.Brokers.ListAsync(call.Token), target.Admin.Brokers.ListAsync(call.Token));
        if (topic == toTopic && brokers[0].Intersect(brokers[1]).Any())
            throw ToolException.WrongArgument("source and target are the same; give --to-context, --to-name-servers or --to-topic");
        var (pace, where) = (new Pace(call, "copied") { Total = export.Total }, $"topic {toTopic} of {session.Name}");
        var messages = export.ReadAsync(done => pace.Report(done, export.Total, "read"), call.Token)
            .Select(read => MovedMessage.Of(read, export.Position));
        var move = new MessageMove(call, writer, pace, export.Position.ToOption);
        var answer = await (isDry
            ? move.CountAsync(messages, count => $"would copy {count} messages to {where}")
            : move.RunAsync(messages, count => $"copied {count} messages to {where}"));
        return answer.With("sourceBrokers", export.Brokers);
    }

    private static ClusterSession OpenTarget(OperationCall call)
    {
        if (call.Has(ToContext) && call.Has(ToNameServers))
            throw ToolException.WrongArgument("give --to-context or --to-name-servers, not both");
        if (!call.Has(ToContext) && !call.Has(ToNameServers))
        {
            var name = call.Get(ToCluster) is { } other ? $"{other} at {string.Join(';', call.Connection.NameServers)}" : call.Session.Name;
            return new(call.Connection.Options, call.Get(ToCluster) ?? call.Admin.Cluster) { Name = name };
        }

        var choice = new ConnectionChoice
        {
            Context = call.Get(ToContext),
            Cluster = call.Get(ToCluster),
            NameServers = call.Get(ToNameServers) is { } addresses ? string.Join(';', addresses) : null,
            Timeout = call.Connection.Options.RequestTimeout,
        };
        // The account in the environment belongs to the source, and must not be sent to another cluster.
        return choice.Resolve(call.Host! with { Variable = static _ => null }).Open();
    }

    private static async Task<TopicWriter> OpenAsync(OperationCall target, string topic)
    {
        try
        {
            await Lookup.ClusterAsync(target, isNeeded: false);
            return await TopicWriter.OpenAsync(target, topic, target.Get(TargetQueues));
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            throw new ToolException(failure.ExitCode,
                $"in the target {target.Session.Name}: {failure.Message.Replace("--cluster", "--to-cluster", StringComparison.Ordinal)}",
                e);
        }
    }
}
