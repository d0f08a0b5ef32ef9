using System.Reflection;
using Aspire.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;

namespace RocketAspire.Hosting;

/// <summary>
/// Entry points for an AppHost whose main purpose is to run RocketMQ clusters. They add <c>--help</c>, <c>--lint</c> and <c>--doctor</c>,
/// report an error in one line instead of a stack trace, and set the exit code.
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
    /// Reads the command line and prepares the options of the application builder. Call it first in the AppHost. It runs the commands that
    /// need no application (<c>--help</c>, <c>--lint</c>, <c>--doctor --namesrv</c>), and reports an invalid setting on standard error.
    /// </summary>
    /// <param name="args">The command-line arguments.</param>
    /// <param name="options">
    /// The options to pass to <see cref="DistributedApplication.CreateBuilder(DistributedApplicationOptions)"/>.
    /// </param>
    /// <returns>
    /// True if the AppHost should build and run its application. False if it should exit; <see cref="Environment.ExitCode"/> is then
    /// already set.
    /// </returns>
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

    /// <summary>
    /// Builds the application and runs it until shutdown. It reports an invalid setting or an Aspire error in one line on standard error,
    /// instead of throwing.
    /// </summary>
    /// <param name="args">The command-line arguments.</param>
    /// <param name="compose">Adds the application's resources to the builder.</param>
    /// <returns>
    /// The exit code: 0 after a normal shutdown, even if a node failed after its cluster was ready. It is 1 if a node fails before that, if
    /// <c>--doctor</c> finds a fault, or after a problem of the machine such as a port in use. It is 2 for an invalid setting.
    /// </returns>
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
