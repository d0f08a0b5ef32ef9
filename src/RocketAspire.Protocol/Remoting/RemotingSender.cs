namespace RocketAspire.Protocol.Remoting;

internal sealed record RemotingSender(LanguageCode Language, int Version);
