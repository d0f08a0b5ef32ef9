using System.Net;
using System.Text.RegularExpressions;
using RocketAspire.Console.Access;

namespace RocketAspire.Console.Tests;

/// <summary>A browser without scripts: it keeps cookies and follows no redirect by itself.</summary>
internal sealed partial class Visitor(Uri url) : IDisposable
{
    private readonly HttpClient _http = new(new HttpClientHandler { AllowAutoRedirect = false })
    {
        BaseAddress = url,
        Timeout = TimeSpan.FromMinutes(2),
    };

    /// <summary>Adds a header to all requests.</summary>
    public Visitor Always(string name, string value)
    {
        _http.DefaultRequestHeaders.Add(name, value);
        return this;
    }

    public async Task<HttpResponseMessage> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Add("Accept", "text/html");
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        return await _http.SendAsync(request, Ct);
    }

    public async Task<string> TextAsync(string path, params (string Name, string Value)[] headers) =>
        WebUtility.HtmlDecode(await (await GetAsync(path, headers)).Content.ReadAsStringAsync(Ct));

    public async Task<HttpResponseMessage> PostAsync(string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(static field => KeyValuePair.Create(field.Name, field.Value)));
        return await _http.PostAsync(path, form, Ct);
    }

    public async Task<HttpResponseMessage> SignInAsync(string name, string password, string returnUrl = "/") =>
        await PostAsync(
            LoginEndpoints.SignInPath,
            ("__RequestVerificationToken", Token(await TextAsync("/login"))),
            ("name", name),
            ("password", password),
            ("returnUrl", returnUrl)
        );

    /// <summary>Returns the token of a page's form.</summary>
    public static string Token(string page) => TokenField().Match(page).Groups[1].Value;

    public void Dispose() => _http.Dispose();

    [GeneratedRegex("""name="__RequestVerificationToken" value="([^"]+)""")]
    private static partial Regex TokenField();
}
