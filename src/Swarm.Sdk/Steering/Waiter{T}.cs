namespace Swarm.Sdk.Steering;

/// <inheritdoc cref="Waiter"/>
internal sealed class Waiter<T>(string step, IReadOnlyList<string> activities, Func<Task<T>> read)
    : Waiter(step, activities)
{
    private readonly TaskCompletionSource<T> _result = new();
#pragma warning disable VSTHRD011 // The reading needs no particular thread.
    private readonly Lazy<Task<T>> _read = new(read);
#pragma warning restore VSTHRD011
    private CancellationTokenRegistration _registration;

    internal override Task<T> Task => _result.Task;

    internal override Task PrepareAsync() => Failure is null ? _read.Value : System.Threading.Tasks.Task.CompletedTask;

    internal override void Deliver()
    {
        _registration.Unregister();
        _ = Failure is { } failure ? _result.TrySetException(failure) : _result.TrySetFromTask(_read.Value);
    }

    internal void AbandonOn(CancellationToken cancellationToken) =>
        _registration = cancellationToken.Register(() => _result.TrySetCanceled(cancellationToken));
}
