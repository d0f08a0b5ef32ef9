namespace RocketAspire.TestSupport.Load;

public sealed class WrongResultException(string message) : Exception(message);
