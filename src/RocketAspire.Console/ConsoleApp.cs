using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using MudBlazor;
using MudBlazor.Services;
using RocketAspire.Console.Access;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Changes;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Components;
using RocketAspire.Console.Components.Parts;
using RocketAspire.Console.Messages;
using RocketAspire.Console.Metrics;
using RocketAspire.Console.Settings;
using RocketAspire.Console.Text;
using RocketAspire.Platform;

namespace RocketAspire.Console;

public static class ConsoleApp
{
    private const string SecurityPolicy =
        "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'; connect-src 'self' ws: wss:; object-src 'none'; base-uri 'self'; form-action 'self'; frame-ancestors 'none'";

    /// <returns>0, or 2 when a setting is wrong.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is [PasswordCommand.Name, .. var rest])
            return PasswordCommand.Run(rest, System.Console.In, System.Console.Out, System.Console.Error);
        if (ConsoleSwitches.AsksForHelp(args)) return ConsoleSwitches.PrintHelp();
        var switches = ConsoleSwitches.Read(args, out var problem);
        var builder = CreateBuilder(switches);
        if (problem is not null || ConsoleOptions.Read(builder.Configuration, out problem) is not { } options) return Refuse(problem);

        UserStore users;
        using var loggers = LoggerFactory.Create(static logging => logging.AddConsole());
        try
        {
            users = UserStore.Open(options.Auth, TimeProvider.System, loggers.CreateLogger<UserStore>(), options.RemovalsFile);
        }
        catch (InvalidDataException e)
        {
            return Refuse($"--auth: {e.Message}");
        }

        SettingsStore settings;
        try
        {
            settings = SettingsStore.Open(options.SettingsFile, TimeProvider.System, loggers.CreateLogger<SettingsStore>());
        }
        catch (InvalidDataException e)
        {
            return Refuse($"--settings: {e.Message}");
        }

        await using var app = Build(builder, options, users, settings);
        try
        {
            await app.StartAsync().ConfigureAwait(false);
        }
        catch (IOException e)
        {
            return Refuse($"--urls: {options.Url} can't be listened on: {e.Message}");
        }

        if (options.Warning is { } warning) await System.Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
        var url = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault()
            ?? options.Url;
        await System.Console.Out.WriteLineAsync($"console: {url}").ConfigureAwait(false);
        if (builder.Configuration["ends-with-input"] == "true")
            new Thread(() => EndWithInput(app.Lifetime)) { IsBackground = true }.Start();
        await app.WaitForShutdownAsync().ConfigureAwait(false);
        return 0;

        static int Refuse(string? problem)
        {
            System.Console.Error.WriteLine(problem);
            return 2;
        }
    }

    private static void EndWithInput(IHostApplicationLifetime lifetime)
    {
        System.Console.OpenStandardInput().CopyTo(Stream.Null);
        lifetime.StopApplication();
    }

    private static WebApplicationBuilder CreateBuilder(string[] args)
    {
        // The slim builder omits IIS, QUIC and the event log, and unwatched settings need no file watcher. Both save memory.
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions
        {
            // Serves the style sheets that the build compressed. Otherwise an unpublished console compresses them again for each page.
            Args = ["--hostBuilder:reloadConfigOnChange=false", "--ReloadStaticAssetsAtRuntime=false", .. args],
            ApplicationName = typeof(ConsoleApp).Assembly.GetName().Name,
            // The settings file and the static files are in the program's folder, not in the working directory.
            ContentRootPath = AppContext.BaseDirectory,
        });
        // Without this call an unpublished console finds its style sheets only in the environment Development.
        builder.WebHost.UseStaticWebAssets();
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        // RunAsync reports an occupied port in one line; the host would log a stack trace as well.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        return builder;
    }

    private static WebApplication Build(WebApplicationBuilder builder, ConsoleOptions options, UserStore users, SettingsStore settings)
    {
        builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.CreateBoundListenSocket =
            static endpoint => SocketTransportOptions.CreateDefaultBoundListenSocket(SystemPorts.Current.CheckBind(endpoint)));
        builder.WebHost.UseUrls(options.Url);
        var services = builder.Services;
        services.AddSingleton(options);
        services.AddSingleton(TimeProvider.System);
        services.AddHostedService<MemoryTrim>();
        services.AddClusters();
        services.AddScoped<ClusterActions>();
        services.AddAlerts(settings);
        services.AddSingleton<AuditLog>();
        services.AddChanges();
        LoginEndpoints.AddServices(services, users, options.DataFolder);
        services.AddScoped<Preferences>();
        services.AddScoped<PageChoices>();
        services.AddMessages();
        services.AddHttpContextAccessor();
        services.AddRazorComponents().AddInteractiveServerComponents(static circuit =>
        {
            circuit.DisconnectedCircuitRetentionPeriod = TimeSpan.FromMinutes(1);
            circuit.DisconnectedCircuitMaxRetained = 20;
            // The form for sending transmits a message body, 4 MiB by default, as one SignalR message.
        }).AddHubOptions(static hub => hub.MaximumReceiveMessageSize = 16 * 1024 * 1024);
        services.AddMudServices(static mud => mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter);
        SessionKeys.Add(services, options);

        var app = builder.Build();
        options.Public?.Use(app);
        app.Use(CrossSiteGuard.Create(options.Url, options.Public));
        app.Use(static (context, next) =>
        {
            context.Response.Headers.ContentSecurityPolicy = SecurityPolicy;
            context.Response.Headers.XContentTypeOptions = "nosniff";
            return next(context);
        });
        app.UseClusterAddresses();
        app.UseStatusCodePagesWithReExecute("/not-found");
        // By default, routes are chosen before the address has lost the name of its cluster.
        app.UseRouting();
        if (users.RequiresLogin) app.UseAuthentication();
        app.UseAuthorization();
        app.UseAntiforgery();
        app.MapStaticAssets().AllowAnonymous();
        app.MapGet("/health", static context => context.Response.WriteAsync("ok")).AllowAnonymous();
        LoginEndpoints.Map(app);
        MetricsEndpoint.Map(app);
        app.MapMessageDownloads();
        app.MapAudit();
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode(static mode => mode.ContentSecurityFrameAncestorsPolicy = "'none'");
        return app;
    }
}
