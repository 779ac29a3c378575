namespace Swarm.Sdk.Steering;

/// <inheritdoc cref="Waiter"/>
internal sealed class Waiter<T>(
    string step, IReadOnlyList<string> activities, Func<Task<T>> read, TaskCompletionSource<T> result)
    : Waiter(step, activities)
{
#pragma warning disable VSTHRD011 // The reading needs no particular thread.
    private readonly Lazy<Task<T>> _read = new(read);
#pragma warning restore VSTHRD011
    private CancellationTokenRegistration _registration;

    internal override Task<T> Task => result.Task;

    internal override Task PrepareAsync() =>
        Failure is null && !Task.IsCompleted ? _read.Value : System.Threading.Tasks.Task.CompletedTask;

    internal override void Deliver()
    {
        _registration.Unregister();
        if (Failure is { } failure)
        {
            result.TrySetException(failure);
        }
        else if (!Task.IsCompleted)
        {
            result.TrySetFromTask(_read.Value);
        }
    }

    internal override void AbandonOn(Action release, CancellationToken cancellationToken) =>
        _registration = cancellationToken.Register(() =>
        {
            release();
            result.TrySetCanceled(cancellationToken);
        });
}
