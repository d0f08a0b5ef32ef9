using System.Diagnostics;

namespace RocketAspire.Testing.Hosts;

/// <summary>
/// Listens to the diagnostic events of the generic host, ASP.NET Core and EF Core. It reads their public types by reflection, so that this
/// package depends on none of them.
/// </summary>
internal static class LibraryEvents
{
    /// <summary>Calls the function for each present and future listener of this name, on the thread that creates the listener.</summary>
    public static IDisposable Find(string name, Action<DiagnosticListener> found) =>
        DiagnosticListener.AllListeners.Subscribe(new Observer<DiagnosticListener>(listener =>
        {
            if (listener.Name == name) found(listener);
        }));

    /// <summary>The function runs inside the library's call, so its exceptions reach the library's caller.</summary>
    public static void Listen(DiagnosticListener listener, Predicate<string> isWanted, Action<string, object> handle) =>
        listener.Subscribe(
            new Observer<KeyValuePair<string, object?>>(one =>
            {
                if (one.Value is not null && isWanted(one.Key)) handle(one.Key, one.Value);
            }),
            isWanted);

    public static object? Read(object? source, string property) => source?.GetType().GetProperty(property)?.GetValue(source);

    private sealed class Observer<T>(Action<T> next) : IObserver<T>
    {
        public void OnNext(T value) => next(value);

        public void OnError(Exception error)
        {
        }

        public void OnCompleted()
        {
        }
    }
}
