using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Client.Binding;

/// <summary>
/// The options that the configuration holds for one client. The application's code sees them, but they are set only after its calls have
/// merged. So code wins, also with a default value, and no key makes two calls contradict each other.
/// </summary>
internal sealed class ConfiguredOptions<T>
    where T : class
{
    private readonly SettingsReport _report;
    private readonly List<Entry> _entries = [];
    private readonly HashSet<string> _setByCode = [];

    /// <param name="sample">Options whose setters check the values.</param>
    public ConfiguredOptions(IServiceProvider services, IEnumerable<SectionReader> readers, T sample)
    {
        _report = services.GetRequiredService<SettingsReport>();
        foreach (var reader in readers)
        {
            foreach (var option in reader.Keys.Options) Read(reader, option, sample);
        }
    }

    /// <summary>Joins the options of calls that form one client.</summary>
    public ConfiguredOptions(IReadOnlyList<ConfiguredOptions<T>> calls)
    {
        _report = calls[0]._report;
        _entries.AddRange(calls.SelectMany(static call => call._entries));
        _setByCode.UnionWith(calls.SelectMany(static call => call._setByCode));
    }

    /// <summary>One entry for each option: a connection's section wins over the general one, and then the first call wins.</summary>
    private IEnumerable<Entry> Winners => _entries.OrderBy(static entry => entry.IsGeneral).DistinctBy(static entry => entry.Option.Name);

    /// <summary>Returns the options with all configured values, whatever the code sets.</summary>
    public T Overlay(T options) => Winners.Aggregate(options, static (all, entry) => With(all, entry.Option, entry.Value));

    /// <summary>Calls the application's function once, and returns the options with only its changes.</summary>
    public T RunCode(T made, Func<T, T?> code)
    {
        var before = Winners.Select(entry => (entry, entry.Option.GetValue(made))).ToList();
        var shown = Overlay(made);
        var changed = code(shown) ?? shown;
        foreach (var (entry, original) in before)
        {
            var value = entry.Option.GetValue(changed);
            var isKept = value is ValueType ? value.Equals(entry.Value) : ReferenceEquals(value, entry.Value);
            if (isKept) changed = With(changed, entry.Option, original);
            else _setByCode.Add(entry.Option.Name);
        }

        return changed;
    }

    /// <summary>Returns the options with each configured value that the code leaves open and that suits the other options.</summary>
    /// <param name="made">The options before the code changed them.</param>
    /// <param name="only">Selects options by their names; null: all.</param>
    /// <param name="whyNot">Gets an option's name and value, and returns why they conflict with another client.</param>
    public T Apply(T made, T options, Func<string, bool>? only = null, Func<string, object, string?>? whyNot = null)
    {
        foreach (var entry in Winners.Where(entry => only?.Invoke(entry.Option.Name) != false))
        {
            var (option, name) = (entry.Option, entry.Option.Name);
            if (_setByCode.Contains(name) || !Equals(option.GetValue(made), option.GetValue(options)))
            {
                _report.Overridden(entry.Path);
            }
            else if (OptionRules.WhyUnsuitable(options, name) is { } reason)
            {
                _report.Unsuitable(entry.Path, reason);
            }
            else if (whyNot?.Invoke(name, entry.Value) is { } conflict)
            {
                _report.LeftOut(entry.Path, conflict);
            }
            else
            {
                options = With(options, option, entry.Value);
                _report.Applies(entry.Path);
                foreach (var other in _entries.Where(other => other.Contradicts(entry)))
                    _report.Unsuitable(other.Path, $"{entry.Path} configures the same client differently");
            }
        }

        return options;
    }

    /// <summary>Reports that this client has no use for an option.</summary>
    public void Decline(string name, string reason)
    {
        foreach (var entry in Winners.Where(entry => entry.Option.Name == name)) _report.Unsuitable(entry.Path, reason);
    }

    /// <summary>Copies a record, and changes other objects in place.</summary>
    private static T With(T options, PropertyInfo option, object? value)
    {
        object target = options switch
        {
            RocketMQEndpointOptions endpoint => endpoint with { },
            RocketMQClientOptions client => client with { },
            _ => options,
        };
        option.SetValue(target, value);
        return (T)target;
    }

    private static string? WhyRefused(T sample, PropertyInfo option, object value)
    {
        try
        {
            With(sample, option, value);
            return OptionRules.WhyInvalid(option.Name, value);
        }
        catch (TargetInvocationException)
        {
            // The setter's message quotes the value.
            return "it is outside the option's range";
        }
    }

    private void Read(SectionReader reader, PropertyInfo option, T sample)
    {
        foreach (var section in reader.Sections)
        {
            var key = reader.Configuration.GetSection($"{section}:{option.Name}");
            if (PlainValues.IsEmpty(key)) continue;
            var (value, problem) = PlainValues.Read(key, option);
            // The check of the sections reports these.
            if (problem is not null) continue;
            if (WhyRefused(sample, option, value!) is { } reason)
            {
                _report.LeftOut(key.Path, reason);
                continue;
            }

            _entries.Add(new(option, key.Path, value!, section == ClientKeys.Section));
            return;
        }
    }

    private sealed record Entry(PropertyInfo Option, string Path, object Value, bool IsGeneral)
    {
        public bool Contradicts(Entry winner) => !IsGeneral && Option.Name == winner.Option.Name && !Value.Equals(winner.Value);
    }
}
