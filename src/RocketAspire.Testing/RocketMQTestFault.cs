using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing;

/// <summary>A fault that <see cref="RocketMQTestServer.AddFault"/> has set up. It fires once, for the next matching message.</summary>
public sealed class RocketMQTestFault
{
    private readonly MessageFault _fault;
    private readonly ServerView _view;

    internal RocketMQTestFault(MessageFault fault, ServerView view) => (_fault, _view) = (fault, view);

    /// <summary>Whether the fault has hit a message.</summary>
    public bool HasFired => _fault.Effect is not null;

    /// <summary>Waits until the fault has fired. Without this call, a test can pass although the fault never happened.</summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">The fault didn't fire in time. The exception says what would trigger it.</exception>
    /// <exception cref="RocketMQTestServerException">The fault's predicate threw an exception.</exception>
    public Task WaitUntilFiredAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => _view.Waiter.UntilAsync(
        $"the fault {_fault.Kind.Family()} in topic {_fault.Topic}",
        _ => _fault.Failure is { } failure
            ? throw new RocketMQTestServerException(
                $"The predicate of the fault in topic {_fault.Topic} failed: {failure.Message}", failure)
            : HasFired ? _view.WhyDownAsync()
            : Task.FromResult<string?>($"it needs {_fault.Kind.Needs()}"),
        () => _view.Diagnosis.OfTopic(_fault.Topic), timeout, cancellationToken);
}
