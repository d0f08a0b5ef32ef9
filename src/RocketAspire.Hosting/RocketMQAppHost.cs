using System.Reflection;
using Aspire.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Lint;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Platform;

namespace RocketAspire.Hosting;

/// <summary>
/// For AppHosts that are there for their clusters: their switches, their exit codes, and one line instead of a stack trace.
/// </summary>
public static class RocketMQAppHost
{
    private const int Failed = 1;

    private static string Usage => $"""
        usage: dotnet run --project RocketAspire.AppHost -- [switches]

        {string.Join(Environment.NewLine, ClusterOptions.All.Select(static o => UsageLine($"--{o.Name} {o.ValueName}", o.Help)))}
        Each switch is also a setting in the section RocketMQ, and a variable such as RocketMQ__Topology.

        Instead of a run:
        {UsageLine("--doctor --namesrv \"A;B\"", "Examines a cluster that runs already")}
        {UsageLine("--lint FILE…|DIR", "Checks RocketMQ's properties files; exit code 0 clean, 1 remarks, 2 unusable")}
        """;

    /// <summary>
    /// The first line of an AppHost that is there for its clusters. Does what the command line asks for instead of a run (help, lint, the
    /// doctor for a cluster that runs elsewhere), and tells a setting that can't be used in one line.
    /// </summary>
    /// <param name="args">The command line.</param>
    /// <param name="options">For <see cref="DistributedApplication.CreateBuilder(DistributedApplicationOptions)"/>.</param>
    /// <returns>False when the AppHost has nothing more to do; <see cref="Environment.ExitCode"/> is its exit code then.</returns>
    public static bool TryPrepare(string[] args, out DistributedApplicationOptions options)
    {
        ArgumentNullException.ThrowIfNull(args);
        SystemProcesses.Current.UseUnicodeConsole();
        options = new DistributedApplicationOptions();
        try
        {
            if (RunCommandAsync(args).GetAwaiter().GetResult() is { } code)
            {
                Environment.ExitCode = code;
                return false;
            }

            options = BuilderOptions.Read(args, HostKind.Cluster);
            return true;
        }
        catch (RocketMQSettingException e)
        {
            Console.Error.WriteLine(e.Message);
            Environment.ExitCode = e.ExitCode;
            return false;
        }
    }

    /// <summary>Builds the application, runs it until it is told to stop, and turns what went wrong into one line.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="compose">Adds the resources.</param>
    /// <returns>The exit code: 0 it ended as asked, 1 a node failed or the machine is in the way, 2 a setting is wrong.</returns>
    public static async Task<int> RunAsync(string[] args, Action<IDistributedApplicationBuilder> compose)
    {
        ArgumentNullException.ThrowIfNull(args);
        ArgumentNullException.ThrowIfNull(compose);
        SystemProcesses.Current.UseUnicodeConsole();
        try
        {
            if (await RunCommandAsync(args).ConfigureAwait(false) is { } done) return done;
            var builder = DistributedApplication.CreateBuilder(BuilderOptions.Read(args, HostKind.ClusterByRun));
            // The host would log what is told here in one line, with its stack.
            builder.Services.AddLogging(logging => logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.None));
            compose(builder);
            if (PublishCommand.Run(builder, path => DataFolder.Resolve(path, builder.AppHostAssembly), Terminal.Out)) return 0;
            var app = builder.Build();
            await using (app.ConfigureAwait(false))
            {
                var outcome = app.Services.GetService<ClusterOutcome>();
                await app.RunAsync().ConfigureAwait(false);
                return outcome is { HasFailed: true } ? Failed : 0;
            }
        }
        catch (RocketMQSettingException e)
        {
            await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return e.ExitCode;
        }
        catch (DistributedApplicationException e)
        {
            await Console.Error.WriteLineAsync(e.Message.ReplaceLineEndings(" ")).ConfigureAwait(false);
            return Failed;
        }
    }

    private static string UsageLine(string form, string help) =>
        form.Length > 26 ? $"  {form}{Environment.NewLine}{UsageLine("", help)}" : $"  {form,-26} {help}";

    /// <returns>The exit code; null when the command line asks for a run.</returns>
    private static async Task<int?> RunCommandAsync(string[] args)
    {
        if (args is ["--help"] or ["-h"])
        {
            await Terminal.Out.WriteLineAsync(Usage).ConfigureAwait(false);
            return 0;
        }

        return LintCommand.Run(args, path => DataFolder.Resolve(path, Assembly.GetEntryAssembly()), Terminal.Out, Console.Error)
            ?? await DoctorCommand.RunAsync(args, Terminal.Out, Console.Error).ConfigureAwait(false);
    }
}
