using RocketAspire.Production.Failures;

namespace RocketAspire.Production.Restarting;

/// <summary>A leader may not stop, because of what its successor could lack. The other groups don't depend on that.</summary>
internal sealed class KeptLeaderException(string leader, string why)
    : ToolException(ToolExit.Failed, $"{leader} keeps running, because {why}")
{
    public string Leader => leader;
}
