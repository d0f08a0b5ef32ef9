using System.CommandLine;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Tool.Commands;

/// <summary>The rows of <see cref="ClusterOptions"/> that one command takes, as its options.</summary>
internal sealed class SettingOptions
{
    private readonly List<(string Setting, Option<string?> Option)> _options = [];
    private readonly GivenSetting[] _defaults;

    /// <param name="defaults">The settings whose default differs in this command.</param>
    public SettingOptions(Command command, ToolCommands kind, params (string Name, string Value)[] defaults)
    {
        _defaults = Array.ConvertAll(defaults, static one => new GivenSetting(one.Name, "--" + one.Name, one.Value));
        foreach (var row in ClusterOptions.All.Where(row => row.Commands.HasFlag(kind)))
        {
            var option = new Option<string?>("--" + row.ToolName) { Description = row.Help, HelpName = row.ValueName };
            if (Array.Find(defaults, one => one.Name == row.Name).Value is { } value)
                option.Description = $"{row.Help.Split(" (default:")[0]} (default: {value})";
            if (row.IsFlag) (option.Arity, option.HelpName) = (ArgumentArity.ZeroOrOne, "true|false");
            command.Options.Add(option);
            _options.Add((row.Name, option));
        }
    }

    public RocketMQSettings Read(ParseResult line, params GivenSetting[] others) => RocketMQSettings.Read(
    [
        .. _defaults,
        .. others,
        .. _options.Where(one => line.GetResult(one.Option) is not null)
            .Select(one => new GivenSetting(one.Setting, one.Option.Name, line.GetValue(one.Option) ?? "true")),
    ]);
}
