using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RocketAspire.Client.Payloads;

/// <summary>Reads the intermediate code of getters. A native program has none.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimmed programs compare no computed value.")]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Trimmed programs compare no computed value.")]
internal static class GetterCode
{
    // ECMA-335, partition III: the last byte of ldfld, ldflda, call, callvirt and ldftn. A token follows each.
    private static readonly byte[] TakeToken = [0x7B, 0x7C, 0x28, 0x6F, 0x06];

    public static byte[] Of(MethodInfo? method) =>
        (RuntimeFeature.IsDynamicCodeSupported ? method?.GetMethodBody()?.GetILAsByteArray() : null) ?? [];

    /// <summary>
    /// The fields that a getter reads, also through methods and lambdas of its type. Other public properties are checked by themselves. It
    /// finds none in a generic type.
    /// </summary>
    public static IEnumerable<FieldInfo> FieldsReadBy(PropertyInfo property)
    {
        var types = PayloadMembers.WithBases(property.DeclaringType!).Where(type => type.Module == property.Module).ToList();
        var helpers = types.SelectMany(static type => type.GetMethods(PayloadMembers.Declared))
            .Where(static method => method is not { IsPublic: true, IsSpecialName: true })
            .ToDictionary(static method => method.MetadataToken);
        HashSet<int> tokens = [];
        Queue<MethodInfo?> open = new([property.GetMethod]);
        while (open.TryDequeue(out var method))
        {
            foreach (var token in TokensIn(Of(method)))
            {
                if (tokens.Add(token) && helpers.TryGetValue(token, out var called)) open.Enqueue(called);
            }
        }

        var fields = types.SelectMany(static type => type.GetFields(PayloadMembers.Declared));
        return fields.Where(field => tokens.Contains(field.MetadataToken));
    }

    private static IEnumerable<int> TokensIn(byte[] code) => Enumerable.Range(0, Math.Max(0, code.Length - sizeof(int)))
        .Where(at => TakeToken.Contains(code[at]))
        .Select(at => BitConverter.ToInt32(code, at + 1));
}
