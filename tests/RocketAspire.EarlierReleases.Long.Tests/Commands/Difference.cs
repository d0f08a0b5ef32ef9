using System.Text.RegularExpressions;

namespace RocketAspire.EarlierReleases.Long.Tests.Commands;

/// <summary>Compares what a command says with what the release said.</summary>
internal static partial class Difference
{
    /// <summary>JSON: each field must still be in it, with its type.</summary>
    public const string Fields = "may gain fields";

    /// <summary>A text for people: each switch must still be in it.</summary>
    private const string Reworded = "may be reworded";

    /// <summary>A list: each line must still be in it.</summary>
    private const string Longer = "may gain lines";

    /// <summary>Files for other programs: each must still be written, and keep its settings.</summary>
    private const string Settings = "keeps files and settings";

    /// <summary>A wrong result of d24e051: published hosts refused messages that a local run takes.</summary>
    private const string SmallMessages = "| maxMessageSize=65536";

    /// <summary>A list of allowed values that has grown, and today's line.</summary>
    private static readonly Dictionary<string, string> Extended = new(StringComparer.Ordinal)
    {
        ["! --network: 'none' is not allowed; allowed: bridge, host"] = "! --network: 'none' is not allowed; allowed: bridge, host, shared",
        ["! --behave-like: '3.0' is not allowed; allowed: 4.9, 5.3"] = "! --behave-like: '3.0' is not allowed; allowed: 4.9, 5.3, 5.5",
    };

    /// <summary>Words of d24e051 that later versions replaced, and today's.</summary>
    private static readonly (string Then, string Now)[] Rewordings =
    [
        ("files, nothing to remark", "files, no problems found"),
        ("name servers are parted by semicolons", "name servers are separated by semicolons"),
        ("IPv4 addresses parted by commas", "IPv4 addresses separated by commas"),
        ("for 300000 entries write mappedFileSizeConsumeQueue=6000000",
            "keep the value, because a broker doesn't load a store whose files have another size"),
        // Containers behind one address have their own stores.
        ("error storePathRootDir: unclean/", "warning storePathRootDir: unless each has its own machine or container: unclean/"),
        ("3 files, 7 errors, 7 warnings", "3 files, 6 errors, 8 warnings"),
    ];

    /// <summary>Parts of recorded commands, and the switch that the upgrade to 0.6.0 adds to them.</summary>
    private static readonly (string Part, string Switch)[] NewSwitches =
    [
        ("offset reset workers Orders --to end", "--yes"), ("offset clone workers", "--yes"), ("group delete copies", "--yes"),
        ("broker clean queues", "--yes"), ("--proxies 127.0.0.2", "--external-auth"),
        ("--output-path out --topology controller", "--image-tag 5.5.0"), ("--image-tag 5.3.3 --broker-cpus 3", "--accounts false"),
        ("--proxy-address mq.example.com", "--accounts false"),
    ];

    /// <summary>Lines of the recordings, and what the same release says on Windows.</summary>
    private static readonly Dictionary<string, string> OnWindows = new(StringComparer.Ordinal)
    {
        ["! --engine distribution: ROCKETMQ_HOME is not set; set it to the folder of an unpacked Apache RocketMQ "
            + "(it holds bin/mqnamesrv)"] =
            "! --engine distribution: it runs RocketMQ's shell scripts, which Windows can't; use --engine embedded or container",
        ["! --data-path taken: can't be used: The file '<folder>/taken' already exists."] =
            "! --data-path taken: can't be used: Cannot create '<folder>/taken' because a file or directory with the same name "
            + "already exists.",
    };

    /// <summary>A recorded command after the steps of the upgrade.</summary>
    public static string Upgraded(string command) => string.Join(' ', NewSwitches
        .Where(one => command.Contains(one.Part, StringComparison.Ordinal)).Select(static one => one.Switch).Prepend(command));

    /// <summary>The lines of a recording that later releases are compared with.</summary>
    public static IReadOnlyList<string> Promised(Step command, IReadOnlyList<string> said) => command.Remark switch
    {
        // Notices beside the JSON are for people, and may be reworded.
        Fields => [.. JsonFields.Shortest(said).Where(static line => line[0] != '!')],
        Settings => [.. FilesAndSettings(said)],
        _ => said,
    };

    /// <returns>Lines that are missing behind a minus, and new ones behind a plus; none when the command keeps its promise.</returns>
    public static IReadOnlyList<string> Find(Step released, IReadOnlyList<string> today) => OperatingSystem.IsWindows()
        ? Compare(
            released with { More = [.. released.More.Select(static line => ForWindows(OnWindows.GetValueOrDefault(line, line)))] },
            [.. today.Select(ForWindows)])
        : Compare(released, today);

    /// <summary>The releases were recorded on Linux. Windows writes paths with backslashes, and marks no file as runnable.</summary>
    private static string ForWindows(string line) =>
        (line.StartsWith('+') ? line.Replace("*", "", StringComparison.Ordinal) : line).Replace('\\', '/');

    private static IReadOnlyList<string> Compare(Step released, IReadOnlyList<string> today) => released.Remark switch
    {
        Reworded => Missing(released.More.SelectMany(Switches), today.SelectMany(Switches)),
        Longer => Missing(released.More.Select(WithoutComma), today.Select(WithoutComma)),
        Fields => [.. Missing(released.More, today), .. today.Where(JsonFields.IsNoJson).Select(static line => "+ " + line)],
        Settings => Missing(WithPlaces(released.More.Where(static line => line != SmallMessages)), WithPlaces(today)),
        _ => Exactly([.. released.More.Select(WithAllowedChanges)], today),
    };

    private static string WithAllowedChanges(string line) => Rewordings.Aggregate(
        Extended.GetValueOrDefault(line, line), static (text, words) => text.Replace(words.Then, words.Now, StringComparison.Ordinal));

    private static List<string> Exactly(IReadOnlyList<string> wanted, IReadOnlyList<string> today) =>
        wanted.SequenceEqual(today, StringComparer.Ordinal)
            ? []
            : [.. Missing(wanted, today), .. Missing(today, wanted, "+ ").DefaultIfEmpty("the lines' order or number")];

    private static List<string> Missing(IEnumerable<string> wanted, IEnumerable<string> there, string mark = "- ") =>
        [.. wanted.Except(there, StringComparer.Ordinal).Select(line => mark + line)];

    /// <summary>A line of JSON gains a comma when a field is added behind it.</summary>
    private static string WithoutComma(string line) => line.TrimEnd(',');

    /// <summary>The exit code, the names of files, their lines of the form <c>key=value</c>, and what YAML files name.</summary>
    private static IEnumerable<string> FilesAndSettings(IEnumerable<string> lines) =>
        lines.Where(static line => line[0] is '=' or '+' || Setting().IsMatch(line) || Named().IsMatch(line)
            || Embedded().IsMatch(line));

    /// <summary>
    /// Puts its file before each line. A setting also gets the name of its file inside a ConfigMap, so that swapped roles differ.
    /// </summary>
    private static List<string> WithPlaces(IEnumerable<string> lines)
    {
        var (placed, file, inner) = (new List<(string File, string Line)>(), "", "");
        foreach (var line in FilesAndSettings(lines))
        {
            if (line[0] == '+' && line[2..].Split(" as ") is var names)
            {
                (file, inner) = (names[0], "");
                placed.AddRange([(file, ""), .. placed.Where(one => one.File == names[^1]).Select(one => (names[0], one.Line))]);
            }
            else if (Embedded().IsMatch(line))
            {
                inner = line;
            }
            else
            {
                placed.Add((file, Setting().IsMatch(line) ? inner + line : line));
            }
        }

        return placed.ConvertAll(static one => $"{one.File} {one.Line}");
    }

    /// <summary>Switches that a line names, or the exit code.</summary>
    private static IEnumerable<string> Switches(string line) =>
        line[0] is '>' or '!' ? Switch().Matches(line).Select(static match => match.Value) : [line];

    [GeneratedRegex(@"(?<![\w-])(--[A-Za-z][\w-]*|-[a-z]{1,2}(?![\w-]))")]
    private static partial Regex Switch();

    /// <summary>RocketMQ's keys have a capital letter inside, which sets them apart from the variables of scripts.</summary>
    [GeneratedRegex(@"^\| +[a-z]+[A-Z]\w*=")]
    private static partial Regex Setting();

    [GeneratedRegex(@"^\| +[\w.-]+\.(properties|conf): \|$")]
    private static partial Regex Embedded();

    /// <summary>Services, objects, volumes, ports and images, by which a deployment finds its data and its clients find it.</summary>
    [GeneratedRegex("""^\| +([\w-]+:( \{\})?$|(- )?(\w*[nN]ame|\w*[pP]ort|mountPath|image|storage|replicas): |- "?[\w./-]+:[\d/])""")]
    private static partial Regex Named();
}
