using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Testing.Hosts;

/// <summary>What makes a host of a service: a function of the test, or the entry point of a program.</summary>
internal sealed record ServiceDefinition(Func<string, IHost>? Create, MethodInfo? EntryPoint, RocketMQChaosServiceOptions? Options)
{
    private static readonly ConcurrentDictionary<Type, string> ProjectFolders = new();

    /// <summary>For a host of the test's function. A program gets them among its options.</summary>
    public Dictionary<string, string?> OutboxSettings { get; private init; } = [];

    public static ServiceDefinition Of(Func<string, IHost> create, Dictionary<string, string?> outboxSettings)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new(create, null, null) { OutboxSettings = outboxSettings };
    }

    public static ServiceDefinition Of(Type type, RocketMQChaosServiceOptions options) =>
        type.Assembly.EntryPoint is { } entryPoint && type.Assembly != Assembly.GetEntryAssembly()
            ? new(null, entryPoint, options)
            : throw new ArgumentException(
                $"{type.Name} is in {type.Assembly.GetName().Name}, which isn't the program of a service. Name a type of the service's own "
                + "project, such as one of its handlers.");

    public void RunProgram(Action<string> warn)
    {
        var name = EntryPoint!.Module.Assembly.GetName().Name!;
        if (Options!.ContentRoot is { } root && !Directory.Exists(root))
            throw new DirectoryNotFoundException($"The ContentRoot {Path.GetFullPath(root)} doesn't exist.");
        var folder = Options.ContentRoot
            ?? ProjectFolders.GetOrAdd(EntryPoint.DeclaringType!, program => ProjectFolder.Of(program, AppContext.BaseDirectory, warn));
        string[] arguments =
        [
            $"--applicationName={name}", $"--contentRoot={Path.GetFullPath(folder)}",
            .. Options.Settings.Select(static setting => $"--{setting.Key}={setting.Value}"),
        ];
        EntryPoint.Invoke(null, BindingFlags.DoNotWrapExceptions, null, EntryPoint.GetParameters().Length == 0 ? [] : [arguments], null);
    }
}
