using System.CommandLine;

namespace RocketAspire.Tool.Commands;

internal static class TextOption
{
    /// <param name="helpName">What the help shows in place of the value.</param>
    public static Option<string?> Of(string name, string helpName, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = helpName };
}
