using System.Security.Claims;

namespace RocketAspire.Console.Access;

/// <summary>
/// The user of a circuit or request. Each check reads the current file of users, so that a change applies immediately.
/// </summary>
public sealed class CurrentUser(UserStore users, EndedSessions ended)
{
    public const string StampClaim = "stamp";
    public const string SessionClaim = "session";

    private string? _stamp;
    private string? _session;

    /// <summary>Null when there is no login, or the user has not signed in.</summary>
    public string? Name { get; private set; }

    public bool RequiresLogin => users.RequiresLogin;

    public bool MayRead => !users.RequiresLogin || User is not null;

    public bool MayChange => !users.RequiresLogin || User?.Role == UserRole.Admin;

    private User? User => Of(users, ended, Name, _stamp, _session);

    public void Set(ClaimsPrincipal principal)
    {
        Name = principal.Identity is { IsAuthenticated: true, Name: { } name } ? name : null;
        _stamp = principal.FindFirst(StampClaim)?.Value;
        _session = principal.FindFirst(SessionClaim)?.Value;
    }

    /// <summary>The user of a session; null when the session ended, or the user was removed or has another password.</summary>
    public static User? Of(UserStore users, EndedSessions ended, ClaimsPrincipal? principal) =>
        Of(users, ended, principal?.Identity?.Name, principal?.FindFirst(StampClaim)?.Value, principal?.FindFirst(SessionClaim)?.Value);

    private static User? Of(UserStore users, EndedSessions ended, string? name, string? stamp, string? session) =>
        users.Find(name) is { } user && users.SessionStampOf(user) == stamp && session is not null && !ended.Contains(session)
            ? user
            : null;
}
