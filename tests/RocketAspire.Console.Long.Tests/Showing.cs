using System.Net;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

internal static class Showing
{
    /// <summary>Waits until the page has all these texts, and returns its decoded HTML.</summary>
    public static async Task<string> ShowsAsync(this ConsoleProcess console, string path, params string[] texts)
    {
        var page = "";
        await Eventually.TrueAsync($"{path} shows {string.Join(", ", texts)}", async () =>
        {
            page = WebUtility.HtmlDecode(await console.Http.GetStringAsync(path, Ct));
            return texts.All(page.Contains);
        });
        return page;
    }
}
