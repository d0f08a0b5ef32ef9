namespace RocketAspire.Remoting;

/// <summary>
/// How long a call tolerates a completely silent server before its timeout. The caller enforces it: see
/// <see cref="RemotingClient.FindSilent"/>.
/// </summary>
/// <param name="Silence">For how long a silent server is normal; zero: the call waits its full time.</param>
/// <param name="CanMove">Whether the caller has another server to ask. Otherwise the call is only given up when its server was
/// replaced.</param>
internal readonly record struct CallPatience(TimeSpan Silence, bool CanMove);
