using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing;

/// <summary>A fault that waits for its message. See <see cref="RocketMQTestServer.AddFault"/>.</summary>
public sealed class RocketMQTestFault
{
    private readonly MessageFault _fault;
    private readonly ServerView _view;

    internal RocketMQTestFault(MessageFault fault, ServerView view) => (_fault, _view) = (fault, view);

    public bool HasFired => _fault.Effect is not null;

    /// <summary>Waits until the fault has had its effect. Without this call, a test can pass although the fault never happened.</summary>
    /// <exception cref="TimeoutException">It didn't fire in time. The message says what the fault needs.</exception>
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
