using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Common;

/// <summary>
/// Creates loggers that never throw. Microsoft's loggers pass on a provider's exception, and a full log disk must not interrupt the
/// processing of messages.
/// </summary>
internal sealed class SafeLoggerFactory(ILoggerFactory factory) : ILoggerFactory
{
    public static ILoggerFactory Of(ILoggerFactory factory) => factory as SafeLoggerFactory ?? new SafeLoggerFactory(factory);

    public ILogger CreateLogger(string categoryName) => new SafeLogger(factory.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => factory.AddProvider(provider);

    public void Dispose()
    {
        // The application owns the factory.
    }

    private sealed class SafeLogger(ILogger logger) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            try
            {
                logger.Log(logLevel, eventId, state, exception, formatter);
            }
            catch (Exception)
            {
                // There is no other log for this failure.
            }
        }
    }
}
