namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Makes a partial record an <see cref="IRequestHeader{TSelf}"/>. Each parameter, and each public property that can be set, is a field with
/// the property's name in camelCase. A field must be there when it is read, unless its type is nullable or bool.
/// </summary>
/// <remarks>
/// RocketAspire.Protocol.Generator writes the methods at build time, except those that the record has itself. It also writes these,
/// where the record declares them as partial: <c>AddTo</c>, and for the one-letter names <c>ReadV2</c> and <c>ToExtFieldsV2</c>.
/// </remarks>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class HeaderAttribute : Attribute;

/// <summary>Says in what a field differs from its property's name and type. It also makes a property a field that isn't public.</summary>
/// <remarks>A property's name is its name on the wire, so a renamed property needs this attribute with its old name.</remarks>
/// <param name="names">
/// The name on the wire. A bool may have several: it is written under each, and is true when it is true under one.
/// </param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
internal sealed class FieldAttribute(params string[] names) : Attribute
{
    public string[] Names { get; } = names;

    /// <summary>The one-letter name of SEND_MESSAGE_V2 (310).</summary>
    public string? ShortName { get; init; }

    /// <summary>The value that stands for a missing field. Under its one-letter name the field must be there all the same.</summary>
    public object? Absent { get; init; }

    /// <summary>The field isn't written while it has the value of <see cref="Absent"/>.</summary>
    public bool OmitAbsent { get; init; }

    /// <summary>Lower numbers are read as this one.</summary>
    public int AtLeast { get; init; }

    /// <summary>Fields go out by this number, and those with the same one as they are declared.</summary>
    public int Order { get; init; }
}

[AttributeUsage(AttributeTargets.Property)]
internal sealed class NotOnWireAttribute : Attribute;
