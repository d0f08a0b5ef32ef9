using RocketAspire.Operations;

namespace RocketAspire.Tool.Output;

/// <summary>Named values of one thing, some of which may be tables. In JSON it is an object.</summary>
/// <param name="headline">A sentence above the values, such as what a change did; in JSON the value <c>message</c>.</param>
internal sealed class AnswerFacts(string? headline = null) : IAnswer
{
    private readonly List<KeyValuePair<string, object?>> _values = [];

    public string? Headline { get; } = headline;

    /// <summary>A sentence below the values that names the next step; in JSON the value <c>next</c>.</summary>
    public string? Next { get; init; }

    /// <summary>In a preview, the number of messages that the change loses or repeats; null: it concerns no stored message.</summary>
    public long? Stake { get; init; }

    /// <summary>In a preview, the unread messages that the change destroys or skips.</summary>
    public Unread Loss { get; init; }

    public IReadOnlyList<KeyValuePair<string, object?>> Values => _values;

    /// <param name="name">As JSON has it, such as <c>lastUpdate</c>.</param>
    /// <param name="value">As a cell of <see cref="AnswerTable"/>, or such a table.</param>
    public AnswerFacts With(string name, object? value)
    {
        _values.Add(new(name, value));
        return this;
    }
}
