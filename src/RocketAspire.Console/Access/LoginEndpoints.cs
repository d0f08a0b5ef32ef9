using System.Globalization;
using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using RocketAspire.Remoting;

namespace RocketAspire.Console.Access;

/// <summary>Handles login and logout: HTML forms with antiforgery tokens, and a cookie that scripts can't read.</summary>
internal static class LoginEndpoints
{
    public const string LoginPath = "/login";
    public const string SignInPath = "/session/in";
    public const string SignOutPath = "/session/out";

    public static readonly TimeSpan SessionLifetime = TimeSpan.FromHours(12);

    private const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;

    // One hash occupies a processor for about 0.1 s. The limit leaves processors free while an attacker guesses passwords.
    private static readonly SemaphoreSlim Hashing = new(2);

    /// <param name="folder">Where sessions survive a restart; null: they don't.</param>
    public static void AddServices(IServiceCollection services, UserStore users, string? folder)
    {
        services.AddSingleton(users);
        services.AddSingleton<LoginThrottle>();
        services.AddSingleton(new EndedSessions(users.RequiresLogin ? folder : null));
        services.AddSingleton<BasicLogin>();
        services.AddScoped<CurrentUser>();
        services.AddAuthorization();
        services.AddAntiforgery(static antiforgery => antiforgery.Cookie.Path = "/");
        if (!users.RequiresLogin) return;
        services
            .AddAuthentication(Scheme)
            .AddCookie(cookie =>
            {
                cookie.Cookie.Name = "rocketaspire-session";
                cookie.Cookie.HttpOnly = true;
                // One login for all clusters, whose pages have different bases.
                cookie.Cookie.Path = "/";
                cookie.Cookie.SameSite = SameSiteMode.Lax;
                cookie.ExpireTimeSpan = SessionLifetime;
                cookie.SlidingExpiration = true;
                cookie.LoginPath = LoginPath;
                cookie.ReturnUrlParameter = "returnUrl";
                cookie.Events.OnValidatePrincipal = ValidateAsync;
                cookie.Events.OnRedirectToLogin = RedirectOrRefuse;
            });
        services.Configure<AuthorizationOptions>(static options =>
            options.FallbackPolicy = new AuthorizationPolicyBuilder(Scheme).RequireAuthenticatedUser().Build()
        );
    }

    public static void Map(WebApplication app)
    {
        // Handlers with HttpContext as their only parameter avoid parameter binding, which would load the expression compiler.
        MapForm(SignInPath, LoginAsync);
        MapForm(SignOutPath, LogoutAsync);

        void MapForm(string path, Func<HttpContext, Task<IResult>> answer) => app
            .MapPost(path, async context => await (await answer(context).ConfigureAwait(false)).ExecuteAsync(context).ConfigureAwait(false))
            .AllowAnonymous()
            .DisableAntiforgery();
    }

    /// <summary>Accepts only paths of this site. Browsers read // and /\ at the beginning as the address of another site.</summary>
    public static string SafePath(string? path) =>
        path is ['/', ..] and not ['/', '/' or '\\', ..]
        && !path.Any(char.IsControl)
        && !path.StartsWith(LoginPath, StringComparison.Ordinal)
        && !path.StartsWith("/session/", StringComparison.Ordinal)
            ? path
            : "/";

    /// <summary>Ends the session of a user who was removed, has another password, or signed out.</summary>
    private static async Task ValidateAsync(CookieValidatePrincipalContext context)
    {
        var services = context.HttpContext.RequestServices;
        var (users, ended) = (services.GetRequiredService<UserStore>(), services.GetRequiredService<EndedSessions>());
        if (CurrentUser.Of(users, ended, context.Principal) is not null) return;
        context.RejectPrincipal();
        await context.HttpContext.SignOutAsync(Scheme).ConfigureAwait(false);
    }

    /// <summary>Redirects page requests to the login and answers requests of scripts with 401.</summary>
    private static Task RedirectOrRefuse(RedirectContext<CookieAuthenticationOptions> context)
    {
        var request = context.Request;
        var isPage = HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);
        var page = SafePath(request.PathBase + request.Path + request.QueryString);
        if (isPage) context.Response.Redirect(LoginPath + QueryString.Create("returnUrl", page));
        else context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        return Task.CompletedTask;
    }

    private static async Task<IResult> LoginAsync(HttpContext context)
    {
        var services = context.RequestServices;
        var (users, throttle) = (services.GetRequiredService<UserStore>(), services.GetRequiredService<LoginThrottle>());
        if (!users.RequiresLogin) return Results.LocalRedirect("/");
        if (await ReadFormAsync(context).ConfigureAwait(false) is not { } form) return RedirectToLogin("expired", null, null);
        var (name, password, target) = (form["name"].ToString(), form["password"].ToString(), SafePath(form["returnUrl"]));
        var address = (context.Connection.RemoteIpAddress ?? IPAddress.None).ToString();
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(LoginEndpoints).Namespace!);
        if (throttle.Wait(name, address) is var wait && wait > TimeSpan.Zero)
            return RedirectToLogin("wait", target, Math.Ceiling(wait.TotalSeconds));
        // Counts the attempt before it checks the password, so that simultaneous attempts all count.
        throttle.Failed(name, address);
        if (await CheckAsync(users, name, password, context.RequestAborted).ConfigureAwait(false) is not { } user)
        {
            Log.LoginRefused(logger, address);
            return RedirectToLogin("wrong", target, null);
        }

        throttle.Succeeded(name, address);
        var identity = new ClaimsIdentity(
            [
                new Claim(ClaimTypes.Name, user.Name),
                new Claim(CurrentUser.StampClaim, users.SessionStampOf(user)),
                new Claim(CurrentUser.SessionClaim, Guid.NewGuid().ToString("N")),
            ],
            Scheme
        );
        await context.SignInAsync(Scheme, new ClaimsPrincipal(identity)).ConfigureAwait(false);
        Log.LoggedIn(logger, user.Name, address);
        return Results.LocalRedirect(target);
    }

    private static async Task<IResult> LogoutAsync(HttpContext context)
    {
        var users = context.RequestServices.GetRequiredService<UserStore>();
        if (!users.RequiresLogin || await ReadFormAsync(context).ConfigureAwait(false) is null) return Results.LocalRedirect("/");
        if (context.User.FindFirst(CurrentUser.SessionClaim)?.Value is { } session)
            context.RequestServices.GetRequiredService<EndedSessions>().Add(session);
        await context.SignOutAsync(Scheme).ConfigureAwait(false);
        return RedirectToLogin("out", null, null);
    }

    internal static async Task<User?> CheckAsync(UserStore users, string name, string password, CancellationToken cancellationToken)
    {
        if (name.Length > 64 || password.Length > 1024) return null;
        using var turn = await SemaphoreTurn.TakeAsync(Hashing, cancellationToken).ConfigureAwait(false);
        return await Task.Run(() => users.Check(name, password), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns null when the form comes from another site or from before a restart.</summary>
    private static async Task<IFormCollection?> ReadFormAsync(HttpContext context)
    {
        try
        {
            await context.RequestServices.GetRequiredService<IAntiforgery>().ValidateRequestAsync(context).ConfigureAwait(false);
            return await context.Request.ReadFormAsync(context.RequestAborted).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is AntiforgeryValidationException or InvalidDataException or InvalidOperationException or BadHttpRequestException)
        {
            return null;
        }
    }

    private static IResult RedirectToLogin(string problem, string? target, double? seconds)
    {
        var query = new QueryString().Add("problem", problem);
        if (target is not (null or "/")) query = query.Add("returnUrl", target);
        if (seconds is { } s) query = query.Add("seconds", s.ToString("0", CultureInfo.InvariantCulture));
        return Results.LocalRedirect(LoginPath + query);
    }
}
