using System.Diagnostics.CodeAnalysis;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Filtering;

internal sealed class SqlExpression
{
    private readonly SqlNode _root;

    private SqlExpression(SqlNode root) => _root = root;

    /// <summary>False with position (from 1) and reason when the text is no expression.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out SqlExpression? expression, [NotNullWhen(false)] out string? problem) =>
        TryParse(text, null, out expression, out problem, out _);

    /// <inheritdoc cref="SqlParser.Parse"/>
    internal static bool TryParse(
        string text, ApacheRelease? release, [NotNullWhen(true)] out SqlExpression? expression, [NotNullWhen(false)] out string? problem,
        out string? ignored)
    {
        expression = SqlParser.Parse(text, release, out problem, out ignored) is { } root ? new(root) : null;
        return expression is not null;
    }

    /// <summary>
    /// Whether the stored properties of a message match. An expression that can't be evaluated doesn't match, as on Apache.
    /// </summary>
    public bool Matches(ReadOnlySpan<byte> properties) => _root.Evaluate(properties).IsTrue;
}
