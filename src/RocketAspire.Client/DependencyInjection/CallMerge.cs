using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>What one registration does to settings or options.</summary>
/// <param name="Call">The call as error messages name it.</param>
/// <param name="Code">The function that makes the change. Two calls with the same function agree, also when it creates new objects.</param>
internal sealed record CallChange<T>(string Call, Delegate? Code, T Before, T After)
{
    /// <summary>Properties that count as set although their values may be unchanged.</summary>
    public IReadOnlySet<string>? Assigned { get; init; }

    public bool Sets(PropertyInfo property) =>
        Assigned?.Contains(property.Name) == true || !Equals(property.GetValue(Before), property.GetValue(After));
}

/// <summary>
/// Merges the registrations of one client. A value that one call sets applies to all, code wins over configuration, and two different
/// values are refused. It walks the public properties, so that it can't miss a new setting; the callers merge lists.
/// </summary>
/// <remarks>
/// It compares what each call changes. If it applied the calls in turn, the later one would replace the earlier one's values in silence. A
/// function that sets an option to the value that it already has counts as no change.
/// </remarks>
/// <param name="subject">What the calls share, such as "the application's producer".</param>
/// <param name="alternative">How to keep the calls apart, as an instruction.</param>
internal sealed class CallMerge(string subject, string alternative)
{
    public InvalidOperationException Conflict(string first, string second, string problem, string? remedy = null) =>
        new($"{first} and {second} both configure {subject}, but {problem}: {(remedy is null ? "" : $"{remedy}, or ")}{alternative}");

    public T Settings<[DynamicallyAccessedMembers(PublicProperties)] T>(T target, IReadOnlyList<CallChange<T>> byCode)
        where T : RocketMQClientSettings, new()
    {
        Apply(target, byCode, [.. byCode.Select(static call => new CallChange<T>(call.Call, null, new T(), call.Before))]);
        var providers = byCode.Where(static call => call.After.CredentialsProvider is not null).ToList();
        if (providers.Count > 0)
            target.UseCredentials(Agreed(providers, nameof(target.UseCredentials), static one => one.CredentialsProvider!));
        var source = (byCode.FirstOrDefault(static call => call.After.WrongKey is not null) ?? byCode[0]).After;
        (target.WrongKey, target.ConfigurationHint, target.OtherNames) = (source.WrongKey, source.ConfigurationHint, source.OtherNames);
        return target;
    }

    /// <summary>Returns a copy of the options with the changes of all calls.</summary>
    /// <param name="settings">The same calls' changes of settings, which another call's options must not replace.</param>
    public T Options<[DynamicallyAccessedMembers(PublicProperties)] T, [DynamicallyAccessedMembers(PublicProperties)] TSettings>(
        T made, IEnumerable<CallChange<T>> changes, IEnumerable<CallChange<TSettings>> settings)
        where T : RocketMQEndpointOptions
    {
        var (merged, properties) = (made with { }, typeof(TSettings).GetProperties());
        Apply(merged, [.. changes.Zip(settings, (call, own) =>
            call with { Assigned = properties.Where(own.Sets).Select(static property => property.Name).ToHashSet() })], []);
        return merged;
    }

    private void Apply<[DynamicallyAccessedMembers(PublicProperties)] T>(
        T target, IReadOnlyList<CallChange<T>> strong, IReadOnlyList<CallChange<T>> weak)
    {
        foreach (var property in typeof(T).GetProperties())
        {
            if (property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable))) continue;
            var setters = (strong.Any(call => call.Sets(property)) ? strong : weak).Where(call => call.Sets(property)).ToList();
            if (setters.Count > 0) property.SetValue(target, Agreed(setters, property.Name, one => property.GetValue(one)));
        }
    }

    private TValue Agreed<T, TValue>(List<CallChange<T>> calls, string name, Func<T, TValue> read)
    {
        var (first, value) = (calls[0], read(calls[0].After));
        var isAddress = name is nameof(RocketMQClientSettings.ConnectionString) or nameof(RocketMQEndpointOptions.NameServers);
        foreach (var call in calls.Skip(1).Where(call => value is string or int or bool || call.Code?.Equals(first.Code) != true))
        {
            var other = read(call.After);
            if (isAddress ? ClusterIdentity.Overlap(value as string, other as string) : Equals(value, other)) continue;
            // Other texts can be secrets.
            var values = value is ValueType || name == nameof(RocketMQEndpointOptions.Group) ? $" ({value} and {other})" : "";
            throw Conflict(first.Call, call.Call, $"they set {name} differently{values}", "set it for only one of them");
        }

        return value;
    }
}
