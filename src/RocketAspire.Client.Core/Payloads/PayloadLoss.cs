using System.Reflection;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Payloads;

/// <summary>Members of one type whose values don't reach the receiver, although no attribute asks for that.</summary>
internal abstract record PayloadLoss(Type Type)
{
    public abstract void Warn(ILogger logger);

    protected static bool IsIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
        is not (null or JsonIgnoreCondition.Never or JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull);

    protected static string NameOf(Type type) => type.GenericTypeArguments is { Length: > 0 } arguments
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", arguments.Select(NameOf))}>"
        : type.Name;
}
