namespace RocketAspire.Production.Failures;

internal static class ToolExit
{
    public const int Success = 0;

    /// <summary>The cluster refused the request, or a check found something.</summary>
    public const int Failed = 1;

    /// <summary>An argument or a setting is wrong; nothing was sent.</summary>
    public const int WrongArguments = 2;

    /// <summary>A node didn't answer, so that the result is missing or incomplete.</summary>
    public const int Unreachable = 3;

    /// <summary>There is no topic, group, message or broker of this name.</summary>
    public const int NotFound = 4;

    /// <summary>The cluster doesn't know the account, or the account lacks the permission.</summary>
    public const int NotPermitted = 5;

    /// <summary>Ctrl+C, as shells count it.</summary>
    public const int Interrupted = 130;
}
