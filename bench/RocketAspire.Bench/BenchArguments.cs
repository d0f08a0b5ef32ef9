using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Bench;

/// <summary>An argument that can't be used; one line.</summary>
internal sealed class BenchArgumentException(string message) : Exception(message);

/// <summary>Declares and reads the command line.</summary>
internal static class BenchArguments
{
    private const string Description = """
        Puts load on a RocketMQ cluster and measures it. These commands start their own servers instead:
          compare [--help]       the embedded engine against Apache RocketMQ
          against CHECKOUT       the broker's speed against that of another commit
          costs                  allocated bytes, reads and writes for each message, against CI's limits
          scale [NAME]           reading at ten times the size
          growth [lite|groups]   lite topics and groups at ten times the number
          test-server [STARTS]   start, stop and memory of a test server
        """;

    private static readonly BenchOptions Default = new();

    private static readonly Command Command = new("RocketAspire.Bench", Description)
    {
        Value("--namesrv", "ADDRESSES", "name servers: ip:port;ip:port", Default.NameServers, Addresses),
        Value("--proxy", "HOST:PORT", "send and receive through this proxy, by gRPC without TLS, instead of --namesrv", null, HostAndPort),
        Value("--topic", "NAME", "created when it doesn't exist", Default.Topic, Topic),
        Number("--queues", "N", "queues on each broker group of a topic that is created", Default.Queues, 1, 1024),
        Number("--size", "BYTES", "body of a message", Default.Size, 1, BenchOptions.LargestBody),
        Number("--senders", "N", "concurrent senders", Default.Senders, 1, 100_000),
        Choice("--mode", "a sender waits for each answer, keeps several messages under way, or gets no answers", "sync", "async", "oneway"),
        Number("--in-flight", "N", "messages that a sender keeps under way with --mode async", Default.InFlight, 1, 10_000),
        new Option<bool>("--combine") { Description = "messages of concurrent senders share a request, as with the client's producer" },
        Number("--rate", "N", "messages a second of all senders together; 0: as many as possible", Default.Rate, 0, 100_000_000),
        Number("--seconds", "N", "duration", Default.Seconds, 1, 86_400),
        Number("--warmup", "N", "seconds of load before anything is counted", Default.Warmup, 0, 3600),
        new Option<bool>("--consume") { Description = "consume too: latency from send to receipt, and whether all acknowledged messages arrived" },
        Number("--timeout", "MS", "longest wait for an answer", (int)Default.Timeout.TotalMilliseconds, 1, 3_600_000),
        Choice("--headers", "binary or JSON", "rocketmq", "json"),
        Value("--json", "FILE", "write the result there too", null, static (_, file) => file),
        new HelpOption(),
    };

    /// <returns>Null when the command line asks for help, which is then in <paramref name="output"/>.</returns>
    /// <exception cref="BenchArgumentException">An argument that can't be understood.</exception>
    public static BenchOptions? Parse(IReadOnlyList<string> args, TextWriter output)
    {
        var line = Command.Parse(args, new ParserConfiguration { EnablePosixBundling = false, ResponseFileTokenReplacer = null });
        if (line.Action is HelpAction)
        {
            line.Invoke(new InvocationConfiguration { Output = output });
            return null;
        }

        if (line.Errors is [var error, ..]) throw new BenchArgumentException($"{error.Message} (see --help)");
        var options = new BenchOptions
        {
            NameServers = line.GetRequiredValue<IReadOnlyList<string>>("--namesrv"),
            Proxy = line.GetValue<string?>("--proxy"),
            Topic = line.GetRequiredValue<string>("--topic"),
            Queues = line.GetValue<int>("--queues"),
            Size = line.GetValue<int>("--size"),
            Senders = line.GetValue<int>("--senders"),
            Mode = Enum.Parse<SendMode>(line.GetRequiredValue<string>("--mode"), ignoreCase: true),
            InFlight = line.GetValue<int>("--in-flight"),
            Combine = line.GetValue<bool>("--combine"),
            Rate = line.GetValue<int>("--rate"),
            Seconds = line.GetValue<int>("--seconds"),
            Warmup = line.GetValue<int>("--warmup"),
            Consume = line.GetValue<bool>("--consume"),
            Timeout = TimeSpan.FromMilliseconds(line.GetValue<int>("--timeout")),
            Headers = Enum.Parse<SerializeType>(line.GetRequiredValue<string>("--headers"), ignoreCase: true),
            JsonFile = line.GetValue<string?>("--json"),
        };
        if (options.Consume && options.Size < Stamp.Length)
            throw new BenchArgumentException($"--size {options.Size}: with --consume a body needs at least {Stamp.Length} bytes");
        if (options.Lanes > 100_000)
        {
            throw new BenchArgumentException(
                $"--senders {options.Senders} --in-flight {options.InFlight}: more than 100000 messages under way"
            );
        }
        if (options is { Proxy: not null, Mode: SendMode.Oneway })
            throw new BenchArgumentException("--mode oneway: a proxy answers each message");
        if (options.Combine && (options.Proxy is not null || options.Mode == SendMode.Oneway))
            throw new BenchArgumentException("--combine: neither --proxy nor --mode oneway can share requests");
        return options;
    }

    private static Option<T> Value<T>(string name, string unit, string description, T otherwise, Func<string, string, T> read) =>
        new(name)
        {
            HelpName = unit,
            Description = description,
            DefaultValueFactory = _ => otherwise,
            // Without this a repeated switch is an error. The last one counts.
            AllowMultipleArgumentsPerToken = true,
            CustomParser = result =>
            {
                try
                {
                    return read(name, result.Tokens[^1].Value);
                }
                catch (BenchArgumentException e)
                {
                    result.AddError(e.Message);
                    return otherwise;
                }
            },
        };

    private static Option<int> Number(string name, string unit, string description, int otherwise, int least, int most) =>
        Value(name, unit, description, otherwise, (_, text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
                ? number
                : throw new BenchArgumentException($"{name} '{text}': it must be a number from {least} to {most}"));

    /// <summary>Takes one of the values; the first is the default.</summary>
    private static Option<string> Choice(string name, string description, params string[] values) =>
        Value(name, string.Join('|', values), description, values[0], (_, text) =>
            values.Contains(text)
                ? text
                : throw new BenchArgumentException($"{name} '{text}': it must be {string.Join(", ", values[..^1])} or {values[^1]}"));

    private static IReadOnlyList<string> Addresses(string name, string value) =>
        NameServerList.TryParse(value, out var addresses, out var problem)
            ? addresses
            : throw new BenchArgumentException($"{name}: {problem}");

    private static string HostAndPort(string name, string value) =>
        Uri.TryCreate("http://" + value, UriKind.Absolute, out var uri)
        && uri.PathAndQuery == "/"
        && value.EndsWith(string.Create(CultureInfo.InvariantCulture, $":{uri.Port}"), StringComparison.Ordinal)
            ? value
            : throw new BenchArgumentException($"{name} '{value}': it must be host:port");

    private static string Topic(string name, string value) =>
        TopicNames.WhyInvalidTopic(value) is { } reason ? throw new BenchArgumentException($"{name}: {reason}") : value;
}
