using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;

namespace RocketAspire.Testing.Hosts;

internal static class WebServer
{
    /// <summary>Tells the instance which call of the test a request is.</summary>
    public const string CallHeader = "X-RocketAspire-Call";

    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    /// <summary>Null for a worker.</summary>
    public static Uri? AddressOf(IServiceProvider services)
    {
        var type = Type.GetType("Microsoft.AspNetCore.Hosting.Server.IServer, Microsoft.AspNetCore.Hosting.Server.Abstractions");
        if (type is null || services.GetService(type) is not { } server) return null;
        var features = (IEnumerable<KeyValuePair<Type, object>>)type.GetProperty("Features")!.GetValue(server)!;
        var (key, feature) = features.FirstOrDefault(static pair => pair.Key.Name == "IServerAddressesFeature");
        return (key?.GetProperty("Addresses")?.GetValue(feature) as IEnumerable<string>)?
            .Select(static text => Uri.TryCreate(text, UriKind.Absolute, out var address) ? address : null).OfType<Uri>()
            .Select(static address => address.Host is "0.0.0.0" or "[::]" ? new UriBuilder(address) { Host = "127.0.0.1" }.Uri : address)
            .MinBy(static address => address.Scheme != Uri.UriSchemeHttp);
    }

    /// <summary>
    /// Calls the function at the start of each request, with the value of <see cref="CallHeader"/>. A request doesn't inherit the
    /// async-local values of its host, but keeps those that the function sets.
    /// </summary>
    public static void OnRequest(IServiceProvider services, Action<string?> begin)
    {
        if (services.GetService<DiagnosticListener>() is not { } listener) return;
        LibraryEvents.Listen(listener, static name => name is Request or Request + ".Start", (_, context) =>
        {
            var headers = LibraryEvents.Read(LibraryEvents.Read(context, "Request"), "Headers") as IDictionary<string, StringValues>;
            begin(headers is not null && headers.TryGetValue(CallHeader, out var call) ? call.ToString() : null);
        });
    }
}
