using Microsoft.Extensions.Configuration;
using RocketAspire.Client.Binding;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// The settings of one registration. The registration needs some of them at once, but sources of configuration can be added until the host
/// is built, as WebApplicationFactory does. So the settings are read again at their first use if the configuration has changed.
/// </summary>
internal sealed class SettingsSource<T>
    where T : RocketMQClientSettings, new()
{
    // Lazy<T> would ask the trimmer for the constructor of T.
    private readonly Lazy<RocketMQClientSettings> _final;
    private readonly Func<T> _read;

    /// <param name="method">The method that the application called, with its type arguments.</param>
    /// <param name="bind">Binds a section. The callers do it, because the generator of binding code needs the settings' type.</param>
    public SettingsSource(
        string method, IConfiguration configuration, string name, Action<T>? configure, Action<IConfiguration, T> bind, ClientKeys keys)
    {
        Reader = new(configuration, name, keys);
        (Text, Name, Configure) = ($"{method}(\"{name}\")", name, configure);
        _read = () =>
        {
            var settings = new T();
            Registration.Fill(settings, configuration, name, bind);
            return settings;
        };
        AtRegistration = ReadWithCode();
        var known = Snapshot(configuration);
        _final = new(() => Snapshot(configuration).SetEquals(known) ? AtRegistration : ReadWithCode());
    }

    /// <summary>The call as error messages name it.</summary>
    public string Text { get; }

    public string Name { get; }

    public SectionReader Reader { get; }

    public Action<T>? Configure { get; }

    public T AtRegistration { get; }

    /// <summary>The settings of the built application.</summary>
    public T Final => (T)_final.Value;

    /// <summary>The settings that the call's client uses after a merge with other calls; null: there was none.</summary>
    public T? Merged { get; set; }

    /// <summary>What the call's code changes in the configured settings.</summary>
    /// <remarks>The application's function is the last one, behind those for the arguments of the call.</remarks>
    public CallChange<T> ByCode() => new(Text, Configure?.GetInvocationList()[^1], _read(), Final) { Assigned = Final.Assigned };

    private T ReadWithCode()
    {
        var settings = _read();
        Configure?.Invoke(settings);
        return settings;
    }

    private static HashSet<(string Key, string? Value)> Snapshot(IConfiguration configuration) =>
    [
        .. configuration.GetSection(Registration.Section).AsEnumerable()
            .Concat(configuration.GetSection("ConnectionStrings").AsEnumerable())
            .Select(static entry => (entry.Key, entry.Value)),
    ];
}
