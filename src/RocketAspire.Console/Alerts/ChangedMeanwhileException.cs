using RocketAspire.Client;

namespace RocketAspire.Console.Alerts;

/// <summary>The settings have changed since the user opened the form.</summary>
public sealed class ChangedMeanwhileException(string what, string difference)
    : RocketMQException($"{what} has changed since you opened the form, and nothing was saved: {difference}")
{
    public override string Advice => "check the new values and repeat your change if you still need it";
}
