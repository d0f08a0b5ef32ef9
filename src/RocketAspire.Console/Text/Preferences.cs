using RocketAspire.Operations;
using RocketAspire.Operations.Timelines;

namespace RocketAspire.Console.Text;

/// <summary>The user's language, colours and time zone. Cookies keep them, and the first rendering of a page reads them.</summary>
public sealed class Preferences
{
    public const string LanguageCookie = "rocketaspire-lang";
    public const string ThemeCookie = "rocketaspire-theme";

    /// <summary>first.js stores the system's colour scheme here.</summary>
    private const string SystemCookie = "rocketaspire-system";

    /// <summary>Raised after a change, so that the pages render again.</summary>
    public event Action? Changed;

    /// <summary><c>en</c> or <c>zh</c>.</summary>
    public string Language { get; private set; } = "en";

    public bool Dark { get; private set; }

    public ReaderZone Zone { get; set; } = ReaderZone.Utc;

    public string this[string english] => Translations.Find(english, Language) ?? english;

    /// <summary>Returns an exception's message; that of a refused operation in the user's language.</summary>
    public string Message(Exception e) => e is OperationException refused ? refused.Fill(this[refused.Refusal]) : e.Message;

    /// <summary>Returns an entry of the time line in the user's language and time zone.</summary>
    public string Describe(NodeEvent entry) => entry.Describe(Zone.Show(entry.At), text => this[text]);

    public void Choose(string? language, bool dark)
    {
        var chosen = language == "zh" ? "zh" : "en";
        if (chosen == Language && dark == Dark) return;
        Language = chosen;
        Dark = dark;
        Changed?.Invoke();
    }

    /// <summary>Reads the language from the cookie, else from the browser's preferred language.</summary>
    public static string LanguageOf(HttpRequest request) => request.Cookies[LanguageCookie] switch
    {
        "zh" => "zh",
        "en" => "en",
        _ => request.Headers.AcceptLanguage.ToString().StartsWith("zh", StringComparison.OrdinalIgnoreCase) ? "zh" : "en",
    };

    public static bool DarkOf(HttpRequest request) => (request.Cookies[ThemeCookie] ?? request.Cookies[SystemCookie]) == "dark";
}
